package raft.harness.clients.program;

import org.jspecify.annotations.Nullable;

import raft.checker.history.TemporaryFiles;
import raft.harness.support.os.OperatingSystem;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Ends the programs under test and all their child processes, even if the lab itself is killed.
 *
 * <p>Each program gets a process group and a mark (see {@link OperatingSystem}), and its
 * descendants inherit both. A small shell script in a session of its own waits until the pipe from
 * the lab closes. Then it kills the groups of the programs that still run and all processes with
 * the lab's marks, and deletes the lab's temporary folders.
 */
public final class ProcessGuard {
    /** The guard of this JVM's programs. */
    public static final ProcessGuard LAB = new ProcessGuard(OperatingSystem.current());

    private static final int KILL_SECONDS = 5;

    /**
     * Temporary folders are kept in memory, where a sync takes no time. This is safe, because the
     * lab itself decides what a power loss removes.
     */
    private static final Path MEMORY = Path.of("/dev/shm");

    /** A node of a cluster; the folder identifies the cluster. */
    private record Owner(String node, Path folder) {}

    private final OperatingSystem system;

    /** The first digits of all marks. Each mark adds 8 digits and stays below 2^63. */
    private final String prefix =
            "5" + ThreadLocalRandom.current().nextLong(1_000_000_000L, 10_000_000_000L);

    private final Map<Owner, String> marks = new ConcurrentHashMap<>();
    private final Set<Long> groups = new TreeSet<>();
    private long markCount;

    /** The shell script. Its standard input closes when the lab ends. */
    private @Nullable Process watchdog;

    public ProcessGuard(OperatingSystem system) {
        this.system = system;
    }

    /** Creates a folder that is deleted at the latest when the lab ends. */
    public Path temporaryFolder() throws IOException {
        return TemporaryFiles.folder(place(), folderName());
    }

    private String folderName() {
        return prefix + "-";
    }

    /** Returns the place of the temporary folders. */
    public static Path place() {
        return Files.isWritable(MEMORY) ? MEMORY : TemporaryFiles.system();
    }

    /**
     * Starts a program with its mark, in its own session and process group, so that Ctrl-C does not
     * reach it.
     *
     * @param folder the folder of the program's cluster
     */
    public Process start(ProcessBuilder program, String node, Path folder) throws IOException {
        String mark = mark(new Owner(node, folder));
        Process process =
                program.command(system.inOwnSession(system.marked(program.command(), mark)))
                        .start();
        changeGroups(process.pid(), true);
        // The number of a group that has ended may soon belong to somebody else.
        var _ = process.onExit().thenRun(() -> changeGroups(process.pid(), false));
        return process;
    }

    /** Returns a node's mark, and starts the watchdog if it does not run. */
    private synchronized String mark(Owner owner) throws IOException {
        if (watchdog == null || !watchdog.isAlive()) {
            List<String> script =
                    List.of(
                            "/bin/sh",
                            "-c",
                            watchdogScript(),
                            "guard",
                            prefix,
                            TemporaryFiles.ofProcess(place()) + "/" + folderName());
            watchdog =
                    new ProcessBuilder(system.inOwnSession(script))
                            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                            .redirectError(ProcessBuilder.Redirect.DISCARD)
                            .start();
        }
        return marks.computeIfAbsent(owner, _ -> prefix + String.format("%08d", markCount++));
    }

    /** Each line of the script's input replaces its list of groups. */
    private String watchdogScript() {
        return """
        trap '' HUP INT TERM
        groups=
        while read -r line; do groups=$line; done
        for group in $groups; do kill -s KILL -- "-$group" 2>/dev/null; done
        for round in 1 2 3 4 5 6 7 8 9 10; do
          found=$(%s)
          [ -n "$found" ] || break
          kill -9 $found 2>/dev/null
        done
        rm -rf "$2"*
        """
                .formatted(system.markedProcessesCommand());
    }

    private synchronized void changeGroups(long group, boolean runs) {
        if (runs) {
            groups.add(group);
        } else {
            groups.remove(group);
        }
        String line = groups.stream().map(String::valueOf).collect(Collectors.joining(" "));
        try {
            OutputStream input = Objects.requireNonNull(watchdog).getOutputStream();
            input.write((line + "\n").getBytes(StandardCharsets.US_ASCII));
            input.flush();
        } catch (IOException e) {
            // The watchdog was killed. The start of the next program replaces it.
        }
    }

    /**
     * Ends processes that a cluster's programs left running.
     *
     * @return one sentence for each node that left processes, by node
     */
    public Map<String, String> endLeftBehind(Path folder) {
        Map<String, String> nodes = new HashMap<>();
        marks.forEach((owner, mark) -> {
            if (owner.folder.equals(folder)) {
                nodes.put(mark, owner.node);
            }
        });
        if (nodes.isEmpty()) {
            return new TreeMap<>();
        }
        Map<String, List<ProcessHandle>> left = new TreeMap<>();
        new TreeMap<>(system.marks(prefix))
                .forEach((pid, mark) -> {
                    String node = nodes.get(mark);
                    ProcessHandle process = ProcessHandle.of(pid).orElse(null);
                    // A process without a command has ended already.
                    if (node != null && process != null && process.info().command().isPresent()) {
                        left.computeIfAbsent(node, _ -> new ArrayList<>()).add(process);
                    }
                });
        marks.keySet().removeIf(owner -> owner.folder.equals(folder));
        Map<String, String> sentences = new TreeMap<>();
        left.forEach((node, processes) -> {
            ProcessHandle first = processes.getFirst();
            sentences.put(
                    node,
                    node
                            + " left "
                            + (processes.size() == 1
                                    ? "a process"
                                    : processes.size() + " processes")
                            + " running ("
                            + first.info().command().orElse("number " + first.pid())
                            + "); the lab killed "
                            + (processes.size() == 1 ? "it" : "them"));
            processes.forEach(ProcessGuard::end);
        });
        return sentences;
    }

    /** Kills a process and waits a few seconds at most until it is gone. It may remain a zombie. */
    private static void end(ProcessHandle process) {
        if (process.destroyForcibly()) {
            process.onExit().completeOnTimeout(process, KILL_SECONDS, TimeUnit.SECONDS).join();
        }
    }
}
