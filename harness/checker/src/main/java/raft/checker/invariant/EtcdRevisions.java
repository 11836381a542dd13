package raft.checker.invariant;

import raft.checker.history.EtcdTxn;
import raft.checker.history.EtcdTxn.Answer;
import raft.checker.history.EtcdTxn.Delete;
import raft.checker.history.EtcdTxn.Put;
import raft.checker.history.EtcdTxn.Result;
import raft.checker.history.EtcdTxn.Step;
import raft.checker.history.Value;
import raft.checker.txn.Limits;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Checks a report of etcd's robustness tests. Each change of etcd makes the next revision, and each
 * answer names one, so the order of the requests needs no search:
 *
 * <ol>
 *   <li>The revisions must respect real time.
 *   <li>{@link EtcdAuthors} finds the request that made each revision.
 *   <li>The requests are replayed on {@link EtcdKeys}, and each answer must fit.
 * </ol>
 *
 * <p>If several unanswered requests may have made a revision, the replay allows the effect of each.
 * That can hide a violation, but cannot invent one. Without such revisions, the ranges and
 * transactions of a valid history are linearizable.
 */
final class EtcdRevisions implements Judge {
    private static final String ASSUMPTION =
            "The report is assumed to have the requests of all clients since etcd was empty, and no"
                    + " lease is assumed to expire.";

    private record Answered(EtcdChange change, List<Result> results) {}

    private final EtcdAuthors authors = new EtcdAuthors();
    private final EtcdKeys keys;
    private final List<Call> calls = new ArrayList<>();
    private final Map<Long, Answered> writes = new HashMap<>();
    private final Map<Long, List<Answered>> reads = new HashMap<>();
    private final Map<Long, List<EtcdChange>> revokes = new HashMap<>();

    /** The answers whose revision was higher than all before, by that revision. */
    private final NavigableMap<Long, Call> firstAnswers = new TreeMap<>();

    private final Map<String, Integer> unjudged = new TreeMap<>();
    private long unansweredLeft;
    private long ambiguousCount;

    EtcdRevisions(Limits limits) {
        keys = new EtcdKeys(limits);
    }

    @Override
    public void invoked(Call call) {
        if (List.of(EtcdTxn.FUNCTION, EtcdTxn.GRANT, EtcdTxn.REVOKE).contains(call.f())) {
            calls.add(call);
        } else {
            unjudged.merge(call.f(), 1, Integer::sum);
        }
    }

    @Override
    public Finding finish() {
        List<Call> unanswered =
                calls.stream().filter(call -> !call.isOk() && !call.hasFailed()).toList();
        List<Long> orphans;
        try {
            calls.stream()
                    .filter(Call::isOk)
                    .sorted(Comparator.comparingLong(Call::end))
                    .forEach(this::take);
            orphans = authors.identify(unanswered);
        } catch (EtcdViolation violation) {
            return violation.finding(List.of());
        }
        if (firstAnswers.isEmpty()) {
            return new Finding.NoEvidence("no range or transaction succeeded");
        }
        if (orphans.size() > 1) {
            return new Finding.NoEvidence(
                    "ranges found values from %s revisions that no recorded request made (first: %s), so clients seem to be missing; name the folder that has all folders client-N"
                            .formatted(orphans.size(), orphans.getFirst()));
        }
        unansweredLeft =
                unanswered.stream().filter(call -> !EtcdChange.possibleFor(call).isEmpty()).count();
        try {
            replay();
        } catch (EtcdViolation violation) {
            return violation.finding(List.of(ASSUMPTION));
        }
        return new Finding.Holds(remarks());
    }

    /** Files the next answer under its revision. */
    private void take(Call call) {
        if (call.f().equals(EtcdTxn.FUNCTION)) {
            takeTxn(call, EtcdTxn.of(call.argument()), Answer.of(call.result()));
            return;
        }
        if (!(call.result() instanceof Value.Int(long revision))) {
            throw call.misfit("a revision", call.result());
        }
        judgeTime(call, revision, false);
        if (call.f().equals(EtcdTxn.REVOKE)) {
            revokes.computeIfAbsent(revision, first -> new ArrayList<>())
                    .add(EtcdChange.ofRevoke(call));
        }
    }

