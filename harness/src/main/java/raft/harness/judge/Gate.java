package raft.harness.judge;

import raft.checker.history.HistoryEvent.Type;
import raft.checker.history.TxnStep;
import raft.harness.faults.FaultChoice;
import raft.harness.faults.FaultKind;
import raft.harness.faults.PlannedFault;
import raft.harness.faults.Trigger;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A condition that a run must meet to count as evidence. A run in which nothing went wrong because
 * nothing was tested must not pass.
 *
 * @param name short, machine-readable name
 * @param passed whether the condition is met
 * @param words what was required and what was seen
 */
public record Gate(String name, boolean passed, String words) {
    /** Name of the gate that tells which planned faults never started. */
    public static final String FAULTS_STARTED = "faults-started";

    /** A run fails it if its cluster has stalled in a way that a busy machine could explain. */
    public static final Gate DOUBTFUL_STALL =
            new Gate(
                    "stall-certain",
                    false,
                    "the cluster has stalled, but this machine may have been too busy for it");

    /** Below this share of the requested rate, the run no longer tests what was requested. */
    private static final double RATE_SHARE_MIN = 0.5;

    /**
     * Minimum share of operations that the system must have decided. An operation is decided if it
     * succeeded, or if it is a compare-and-set that found another value. Below this share, the run
     * hardly shows how the system behaves.
     *
     * <p>Generated fault plans leave some time without faults. With such plans, correct systems
     * have always decided at least 40 % of the operations. If a plan leaves no working majority for
     * nearly the whole run, even a correct system fails this gate.
     */
    private static final double DECIDED_SHARE_MIN = 0.1;

    private static final double OVERLAP_SHARE_MIN = 0.05;

    /** So many overlapping operations are enough at any share. A fast store has a low share. */
    private static final long OVERLAP_COUNT_ENOUGH = 20;

    /**
     * If some faults disable the leader for this long, at least one of them must lead to a new
     * leader. This is six times the default election timeout.
     */
    private static final long LEADER_FAULT_MILLIS_MIN = 3_000;

    /** Returns the gate of a run that did not start, because it could not have had any fault. */
    public static Gate noFaultIsPossible(List<String> reasons) {
        return new Gate(
                "faults-possible",
                false,
                "the run did not start, because "
                        + String.join("; ", reasons)
                        + "; choose other --faults, or none");
    }

    /**
     * Returns the gate of a run whose time limit has ended a fault of the user's schedule too
     * early.
     */
    public static Gate cutShort(PlannedFault fault) {
        return new Gate(
                "fault-%d-completed".formatted(fault.id()),
                false,
                "the time limit ended fault %d (%s) before '%s'; raise --time-limit"
                        .formatted(fault.id(), fault.kind().label(), fault.until()));
    }

    /** Returns what this gate says about the verdict. */
    public Judgment judgment() {
        return passed
                ? Judgment.VALID
                : new Judgment(Outcome.INSUFFICIENT_EVIDENCE, Rules.EVIDENCE, words);
    }

