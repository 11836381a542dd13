package raft.harness.sim.program;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Asks the operating system whether the processes of a node are stopped. */
final class ProcessStates {
    /**
     * @param stopped how many of the processes a signal has stopped
     * @param all how many processes the node has, without those that have ended
     */
    record Count(long stopped, long all) {}

    private ProcessStates() {}

    /** Counts a process and all its descendants. */
    static Count of(ProcessHandle process) {
        List<String> states =
                Stream.concat(Stream.of(process), process.descendants())
                        .map(one -> state(one.pid()))
                        .filter(state -> !state.isEmpty() && !state.equals("Z"))
                        .toList();
        return new Count(
                states.stream().filter(state -> state.equalsIgnoreCase("T")).count(),
                states.size());
    }

    /** Returns the letter that ps shows for a process, or "" if it is gone. */
    private static String state(long pid) {
        try {
            if (Files.isDirectory(Path.of("/proc/self"))) {
                String stat =
                        Files.readString(
                                Path.of("/proc/" + pid + "/stat"), StandardCharsets.ISO_8859_1);
                // The state follows the program's name, which may contain anything.
                return firstLetter(stat.substring(stat.lastIndexOf(')') + 1));
            }
            Process ps = new ProcessBuilder("ps", "-o", "state=", "-p", Long.toString(pid)).start();
            return firstLetter(
                    new String(ps.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1));
        } catch (IOException e) {
            return "";
        }
    }

    private static String firstLetter(String text) {
        return text.isBlank() ? "" : text.strip().substring(0, 1);
    }
}
