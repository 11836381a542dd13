package raft.harness.run;

import org.jspecify.annotations.Nullable;

import raft.checker.Budget;
import raft.checker.Verdict;
import raft.checker.history.History;
import raft.harness.faults.Promise;
import raft.harness.judge.Evidence;
import raft.harness.judge.FindingSignature;
import raft.harness.judge.Gate;
import raft.harness.judge.Judge;
import raft.harness.judge.Judges;
import raft.harness.judge.MemberChanges;
import raft.harness.judge.RunRecord;
import raft.harness.judge.StaleReads;
import raft.harness.plan.RequestedSettings;
import raft.harness.plan.SubjectRunDefaults;
import raft.harness.plan.SubjectRunDefaults.Trait;
import raft.harness.workload.DataType;
import raft.harness.workload.Profile;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The third stage of a test: chooses its judges, and lets them decide. It touches no file, so runs
 * in memory share it.
 *
 * @param budget for checking the history
 */
public record RunJudge(Profile profile, Budget budget) {
    /**
     * Judges a run that has left no files. Its cluster has checked the invariants after each event,
     * so a broken one is the cause of all that follows. The search judges the evidence of all its
     * runs together.
     */
    public JudgedRun judgeInMemory(Evidence evidence) {
        List<Judge> judges = new ArrayList<>(ofAnswers(null));
        judges.replaceAll(Judges::unlessUnsafe);
        judges.add(Judges.SEEN_LIVE);
        judges.add(Judges.PROGRESS);
        return decide(evidence, judges, List.of(), false);
    }

    JudgedRun judge(RecordedRun run, SubjectRunDefaults policy) {
        PreparedRun played = run.played();
        List<Judge> judges = new ArrayList<>(List.of(Judges.SEEN_LIVE));
        Double availability = played.settings().asked().availability();
        if (availability != null) {
            judges.add(
                    Judges.ofAvailability(
                            availability, played.settings().time().toMillis() * 1_000_000));
        }
        judges.addAll(ofAnswers(run.foundLive()));
        judges.addAll(policy.judges());
        if (run.stallCheck().demandsProgress()) {
            judges.add(Judges.PROGRESS);
        }
        judges.add(Judges.MEMBER_CHANGES);
        Duration maxOutage = played.settings().asked().maxOutage();
        if (maxOutage != null) {
            judges.add(
                    Judges.unlessUnsafe(Judges.ofOutages(played.settings().members(), maxOutage)));
        }
        if (played.waives(Promise.PROGRESS)) {
            judges.replaceAll(Judges::withoutLiveness);
        }
        List<Gate> gates = run.hasBegun() ? gates(run, policy) : played.obstacle().gates();
        judges.add(Judges.ofGates(gates));
        return decide(run.evidence(), judges, gates, played.waives(Promise.FRESH_READS));
    }

    /** Returns the judges that every run gets. */
    private List<Judge> ofAnswers(Verdict.@Nullable Violation foundLive) {
        return List.of(
                Judges.ofHistory(profile.judge(), budget, foundLive),
                Judges.DURABILITY,
                Judges.FINAL_STATES);
    }

    private JudgedRun decide(
            Evidence evidence, List<Judge> judges, List<Gate> gates, boolean waivesFreshReads) {
        long startNanos = System.nanoTime();
        Judges.Decision decision = Judges.decide(judges, evidence);
        double seconds = (System.nanoTime() - startNanos) / 1e9;
        History history = evidence.history();
        Boolean onlyStaleReads = null;
        if (history != null
                && decision.checked() instanceof Verdict.Violation
                && profile.data() == DataType.REGISTER) {
            onlyStaleReads =
                    waivesFreshReads
                            ? Boolean.FALSE
                            : StaleReads.explainAll(history, profile.judge(), budget);
        }
        return new JudgedRun(evidence, decision, gates, onlyStaleReads, seconds);
    }

    private static List<Gate> gates(RecordedRun run, SubjectRunDefaults policy) {
        List<Gate> gates =
                new ArrayList<>(gatesOfRecord(run.evidence().record(), run.played(), policy));

        if (run.stallCheck().isInDoubt() && !run.played().waives(Promise.PROGRESS)) {
            gates.add(Gate.DOUBTFUL_STALL);
        }
        RequestedSettings requestedSettings = run.played().settings().asked();
        FindingSignature finding = requestedSettings.faults().finding();
        if (finding != null) {
            Stream.ofNullable(finding.failedGate(run.messages(), requestedSettings.waived()))
                    .forEach(gates::add);
        }
        // A storm outlasts any time limit, and a saved finding has shown within this one.
        if (finding == null
                && !run.played().drawsPlan()
                && !run.played().plan().isStorm()
                && !policy.has(Trait.OWNS_PLAN)) {
            run.evidence().record().cutShort.stream().map(Gate::cutShort).forEach(gates::add);
        }
        return List.copyOf(gates);
    }

    private static List<Gate> gatesOfRecord(
            RunRecord record, PreparedRun run, SubjectRunDefaults policy) {
        // A shrunk run is small on purpose: it only tests whether one failure still occurs.
        if (run.workload().isShrunk()) {
            return Gate.ofFinalPhase(record);
        }
        // So is a plan of a search.
        if (run.hasSearchPlan()) {
            return Stream.concat(
                            Gate.judge(record, List.of(), true, run.choice(), 0, false, 1).stream(),
                            new MemberChanges(record).gates().stream())
                    .toList();
        }
        // A rate that the lab chose cannot be missed.
        boolean isRateNamed = run.settings().asked().clients().rate() != null;
        return Gate.judge(
                record,
                run.workload().functions(),
                !run.drawsPlan(),
                run.choice(),
                policy.has(Trait.CHECKS_LOAD) && isRateNamed ? run.settings().load().rate() : 0,
                policy.has(Trait.CHECKS_LOAD) && run.settings().load().clients() > 1,
                run.settings().members().size());
    }
}
