package raft.harness.traffic.messages;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * A prerequisite for checking a rule: something that the lab must have understood from the
 * messages, such as votes or commit indexes. A rule is checked only if all its prerequisites are
 * confirmed.
 */
enum RulePrerequisite {
    /** Who leads which term. */
    LEADERS("one leader per term", "term"),
    VOTES("votes", "voteGranted"),
    /** The logs of leaders, and what followers acknowledge. */
    LOGS("logs", "prevLogIndex", "prevLogTerm", "entries", "success", "matchIndex"),
    /** The end of a candidate's log. */
    CANDIDATES("candidates' logs", "lastLogIndex", "lastLogTerm"),
    COMMITS("commits", "leaderCommit"),
    /** That a commit index is not a count of entries, which would be one higher. */
    EXACT_COMMITS(""),
    /** That the term of each entry is known, and that of the entry before an append. */
    ENTRY_TERMS("", "entryTerm", "prevLogTerm"),
    /**
     * That a follower's log can be traced. A snapshot or an unknown message releases a node from
     * its promises.
     */
    TRACEABLE_LOGS(""),
    /** That the lab has seen every message. */
    COMPLETE(""),
    /** That the voters are still the same. */
    MEMBERS(""),
    /** That no fault has made a node forget, after which Raft promises nothing. */
    MEMORY("");

    /** The user's word for its group of rules, or "". */
    final String words;

    /**
     * What the file of names must tell, if the lab does not find it. Without such names, an aspect
     * holds until something speaks against it.
     */
    @SuppressWarnings("ImmutableEnumChecker")
    final List<String> names;

    RulePrerequisite(String words, String... names) {
        this.words = words;
        this.names = List.of(names);
    }

    /** Returns the aspect without which this one means nothing. */
    @Nullable RulePrerequisite base() {
        return switch (this) {
            case VOTES, LOGS -> LEADERS;
            case CANDIDATES -> VOTES;
            case COMMITS -> LOGS;
            default -> null;
        };
    }

    boolean needsConfirmation() {
        return !names.isEmpty();
    }
}
