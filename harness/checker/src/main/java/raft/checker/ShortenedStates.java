package raft.checker;

import java.util.AbstractList;
import java.util.List;

/**
 * The states of a sub-history that lacks some writes. The type is the mark, because another
 * component of {@link Verdict.DeadEnd} would break the record patterns in users' code.
 */
final class ShortenedStates extends AbstractList<Verdict.Possible> {
    private final List<Verdict.Possible> states;

    ShortenedStates(List<Verdict.Possible> states) {
        this.states = List.copyOf(states);
    }

    @Override
    public Verdict.Possible get(int index) {
        return states.get(index);
    }

    @Override
    public int size() {
        return states.size();
    }
}
