package raft.harness.explain.report;

import raft.harness.cluster.RaftFields;
import raft.harness.explain.why.SentMessage;

import java.util.Locale;

/** What a message is for. The report draws each purpose in its own way. */
enum MessagePurpose {
    VOTE,
    APPEND,
    HEARTBEAT,
    OTHER;

    /** If the lab has not read the message, guesses the purpose from the name of its type. */
    static MessagePurpose of(SentMessage sent) {
        RaftFields raftFields = sent.gist();
        String name =
                (raftFields == null || raftFields.kind() == RaftFields.Kind.OTHER
                                ? sent.type()
                                : raftFields.kind().name())
                        .toLowerCase(Locale.ROOT);
        // Most programs send AppendEntries without entries as a heartbeat.
        boolean isEmpty =
                (raftFields != null && raftFields.kind() == RaftFields.Kind.APPEND)
                        ? raftFields.terms().isEmpty()
                        : sent.content().contains("entries: []");
        if (name.contains("vote")) {
            return VOTE;
        }
        if (name.contains("heartbeat") || (name.contains("append") && isEmpty)) {
            return HEARTBEAT;
        }
        return name.contains("append") ? APPEND : OTHER;
    }
}
