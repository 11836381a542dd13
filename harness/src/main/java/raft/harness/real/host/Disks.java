package raft.harness.real.host;

import raft.harness.faults.FaultOutcome;
import raft.harness.faults.FaultOutcome.Status;
import raft.harness.faults.Findings;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Injects disk faults into one node. Some faults damage files while the node is down. Other faults
 * change how the disk behaves while the node runs, through the library {@code
 * harness/native/disk.c}. The library also records which bytes were synced. This class runs its
 * commands in the shell of the node's host. Call this class only from the node's fault thread, its
 * {@link Lane}.
 */
final class Disks {

    private static final String CONTROL = "/raftlab/disk";
    private static final long COMMAND_MILLIS = 20_000;

    /** Indexes of the 8-byte words in the file that controls disk.c. */
    private static final int HOLD = 1;

    private static final int SLOW = 2;
    private static final int FULL = 3;
    private static final int BROKEN = 4;
    private static final int HELD = 5;
    private static final int SLOWED = 6;
    private static final int REFUSED = 7;
    private static final int FAILED = 8;
    private static final int FAIL_NEXT_SYNC = 10;
    private static final int LOST_BYTES = 11;
    private static final int SLOTS_AT = 16;
    private static final int SLOT_WORDS = 4;

    /** How long to wait for a write or sync that the fault can affect. */
    private static final long UNSYNCED_MILLIS = 4_000;

    /** How long to wait for a started node to answer or to exit. */
    private static final long REFUSAL_MILLIS = 6_000;

    /** How long a node may take to stop after a failed sync. */
    private static final long STOP_MILLIS = 2_000;

    private final NodeHost host;
    private final NodeProcess process;
    private final boolean small;
    private final String folder;
    private final String logPattern;

    /** File that fills up a small volume. */
    private final String filler;

    private final Map<Long, Integer> slow = new TreeMap<>();
    private final TreeSet<Long> full = new TreeSet<>();
    private final TreeSet<Long> broken = new TreeSet<>();

    /**
     * A file whose latest bytes are not synced.
     *
     * @param overZeros whether the bytes were written over zeros, in a file that was extended in
     *     advance
     */
    private record Unsynced(String file, long synced, long written, boolean overZeros) {}

    Disks(NodeHost host, NodeProcess process) {
        this.host = host;
        this.process = process;
        this.small = host.instruments().hasSmallVolume();
        this.folder = host.instruments().dataFolder();
        this.filler = folder + "/.filler";
        this.logPattern = folder + "/" + host.instruments().logFiles();
        process.watchDisk(() -> !full.isEmpty() || !broken.isEmpty());
    }

    // ---- Power loss ----

    /**
     * Simulates a power loss: holds back the node's syncs until it has written unsynced data, kills
     * the node, and removes the data that a disk would have lost.
     */
    FaultOutcome losePower(long fault, int keptPercent) {
        return guarded(() -> {
            set(HOLD, 1);
            List<Unsynced> before = awaitUnsynced();
            FaultOutcome killed = process.kill(fault);
            List<Unsynced> lost = before.isEmpty() ? before : unsynced();
            set(HOLD, 0);
            List<String> evidence = new ArrayList<>(killed.evidence());
            if (killed.status() != Status.INSTALLED) {
                return killed;
            }
            for (Unsynced file : lost) {
                long kept = file.synced + (file.written - file.synced) * keptPercent / 100;
                evidence.add(
                        host.node()
                                + " lost "
                                + (file.written - kept)
                                + " of "
                                + (file.written - file.synced)
                                + " bytes that were not synced: "
                                + name(file.file)
                                + (file.overZeros
                                        ? zeroed(file.file, kept, file.written)
                                        : shortened(file.file, kept, file.written)));
            }
            forgetSlots();
            if (lost.isEmpty()) {
                evidence.add(host.node() + " had no unsynced data");
            }
            return new FaultOutcome(
                    lost.isEmpty() ? Status.INDETERMINATE : Status.INSTALLED, evidence);
        });
    }

