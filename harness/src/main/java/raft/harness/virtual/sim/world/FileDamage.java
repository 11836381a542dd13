package raft.harness.virtual.sim.world;

import raft.harness.plan.Keyed;

import java.util.Arrays;
import java.util.List;

/** Damages one or two files of a stopped node, whichever they are. */
final class FileDamage {
    private enum Kind {
        MISSING,
        EMPTY,
        ZEROS,
        ZEROS_AT_THE_END,
        FLIPPED_BIT,
        SHORTER,
        LONGER
    }

    private FileDamage() {}

    /** The same key does the same to a copy of the disk. Returns what happened. */
    static String random(SimDisk disk, long key) {
        String first = one(disk, key);
        if (first.equals(SimDisk.NO_DAMAGE) || Keyed.below(Keyed.part(key, 10), 2) == 0) {
            return first;
        }
        String second = one(disk, Keyed.part(key, 11));
        return second.equals(SimDisk.NO_DAMAGE) ? first : first + ", and " + second;
    }

    private static String one(SimDisk disk, long key) {
        List<String> names = disk.list().stream().filter(SimDisk::isInUse).toList();
        if (names.isEmpty()) {
            return SimDisk.NO_DAMAGE;
        }
        String name = names.get(Keyed.below(key, names.size()));
        Kind kind = Kind.values()[Keyed.below(Keyed.part(key, 1), Kind.values().length)];
        byte[] bytes = disk.read(name).array().clone();
        int at = Keyed.below(Keyed.part(key, 2), Math.max(1, SimDisk.dataEnd(bytes)));
        if (kind == Kind.MISSING || bytes.length == 0) {
            disk.damage(name, null);
            return "has lost " + name;
        }
        switch (kind) {
            case ZEROS -> Arrays.fill(bytes, (byte) 0);
            case ZEROS_AT_THE_END -> Arrays.fill(bytes, at, bytes.length, (byte) 0);
            case FLIPPED_BIT -> bytes[at] ^= (byte) (1 << Keyed.below(Keyed.part(key, 3), 8));
            case SHORTER -> bytes = Arrays.copyOf(bytes, at);
            case LONGER -> bytes = Arrays.copyOf(bytes, bytes.length + 1 + at % 600);
            default -> bytes = new byte[0];
        }
        disk.damage(name, bytes);
        return switch (kind) {
            case ZEROS -> "has only zeros in " + name;
            case ZEROS_AT_THE_END -> "has zeros from byte " + at + " of " + name;
            case FLIPPED_BIT -> "has a flipped bit at byte " + at + " of " + name;
            default -> "has " + bytes.length + " bytes in " + name;
        };
    }
}
