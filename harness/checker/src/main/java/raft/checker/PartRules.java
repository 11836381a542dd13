package raft.checker;

import raft.checker.history.History;
import raft.checker.history.HistoryEvent;
import raft.checker.history.HistoryPart;
import raft.checker.history.HistoryPart.Missing;
import raft.checker.model.Invariant;
import raft.checker.model.Model;
import raft.checker.model.Models;

import java.util.EnumSet;
import java.util.Set;

/** Decides whether a violation in a part of a history is also one of the whole history. */
public final class PartRules {
    private PartRules() {}

    /** Returns whether the missing events cannot explain any violation of this model. */
    public static boolean keepsEveryViolation(HistoryPart part, Model model) {
        return harmless(model).containsAll(part.missing());
    }

    /** Returns whether the missing events cannot explain a violation of the {@link OwnValues}. */
    public static boolean keepsViolationsOfOwnValues(
            HistoryPart part, Model model, History history) {
        Set<Missing> harmless = harmless(model);
        if (model.equals(Models.LIST_APPEND) || model.equals(Models.SET)) {
            harmless.add(Missing.ELEMENTS);
        } else if (isRegister(model, history)) {
            harmless.addAll(Set.of(Missing.WRITES, Missing.DELETES));
        }
        return harmless.containsAll(part.missing());
    }

    private static Set<Missing> harmless(Model model) {
        if (model.equals(Models.ECHO) || Invariant.of(model) == Invariant.UNIQUE_IDS) {
            return EnumSet.allOf(Missing.class);
        }
        // The weaker models rely on the first or last read. A user's model may rely on anything.
        boolean isKnown = Invariant.of(model) == null && !Models.functions(model).isEmpty();
        return isKnown
                ? EnumSet.of(Missing.FAULTS, Missing.KEYS, Missing.READS)
                : EnumSet.of(Missing.FAULTS);
    }

    /** After an append, a key holds a text that no single operation has written. */
    private static boolean isRegister(Model model, History history) {
        if (model.equals(Models.KEY_VALUE)) {
            return history.events().stream().map(HistoryEvent::f).noneMatch("append"::equals);
        }
        return model.equals(Models.REGISTER) || model.equals(Models.CAS_REGISTER);
    }
}
