package raft.checker.invariant;

import raft.checker.history.EtcdTxn.Condition;
import raft.checker.history.EtcdTxn.Delete;
import raft.checker.history.EtcdTxn.KeyValue;
import raft.checker.history.EtcdTxn.Put;
import raft.checker.history.EtcdTxn.Range;
import raft.checker.history.EtcdTxn.Result;
import raft.checker.history.EtcdTxn.Step;
import raft.checker.history.Value;
import raft.checker.txn.Limits;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The keys of etcd during a replay of its revisions. A key has one possible state, or several after
 * a revision whose request is not known. Each answer narrows them; if none is left, it is wrong.
 * Values are not kept, because a key's revision determines its value; see {@link EtcdAuthors}.
 */
final class EtcdKeys {
    private record State(long revision, long version, long lease) {
        static final State ABSENT = new State(0, 0, 0);

        boolean exists() {
            return version > 0;
        }

        boolean meets(Condition condition) {
            return condition.version() > 0
                    ? version == condition.version()
                    : revision == condition.revision();
        }

        boolean fits(KeyValue found) {
            return exists()
                    && revision == found.revision()
                    && (found.version() == 0 || version == found.version());
        }

        @Override
        public String toString() {
            return !exists() ? "absent" : "at version " + version + " from revision " + revision;
        }
    }

    private static final Set<State> ONLY_ABSENT = Set.of(State.ABSENT);

    /** The keys that may exist. */
    private final NavigableMap<String, Set<State>> states = new TreeMap<>();

    /** For each key, the last request that changed it or narrowed its states. */
    private final Map<String, Call> witnesses = new HashMap<>();

    private final Limits limits;
    private long revision = 1;

    EtcdKeys(Limits limits) {
        this.limits = limits;
    }

    void nextRevision() {
        revision++;
    }

    /**
     * Runs a request that certainly ran now.
     *
     * @param results one for each step, or none if the request got no answer
     */
    void run(EtcdChange change, List<Result> results) {
        Call call = change.call();
        judgeConditions(change);
        for (int i = 0; i < change.steps().size(); i++) {
            Step step = change.steps().get(i);
            if (!results.isEmpty()) {
                judgeResult(call, step, results.get(i));
            }
            if (!(step instanceof Range)) {
                set(step.key(), after(step, of(step.key())), call);
            }
        }
        leased(change.revokedLease())
                .forEach(key -> set(key, afterRevoke(key, change.revokedLease()), call));
    }

    /** Adds the states that each of these changes would cause, and keeps the old ones. */
    void runOneOf(List<EtcdChange> changes) {
        Map<String, Set<State>> possible = new HashMap<>();
        for (EtcdChange change : changes) {
            Map<String, Set<State>> changed = new HashMap<>();
            change.steps()
                    .forEach(step ->
                            changed.put(
                                    step.key(),
                                    after(step, changed.getOrDefault(step.key(), of(step.key())))));
            leased(change.revokedLease()).forEach(key -> changed.put(key, ONLY_ABSENT));
            changed.forEach((key, its) ->
                    possible.computeIfAbsent(key, first -> new HashSet<>(of(key))).addAll(its));
        }
        states.putAll(possible);
    }

    /** Returns whether a change could run now, and would make a revision. */
    boolean allows(EtcdChange change) {
        boolean changes =
                !leased(change.revokedLease()).isEmpty()
                        || change.steps().stream()
                                .anyMatch(step ->
                                        step instanceof Put
                                                || (step instanceof Delete
                                                        && may(step.key(), State::exists)));
        return changes
                && (change.succeeds()
                        ? change.conditions().stream()
                                .allMatch(one -> may(one.key(), state -> state.meets(one)))
                        : !mayFail(change).isEmpty());
    }

    /** Takes an acknowledged revocation: no key has its lease now. */
    void judgeRevoked(EtcdChange revoke) {
        for (String key : leased(revoke.revokedLease())) {
            narrow(
                    key,
                    state -> state.lease != revoke.revokedLease(),
                    revoke.call(),
                    "Key outlives its lease",
                    () -> "revoked the lease of " + key);
        }
    }

    private void judgeFound(Call call, KeyValue found) {
        narrow(
                found.key(),
                state -> state.fits(found),
                call,
                "Wrong read",
                () ->
                        "found "
                                + found.key()
                                + (found.version() == 0 ? "" : " at version " + found.version())
                                + " from revision "
                                + found.revision());
    }

    private List<Condition> mayFail(EtcdChange change) {
        return change.conditions().stream()
                .filter(one -> may(one.key(), state -> !state.meets(one)))
                .toList();
    }