    private String shortened(String file, long kept, long written) throws IOException {
        cutTo(file, kept);
        return " ends at " + sizeOf(file) + " instead of " + written;
    }

    /**
     * Overwrites a range with zeros and returns the evidence. In a file that was filled with zeros
     * in advance, this looks as if the range was never written.
     */
    private String zeroed(String file, long from, long to) throws IOException {
        host.shell()
                .check(
                        String.format(
                                "dd if=/dev/zero of='%s' bs=64k oflag=seek_bytes seek=%d"
                                        + " iflag=count_bytes count=%d conv=notrunc 2>/dev/null",
                                file, from, to - from),
                        COMMAND_MILLIS);
        long left =
                Long.parseLong(
                        host.shell()
                                .check(
                                        String.format(
                                                "tail -c +%d '%s' | head -c %d | tr -d '\\0' |"
                                                        + " wc -c",
                                                from + 1, file, to - from),
                                        COMMAND_MILLIS)
                                .strip());
        if (left != 0) {
            throw new IOException(left + " bytes of " + file + " are still not zero");
        }
        return " holds zeros from byte " + from + " to " + to;
    }

    private List<Unsynced> awaitUnsynced() throws IOException {
        long deadline = System.nanoTime() + UNSYNCED_MILLIS * 1_000_000;
        while (System.nanoTime() < deadline) {
            long[] words = words();
            if (words[HELD] > 0) {
                List<Unsynced> found = unsynced(words);
                if (!found.isEmpty()) {
                    return found;
                }
            }
        }
        return List.of();
    }

    private List<Unsynced> unsynced() throws IOException {
        return unsynced(words());
    }

    private List<Unsynced> unsynced(long[] words) throws IOException {
        List<Unsynced> found = new ArrayList<>();
        for (int at = SLOTS_AT; at + SLOT_WORDS <= words.length; at += SLOT_WORDS) {
            boolean grown = words[at + 2] > words[at + 1];
            long begin = words[at + 3] >>> 32;
            long end = words[at + 3] & 0xffff_ffffL;
            if (words[at] != 0 && (grown || end > begin)) {
                String file =
                        host.shell()
                                .check(
                                        "find " + folder + " -type f -inum " + words[at],
                                        COMMAND_MILLIS)
                                .strip();
                if (!file.isEmpty()) {
                    found.add(
                            grown
                                    ? new Unsynced(file, words[at + 1], words[at + 2], false)
                                    : new Unsynced(file, begin, end, true));
                }
            }
        }
        return found;
    }

    /**
     * Clears the library's records of files. The next process of the node registers its files
     * again, and their content then counts as synced.
     */
    private void forgetSlots() throws IOException {
        host.shell()
                .check(
                        "dd if=/dev/zero of="
                                + CONTROL
                                + " bs=8 seek="
                                + SLOTS_AT
                                + " count=1024 conv=notrunc 2>/dev/null",
                        COMMAND_MILLIS);
    }

    // ---- Files of a stopped node ----

    /** Kills the node, changes its files, and starts it. */
    private FaultOutcome whileDown(long fault, Work change) {
        return guarded(() -> {
            FaultOutcome killed = process.kill(fault);
            if (killed.status() != Status.INSTALLED) {
                return killed;
            }
            FaultOutcome changed = change.run();
            forgetSlots();
            List<String> evidence = new ArrayList<>(changed.evidence());
            evidence.add(host.node() + " " + process.tryStart(fault, REFUSAL_MILLIS));
            return new FaultOutcome(changed.status(), evidence);
        });
    }

    /** Flips one bit in the newest log file, a quarter of the way through its data. */
    FaultOutcome flipBit(long fault) {
        return whileDown(
                fault,
                () -> {
                    String file = logFiles().getLast();
                    return flip(file, dataEnd(file) / 4);
                });
    }