    /**
     * Judges a finished run.
     *
     * @param functions kinds of operations. Each kind must have succeeded at least once, and enough
     *     of its calls must have returned a result.
     * @param planGiven whether the user chose the fault plan. If so, each of its faults must have
     *     started.
     * @param choice the requested kinds, families and recipes of faults. The lab must have seen
     *     each take effect at least once. The lab must also have seen every fault end.
     * @param namedRate the requests per second that the user asked for, or 0
     * @param mustOverlap whether some operations must have run at the same time
     * @param nodeCount number of nodes; with a single one the leader cannot change
     */
    public static List<Gate> judge(
            RunRecord record,
            List<String> functions,
            boolean planGiven,
            FaultChoice choice,
            double namedRate,
            boolean mustOverlap,
            int nodeCount) {
        List<Gate> gates = new ArrayList<>();
        for (String f : functions) {
            gates.add(succeeded(record, f));
        }
        if (functions.contains(TxnStep.FUNCTION)) {
            boolean appended = record.hadData();
            gates.add(
                    new Gate(
                            "append-succeeded",
                            appended,
                            (appended ? "a" : "no") + " transaction with an append succeeded"));
        }
        double rate =
                record.workloadNanos() == 0
                        ? 0
                        : record.workloadInvokedCount() / (record.workloadNanos() / 1e9);
        if (namedRate > 0) {
            boolean reached = rate >= namedRate * RATE_SHARE_MIN;
            gates.add(
                    new Gate(
                            "rate",
                            reached,
                            String.format(
                                    "clients sent %.0f of the requested %.0f operations per"
                                            + " second%s",
                                    rate,
                                    namedRate,
                                    reached ? "" : "; lower --rate or raise --concurrency")));
        }
        if (mustOverlap) {
            boolean overlapped =
                    record.overlappedShare() >= OVERLAP_SHARE_MIN
                            || record.overlappedCount() >= OVERLAP_COUNT_ENOUGH;
            gates.add(
                    new Gate(
                            "concurrent",
                            overlapped,
                            String.format(
                                    "%.0f %% of operations overlapped another%s",
                                    record.overlappedShare() * 100,
                                    overlapped ? "" : "; raise --rate or --time-limit")));
        }
        for (FaultChoice.Request request : choice.requests()) {
            gates.add(faultsProven(record, request));
        }
        if (record.faults().stream().anyMatch(RunRecord.FaultRecord::wasInstalled)) {
            gates.add(faultsTested(record, choice));
        }
        if (!record.neverStarted().isEmpty()) {
            gates.add(new Gate(FAULTS_STARTED, !planGiven, neverStarted(record)));
        }
        if (faultsHitNoData(record)) {
            gates.add(
                    new Gate(
                            "faults-hit-data",
                            false,
                            "all faults ended before the first write succeeded, so no data was at"
                                    + " risk"));
        }
        if (nodeCount > 1) {
            leaderChanged(record, gates);
        }
        gates.addAll(ofFinalPhase(record));
        return List.copyOf(gates);
    }

    /**
     * Judges only the final phase: whether the final reads and writes succeeded, and the members'
     * states could be compared.
     */
    public static List<Gate> ofFinalPhase(RunRecord record) {
        List<Gate> gates = new ArrayList<>();
        gates.add(finalReads(record));
        if (record.finalWrites.wanted() > 0) {
            gates.add(finalWrites(record));
        }
        FinalStates states = record.finalStates();
        if (states != null && states.isTold()) {
            gates.add(new Gate("states-compared", states.isComplete(), states.words()));
        }
        return List.copyOf(gates);
    }

    /** Returns whether a gate asks for the final reads or the final writes. */
    public static boolean isOfFinalPhase(String name) {
        return name.startsWith("final-");
    }

    private static Gate succeeded(RunRecord record, String f) {
        long ok = record.count(f, Type.OK);
        long decided = record.decided(f);
        long asked = record.workloadInvoked(f);
        boolean enough = decided >= asked * DECIDED_SHARE_MIN;
        String words =
                ok + " of " + record.count(f, Type.INVOKE) + " " + f + " operations succeeded";
        if (record.timedOut(f) > record.count(f, Type.INVOKE) * (1 - DECIDED_SHARE_MIN)) {
            return new Gate(
                    f + "-succeeded",
                    ok > 0 && enough,
                    words
                            + "; "
                            + record.timedOut(f)
                            + " got no answer within --timeout; raise it if the store is that"
                            + " slow");
        }
        return new Gate(
                f + "-succeeded",
                ok > 0 && enough,
                enough
                        ? words
                        : words
                                + String.format(
                                        "; only %d of the %d operations before the final phase"
                                                + " returned a result, but %.0f %% are"
                                                + " required",
                                        decided, asked, DECIDED_SHARE_MIN * 100));
    }

