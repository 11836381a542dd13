package raft.checker.txn;

import org.jspecify.annotations.Nullable;

import raft.checker.history.HistoryEvent;
import raft.checker.model.Isolation;

import java.util.List;

/**
 * Something that transactions did, although their level of isolation forbids it.
 *
 * @param order the order of transactions that it needs
 * @param sentence names the anomaly in plain words
 * @param transactions the transactions that prove it
 * @param cycle why each transaction must precede the next; empty if the anomaly needs no cycle
 * @param wrongAnswer the completion that the sentence is about, or null
 */
public record Anomaly(
        Kind kind,
        Isolation.Order order,
        String sentence,
        List<Party> transactions,
        List<Link> cycle,
        @Nullable HistoryEvent wrongAnswer) {

    public Anomaly {
        transactions = List.copyOf(transactions);
        cycle = List.copyOf(cycle);
    }

    /**
     * The kinds of anomaly, with the names of Adya and Elle, and the weakest level that forbids
     * each.
     */
    public enum Kind {
        UNKNOWN_ELEMENT("unknown-element", Isolation.READ_UNCOMMITTED),
        DUPLICATE_APPEND("duplicate-append", Isolation.READ_UNCOMMITTED),
        INCOMPATIBLE_ORDER("incompatible-order", Isolation.READ_COMMITTED),
        FUTURE_READ("future-read", Isolation.READ_UNCOMMITTED),
        LOST_APPEND("lost-append", Isolation.READ_COMMITTED),
        G0("G0", Isolation.READ_UNCOMMITTED),
        G1A("G1a", Isolation.READ_COMMITTED),
        G1B("G1b", Isolation.READ_COMMITTED),
        G1C("G1c", Isolation.READ_COMMITTED),
        INTERNAL("internal", Isolation.SNAPSHOT_ISOLATION),
        LOST_UPDATE("lost-update", Isolation.SNAPSHOT_ISOLATION),
        G_SINGLE("G-single", Isolation.SNAPSHOT_ISOLATION),
        G_NONADJACENT("G-nonadjacent", Isolation.SNAPSHOT_ISOLATION),
        G2_ITEM("G2-item", Isolation.SERIALIZABLE),
        CYCLIC_VERSIONS("cyclic-versions", Isolation.SNAPSHOT_ISOLATION);

        private final String label;
        private final Isolation forbiddenFrom;

        Kind(String label, Isolation forbiddenFrom) {
            this.label = label;
            this.forbiddenFrom = forbiddenFrom;
        }

        boolean breaks(Isolation level) {
            return level.isAtLeast(forbiddenFrom);
        }

        public String label() {
            return label;
        }

        String label(Isolation.Order needed) {
            return label
                    + switch (needed) {
                        case ANY -> "";
                        case SESSION -> "-process";
                        case REAL_TIME -> "-realtime";
                    };
        }
    }

    /**
     * One transaction.
     *
     * @param name "T" and the index of the transaction's last event
     * @param completion null if the transaction has none
     */
    public record Party(String name, HistoryEvent invocation, @Nullable HistoryEvent completion) {
        /** Returns the name of the transaction whose last event has this index. */
        public static String nameOf(long lastIndex) {
            return "T" + lastIndex;
        }
    }

    /**
     * One step of a cycle.
     *
     * @param from the name of the transaction that must come first
     * @param why a sentence that says why. On registers, more lines may say why a write is newer
     */
    public record Link(String from, String to, Dependency dependency, String why) {
        /** Returns the step as text. */
        public String line() {
            return from + " before " + to + ": " + why;
        }
    }

    /** Returns a name such as "G-single-realtime". */
    public String name() {
        return kind.label(order());
    }

    /** Returns whether a level forbids this anomaly. */
    public boolean breaks(Isolation level) {
        return kind.breaks(level) && level.order().compareTo(order()) >= 0;
    }

    /** Returns whether it needs the order of transactions in real time. */
    public boolean realTime() {
        return order == Isolation.Order.REAL_TIME;
    }

    /** Returns the order that a cycle with these dependencies needs. */
    static Isolation.Order orderOf(List<Dependency> cycle) {
        if (cycle.contains(Dependency.REAL_TIME)) {
            return Isolation.Order.REAL_TIME;
        }
        return cycle.contains(Dependency.PROCESS) ? Isolation.Order.SESSION : Isolation.Order.ANY;
    }
}