    private FaultOutcome flip(String file, long offset) throws IOException {
        int was = byteAt(file, offset);
        int is = was ^ (1 << 3);
        setByte(file, offset, is);
        int seen = byteAt(file, offset);
        return found(
                seen == is ? Status.INSTALLED : Status.INDETERMINATE,
                String.format(
                        "has a flipped bit: byte %d of %s was 0x%02x and is 0x%02x",
                        offset, name(file), was, seen));
    }

    /**
     * Damages the end of the log.
     *
     * @param zeroedBytes number of bytes to overwrite with zeros; 0 flips a bit of the last record
     *     instead
     */
    FaultOutcome damageLogEnd(long fault, int zeroedBytes) {
        return whileDown(
                fault,
                () -> {
                    String file = logFiles().getLast();
                    long end = dataEnd(file);
                    if (end == 0) {
                        return found(Status.INDETERMINATE, "has an empty log");
                    }
                    return zeroedBytes == 0
                            ? flip(file, end - 1)
                            : found(
                                    Status.INSTALLED,
                                    "has a damaged log: "
                                            + name(file)
                                            + zeroed(file, Math.max(0, end - zeroedBytes), end));
                });
    }

    /** Deletes the log's files and keeps all others. */
    FaultOutcome deleteLog(long fault) {
        return whileDown(
                fault,
                () -> {
                    List<String> files = logFiles();
                    host.shell().check("rm -f " + logPattern, COMMAND_MILLIS);
                    boolean gone = !host.shell().run("ls " + logPattern, COMMAND_MILLIS).ok();
                    return found(
                            gone ? Status.INSTALLED : Status.INDETERMINATE,
                            (gone ? "has no log any more: " : "still has its log: ")
                                    + files.stream().map(this::name).toList());
                });
    }

    private List<String> logFiles() throws IOException {
        return host.shell().check("ls " + logPattern, COMMAND_MILLIS).lines().toList();
    }

    /**
     * Returns the position after the last byte that is not zero. The data ends there, because log
     * files are filled with zeros in advance. The awk script must handle the star that 'od' prints
     * in place of repeated lines.
     */
    private long dataEnd(String file) throws IOException {
        return Long.parseLong(
                host.shell()
                        .check(
                                "od -A d -t x1 '"
                                        + file
                                        + "' | awk '$1 == \"*\" { repeated = data; next }"
                                        + " { if (repeated) end = $1; repeated = data = 0;"
                                        + " for (i = NF; i > 1; i--) if ($i != \"00\")"
                                        + " { end = $1 + i - 1; data = 1; break } }"
                                        + " END { print end + 0 }'",
                                COMMAND_MILLIS)
                        .strip());
    }

    // ---- A running node's disk ----

    FaultOutcome fill(long fault) {
        if (small) {
            full.add(fault);
            return guarded(this::fillForReal);
        }
        return refuse(
                fault,
                full,
                FULL,
                REFUSED,
                "no space left",
                "writes were refused because the disk is full");
    }

    private FaultOutcome fillForReal() throws IOException {
        host.shell()
                .run("dd if=/dev/zero of=" + filler + " bs=64k 2>/dev/null; sync", COMMAND_MILLIS);
        long free = freeKilobytes();
        Shell.Answer more =
                host.shell().run("head -c 65536 /dev/zero > " + filler + ".more", COMMAND_MILLIS);
        host.shell().check("rm -f " + filler + ".more", COMMAND_MILLIS);
        return found(
                free < 64 && !more.ok() ? Status.INSTALLED : Status.INDETERMINATE,
                "has "
                        + free
                        + " kB left on its volume, and writing more "
                        + (more.ok() ? "still succeeds" : "fails: " + more.output().strip()));
    }

    private long freeKilobytes() throws IOException {
        return Long.parseLong(
                host.shell()
                        .check("df -Pk " + folder + " | awk 'NR == 2 { print $4 }'", COMMAND_MILLIS)
                        .strip());
    }

