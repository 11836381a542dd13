package raft.harness.traffic.messages;

import org.jspecify.annotations.Nullable;

import raft.harness.traffic.messages.DialectAssumption.FieldChoice;

import java.util.ArrayList;
import java.util.List;

/**
 * One interpretation of a program's messages: the usual field names and the user's, with some
 * {@link DialectAssumption}s.
 */
final class Dialect {
    static final Dialect PLAIN = new Dialect(List.of());

    private final List<DialectAssumption> assumptions;

    private Dialect(List<DialectAssumption> assumptions) {
        this.assumptions = assumptions;
    }

    /** Adds an assumption, in place of one that answers the same question. */
    Dialect with(DialectAssumption added) {
        List<DialectAssumption> all = new ArrayList<>(assumptions);
        switch (added) {
            case FieldChoice choice -> all.remove(field(choice.kind(), choice.name()));
            case DialectAssumption.Learners _ ->
                    all.removeIf(DialectAssumption.Learners.class::isInstance);
            default -> {}
        }
        all.add(added);
        return new Dialect(List.copyOf(all));
    }

    boolean has(DialectAssumption assumption) {
        return assumptions.contains(assumption);
    }

    <T extends DialectAssumption> List<T> all(Class<T> type) {
        return assumptions.stream().filter(type::isInstance).map(type::cast).toList();
    }

    @Nullable FieldChoice field(RpcKind kind, RaftFieldName name) {
        for (DialectAssumption one : assumptions) {
            if (one instanceof FieldChoice choice
                    && choice.kind() == kind
                    && choice.name() == name) {
                return choice;
            }
        }
        return null;
    }

    boolean knowsMatchIndex() {
        return field(RpcKind.APPEND_ANSWER, RaftFieldName.MATCH_INDEX) != null;
    }

    /** Changes the plain reading of a message that has an assumed trait. */
    void apply(Rpc rpc) {
        for (DialectAssumption one : assumptions) {
            if (one instanceof DialectAssumption.NoPromise(MessageFieldPredicate trait)
                    && trait.matches(rpc)) {
                rpc.isVoid = true;
                if (rpc.kind == RpcKind.APPEND_ANSWER) {
                    rpc.yes = false;
                } else {
                    rpc.kind = RpcKind.PRE_VOTE;
                }
            } else if (one instanceof DialectAssumption.Receipt(MessageFieldPredicate trait)
                    && trait.matches(rpc)) {
                rpc.isVoid = true;
                rpc.kind = RpcKind.OTHER;
            } else if (one instanceof DialectAssumption.Opaque(MessageFieldPredicate trait)
                    && trait.matches(rpc)) {
                rpc.isOpaque = true;
                rpc.yes = null;
                rpc.lastIndex = Rpc.NONE;
                rpc.lastTerm = Rpc.NONE;
                if (rpc.kind == RpcKind.APPEND) {
                    rpc.kind = RpcKind.OTHER;
                    rpc.hasData |= !rpc.entries.isEmpty();
                }
            }
        }
    }

    /**
     * Returns the index up to which a follower is held to its success. It may have taken only some
     * entries.
     */
    long acknowledgedIndex(Rpc append, Rpc success) {
        long index = append.end();
        if (success.match != Rpc.NONE && success.match < index) {
            // The number may be a length or the next index, or belong to another of several
            // appends.
            index = knowsMatchIndex() && success.companions.isEmpty() ? success.match : Rpc.NONE;
        }
        for (DialectAssumption one : assumptions) {
            if (one instanceof DialectAssumption.AcceptedCount(String path)) {
                long count =
                        success.companions.isEmpty() ? success.numbers.getOrDefault(path, 0L) : 0;
                index = Math.min(index, append.prevIndex + count);
            } else if (one instanceof DialectAssumption.AppendLimit(long count)) {
                index = Math.min(index, append.prevIndex + count);
            }
        }
        return index;
    }
}
