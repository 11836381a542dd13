package raft.harness.workload;

import raft.checker.model.Isolation;
import raft.checker.model.Model;

/**
 * The fixed facts of a workload. Other code asks for these, and never for the workload's name.
 *
 * @param name the name on the command line and in the headers of histories
 * @param judge the model that checks the workload's histories
 * @param readsEveryNode whether each final operation runs on every node, and not only once
 * @param retry how clients handle operations whose outcome is unknown
 */
public record Profile(
        String name, Model judge, DataType data, boolean readsEveryNode, Retry retry) {
    /** Returns whether the judge can follow a run. Transactions are checked only after it. */
    public boolean isJudgedLive() {
        return Isolation.of(judge) == null;
    }
}
