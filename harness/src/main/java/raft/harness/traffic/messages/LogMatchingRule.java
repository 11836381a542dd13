package raft.harness.traffic.messages;

import raft.harness.judge.Rules;

import java.util.List;
import java.util.TreeMap;

/**
 * Checks Log Matching for one node: it may accept entries only after a previous entry that it can
 * have (§5.3).
 */
final class LogMatchingRule {
    private final DialectConfidence dialectConfidence;
    private final LeaderTerms leaderTerms;

    /**
     * For each term of entries, the ranges of indexes that have reached the node: first to last.
     */
    private final TreeMap<Long, TreeMap<Long, Long>> received = new TreeMap<>();

    /** The node may have all entries up to this index, through messages that do not show them. */
    private long unknownUpTo = Rpc.NONE;

    private boolean hasNewSnapshot;

    LogMatchingRule(DialectConfidence dialectConfidence, LeaderTerms leaderTerms) {
        this.dialectConfidence = dialectConfidence;
        this.leaderTerms = leaderTerms;
    }

    void mayHaveUpTo(long index) {
        unknownUpTo = Math.max(unknownUpTo, index);
    }

    /**
     * A snapshot may end after all entries that its leader has sent: the only voter commits without
     * a message. The next append that the node accepts shows how far the snapshot reached.
     */
    void snapshotArrived() {
        hasNewSnapshot = true;
    }

    void arrived(Rpc append) {
        for (int i = 0; append.hasEntries() && i < append.entryTerms.length; i++) {
            long index = append.prevIndex + 1 + i;
            if (append.entryTerms[i] <= 0) {
                mayHaveUpTo(index);
            } else if (!has(index, append.entryTerms[i])) {
                var ranges = received.computeIfAbsent(append.entryTerms[i], _ -> new TreeMap<>());
                var before = ranges.floorEntry(index);
                boolean continues = before != null && before.getValue() == index - 1;
                ranges.put(before != null && continues ? before.getKey() : index, index);
            }
        }
        LeaderTerms.trim(received);
    }

    private boolean has(long index, long term) {
        var ranges = received.get(term);
        var range = ranges == null ? null : ranges.floorEntry(index);
        return range != null && index <= range.getValue();
    }

    /**
     * @param compactable an append that begins up to this index may succeed unchecked
     */
    void accepts(Rpc request, Rpc answer, long compactable) {
        if (hasNewSnapshot && request.hasEntries()) {
            hasNewSnapshot = false;
            mayHaveUpTo(request.prevIndex);
        }
        List<LeaderTerm> authors = leaderTerms.of(request.prevTerm);
        if (request.hasEntries()
                && request.prevIndex > Math.max(unknownUpTo, compactable)
                // Entries that are older than the run, such as a first configuration, have no
                // author.
                && authors.size() == 1
                && authors.getFirst().termAt(request.prevIndex) == request.prevTerm
                && !authors.getFirst().leader.equals(answer.from)) {
            check(request, answer);
        }
    }

    private void check(Rpc request, Rpc answer) {
        dialectConfidence.judged(Rules.LOG_MATCHING);
        if (!has(request.prevIndex, request.prevTerm)) {
            dialectConfidence.found(
                    Rules.LOG_MATCHING,
                    answer.from,
                    "%s accepted entries after an entry of term %d at index %d, which never reached it"
                            .formatted(answer.from, request.prevTerm, request.prevIndex),
                    List.of(request, answer),
                    RulePrerequisite.LOGS,
                    RulePrerequisite.COMPLETE);
        }
    }
}
