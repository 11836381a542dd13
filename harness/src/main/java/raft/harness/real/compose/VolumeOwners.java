package raft.harness.real.compose;

import org.jspecify.annotations.Nullable;

import raft.harness.support.os.OperatingSystem;
import raft.harness.system.Deployment.VolumeOwner;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Decides who gets the volumes that {@link Mounts} puts in place of empty folders. A new volume
 * belongs to root, or to the owner of that path in the image. A service that could write to its
 * folder must be able to write to the volume too.
 */
final class VolumeOwners {
    private static final Pattern NUMERIC_USER =
            Pattern.compile("([1-9]\\d{0,9})(?::(\\d{1,10})|:.*)?");

    private static final int OWNER_RIGHTS = 0b111_000_000;
    private static final int ALL_RIGHTS = 0b111_111_111;
    private static final int WRITE_RIGHTS_OF_OTHERS = 0b000_010_010;

    /** The rights, with the bits setuid, setgid and sticky. */
    private static final int MODE_BITS = 0b111_111_111_111;

    /** What an engine creates for a missing folder. */
    private static final Folder MISSING = new Folder(0, 0, 0b111_101_101);

    private record Folder(long uid, long gid, int mode) {
        static Folder of(Path path) throws IOException {
            return Files.exists(path)
                    ? new Folder(
                            Integer.toUnsignedLong((int) Files.getAttribute(path, "unix:uid")),
                            Integer.toUnsignedLong((int) Files.getAttribute(path, "unix:gid")),
                            (int) Files.getAttribute(path, "unix:mode") & MODE_BITS)
                    : MISSING;
        }
    }

    private VolumeOwners() {}

    /** Leaves out the volumes that can stay as the engine makes them. */
    static List<VolumeOwner> of(ObjectNode service, OperatingSystem system) throws IOException {
        List<VolumeOwner> owners = new ArrayList<>();
        for (JsonNode written : service.path("volumes")) {
            ObjectNode mount = Mounts.longForm(written);
            Path source = Path.of(mount.path("source").asString(""));
            if (Mounts.isWritableBind(mount) && Mounts.isEmpty(source)) {
                String path = mount.path("target").asString("").replace("$$", "$");
                VolumeOwner owner = owner(service, path, Folder.of(source), system);
                if (owner != null) {
                    owners.add(owner);
                }
            }
        }
        return owners;
    }

    private static @Nullable VolumeOwner owner(
            ObjectNode service, String path, Folder folder, OperatingSystem system) {
        Matcher user = NUMERIC_USER.matcher(service.path("user").asString(""));
        if (user.matches()) {
            long uid = Long.parseLong(user.group(1));
            long gid =
                    uid == folder.uid || user.group(2) == null
                            ? folder.gid
                            : Long.parseLong(user.group(2));
            return new VolumeOwner(path, uid, gid, folder.mode | OWNER_RIGHTS, true);
        }
        // Any user can write to a folder of a Mac.
        if (!system.isLinux()) {
            return new VolumeOwner(path, 0, 0, ALL_RIGHTS, false);
        }
        if (folder.uid == 0 && (folder.mode & WRITE_RIGHTS_OF_OTHERS) == 0) {
            return null;
        }
        // Without its capabilities, root could not write to the folder of another user.
        int mode = service.path("cap_drop").isEmpty() ? folder.mode : ALL_RIGHTS;
        return new VolumeOwner(path, folder.uid, folder.gid, mode, false);
    }
}
