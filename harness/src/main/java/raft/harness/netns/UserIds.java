package raft.harness.netns;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The users that exist in the lab's namespaces if the lab runs as root. Some programs refuse to run
 * as root, so a node must be able to switch to another user.
 *
 * <p>Only root is the same user outside. All others stand for IDs that no account of the machine
 * has, so a node gets no right to the files of a real user.
 */
final class UserIds {
    /** This range is above those that systemd and /etc/subuid hand out. */
    private static final String OTHERS = "1 2000000001 65535\n";

    private UserIds() {}

    static boolean isRoot() throws IOException {
        return Files.getAttribute(Path.of("/proc/self"), "unix:uid").equals(0);
    }

    /** Gives users and groups to a new user namespace, which has none yet. */
    static void map(long pid) throws IOException {
        Path process = Path.of("/proc", Long.toString(pid));
        map(process, "uid");
        map(process, "gid");
    }

    private static void map(Path process, String kind) throws IOException {
        Path map = process.resolve(kind + "_map");
        String root = "0 " + Files.getAttribute(Path.of("/proc/self"), "unix:" + kind) + " 1\n";
        try {
            Files.writeString(map, root + OTHERS);
        } catch (IOException e) {
            // The lab is in a container that lacks these IDs, or the right to hand them out.
            if (kind.equals("gid")) {
                Files.writeString(process.resolve("setgroups"), "deny");
            }
            Files.writeString(map, root);
        }
    }
}
