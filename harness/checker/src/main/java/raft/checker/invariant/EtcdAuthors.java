package raft.checker.invariant;

import org.jspecify.annotations.Nullable;

import raft.checker.history.EtcdTxn.KeyValue;
import raft.checker.history.EtcdTxn.Put;
import raft.checker.history.EtcdTxn.Step;
import raft.checker.history.Value;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Knows which request made each of etcd's revisions. An acknowledged write says so itself. A write
 * without an answer is identified if a range found its value, because each found key names the
 * revision of its last change.
 */
final class EtcdAuthors {
    /** A key, and the first request that found it like this. */
    record Sighting(KeyValue found, Call call) {}

    private final Map<Long, EtcdChange> acknowledged = new HashMap<>();
    private final NavigableMap<Long, Map<String, Sighting>> sightings = new TreeMap<>();

    /** For the other revisions that ranges have seen: the unanswered writes that fit. */
    private final Map<Long, List<EtcdChange>> fitting = new HashMap<>();

    /** The unanswered writes that have no revision yet, in the order of their invocations. */
    private final Map<Call, List<EtcdChange>> unplaced = new LinkedHashMap<>();

    void acknowledge(long revision, EtcdChange change) {
        EtcdChange other = acknowledged.putIfAbsent(revision, change);
        if (other != null) {
            throw new EtcdViolation(
                    "Duplicate revision",
                    change.call(),
                    "made revision "
                            + revision
                            + ", and so did "
                            + EtcdViolation.name(other.call()),
                    other.call());
        }
    }

    void see(KeyValue found, Call call) {
        Map<String, Sighting> keys =
                sightings.computeIfAbsent(found.revision(), first -> new TreeMap<>());
        Sighting other = keys.get(found.key());
        if (other == null || other.found.value() instanceof Value.Nil) {
            keys.put(found.key(), new Sighting(found, call));
        } else if (!(found.value() instanceof Value.Nil)
                && !found.value().equals(other.found.value())) {
            throw wrongValue(
                    new Sighting(found, call),
                    EtcdViolation.name(other.call)
                            + " found "
                            + Value.shown(other.found.value())
                            + " from that revision",
                    other.call);
        }
    }

    /**
     * Compares all found values with the writes.
     *
     * @return the revisions that ranges have seen, but that no request can have made
     */
    List<Long> identify(List<Call> unanswered) {
        Map<List<Value>, List<EtcdChange>> puts = new HashMap<>();
        for (Call call : unanswered) {
            List<EtcdChange> changes = EtcdChange.possibleFor(call);
            if (!changes.isEmpty()) {
                unplaced.put(call, changes);
            }
            changes.forEach(change -> index(change, puts));
        }
        List<Long> orphans = new ArrayList<>();
        for (long revision : sightings.keySet()) {
            Collection<Sighting> seen = sightings(revision);
            EtcdChange author = acknowledged.get(revision);
            if (author != null) {
                seen.forEach(one -> requireWrites(author, one));
                continue;
            }
            KeyValue first = seen.iterator().next().found;
            List<EtcdChange> changes =
                    puts
                            .getOrDefault(List.of(Value.of(first.key()), first.value()), List.of())
                            .stream()
                            .filter(change ->
                                    seen.stream().allMatch(one -> change.writes(one.found)))
                            .toList();
            fitting.put(revision, changes);
            if (changes.isEmpty()) {
                orphans.add(revision);
            } else if (changes.size() == 1 && !place(changes.getFirst())) {
                throw wrongValue(
                        seen.iterator().next(),
                        "the only request that wrote this had made an earlier revision",
                        changes.getFirst().call());
            }
        }
        return orphans;
    }

    /**
     * Lists a change under each key and value that it puts, and under nil for ranges without
     * values.
     */
    private static void index(EtcdChange change, Map<List<Value>, List<EtcdChange>> puts) {
        for (Step step : change.steps()) {
            if (step instanceof Put put) {
                for (Value value : List.of(put.value(), Value.NIL)) {
                    puts.computeIfAbsent(
                                    List.of(Value.of(put.key()), value), first -> new ArrayList<>())
                            .add(change);
                }
            }
        }
    }

    private static void requireWrites(EtcdChange author, Sighting sighting) {
        if (!author.writes(sighting.found)) {
            throw wrongValue(
                    sighting,
                    EtcdViolation.name(author.call())
                            + " made that revision, and wrote something else",
                    author.call());
        }
    }

    static EtcdViolation wrongValue(Sighting sighting, String objection, @Nullable Call witness) {
        KeyValue found = sighting.found;
        String value = found.value() instanceof Value.Nil ? "" : "=" + Value.shown(found.value());
        return new EtcdViolation(
                "Wrong value",
                sighting.call,
                "found %s%s from revision %s, but %s"
                        .formatted(found.key(), value, found.revision(), objection),
                witness);
    }

    /** Notes that a request has made a revision. Returns false if it was not waiting for one. */
    boolean place(EtcdChange change) {
        return unplaced.remove(change.call()) != null;
    }

    Collection<Sighting> sightings(long revision) {
        return sightings.getOrDefault(revision, Map.of()).values();
    }

    /** Returns the unanswered writes that may have made a revision, as far as values show. */
    List<EtcdChange> candidates(long revision) {
        List<EtcdChange> seen = fitting.get(revision);
        if (seen == null) {
            return unplaced.values().stream().flatMap(List::stream).toList();
        }
        return seen.size() == 1
                ? seen
                : seen.stream().filter(change -> unplaced.containsKey(change.call())).toList();
    }
}
