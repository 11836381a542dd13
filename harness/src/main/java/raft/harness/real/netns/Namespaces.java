package raft.harness.real.netns;

import raft.harness.support.files.FileTools;
import raft.harness.support.os.User;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Says whether this machine lets the lab use namespaces, and how to enter them. */
public final class Namespaces {
    private static final List<String> TOOLS =
            List.of("bash", "unshare", "nsenter", "mount", "setpriv", "ip", "iptables-restore");

    /**
     * Creates the namespaces that hold all others. When its first process ends, the kernel ends all
     * nodes.
     */
    private static final List<String> CREATE =
            List.of(
                    "unshare",
                    "--user",
                    "--net",
                    "--mount",
                    "--ipc",
                    "--uts",
                    "--pid",
                    "--fork",
                    "--kill-child");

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
                "--ipc",
                "--uts",
                "--pid",
                "--preserve-credentials");
    }

    static List<String> enterUser(long pid) {
        return List.of(
                "nsenter", "--target", Long.toString(pid), "--user", "--preserve-credentials");
    }

    /** Returns the command that enters only the network of a process. */
    static List<String> enterNetwork(long pid) {
        return List.of(
                "nsenter",
                "--target",
                Long.toString(pid),
                "--user",
                "--net",
                "--preserve-credentials");
    }

    /**
     * Makes all mounts read-only in the namespace of this shell, and so in those that are made from
     * it. Returns the mounts.
     *
     * @throws IOException with one sentence for the user, if a mount stays writable
     */
    static Mounts protectFiles(LocalShell shell) throws IOException {
        // This fails for mounts that the user cannot reach, so only the result counts.
        String problem =
                shell.run(
                                "mount --all --no-mtab --internal-only -o remount,bind,ro -t no"
                                        + String.join(",", Mounts.LEFT_WRITABLE),
                                20_000)
                        .output();
        Mounts mounts = Mounts.of(shell.pid());
        for (Path folder : mounts.writable()) {
            if (Files.exists(folder)) {
                throw new IOException(
                        "the lab cannot protect "
                                + folder
                                + " from the nodes ("
                                + problem.lines().findFirst().orElse("it stays writable")
                                + "); unmount it, or name an image that can run your command with"
                                + " --image");
            }
        }
        return mounts;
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
            boolean isRoot = User.ofProcess().isRoot();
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
