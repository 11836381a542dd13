package raft.harness.explain.query;

import raft.checker.history.HistoryIndex;

import java.util.BitSet;
import java.util.List;
import java.util.function.IntPredicate;

/**
 * Selects operations with the filter language, for example "client:3 key:5 time:20s..25s".
 *
 * <p>The report works offline, so its script "filter.js" has the same language. The table
 * "filter-cases.txt" tests both.
 */
public final class OperationFilter {
    private OperationFilter() {}

    /** Returns the positions of the invocations of all matching operations. */
    public static BitSet select(String filter, HistoryIndex history, ClientNames clients)
            throws FilterException {
        var fields = new FilterFields(history, clients);
        IntPredicate matches = _ -> false;
        for (List<FilterSyntax.Term> terms : FilterSyntax.parse(filter)) {
            IntPredicate matchesAll = _ -> true;
            for (FilterSyntax.Term term : terms) {
                matchesAll = matchesAll.and(test(term, fields));
            }
            matches = matches.or(matchesAll);
        }
        var selected = new BitSet(history.size());
        for (int i = 0; i < history.size(); i++) {
            if (history.isOperation(i) && matches.test(i)) {
                selected.set(i);
            }
        }
        return selected;
    }

    private static IntPredicate test(FilterSyntax.Term term, FilterFields fields)
            throws FilterException {
        IntPredicate matches = _ -> false;
        for (String value : term.values()) {
            matches = matches.or(fields.test(term.field(), value));
        }
        return term.isNegated() ? matches.negate() : matches;
    }
}
