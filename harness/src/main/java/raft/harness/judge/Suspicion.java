package raft.harness.judge;

import java.util.ArrayList;
import java.util.List;

/**
 * Messages that break a rule in one plausible reading, but not in another. It is a warning.
 *
 * @param rule the name of the {@link Rule}
 * @param finding what happened, if the first reading is right
 * @param messages the messages that show it, as they were sent
 * @param doubts each other reading, with the line of raft.names that settles it
 */
public record Suspicion(String rule, String finding, List<String> messages, List<String> doubts) {
    /** Returns the warning for the user. */
    public List<String> lines() {
        List<String> lines = new ArrayList<>();
        lines.add("Warning: the lab cannot tell whether this breaks " + rule + ": " + finding);
        messages.forEach(message -> lines.add("  " + message));
        doubts.forEach(doubt -> lines.add("  " + doubt));
        return lines;
    }
}