    private void takeTxn(Call call, EtcdTxn txn, Answer answer) {
        EtcdChange change = EtcdChange.of(call, txn, answer.succeeded());
        List<Result> results = answer.results();
        if (results.size() != change.steps().size()) {
            throw new EtcdViolation(
                    "Wrong results",
                    call,
                    "got %s results for %s operations"
                            .formatted(results.size(), change.steps().size()),
                    null);
        }
        boolean isWrite = false;
        for (int i = 0; i < results.size(); i++) {
            Step step = change.steps().get(i);
            isWrite |=
                    step instanceof Put || (step instanceof Delete && results.get(i).count() > 0);
            results.get(i).found().forEach(found -> authors.see(found, call));
        }
        if (txn.revision() > answer.revision()) {
            throw new EtcdViolation(
                    "Read from the future",
                    call,
                    "read revision %s, but etcd was only at %s"
                            .formatted(txn.revision(), answer.revision()),
                    null);
        }
        var answered = new Answered(change, results);
        if (isWrite) {
            authors.acknowledge(answer.revision(), change);
            writes.put(answer.revision(), answered);
        } else {
            reads.computeIfAbsent(
                            txn.revision() > 0 ? txn.revision() : answer.revision(),
                            first -> new ArrayList<>())
                    .add(answered);
        }
        judgeTime(call, answer.revision(), isWrite);
    }

    private void judgeTime(Call call, long revision, boolean isWrite) {
        long before = isWrite ? revision - 1 : revision;
        String claim = (isWrite ? "made revision " : "got revision ") + revision;
        if (before < 1) {
            throw new EtcdViolation(
                    "Wrong revision", call, claim + ", but an empty etcd is at revision 1", null);
        }
        Map.Entry<Long, Call> newer = firstAnswers.higherEntry(before);
        if (newer != null && newer.getValue().end() < call.begin()) {
            throw new EtcdViolation(
                    "Stale revision",
                    call,
                    "%s, but %s had ended with revision %s before it began"
                            .formatted(claim, EtcdViolation.name(newer.getValue()), newer.getKey()),
                    newer.getValue());
        }
        if (firstAnswers.ceilingKey(revision) == null) {
            firstAnswers.put(revision, call);
        }
    }

    private void replay() {
        for (long revision = 1; revision <= firstAnswers.lastKey(); revision++) {
            Answered write = writes.get(revision);
            if (write != null) {
                keys.run(write.change, write.results);
            } else if (revision > 1) {
                runUnclaimed(revision);
            }
            revokes.getOrDefault(revision, List.of()).forEach(keys::judgeRevoked);
            reads.getOrDefault(revision, List.of())
                    .forEach(read -> keys.run(read.change, read.results));
            keys.nextRevision();
        }
    }

    /** Replays a revision that no transaction's answer claims. */
    private void runUnclaimed(long revision) {
        Map.Entry<Long, Call> first = Objects.requireNonNull(firstAnswers.ceilingEntry(revision));
        Collection<EtcdAuthors.Sighting> seen = authors.sightings(revision);
        // The answer to a revocation does not say whether it has deleted a key.
        List<EtcdChange> revoked =
                seen.isEmpty() ? revokes.getOrDefault(revision, List.of()) : List.of();
        List<EtcdChange> candidates = authors.candidates(revision);
        List<EtcdChange> possible =
                Stream.concat(revoked.stream(), candidates.stream())
                        .filter(change ->
                                change.call().begin() < first.getValue().end()
                                        && keys.allows(change))
                        .toList();
        if (possible.isEmpty() && !seen.isEmpty()) {
            throw EtcdAuthors.wrongValue(
                    seen.iterator().next(),
                    "no request can have written that then",
                    candidates.isEmpty() ? null : candidates.getFirst().call());
        }
        if (possible.isEmpty() || (revoked.isEmpty() && --unansweredLeft < 0)) {
            throw new EtcdViolation(
                    "Skipped revision",
                    first.getValue(),
                    "got revision %s, but no request can have made revision %s by then"
                            .formatted(first.getKey(), revision),
                    null);
        }
        if (possible.size() == 1) {
            keys.run(possible.getFirst(), List.of());
            authors.place(possible.getFirst());
        } else {
            ambiguousCount++;
            keys.runOneOf(possible);
        }
    }

    private List<String> remarks() {
        List<String> parts =
                new ArrayList<>(
                        List.of("watches", "the servers' files", "whether errors were justified"));
        unjudged.forEach((f, count) -> parts.add("requests to " + f + " (" + count + ")"));
        if (calls.stream().anyMatch(call -> !call.f().equals(EtcdTxn.FUNCTION))) {
            parts.add("whether a lease existed when it was used");
        }
        return List.of(
                ambiguousCount == 0
                        ? "The ranges and transactions are linearizable."
                        : "For %s of %s revisions, the answers leave open which request made it. Each key fits some of those requests; whether one choice fits all keys was not judged."
                                .formatted(ambiguousCount, firstAnswers.lastKey()),
                "Not judged: " + String.join("; ", parts) + ".");
    }
}
