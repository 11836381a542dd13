package raft.shell.history;

import raft.checker.Verdict;

/** What a check says about a file that has only a part of a history. */
final class PartWords {
    static final String INCONCLUSIVE =
            "some answers may depend on operations that the file lacks; check the whole history";

    static final String OWN_VALUES_FIT =
            "The answers about the values that this part writes itself are linearizable.";

    static final String ONLY_OWN_VALUES =
            "Values that only missing operations wrote were left out of reads, and a cas of such a"
                    + " value counts as a write.";

    private PartWords() {}

    /** Returns the note that every verdict on a part has. */
    static String note(Verdict verdict) {
        return "The file is a part of a history"
                + switch (verdict) {
                    case Verdict.Valid _ -> ", so the whole history may still have a violation.";
                    case Verdict.Violation _ ->
                            ". The missing operations cannot explain this violation, but its"
                                    + " description is only about this part.";
                    case Verdict.Unknown _ -> ".";
                };
    }
}
