package raft.checker;

import static org.assertj.core.api.Assertions.assertThat;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import raft.checker.history.HistoryEvent;
import raft.checker.history.HistoryEvent.Type;
import raft.checker.history.Value;
import raft.checker.model.Models;

import java.util.ArrayList;
import java.util.List;

final class WithdrawnAccusationTest {
    private final List<HistoryEvent> events = new ArrayList<>();

    private void done(String key, String f, Value argument, Value result) {
        for (Type type : List.of(Type.INVOKE, Type.OK)) {
            long at = events.size();
            Value value = type == Type.INVOKE ? argument : result;
            events.add(
                    new HistoryEvent(
                            at, at * 1_000, 0, type, f, Value.of(key), value, null, null, 0, 0));
        }
    }

    /**
     * The test makes {@code withoutSearch} report a false violation for key "a". The general search
     * withdraws it. The checker must still find the real violation in key "b".
     */
    @Test
    void otherKeysAreStillJudged() {
        done("a", "write", Value.of(1), Value.of(1));
        done("b", "write", Value.of(1), Value.of(1));
        done("b", "read", Value.NIL, Value.of(7));
        var meter = new Meter(Budget.DEFAULT, Checker.Progress.NONE);
        var check =
                new Check(events, Models.CAS_REGISTER, Check.Options.DEFAULT, meter) {
                    @Override
                    @Nullable Outcome withoutSearch(Part part, Meter.Gauge gauge) {
                        return part.name().equals(Value.of("a"))
                                ? new Outcome.Impossible(1, null, new int[0])
                                : super.withoutSearch(part, gauge);
                    }
                };
        assertThat(check.run()).isInstanceOf(Verdict.Violation.class);
    }
}
