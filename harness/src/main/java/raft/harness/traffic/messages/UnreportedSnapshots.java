package raft.harness.traffic.messages;

import org.jspecify.annotations.Nullable;

import raft.harness.clients.program.Message;
import raft.harness.judge.RaftRules;
import raft.harness.judge.Rules;

import tools.jackson.databind.JsonNode;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * Recognizes the snapshots of a node that has never reported one.
 *
 * <p>After such a node has installed a snapshot, it seems to commit entries that it lacks, or old
 * ones that the snapshot has replaced. A node with a bug looks the same. So if a snapshot can
 * explain a step, the lab assumes one and postpones its checks. They run if the node later reports
 * an entry that the snapshot would have covered.
 */
final class UnreportedSnapshots {
    private final String node;
    private final KnownLogSuffix log;
    private final RaftRules rules;

    /** Types of messages that have made this node's log longer. */
    private final Set<String> appending = new HashSet<>(Set.of("append_entries"));

    private final List<Runnable> postponed = new ArrayList<>();

    /** The last index of the newest assumed snapshot, or 0. */
    private long assumed;

    /** The input of the current step; null for init, and in real time. */
    private @Nullable Message input;

    UnreportedSnapshots(String node, KnownLogSuffix log, RaftRules rules) {
        this.node = node;
        this.log = log;
        this.rules = rules;
    }

    /** Returns whether the type or a field of a message is named after snapshots. */
    static boolean isMentionedIn(Message message) {
        return isName(message.type())
                || message.body().properties().stream()
                        .anyMatch(field -> isName(field.getKey()) && !field.getValue().isNull());
    }

    private static boolean isName(String word) {
        String lower = word.toLowerCase(Locale.ROOT);
        return lower.contains("snap") || lower.contains("install");
    }

    void handles(Message message) {
        input = message;
    }

    void restarted() {
        input = null;
        postponed.clear();
        assumed = 0;
    }

    /**
     * Lets the log start later if a snapshot explains a step. Call this before the step is applied.
     *
     * @param change the step's field "log", which may be missing
     * @param commitBefore the commit index before the step
     * @param leads whether the node leads after the step; a leader installs no snapshot
     * @return whether the rest of the log is unknown now
     */
    boolean see(JsonNode change, long commitBefore, long commit, boolean leads) {
        long from = change.isObject() ? change.path("from").asLong(1) : log.lastIndex() + 1;
        int count = change.path("entries").size();
        if (count > 0 && from <= assumed) {
            postponed.forEach(Runnable::run);
            postponed.clear();
            assumed = 0;
        }
        if (from > log.lastIndex() + 1) {
            return false; // The report itself says that the log starts later.
        }
        if (input != null && count > 0 && from + count - 1 > log.lastIndex()) {
            appending.add(input.type());
        }
        long start = from - 1;
        if (count == 0 && commit > Math.max(start, commitBefore) && canReach(commit)) {
            postponeEnd(commit, start);
            assume(commitBefore, commit, commit);
            return false;
        }
        if (leads) {
            return false;
        }
        if (change.isObject() && start <= commit && isDoubtful(commitBefore, start)) {
            assume(commitBefore, commit, start);
        } else if (change.isObject() && count == 0 && start > commit && isInstalled(start)) {
            assume(commitBefore, commit, start);
        } else if (count == 0 && !isHeartbeat() && isDoubtful(commitBefore, commit)) {
            assume(commitBefore, commit, commit);
            return true;
        }
        return false;
    }

    /**
     * Returns whether the input cannot have changed the log. With entries, a node may replace old
     * ones, commit the new ones and take a snapshot, all in one step.
     */
    private boolean isHeartbeat() {
        return input != null && appends() && !hasList(input.body());
    }

    private static boolean hasList(JsonNode node) {
        return node.isArray()
                ? !node.isEmpty()
                : node.valueStream().anyMatch(UnreportedSnapshots::hasList);
    }

    /** Returns whether the input has a type for entries, and carries no snapshot. */
    private boolean appends() {
        return input != null && appending.contains(input.type()) && !isMentionedIn(input);
    }

    /** Returns the field prev_log_index of a plain append_entries, or -1 for any other input. */
    private long previousIndex() {
        return input != null && appends() && input.body().path("entries").isArray()
                ? input.body().path("prev_log_index").asLong(-1)
                : -1;
    }

    /** Returns whether the input can have brought the entries up to this index. */
    private boolean canReach(long index) {
        return input == null
                || previousIndex() < 0
                || index <= previousIndex() + input.body().path("entries").size();
    }

    /**
     * Returns whether the step may have replaced entries that it commits. That is so unless they
     * are known to be the committed ones, or the input cannot have touched them.
     */
    private boolean isDoubtful(long after, long upTo) {
        long last = Math.min(upTo, log.lastIndex());
        for (long index = Math.max(after + 1, log.firstIndex()); index <= last; index++) {
            if (rules.committedTerm(index) != log.termAt(index)) {
                return index > previousIndex() && canReach(upTo);
            }
        }
        return false;
    }

    /**
     * Recognizes a snapshot of a node that does not raise its commit index when it installs one.
     */
    private boolean isInstalled(long index) {
        long term = rules.committedTerm(index);
        return !appends()
                && term >= 0
                && term != log.termAt(index)
                && (index < log.lastIndex() || (input != null && isMentionedIn(input)));
    }

    private void postponeEnd(long commit, long lastIndex) {
        // In real time, a program may report its commit index before its entries.
        if (input != null) {
            String words =
                    node
                            + " had committed up to index "
                            + commit
                            + " when its log ended at "
                            + lastIndex
                            + ", and got the missing entries only now";
            postponed.add(() -> rules.broken(Rules.COMMIT_INDEX, node, words));
        }
    }

    private void assume(long commitBefore, long commit, long index) {
        long last = Math.min(Math.min(commit, index), log.lastIndex());
        for (long each = Math.max(commitBefore + 1, log.firstIndex()); each <= last; each++) {
            long committed = each;
            long term = log.termAt(each);
            postponed.add(() -> rules.committed(node, committed, term));
        }
        assumed = index;
        log.restartAfter(index, -1);
    }
}
