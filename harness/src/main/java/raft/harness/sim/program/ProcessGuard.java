package raft.harness.sim.program;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Ends the programs under test and all their child processes, even if the lab itself is killed.
 *
 * <p>Each program gets a mark, and all its descendants inherit it. The mark is a file size limit
 * that is too large to matter. A program may change its environment, process group or parent, but
 * it does not change this limit by accident. A small shell script in a session of its own waits
 * until the pipe from the lab closes, then kills all processes with the lab's marks and deletes the
 * lab's temporary folders.
 */
final class ProcessGuard {
    /**
     * The first digits of all marks that this JVM assigns. Each mark adds 8 digits and stays below
     * 2^63.
     */
    private static final String LAB =
            "5" + ThreadLocalRandom.current().nextLong(1_000_000_000L, 10_000_000_000L);

    private static final String LIMIT = "Max file size";
    private static final int KILL_SECONDS = 5;
    private static final String FOLDER = "raftlab-" + LAB + "-";

    /**
     * Temporary folders are kept in memory, where a sync takes no time. This is safe, because the
     * lab never simulates a power loss for programs.
     */
    private static final Path MEMORY = Path.of("/dev/shm");

    private static final Path SETSID = Path.of("/usr/bin/setsid");
    private static final Path PRLIMIT = Path.of("/usr/bin/prlimit");

    private static final String WATCHDOG =
            """
            trap '' HUP INT TERM
            read -r _
            for round in 1 2 3 4 5 6 7 8 9 10; do
              found=$(grep -ls "^Max file size *$1" /proc/[0-9]*/limits | tr -dc '0-9\\n')
              [ -n "$found" ] || break
              kill -9 $found 2>/dev/null
            done
            rm -rf "$2"*
            """;

    /** A node of a cluster; the folder identifies the cluster. */
    private record Owner(String node, Path folder) {}

    private static final Map<Owner, String> MARKS = new ConcurrentHashMap<>();
    private static long markCount;

    /** The shell script. Its standard input closes when the lab ends. */
    private static @Nullable Process watchdog;

    private ProcessGuard() {}

    /** Creates a folder that is deleted at the latest when the lab ends. */
    static Path temporaryFolder() throws IOException {
        return Files.createTempDirectory(folders(), FOLDER);
    }

    private static Path folders() {
        return Files.isWritable(MEMORY) ? MEMORY : Path.of(System.getProperty("java.io.tmpdir"));
    }

    /**
     * Returns the command that starts a program with its mark, in its own session and process
     * group, so that Ctrl-C does not reach it.
     *
     * @param folder the folder of the program's cluster
     */
    static synchronized List<String> command(List<String> program, String node, Path folder)
            throws IOException {
        Process running = watchdog;
        if (running == null || !running.isAlive()) {
            List<String> script =
                    List.of("/bin/sh", "-c", WATCHDOG, "guard", LAB, folders() + "/" + FOLDER);
            watchdog =
                    new ProcessBuilder(with(SETSID, List.of(), script))
                            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                            .redirectError(ProcessBuilder.Redirect.DISCARD)
                            .start();
        }
        String mark =
                MARKS.computeIfAbsent(
                        new Owner(node, folder), _ -> LAB + String.format("%08d", markCount++));
        return with(SETSID, List.of(), with(PRLIMIT, List.of("--fsize=" + mark + ":"), program));
    }

    /** Prefixes a command with a tool and its options, if the tool is installed. */
    private static List<String> with(Path tool, List<String> options, List<String> command) {
        List<String> whole = new ArrayList<>();
        if (Files.isExecutable(tool)) {
            whole.add(tool.toString());
            whole.addAll(options);
        }
        whole.addAll(command);
        return whole;
    }

    /**
     * Ends processes that a cluster's programs left running.
     *
     * @return one sentence for each node that left processes, by node
     */
    static Map<String, String> endLeftBehind(Path folder) {
        Map<String, String> nodes = new HashMap<>();
        MARKS.forEach(
                (owner, mark) -> {
                    if (owner.folder.equals(folder)) {
                        nodes.put(mark, owner.node);
                    }
                });
        Map<String, List<ProcessHandle>> left = new TreeMap<>();
        ProcessHandle.allProcesses()
                .forEach(
                        process -> {
                            String node = nodes.get(fileSizeLimit(process.pid()));
                            // A process without a command has ended already.
                            if (node != null && process.info().command().isPresent()) {
                                left.computeIfAbsent(node, _ -> new ArrayList<>()).add(process);
                            }
                        });
        MARKS.keySet().removeIf(owner -> owner.folder.equals(folder));
        Map<String, String> sentences = new TreeMap<>();
        left.forEach(
                (node, processes) -> {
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

    /** Returns the file size limit of a process, or "". */
    private static String fileSizeLimit(long pid) {
        try (Stream<String> limits = Files.lines(Path.of("/proc/" + pid + "/limits"))) {
            return limits.filter(line -> line.startsWith(LIMIT))
                    .map(line -> line.substring(LIMIT.length()).strip().split(" ", 2)[0])
                    .findFirst()
                    .orElse("");
        } catch (IOException | UncheckedIOException e) {
            return ""; // The process has ended.
        }
    }
}
