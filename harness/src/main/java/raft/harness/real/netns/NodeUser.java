package raft.harness.real.netns;

import raft.harness.support.os.User;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Who the nodes are: the user at the keyboard, also under sudo. Inside its namespaces the lab
 * itself is always root.
 *
 * @param owner their user and group for chown, inside the namespaces
 * @param variables those of the environment that sudo has changed
 * @param forClients the words to put before a client's command
 * @param forNodes the words to put before a node's command
 */
record NodeUser(
        String owner,
        Map<String, String> variables,
        List<String> forClients,
        List<String> forNodes) {
    /** What a script needs to hand a folder to another user, and to become that user. */
    private static final String SWITCHING = "+chown,+dac_override,+fowner,+kill,+setgid,+setuid";

    /** With this right, a node could make the user's files writable again. */
    private static final List<String> NO_MOUNTS = List.of("--bounding-set", "-sys_admin");

    private static final List<String> AS_ROOT = join(List.of("setpriv"), NO_MOUNTS);

    static NodeUser find() throws IOException {
        User user = User.atKeyboard();
        String uid = Integer.toUnsignedString(user.uid());
        String gid = Integer.toUnsignedString(user.gid());
        if (!User.ofProcess().isRoot()) {
            return new NodeUser("0:0", Map.of(), List.of(), asUser(uid, gid));
        }
        if (user.isRoot()) {
            return new NodeUser("0:0", Map.of(), List.of(), AS_ROOT);
        }
        Map<String, String> account = account(uid);
        List<String> become =
                List.of(
                        "setpriv",
                        "--reuid=" + uid,
                        "--regid=" + gid,
                        account.isEmpty() ? "--clear-groups" : "--init-groups",
                        "--inh-caps=" + SWITCHING,
                        "--ambient-caps=" + SWITCHING);
        List<String> environment =
                account.entrySet().stream()
                        .map(one -> one.getKey() + "=" + one.getValue())
                        .toList();
        return new NodeUser(
                uid + ":" + gid,
                account,
                join(become, join(List.of("env"), environment)),
                join(become, NO_MOUNTS));
    }

    /**
     * Returns this user with the IDs of another one inside the nodes' namespaces, and with the same
     * commands on the way there. Outside, the nodes stay this user.
     *
     * @param ids a user and a group, as for chown
     */
    NodeUser appearingAs(String ids) {
        // Under sudo, the commands must give up root.
        if (!forClients.isEmpty() || !ids.matches("\\d{1,9}:\\d{1,9}")) {
            return this;
        }
        String[] parts = ids.split(":", -1);
        return new NodeUser(
                owner,
                variables,
                forClients,
                ids.equals("0:0") ? AS_ROOT : asUser(parts[0], parts[1]));
    }

    private static List<String> asUser(String uid, String gid) {
        return List.of("unshare", "--map-user=" + uid, "--map-group=" + gid);
    }

    private static List<String> join(List<String> first, List<String> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }

    /** Returns the variables that a login would set; none for a user without an account. */
    private static Map<String, String> account(String uid) throws IOException {
        try (InputStream output =
                new ProcessBuilder("getent", "passwd", uid)
                        .redirectError(ProcessBuilder.Redirect.DISCARD)
                        .start()
                        .getInputStream()) {
            String[] fields =
                    new String(output.readAllBytes(), StandardCharsets.UTF_8).split(":", -1);
            return fields.length < 7
                    ? Map.of()
                    : Map.of("USER", fields[0], "LOGNAME", fields[0], "HOME", fields[5]);
        }
    }
}