    private void judgeConditions(EtcdChange change) {
        List<Condition> deciding = change.conditions();
        if (!change.succeeds()) {
            if (deciding.isEmpty()) {
                throw new EtcdViolation(
                        "Wrong comparison",
                        change.call(),
                        "has no condition, but is answered as if one had failed",
                        null);
            }
            List<Condition> failing = mayFail(change);
            if (failing.size() > 1) {
                return;
            }
            deciding = failing.isEmpty() ? deciding : failing;
        }
        for (Condition one : deciding) {
            narrow(
                    one.key(),
                    state -> state.meets(one) == change.succeeds(),
                    change.call(),
                    "Wrong comparison",
                    () -> (change.succeeds() ? "passed" : "failed") + " the condition that " + one);
        }
    }

    private void judgeResult(Call call, Step step, Result result) {
        if (step instanceof Range range) {
            judgeRange(call, range, result);
        } else if (step instanceof Delete(String key)) {
            narrow(
                    key,
                    state -> result.count() == (state.exists() ? 1 : 0),
                    call,
                    "Wrong delete",
                    () -> "deleted " + key + " with a count of " + result.count());
        }
    }

    private void judgeRange(Call call, Range range, Result result) {
        NavigableSet<String> returned = new TreeSet<>();
        for (KeyValue found : result.found()) {
            if (!range.contains(found.key())
                    || returned.ceiling(found.key()) != null
                    || isFull(range, returned)) {
                throw new EtcdViolation(
                        "Wrong range",
                        call,
                        "returned " + found.key() + " out of order, or beyond its range or limit",
                        null);
            }
            returned.add(found.key());
            judgeFound(call, found);
        }
        long least = 0;
        long most = 0;
        for (String key = states.ceilingKey(range.key());
                key != null && range.contains(key);
                key = states.higherKey(key)) {
            boolean isCutOff = isFull(range, returned) && key.compareTo(returned.last()) > 0;
            if (!isCutOff && !returned.contains(key)) {
                judgeMissing(call, key);
            }
            Set<State> possible = of(key);
            least += possible.contains(State.ABSENT) ? 0 : 1;
            most += possible.equals(ONLY_ABSENT) ? 0 : 1;
        }
        if (result.count() < least || result.count() > most) {
            throw new EtcdViolation(
                    "Wrong count",
                    call,
                    "counted %s keys at revision %s, but its range had %s"
                            .formatted(
                                    result.count(),
                                    revision,
                                    least == most ? "" + least : least + " to " + most),
                    null);
        }
    }

    private static boolean isFull(Range range, Set<String> returned) {
        return range.limit() > 0 && returned.size() == range.limit();
    }

    private void judgeMissing(Call call, String key) {
        narrow(key, state -> !state.exists(), call, "Missing key", () -> "did not find " + key);
    }

    private void narrow(
            String key, Predicate<State> fits, Call call, String kind, Supplier<String> claim) {
        Set<State> before = of(key);
        if (before.stream().allMatch(fits)) {
            return;
        }
        Set<State> left = before.stream().filter(fits).collect(Collectors.toSet());
        if (left.isEmpty()) {
            String possible =
                    before.stream()
                            .map(State::toString)
                            .sorted()
                            .distinct()
                            .collect(Collectors.joining(" or "));
            throw new EtcdViolation(
                    kind,
                    call,
                    "%s. But it ran at revision %s, when that key was %s"
                            .formatted(claim.get(), revision, Value.shortened(possible)),
                    witnesses.get(key));
        }
        set(key, left, call);
    }

    private Set<State> after(Step step, Set<State> before) {
        return switch (step) {
            case Range ignored -> before;
            case Delete ignored -> ONLY_ABSENT;
            case Put put ->
                    before.stream()
                            .map(state -> new State(revision, state.version + 1, put.lease()))
                            .collect(Collectors.toSet());
        };
    }

    private Set<State> afterRevoke(String key, long lease) {
        return of(key).stream()
                .map(state -> state.lease == lease ? State.ABSENT : state)
                .collect(Collectors.toSet());
    }

    /** Returns the keys that may have a lease. */
    private List<String> leased(long lease) {
        return lease == 0
                ? List.of()
                : states.keySet().stream()
                        .filter(key -> may(key, state -> state.lease == lease))
                        .toList();
    }

    private boolean may(String key, Predicate<State> wanted) {
        return of(key).stream().anyMatch(wanted);
    }

    private Set<State> of(String key) {
        limits.step();
        return states.getOrDefault(key, ONLY_ABSENT);
    }

    private void set(String key, Set<State> possible, Call witness) {
        witnesses.put(key, witness);
        if (possible.equals(ONLY_ABSENT)) {
            states.remove(key);
        } else {
            states.put(key, possible);
        }
    }
}
