package raft.shell.bench;

import raft.harness.support.files.FileTools;
import raft.shell.DevCommand;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Helpers for processes, ports and memory of the operating system. */
final class Processes {
    private static final long STOP_SECONDS_MAX = 10;

    private Processes() {}

    /** Returns the path of the {@code java} that runs this process. */
    static String java() {
        return Path.of(System.getProperty("java.home"), "bin", "java").toString();
    }

    /** Returns the class path for another JVM that needs the lab and the benchmarks. */
    static String classPath() {
        String lab = System.getProperty("java.class.path");
        String benchmarks = System.getProperty(DevCommand.BENCHMARKS_JAR);
        return benchmarks == null ? lab : lab + File.pathSeparator + benchmarks;
    }

    /** Returns different free ports on loopback. */
    static List<Integer> freePorts(int count) throws IOException {
        List<ServerSocket> held = new ArrayList<>();
        List<Integer> ports = new ArrayList<>();
        try {
            for (int i = 0; i < count; i++) {
                ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                held.add(socket);
                ports.add(socket.getLocalPort());
            }
        } finally {
            for (ServerSocket socket : held) {
                socket.close();
            }
        }
        return ports;
    }

    /** Returns the resident memory of a process, or -1 if there is no /proc. */
    static long residentBytes(Process process) throws IOException {
        return statusBytes(process, "VmRSS:");
    }

    /**
     * Returns the most memory that a process has had resident, or -1 if it has ended or there is no
     * /proc.
     */
    static long peakResidentBytes(Process process) {
        try {
            return statusBytes(process, "VmHWM:");
        } catch (IOException e) {
            return -1;
        }
    }

    private static long statusBytes(Process process, String field) throws IOException {
        Path status = Path.of("/proc", "" + process.pid(), "status");
        if (!Files.exists(status)) {
            return -1;
        }
        for (String line : Files.readAllLines(status)) {
            if (line.startsWith(field)) {
                return Long.parseLong(line.replaceAll("[^0-9]", "")) * 1024;
            }
        }
        return -1;
    }

    /** Returns the bytes of live objects in a JVM's heap, or -1 if there is no jcmd. */
    static long liveHeapBytes(Process process) throws IOException, InterruptedException {
        Path jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd");
        if (!Files.exists(jcmd)) {
            return -1;
        }
        String pid = "" + process.pid();
        // This command runs a full collection first, so it counts only live objects.
        Process asked =
                new ProcessBuilder(jcmd.toString(), pid, "GC.class_histogram")
                        .redirectErrorStream(true)
                        .start();
        long live = -1;
        try (BufferedReader lines = asked.inputReader()) {
            String line;
            while ((line = lines.readLine()) != null) {
                if (line.startsWith("Total")) {
                    live = Long.parseLong(line.strip().split(" +", 0)[2]);
                }
            }
        }
        asked.waitFor();
        return live;
    }

    /** Sends a signal, for example "STOP" or "CONT". */
    static void signal(Process process, String name) throws IOException, InterruptedException {
        int status = new ProcessBuilder("kill", "-" + name, "" + process.pid()).start().waitFor();
        if (status != 0) {
            throw new IOException("cannot send " + name + " to process " + process.pid());
        }
    }

    /** Kills a process and waits up to {@value #STOP_SECONDS_MAX} seconds for it to end. */
    static void kill(Process process) throws InterruptedException {
        process.destroyForcibly();
        process.waitFor(STOP_SECONDS_MAX, TimeUnit.SECONDS);
    }

    /** Kills all child processes and deletes their data, after an interrupted benchmark. */
    static void leaveNothing(Path folder) {
        List<ProcessHandle> started = ProcessHandle.current().descendants().toList();
        started.forEach(ProcessHandle::destroyForcibly);
        started.forEach(process ->
                process.onExit()
                        .completeOnTimeout(process, STOP_SECONDS_MAX, TimeUnit.SECONDS)
                        .join());
        try {
            FileTools.deleteTree(folder);
        } catch (IOException e) {
            System.err.println("not all of " + folder + " could be deleted: " + e.getMessage());
        }
    }

    static long folderBytes(Path folder) throws IOException {
        try (Stream<Path> all = Files.walk(folder)) {
            long bytes = 0;
            for (Path path : all.filter(Files::isRegularFile).toList()) {
                bytes += Files.size(path);
            }
            return bytes;
        }
    }
}