    private static Gate faultsProven(RunRecord record, FaultChoice.Request request) {
        List<RunRecord.FaultRecord> faults = faultsOf(record, request).toList();
        List<RunRecord.FaultRecord> active =
                faults.stream().filter(RunRecord.FaultRecord::wasInstalled).toList();
        List<RunRecord.FaultRecord> proven =
                active.stream().filter(fault -> !fault.isBlind).toList();
        // A fault that hit a random node counts for a request such as "partition", but not for
        // "partition-leader-alone".
        List<RunRecord.FaultRecord> counted = request.isForFamily() ? active : proven;
        boolean missedLeader =
                record.leaderChanges().isEmpty()
                        && FaultKind.forLeader().containsAll(request.kinds())
                        && !request.kinds().stream().allMatch(FaultKind::onlyPrefersLeader);
        boolean met =
                !missedLeader && counted.stream().anyMatch(fault -> request.isMetBy(fault.planned));
        long unhealed = faults.stream().filter(RunRecord.FaultRecord::mayLast).count();
        boolean onlySkipped =
                !faults.isEmpty() && faults.stream().allMatch(RunRecord.FaultRecord::wasSkipped);
        String words =
                proven.size()
                        + " of "
                        + faults.size()
                        + " "
                        + request.label()
                        + " faults were proven"
                        + (unhealed == 0 ? "" : ", " + unhealed + " not proven to be healed")
                        + (active.size() == proven.size()
                                ? ""
                                : ", "
                                        + (active.size() - proven.size())
                                        + " hit a random node because no leader was known")
                        + (!proven.isEmpty() && !met
                                ? missedLeader
                                        ? ", but the leader was never known"
                                        : ", but the preset's last fault never started"
                                : "")
                        + (onlySkipped ? ", skipped: " + reason(faults.getFirst()) : "");
        boolean enough = met || mayLackEffect(request);
        return new Gate(proofOf(request.label()), enough && unhealed == 0, words);
    }

    /** Returns the name of the gate for one item of {@code --faults}. */
    public static String proofOf(String label) {
        return label + "-proven";
    }

    /** A program need not read its clocks. */
    private static boolean mayLackEffect(FaultChoice.Request request) {
        return !request.insisted()
                && request.allKinds().stream()
                        .allMatch(kind -> kind.family() == FaultKind.Family.CLOCK);
    }

    /** Returns whether a request needs a proven fault, has none, and waits for no proof. */
    public static boolean lacksProof(RunRecord record, FaultChoice.Request request) {
        return !mayLackEffect(request)
                && faultsOf(record, request)
                        .filter(fault -> request.isMetBy(fault.planned))
                        .noneMatch(fault -> fault.injected == null || fault.wasInstalled());
    }

    private static Stream<RunRecord.FaultRecord> faultsOf(
            RunRecord record, FaultChoice.Request request) {
        return record.faults().stream()
                .filter(fault -> request.allKinds().contains(fault.planned.kind()));
    }

    /**
     * A proven fault tests something only if it meets a request, and the store answers afterwards.
     */
    private static Gate faultsTested(RunRecord record, FaultChoice choice) {
        List<String> idle =
                choice.requests().stream()
                        .filter(request ->
                                faultsOf(record, request)
                                        .anyMatch(RunRecord.FaultRecord::wasInstalled))
                        .filter(request -> !wasTested(record, request))
                        .map(FaultChoice.Request::label)
                        .toList();
        return new Gate(
                "faults-tested",
                idle.isEmpty(),
                String.format(
                        Locale.ROOT,
                        "%d operations succeeded during faults, and %d after them%s",
                        record.successesDuringFaults(),
                        record.successesAfterFaults(),
                        idle.isEmpty()
                                ? ""
                                : "; no "
                                        + String.join(" or ", idle)
                                        + " fault both met a request and was followed by a"
                                        + " success"));
    }

    private static boolean wasTested(RunRecord record, FaultChoice.Request request) {
        return faultsOf(record, request).anyMatch(RunRecord.FaultRecord::wasTested);
    }

