package raft.harness.virtual.bin;

import raft.harness.clients.program.Message;

import java.util.List;

/**
 * Runs a node's program in virtual time, step by step. In one step, the program receives one line
 * and answers it. Each restart of the node creates a new process.
 */
public interface StepNode {
    /**
     * The answer of a process to one line.
     *
     * @param messages everything that it sent, including the {@code step} message that ends its
     *     answer
     * @param problem why it did not finish its step, or ""
     * @param stderr what it printed on standard error; only time travel collects this
     */
    record Answer(List<Message> messages, String problem, String stderr) {
        public Answer {
            messages = List.copyOf(messages);
        }

        Answer(List<Message> messages, String problem) {
            this(messages, problem, "");
        }
    }

    /**
     * Starts a process and sends it the {@code init} message. The disk is as the previous process
     * left it.
     */
    Answer start(String init);

    /** Sends a line to the process and waits until it has finished its step. */
    Answer step(String line);

    /** The {@link Answer#problem} of a step that {@link #killAtSave} interrupted. */
    String KILLED = "was killed while it saved";

    /**
     * Arranges that the process is killed in the middle of a step, just before it writes,
     * truncates, renames, deletes or syncs a file. This finds programs that send before they save,
     * or that save in several steps.
     *
     * @param changes how many such calls may still happen
     * @return false if this is not possible
     */
    boolean killAtSave(int changes);

    /** Removes what the killed process had not synced. Returns whether there was anything. */
    boolean loseUnsynced();

    /** Kills the process between two steps. */
    void kill();

    /** Sends SIGTERM. Returns false if the process does not end in time. */
    boolean terminate();

    /** Ends the process. The node cannot be used after that. */
    void close();
}
