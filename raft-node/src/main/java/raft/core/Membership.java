package raft.core;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.List;

/**
 * The configurations in this node's log. The latest one applies, committed or not (thesis §4.1). If
 * its entry is removed from the log, the previous configuration applies again.
 *
 * <p>Keeps the newest configuration that this node knows to be committed, and all later ones.
 */
final class Membership {
    private record Placed(long index, Configuration configuration) {}

    /** Ascending by index, never empty. */
    private final ArrayDeque<Placed> placed = new ArrayDeque<>();

    private List<NodeId> voters;

    /**
     * @param index log index of the entry that set {@code configuration}; 0 for the initial members
     */
    Membership(long index, Configuration configuration) {
        placed.addLast(new Placed(index, configuration));
        voters = configuration.voters();
    }

    /**
     * Returns the membership according to the log and snapshot that were found on the disk.
     *
     * @param initial the members that the cluster began with
     */
    static Membership recovered(Configuration initial, Recovered recovered) {
        Snapshot snapshot = recovered.snapshot();
        Membership membership =
                snapshot == null
                        ? new Membership(0, initial)
                        : new Membership(snapshot.configurationIndex(), snapshot.configuration());
        for (Entry entry : recovered.entries()) {
            if (entry.kind().isConfiguration() && entry.index() > membership.latestIndex()) {
                membership.appended(entry);
            }
        }
        return membership;
    }

    /**
     * Notes a configuration entry that was appended to the log. It applies from now on.
     *
     * @throws IllegalStateException if {@link #brokenRule} rejects the entry
     */
    void appended(Entry entry) {
        String broken = brokenRule(latest(), entry);
        if (broken != null) {
            throw new IllegalStateException(broken);
        }
        Configuration next = Configuration.decode(entry.payload());
        placed.addLast(new Placed(entry.index(), next));
        voters = next.voters();
    }

    /**
     * Returns the rule that the change from {@code before} to {@code entry} breaks, or null.
     *
     * <p>Only one voter may be added or removed at a time, so that majorities before and after
     * overlap. Recovery from a lost quorum is exempt, because the operator guarantees that the
     * other voters are gone for good.
     */
    static @Nullable String brokenRule(Configuration before, Entry entry) {
        Configuration next;
        try {
            next = Configuration.decode(entry.payload());
        } catch (IllegalArgumentException e) {
            return "members are readable (thesis §4.1): entry "
                    + entry.index()
                    + " cannot be decoded: "
                    + e.getMessage();
        }
        long changedCount =
                next.voters().stream().filter(id -> !before.isVoter(id)).count()
                        + before.voters().stream().filter(id -> !next.isVoter(id)).count();
        boolean free = entry.kind() == Entry.Kind.RECOVERY || before.equals(Configuration.NONE);
        return !next.voters().isEmpty() && (changedCount <= 1 || free)
                ? null
                : "majorities overlap (thesis §4.1): entry "
                        + entry.index()
                        + " changes "
                        + before
                        + " to "
                        + next;
    }

    /** Returns the configuration that applies right before {@code index}. */
    Configuration before(long index) {
        Configuration found = placed.getFirst().configuration;
        for (Placed each : placed) {
            found = each.index < index ? each.configuration : found;
        }
        return found;
    }

    /** Drops the configurations from {@code fromIndex} on, because the log was truncated there. */
    void truncated(long fromIndex) {
        while (placed.size() > 1 && placed.getLast().index >= fromIndex) {
            placed.removeLast();
        }
        voters = latest().voters();
    }

    /** Drops the configurations that are older than the newest committed one. */
    void committed(long commitIndex) {
        while (placed.size() > 1 && second().index <= commitIndex) {
            placed.removeFirst();
        }
    }

    private Placed second() {
        var it = placed.iterator();
        it.next();
        return it.next();
    }

    /** Replaces all configurations up to {@code index} with a snapshot's configuration. */
    void restored(long index, Configuration configuration) {
        while (!placed.isEmpty() && placed.getFirst().index <= index) {
            placed.removeFirst();
        }
        placed.addFirst(new Placed(index, configuration));
        voters = latest().voters();
    }

    Configuration latest() {
        return placed.getLast().configuration;
    }

    long latestIndex() {
        return placed.getLast().index;
    }

    /**
     * Returns the newest configuration that is known to be committed, as of the last call to {@link
     * #committed(long)}.
     */
    Configuration committed() {
        return placed.getFirst().configuration;
    }

    long committedIndex() {
        return placed.getFirst().index;
    }

    /** Returns how many configurations are not known to be committed. */
    int uncommittedCount() {
        return placed.size() - 1;
    }

    /** Returns the voters of the latest configuration. */
    List<NodeId> voters() {
        return voters;
    }

    boolean isVoter(NodeId id) {
        return voters.contains(id);
    }

    /**
     * Returns why {@code change} is impossible now, in one sentence, or null if it is possible.
     *
     * @param change if it promotes or removes a node, that node must be a member
     */
    @Nullable String objection(Change change) {
        Configuration now = latest();
        NodeId id = change.id();
        return switch (change) {
            case Change.AddLearner ignored -> {
                if (now.contains(id)) {
                    yield id + " is a member already.";
                }
                yield now.members().size() < Configuration.MEMBER_COUNT_MAX
                        ? null
                        : "The cluster has "
                                + Configuration.MEMBER_COUNT_MAX
                                + " members, which is the maximum; remove one first.";
            }
            case Change.Promote ignored -> now.isVoter(id) ? id + " is a voter already." : null;
            case Change.Remove ignored ->
                    voters.equals(List.of(id))
                            ? id + " is the only voter and cannot be removed."
                            : null;
        };
    }

    /**
     * Returns the configuration after {@code change}. Check {@link #objection} first.
     *
     * @param index log index of the entry that will contain the new configuration
     */
    Configuration after(Change change, long index) {
        Configuration now = latest();
        return switch (change) {
            case Change.AddLearner(NodeId id, String address) ->
                    now.with(new Configuration.Member(id, address, false, index));
            case Change.Promote(NodeId id) -> {
                Configuration.Member learner = now.member(id);
                yield now.with(
                        learner == null
                                ? new Configuration.Member(id, "", true, index)
                                : new Configuration.Member(
                                        id, learner.address(), true, learner.addedIndex()));
            }
            case Change.Remove(NodeId id) -> now.without(id);
        };
    }
}
