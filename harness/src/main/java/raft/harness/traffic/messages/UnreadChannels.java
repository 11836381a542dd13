package raft.harness.traffic.messages;

import java.util.HashSet;
import java.util.Set;

/**
 * The unreadable data at Raft's ports, on channels that have carried no message of Raft. A channel
 * is a path of HTTP, or the connections that begin with one byte. Many servers use one port for
 * Raft and for other calls.
 *
 * <p>If a calm cluster uses such a channel, and the readable messages explain its elections and
 * commits, Raft does not need that channel. Any other one may hide a rare message, such as a large
 * append.
 */
final class UnreadChannels {

    private static final int CHANNELS_MAX = 1_000;

    private final DialectConfidence dialectConfidence;
    private final boolean carryRaft;
    private final Set<String> channels = new HashSet<>();

    // Why the first channel is unreadable, and why the first one that began after a fault is.
    private String firstProblem = "";
    private String lateProblem = "";

    UnreadChannels(Dialect dialect, DialectConfidence dialectConfidence) {
        this.dialectConfidence = dialectConfidence;
        this.carryRaft = dialect.has(DialectAssumption.Habit.UNREAD_MESSAGES);
    }

    boolean knows(String channel) {
        return channels.contains(channel)
                || (channels.size() >= CHANNELS_MAX && !lateProblem.isEmpty());
    }

    /** Notes the first unreadable data of a channel. */
    void see(String channel, String why) {
        channels.add(channel);
        firstProblem = firstProblem.isEmpty() ? why : firstProblem;
        if (lateProblem.isEmpty() && !dialectConfidence.isCalm()) {
            lateProblem = why;
        }
        if (carryRaft) {
            dialectConfidence.stop(RulePrerequisite.COMPLETE, why);
        }
    }

    String firstProblem() {
        return firstProblem;
    }

    /** Returns why messages of Raft may be among the unread data, or "". */
    String doubt() {
        return dialectConfidence.lackedMessageWhileCalm() ? firstProblem : lateProblem;
    }
}
