package raft.harness.real.netns;

import raft.harness.support.os.User;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;

/**
 * The users that exist in the lab's namespaces if the lab runs as root: all users of the machine.
 * So a node can work in the project of any user, and switch to another one.
 */
final class UserIds {
    private UserIds() {}

    /** Gives users and groups to a new user namespace, which has none yet. */
    static void map(long pid) throws IOException {
        Path process = Path.of("/proc", Long.toString(pid));
        map(process, "uid_map", 0);
        map(process, "gid_map", User.ofProcess().gid());
    }

    private static void map(Path process, String file, int own) throws IOException {
        // Each line has the first ID of a range, what it stands for outside, and a count.
        String all =
                Files.readAllLines(Path.of("/proc/self", file)).stream()
                        .map(line -> line.strip().split("\\s+", -1))
                        .map(range -> range[0] + " " + range[0] + " " + range[2] + "\n")
                        .collect(Collectors.joining());
        try {
            Files.writeString(process.resolve(file), all);
        } catch (IOException e) {
            // The lab is in a container that lacks the right to hand out IDs.
            Files.writeString(process.resolve("setgroups"), "deny");
            Files.writeString(process.resolve(file), "0 " + own + " 1\n");
        }
    }
}
