package raft.harness.explain.report;

import raft.harness.cluster.Gist;
import raft.harness.explain.why.Sent;

import java.util.Locale;

/** What a message is for. The report draws each purpose in its own way. */
enum MessagePurpose {
    VOTE,
    APPEND,
    HEARTBEAT,
    OTHER;

    /** If the lab has not read the message, guesses the purpose from the name of its type. */
    static MessagePurpose of(Sent sent) {
        Gist gist = sent.gist();
        String name =
                (gist == null || gist.kind() == Gist.Kind.OTHER ? sent.type() : gist.kind().name())
                        .toLowerCase(Locale.ROOT);
        // Most programs send AppendEntries without entries as a heartbeat.
        boolean isEmpty =
                (gist != null && gist.kind() == Gist.Kind.APPEND)
                        ? gist.terms().isEmpty()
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
