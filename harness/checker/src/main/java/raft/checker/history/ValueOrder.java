package raft.checker.history;

import java.util.List;

/** Sorts the entries of sets and maps, so that equal ones become equal values. */
final class ValueOrder {
    private ValueOrder() {}

    static int compare(Value one, Value other) {
        if (one instanceof Value.Int(long a) && other instanceof Value.Int(long b)) {
            return Long.compare(a, b);
        }
        if (one instanceof Value.Text(String a) && other instanceof Value.Text(String b)) {
            return a.compareTo(b);
        }
        if (one instanceof Value.Seq(List<Value> a) && other instanceof Value.Seq(List<Value> b)) {
            for (int i = 0; i < Math.min(a.size(), b.size()); i++) {
                int order = compare(a.get(i), b.get(i));
                if (order != 0) {
                    return order;
                }
            }
            return Integer.compare(a.size(), b.size());
        }
        return Integer.compare(rank(one), rank(other));
    }

    private static int rank(Value value) {
        return switch (value) {
            case Value.Text ignored -> 0;
            case Value.Int ignored -> 1;
            case Value.Seq ignored -> 2;
            case Value.Bool(boolean truth) -> truth ? 4 : 3;
            case Value.Nil ignored -> 5;
        };
    }
}