    private FaultOutcome emptyForReal(long fault) throws IOException {
        if (!full.remove(fault)) {
            return found(Status.SKIPPED, "had no such fault");
        }
        if (!full.isEmpty()) {
            return found(
                    Status.INSTALLED, "still has a full disk because of fault " + full.first());
        }
        host.shell().check("rm -f " + filler, COMMAND_MILLIS);
        long free = freeKilobytes();
        return free < 64
                ? found(Status.INDETERMINATE, "still has only " + free + " kB left")
                : process.startIfEnded("has " + free + " kB of space again");
    }

    /** Removes the filler file, so that the volume holds only the node's own files. */
    void removeFiller() {
        full.clear();
        try {
            host.shell().check("rm -f " + filler, COMMAND_MILLIS);
        } catch (IOException e) {
            assert e.getMessage() != null; // The host is gone, and its volume with it.
        }
    }

    /** Makes the next sync fail and lose its data. Later syncs succeed. */
    FaultOutcome failSync() {
        return guarded(() -> {
            long[] before = words();
            set(FAIL_NEXT_SYNC, 1);
            long[] now = awaitMore(FAILED, before[FAILED]);
            if (now[FAILED] == before[FAILED]) {
                set(FAIL_NEXT_SYNC, 0);
                return found(
                        Status.INDETERMINATE,
                        "synced nothing in " + UNSYNCED_MILLIS + " ms, so no sync failed");
            }
            long deadline = System.nanoTime() + STOP_MILLIS * 1_000_000;
            boolean runs = true;
            while (runs && System.nanoTime() < deadline) {
                runs = process.isRunning();
            }
            return found(
                    Status.INSTALLED,
                    "had one failed sync and lost the "
                            + (now[LOST_BYTES] - before[LOST_BYTES])
                            + " bytes written before it; the process "
                            + (runs ? "still runs " + STOP_MILLIS + " ms later" : "stopped"));
        });
    }

    /** Returns the control words as soon as this counter has grown, or after a timeout. */
    private long[] awaitMore(int counter, long before) throws IOException {
        long deadline = System.nanoTime() + UNSYNCED_MILLIS * 1_000_000;
        long[] now = words();
        while (now[counter] == before && System.nanoTime() < deadline) {
            now = words();
        }
        return now;
    }

    FaultOutcome breakDown(long fault) {
        return refuse(
                fault, broken, BROKEN, FAILED, "I/O error", "writes or syncs failed with EIO");
    }

    private FaultOutcome refuse(
            long fault, SortedSet<Long> faults, int flag, int counter, String error, String what) {
        return guarded(() -> {
            faults.add(fault);
            long before = words()[counter];
            set(flag, 1);
            long now = awaitMore(counter, before)[counter];
            String asked =
                    now > before
                            ? ""
                            : "; the node wrote nothing in "
                                    + UNSYNCED_MILLIS
                                    + " ms, so it never got '"
                                    + error
                                    + "'";
            return Findings.of(
                    now > before ? Status.INSTALLED : Status.INDETERMINATE,
                    host.node() + ": " + (now - before) + " " + what + asked);
        });
    }

    FaultOutcome empty(long fault) {
        return small
                ? guarded(() -> emptyForReal(fault))
                : accept(fault, full, FULL, "has space again");
    }

    FaultOutcome mend(long fault) {
        return accept(fault, broken, BROKEN, "has a working disk again");
    }

    private FaultOutcome accept(long fault, SortedSet<Long> faults, int flag, String what) {
        return guarded(() -> {
            if (!faults.remove(fault)) {
                return found(Status.SKIPPED, "had no such fault");
            }
            if (!faults.isEmpty()) {
                return found(
                        Status.INSTALLED,
                        "still has a failing disk because of fault " + faults.first());
            }
            set(flag, 0);
            if (words()[flag] != 0) {
                return found(Status.INDETERMINATE, "still has a failing disk");
            }
            // A correct node may have stopped because its disk failed.
            return process.startIfEnded(what);
        });
    }

