package raft.checker.invariant;

import raft.checker.history.EtcdTxn;
import raft.checker.history.EtcdTxn.Condition;
import raft.checker.history.EtcdTxn.KeyValue;
import raft.checker.history.EtcdTxn.Put;
import raft.checker.history.EtcdTxn.Range;
import raft.checker.history.EtcdTxn.Step;
import raft.checker.history.Value;

import java.util.List;
import java.util.stream.Stream;

/**
 * One way in which a request may run: a branch of a transaction, or the revocation of a lease.
 *
 * @param succeeds whether the conditions hold
 * @param revokedLease 0 for a transaction
 */
record EtcdChange(
        Call call,
        List<Condition> conditions,
        boolean succeeds,
        List<Step> steps,
        long revokedLease) {
    static EtcdChange of(Call call, EtcdTxn txn, boolean succeeds) {
        return new EtcdChange(call, txn.conditions(), succeeds, txn.branch(succeeds), 0);
    }

    static EtcdChange ofRevoke(Call call) {
        if (!(call.argument() instanceof Value.Int(long lease))) {
            throw call.misfit("a lease", call.argument());
        }
        return new EtcdChange(call, List.of(), true, List.of(), lease);
    }

    /** Returns the ways in which a request without an answer may have made a revision. */
    static List<EtcdChange> possibleFor(Call call) {
        if (call.f().equals(EtcdTxn.REVOKE)) {
            return List.of(ofRevoke(call));
        }
        if (!call.f().equals(EtcdTxn.FUNCTION)) {
            return List.of();
        }
        EtcdTxn txn = EtcdTxn.of(call.argument());
        return Stream.of(of(call, txn, true), of(call, txn, false))
                .filter(change -> !change.steps.stream().allMatch(Range.class::isInstance))
                .toList();
    }

    /** Returns whether this change writes what a range has found. */
    boolean writes(KeyValue found) {
        return steps.stream()
                .anyMatch(step ->
                        step instanceof Put put
                                && put.key().equals(found.key())
                                && (found.value() instanceof Value.Nil
                                        || put.value().equals(found.value())));
    }
}
