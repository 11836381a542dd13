package raft.checker.history;

import org.jspecify.annotations.Nullable;

import java.util.stream.Stream;

/** The kinds of transaction that the lab checks in files, but has no workload for. */
public enum OtherTransactions {
    REGISTERS(
            "transactions on registers (rw-register, long-fork)",
            "rw-register",
            "txn-rw-register",
            "long-fork"),
    BANK("transfers between accounts (bank)", "bank");

    private final String words;
    private final String names;

    OtherTransactions(String words, String... names) {
        this.words = words;
        this.names = String.join("|", names);
    }

    /** Returns the kind that Jepsen, elle-cli or Maelstrom calls by this name, or null. */
    public static @Nullable OtherTransactions named(String name) {
        return Stream.of(values())
                .filter(kind -> name.matches(kind.names))
                .findFirst()
                .orElse(null);
    }

    /** Returns the sentence that refuses this kind, without a full stop. */
    public String refusal() {
        if (this == BANK) {
            return "the lab has no workload and no level of isolation for "
                    + words
                    + "; record them with Jepsen, and use 'raft check --model bank'";
        }
        return "the lab has no workload for "
                + words
                + "; use txn-list-append, or record them with Jepsen for 'raft check'";
    }
}