    FaultOutcome slowDown(long fault, int syncMillis) {
        return guarded(() -> {
            slow.put(fault, syncMillis);
            int sum = slow.values().stream().mapToInt(millis -> millis).sum();
            long before = words()[SLOWED];
            set(SLOW, sum);
            long now = awaitMore(SLOWED, before)[SLOWED];
            return found(
                    now > before ? Status.INSTALLED : Status.INDETERMINATE,
                    "now needs "
                            + sum
                            + " ms longer for each sync; "
                            + (now - before)
                            + " syncs were slowed so far");
        });
    }

    FaultOutcome speedUp(long fault) {
        return guarded(() -> {
            if (slow.remove(fault) == null) {
                return found(Status.SKIPPED, "was not slowed by this fault");
            }
            int sum = slow.values().stream().mapToInt(millis -> millis).sum();
            long[] words = words();
            set(SLOW, sum);
            return found(
                    words()[SLOW] == sum ? Status.INSTALLED : Status.INDETERMINATE,
                    "had "
                            + words[SLOWED]
                            + " slow syncs; the delay for each sync is now "
                            + sum
                            + " ms");
        });
    }

    /** Ends all faults that the library injects. The process keeps running. */
    void removeAll() {
        slow.clear();
        full.clear();
        broken.clear();
        try {
            for (int flag : new int[] {HOLD, SLOW, FULL, BROKEN, FAIL_NEXT_SYNC}) {
                set(flag, 0);
            }
        } catch (IOException e) {
            return; // The host is gone.
        }
    }

    // ---- The control file and the node's files ----

    private long[] words() throws IOException {
        String dump = host.shell().check("od -An -v -t u8 " + CONTROL, COMMAND_MILLIS);
        return Arrays.stream(dump.strip().split("\\s+", -1)).mapToLong(Long::parseLong).toArray();
    }

    private void set(int word, long value) throws IOException {
        StringBuilder bytes = new StringBuilder();
        for (int i = 0; i < 8; i++) {
            bytes.append(String.format("\\x%02x", value >>> (8 * i) & 0xff));
        }
        host.shell()
                .check(
                        "printf '"
                                + bytes
                                + "' | dd of="
                                + CONTROL
                                + " bs=8 seek="
                                + word
                                + " conv=notrunc 2>/dev/null",
                        COMMAND_MILLIS);
    }

    private long sizeOf(String file) throws IOException {
        return Long.parseLong(
                host.shell().check("stat -c %s '" + file + "'", COMMAND_MILLIS).strip());
    }

    private void cutTo(String file, long size) throws IOException {
        host.shell().check("truncate -s " + size + " '" + file + "'", COMMAND_MILLIS);
    }

    private int byteAt(String file, long offset) throws IOException {
        String text =
                host.shell()
                        .check(
                                "od -An -v -t u1 -j " + offset + " -N 1 '" + file + "'",
                                COMMAND_MILLIS);
        return Integer.parseInt(text.strip());
    }

    private void setByte(String file, long offset, int value) throws IOException {
        host.shell()
                .check(
                        String.format(
                                        "printf '\\x%02x' | dd of='%s' bs=1 seek=%d",
                                        value, file, offset)
                                + " conv=notrunc 2>/dev/null",
                        COMMAND_MILLIS);
    }

    private String name(String file) {
        return file.substring(folder.length() + 1);
    }

    private interface Work {
        FaultOutcome run() throws IOException;
    }

    private FaultOutcome guarded(Work work) {
        try {
            return work.run();
        } catch (IOException | RuntimeException e) {
            return Findings.of(
                    Status.INDETERMINATE,
                    "the disk fault on " + host.node() + " failed: " + Failures.rootMessage(e));
        }
    }

    private FaultOutcome found(Status status, String what) {
        return Findings.of(status, host.node() + " " + what);
    }
}