    /**
     * Returns the requested families, kinds and recipes that a run did not test.
     *
     * @param asked the faults that the user asked for, including the impossible ones
     * @param planned the part of them that the plan was made from
     */
    public static List<String> neverTested(
            RunRecord record, FaultChoice asked, FaultChoice planned) {
        List<String> tested =
                planned.requests().stream()
                        .filter(request -> wasTested(record, request))
                        .map(FaultChoice.Request::label)
                        .toList();
        return asked.labels().stream().filter(label -> !tested.contains(label)).toList();
    }

    private static boolean faultsHitNoData(RunRecord record) {
        List<RunRecord.FaultRecord> proven =
                record.faults().stream().filter(RunRecord.FaultRecord::wasInstalled).toList();
        return !proven.isEmpty()
                && proven.stream()
                        .allMatch(fault ->
                                fault.healAskedNanos >= 0
                                        && !record.hadDataAt(fault.healAskedNanos));
    }

    private static String neverStarted(RunRecord record) {
        return record.neverStarted().stream()
                .map(fault ->
                        String.format(
                                "fault %d (%s) never started, because %s",
                                fault.id(),
                                fault.kind().label(),
                                fault.trigger().equals(Trigger.TIME)
                                        ? "the run ended or there was no leader"
                                        : "'" + fault.trigger() + "' did not happen"))
                .collect(Collectors.joining("; "));
    }

    private static String reason(RunRecord.FaultRecord fault) {
        return fault.injected == null || fault.injected.evidence().isEmpty()
                ? "no reason given"
                : fault.injected.evidence().getFirst();
    }

    private static boolean isLong(RunRecord.FaultRecord fault) {
        return fault.planned.endMillis() - fault.planned.startMillis() >= LEADER_FAULT_MILLIS_MIN;
    }

    /** A short fault need not lead to an election. But if it does, that is evidence too. */
    private static void leaderChanged(RunRecord record, List<Gate> gates) {
        List<RunRecord.FaultRecord> aimed =
                record.faults().stream()
                        .filter(fault -> fault.mustElect && fault.wasInstalled())
                        .filter(fault -> isLong(fault) || ledToElection(record, fault))
                        .toList();
        if (aimed.stream().anyMatch(Gate::isLong)) {
            long changed = aimed.stream().filter(fault -> ledToElection(record, fault)).count();
            gates.add(
                    new Gate(
                            "leader-changed",
                            changed > 0,
                            changed
                                    + " of "
                                    + aimed.size()
                                    + " faults that disabled the leader led to a new leader"));
        }
    }

    private static boolean ledToElection(RunRecord record, RunRecord.FaultRecord fault) {
        long latestNanos =
                fault.healedNanos < 0 ? Long.MAX_VALUE : fault.healedNanos + 2_000_000_000L;
        return record.leaderChanges().stream()
                .filter(change -> change.term() > fault.termBefore)
                .map(RunRecord.LeaderChange::timeNanos)
                .anyMatch(nanos -> nanos >= fault.askedNanos && nanos <= latestNanos);
    }

    private static Gate finalReads(RunRecord record) {
        RunRecord.Tally reads = record.finalReads;
        String words =
                reads.hasBegun()
                        ? reads.done()
                                + " of "
                                + reads.wanted()
                                + " keys were read after all faults were gone"
                                + (!reads.isComplete() && record.stuckNanos > 0
                                        ? "; the cluster seems to have stalled"
                                        : "")
                        : "the final reads never began";
        return new Gate("final-reads", reads.isComplete(), words);
    }

    private static Gate finalWrites(RunRecord record) {
        RunRecord.Tally writes = record.finalWrites;
        return new Gate(
                "final-writes",
                writes.isComplete(),
                writes.done()
                        + " of "
                        + writes.wanted()
                        + " keys were written after all faults were gone"
                        + (record.stuckNanos > 0 ? "; " + record.lastWrite() : ""));
    }
}
