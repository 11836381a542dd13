package raft.harness.clients.program;

import raft.harness.support.os.OperatingSystem;

import java.util.List;
import java.util.stream.Stream;

/** Asks the operating system whether the processes of a node are stopped. */
public final class ProcessStates {
    /**
     * @param stopped how many of the processes a signal has stopped
     * @param all how many processes the node has, without those that have ended
     */
    public record Count(long stopped, long all) {}

    private ProcessStates() {}

    /** Counts a process and all its descendants. */
    public static Count of(ProcessHandle process) {
        List<String> states =
                Stream.concat(Stream.of(process), process.descendants())
                        .map(one -> OperatingSystem.current().state(one.pid()))
                        .filter(state -> !state.isEmpty() && !state.equals("Z"))
                        .toList();
        return new Count(
                states.stream().filter(state -> state.equalsIgnoreCase("T")).count(),
                states.size());
    }
}
