package raft.harness.netns;

import raft.harness.files.FileTools;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Says whether this machine lets the lab use namespaces, and how to enter them. */
public final class Namespaces {
    private static final List<String> TOOLS =
            List.of("bash", "unshare", "nsenter", "mount", "ip", "iptables-restore");

    /**
     * Creates the namespaces that hold all others. When its first process ends, the kernel ends all
     * nodes.
     */
    private static final List<String> CREATE =
            List.of("unshare", "--user", "--net", "--mount", "--pid", "--fork", "--kill-child");

    private Namespaces() {}

    /** The tools for networks are often not on the PATH of an ordinary user. */
    static String searchPath() {
        return System.getenv().getOrDefault("PATH", "/usr/bin:/bin") + ":/usr/sbin:/sbin";
    }

    /** Returns the command that enters all namespaces of a process. */
    static List<String> enter(long pid) {
        return List.of(
                "nsenter",
                "--target",
                Long.toString(pid),
                "--user",
                "--net",
                "--mount",
                "--pid",
                "--preserve-credentials");
    }

    /** Returns why nodes cannot run as processes of this machine, and what would help; or "". */
    public static String problem() {
        try (var _ = create()) {
            return "";
        } catch (IOException e) {
            return String.valueOf(e.getMessage());
        }
    }

    /**
     * @throws IOException with one sentence for the user
     */
    static LocalShell create() throws IOException {
        String otherwise = "name an image that can run your command with --image";
        if (!System.getProperty("os.name").equals("Linux")) {
            throw new IOException(
                    "--run needs the network namespaces of Linux, or containers; " + otherwise);
        }
        for (String tool : TOOLS) {
            if (FileTools.program(tool, searchPath()).isEmpty()) {
                throw new IOException(
                        "--run needs the program "
                                + tool
                                + "; install the packages iptables, iproute2 and util-linux, or "
                                + otherwise);
            }
        }
        LocalShell shell = null;
        try {
            boolean isRoot = UserIds.isRoot();
            shell =
                    LocalShell.start(
                            "the clients' network",
                            Stream.concat(
                                            CREATE.stream(),
                                            isRoot ? Stream.empty() : Stream.of("--map-root-user"))
                                    .toList(),
                            Map.of());
            if (isRoot) {
                UserIds.map(shell.pid());
                shell.becomeRoot();
            }
            // Ubuntu creates the namespace, but gives no rights in it.
            shell.check("ip link set lo up", 20_000);
            return shell;
        } catch (IOException e) {
            if (shell != null) {
                shell.close();
            }
            throw new IOException(
                    "this machine does not allow user namespaces ("
                            + String.valueOf(e.getMessage()).strip()
                            + "); "
                            + otherwise
                            + ", or allow them as docs/sockets.md shows",
                    e);
        }
    }
}
