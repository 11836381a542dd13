package raft.checker.history;

import java.util.List;

/**
 * Guesses two things about a history that has no header: which model fits its operations (read,
 * enqueue, …), and whether its values contain keys. This class keeps no events.
 */
final class Survey {
    private final Shapes plain = new Shapes();
    private final Shapes apart = new Shapes();
    private final KeyPairs pairs = new KeyPairs();
    private boolean allPairs = true;
    private boolean shown;

    /** Takes the next event, as it is in the file. */
    void see(HistoryEvent read) {
        if (read.process() == HistoryEvent.NEMESIS) {
            return;
        }
        HistoryEvent event = SingleSteps.plain(read);
        plain.see(event);
        if (allPairs) {
            apart.see(pairs.without(event));
            allPairs = event.type() != HistoryEvent.Type.INVOKE || pair(event);
        }
    }

    /** Returns whether an invocation's value may be a pair of a key and a value. */
    private boolean pair(HistoryEvent invocation) {
        List<Value> pair = KeyPairs.of(invocation);
        if (pair == null || !(invocation.key() instanceof Value.Nil)) {
            return false;
        }
        boolean named = !(pair.getFirst() instanceof Value.Nil);
        return switch (invocation.f()) {
            case "read" -> {
                shown = true;
                yield named;
            }
            case "cas" -> {
                shown |= named && KeyPairs.of(invocation.value()) != null;
                yield pair.get(1) instanceof Value.Seq;
            }
            default -> {
                shown |= named && pair.get(1) instanceof Value.Nil;
                yield true;
            }
        };
    }

    /**
     * Returns whether the clients' values are pairs of a key and a value, as jepsen.independent
     * writes them. Every invocation's value must be a pair. A cas is [key [old new]] or [key old
     * new].
     *
     * <p>A versioned register has pairs too, but invokes its reads with [nil nil]. So a read's key
     * must not be nil. Also, at least one invocation with a non-nil key must be a read, be a cas of
     * the first form, or have the value [key nil].
     */
    boolean keyed() {
        return allPairs && shown;
    }

    /**
     * @param jepsen whether the file has one of Jepsen's formats, the only ones with keys in values
     */
    Guess guess(boolean jepsen) {
        return (jepsen && keyed() ? apart : plain).guess(jepsen);
    }

    /** Returns whether later events can still make the history {@link #keyed}. */
    boolean mayBeKeyed() {
        return allPairs;
    }
}
