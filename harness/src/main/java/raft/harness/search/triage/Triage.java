package raft.harness.search.triage;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Sets;

import org.jspecify.annotations.Nullable;

import raft.harness.faults.Promise;
import raft.harness.judge.CommandRecord;
import raft.harness.judge.CommandRecord.Dismissal;
import raft.harness.judge.FindingKind;
import raft.harness.judge.FindingSignature;
import raft.harness.judge.Rules;
import raft.harness.plan.Scenario;
import raft.harness.search.Deadline;
import raft.harness.search.EpisodeScript;
import raft.harness.search.Finding;
import raft.harness.search.FindingPrecondition;
import raft.harness.search.RunResult;
import raft.harness.search.SearchListener;
import raft.harness.search.SearchOptions;
import raft.harness.search.WarmSearchResults;
import raft.harness.search.kept.AcceptedFinding;
import raft.harness.search.kept.KeptFindings;
import raft.harness.search.kept.ShrunkSightings;
import raft.harness.search.warm.ProcessRunPool;
import raft.harness.search.warm.ScenarioRunner;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.DoubleSupplier;
import java.util.stream.Stream;

/**
 * Decides which violations of a search count, and owns its findings. A new violation is confirmed
 * if it must be, announced, shrunk and reported. If a waiver takes it out of the way, the search
 * goes on with that waiver. A stall gets none, because that would hide all other stalls.
 */
public final class Triage {
    /** Shrinking gets the time of this many starts, but at most twice its usual time. */
    private static final int STARTS_PER_SHRINKING = 10;

    private static final long SHRINK_SECONDS = 30;

    /** Without shrinking, only the run of a younger cluster is played again. */
    private static final double CHEAP_REPLAY_SECONDS = 15;

    /** A search without a limit ends after so many deep findings; in real time, after one. */
    private static final int ENOUGH_IN_VIRTUAL_TIME = 3;

    private final SearchOptions options;
    private final ProcessRunPool pool;
    private final SearchListener observer;
    private final DoubleSupplier seconds;
    private final Deque<Finding> certain = new ArrayDeque<>();
    private final Sightings sightings;
    private final Suspicions suspicions;
    private final List<Finding> findings = new ArrayList<>();

    /** The findings before shrinking, which may have had more preconditions. */
    private final List<Finding> seenAs = new ArrayList<>();

    private final Set<Promise> waived = EnumSet.noneOf(Promise.class);
    private final IdentityHashMap<Finding, Scenario> unshrunk = new IdentityHashMap<>();
    private final Causes causes = new Causes();
    private final Map<AcceptedFinding, Finding> accepted = new LinkedHashMap<>();

    private final ShrunkSightings shrunk;
    private final Set<FindingSignature> symptoms = new HashSet<>();

    /** The age of the search when it told the user of each finding that is not reported yet. */
    private final IdentityHashMap<Finding, Double> announced = new IdentityHashMap<>();

    /** The finding that is being shrunk, or null. */
    private @Nullable Finding present;

    private boolean hasRecurred;
    private boolean endsSearch;
    private int deepCount;

    /** Whether a violation needs a repetition at true speed. */
    private enum Trust {
        BY_ITS_RUN,
        REPEATED,
        DOUBTFUL
    }

    /** The part of the machine that the replays of a finding get. */
    public interface Room {
        /** Returns how many may run at a time now. */
        int width();

        /** Returns how long work of this length takes in it. */
        Duration stretched(Duration time);
    }

    /**
     * @param seconds returns the age of the search
     */
    public Triage(
            SearchOptions options,
            ProcessRunPool pool,
            SearchListener observer,
            CommandRecord record,
            DoubleSupplier seconds) {
        this.seconds = seconds;
        this.options = options;
        this.pool = pool;
        this.shrunk = new ShrunkSightings(options.kept());
        this.observer = observer;
        this.sightings = new Sightings(record);
        this.suspicions =
                new Suspicions(pool, sightings, observer, sure -> take(sure, Trust.REPEATED));
        pool.setWitness(sightings::add);
        waived.addAll(options.waived());
    }

    /** Takes the violation of a run. */
    public void saw(Finding seen) throws IOException {
        take(seen, Trust.BY_ITS_RUN);
    }

    /**
     * Takes a run that has asked for more than the store has promised, such as large values. Only a
     * wrong answer counts there.
     */
    public void sawBeyondPromises(RunResult run) throws IOException {
        FindingSignature wrong =
                run.signatures().stream()
                        .filter(one -> Rules.named(one.rule()).isOfHistory())
                        .findFirst()
                        .orElse(null);
        if (wrong == null) {
            sightings.dismiss(run, Dismissal.WAIVED);
        } else if (wrong.kind() == FindingKind.STALE_READ && options.kept().mayCover(wrong)) {
            // No acceptance fits a run that has also stalled. The usual clusters judge stale reads.
            sightings.dismiss(run, Dismissal.ACCEPTED);
        } else {
            saw(Finding.of(run, wrong));
        }
    }

    /** Takes the violations that nobody has passed on, such as those of a trial. */
    public void takeStrays() throws IOException {
        for (RunResult run : sightings.strays()) {
            Finding seen = Objects.requireNonNull(Finding.of(run));
            // If the search has left virtual time, the program does not repeat there, or does not
            // work.
            boolean isDoubtful = seen.mayBeOfSimulation() && !pool.mode().usesScheduler();
            take(seen, isDoubtful ? Trust.DOUBTFUL : Trust.BY_ITS_RUN);
        }
    }

    private void take(Finding seen, Trust trust) throws IOException {
        sightings.claim(seen.run());
        causes.learn(seen);
        hasRecurred |= seen.isSame(present);
        KeptFindings.Match match = options.kept().match(seen.run().folder());
        if (match == null) {
            ShrunkSightings.Look look = shrunk.lookOf(seen.run().folder());
            if (look == null || shrunk.covering(look) == null) {
                consider(seen, trust);
            } else {
                sightings.dismiss(seen.run(), Dismissal.ACCEPTED);
            }
            return;
        }
        accept(match.finding(), seen);
        List<FindingSignature> others =
                match.others().stream().filter(seen.run().signatures()::contains).toList();
        if (others.isEmpty()) {
            sightings.dismiss(seen.run(), Dismissal.ACCEPTED);
        }
        for (FindingSignature other : others) {
            consider(Finding.of(seen.run(), other), trust);
        }
    }

    private void accept(AcceptedFinding finding, Finding seen) {
        if (accepted.putIfAbsent(finding, seen) == null) {
            observer.tell(finding.sighting());
        }
    }

    private void consider(Finding seen, Trust trust) throws IOException {
        if (findings.stream().anyMatch(one -> !one.isSame(seen) && explains(one, seen))
                && symptoms.add(seen.signature())) {
            observer.tell("the same wrong step also leads to " + seen.title());
        }
        // A finding with this signature has had a worse diagnosis, and so no waiver.
        if (seen.signature().isOnlyStale()
                && findings.stream()
                        .anyMatch(one -> one.isSame(seen) && !one.signature().isOnlyStale())
                && waiver(seen, Promise.FRESH_READS) == Promise.FRESH_READS
                && seen.isCertain()
                && waived.add(Promise.FRESH_READS)) {
            observer.tell(
                    "it has stale reads too, so the search goes on as with --waive "
                            + Promise.labels(waived));
        }
        Promise needed = neededPromise(seen);
        if (needed != null && options.waived().contains(needed)) {
            sightings.dismiss(seen.run(), Dismissal.WAIVED);
        }
        if (!isNews(seen)) {
            return;
        }
        if (trust == Trust.REPEATED || (trust == Trust.BY_ITS_RUN && seen.isCertain())) {
            addCertain(seen);
        } else {
            suspicions.add(seen);
        }
    }

    /** Its turn may come minutes later, so the user hears of it now. */
    private void addCertain(Finding sure) {
        boolean isNew =
                announced.keySet().stream()
                        .noneMatch(one -> one.isSame(sure) || options.failsFast());
        certain.add(sure);
        sightings.confirm(sure.run());
        if (isNew && isNews(sure)) {
            var _ = announce(sure);
        }
    }

    /** Tells the user of a finding, but only once. Returns the age of the search at that moment. */
    public double announce(Finding sure) {
        if (!announced.containsKey(sure)) {
            announced.put(sure, seconds.getAsDouble());
            observer.tell(
                    "found %s after %d s"
                            .formatted(sure.title(), Math.round(seconds.getAsDouble())));
            sure.words()
                    .lines()
                    .limit(1)
                    .filter(line -> !line.isBlank() && options.shrinks())
                    .forEach(observer::tell);
        }
        return Objects.requireNonNull(announced.get(sure));
    }

    /** Returns the reported finding that is another case of this one, or null. */
    public @Nullable Finding known(Finding seen) {
        return Stream.concat(findings.stream(), accepted.values().stream())
                .filter(seen::isSame)
                .findFirst()
                .orElse(null);
    }

    private boolean isNews(Finding seen) {
        Promise needed = neededPromise(seen);
        return !endsSearch
                && Stream.concat(findings.stream(), seenAs.stream())
                        .noneMatch(one -> explains(one, seen))
                && (needed == null || !waived.contains(needed));
    }

    private boolean explains(Finding known, Finding other) {
        return (known.explains(other) && causes.areAlike(known, other))
                || (known.needsNoMoreThan(other) && causes.haveOneStep(known, other));
    }

    /**
     * Returns the promise that a finding breaks, so that a waiver takes it out of the way; or null.
     */
    private static @Nullable Promise excuse(Finding finding) {
        Promise needed = neededPromise(finding);
        if (needed == Promise.FRESH_READS) {
            return finding.signature().isOnlyStale() ? needed : null;
        }
        return needed != Promise.DURABILITY
                        || finding.showsFailedRestart()
                        || finding.showsForgetting()
                ? needed
                : null;
    }

    /** Returns the promise without which the search would not have had this run, or null. */
    private static @Nullable Promise neededPromise(Finding finding) {
        return switch (finding.kind()) {
            case STALE_READ -> Promise.FRESH_READS;
            case STALL -> Promise.PROGRESS;
            default ->
                    finding.run().scenario().plan().faults().stream()
                                    .anyMatch(fault -> fault.kind().restarts())
                            ? Promise.DURABILITY
                            : null;
        };
    }

    /**
     * @param budget after it, only those repetitions start on which the verdict depends
     */
    public void advanceConfirmations(Deadline budget) throws IOException {
        if (certain.isEmpty()) {
            suspicions.startNext(budget, this::isNews);
        }
        suspicions.advance();
    }

    /** Returns a finding that counts and is not reported yet, or null. */
    public @Nullable Finding nextCertain() {
        while (!certain.isEmpty() && !isNews(certain.getFirst())) {
            Finding old = certain.removeFirst();
            if (announced.remove(old) != null) {
                observer.tell(
                        "an earlier finding may explain "
                                + old.title()
                                + ", so the result leaves it out");
            }
        }
        return certain.pollFirst();
    }

    /** Returns whether the search has met the finding again that is being shrunk. */
    public boolean hasRecurred() {
        return hasRecurred;
    }

    /**
     * Aborts the runs outside the pool's background, if it shrinks the finding.
     *
     * @param hasBegun whether the search has had a storm. Before that, a finding does not end it
     * @return the finding with its smallest plan; null if that shows it to be an earlier or an
     *     accepted one
     */
    public @Nullable Finding report(Finding sure, Room room, boolean hasBegun)
            throws IOException, InterruptedException {
        present = sure;
        hasRecurred = certain.stream().anyMatch(sure::isSame);
        try {
            List<RunResult> earlier = sightings.strays();
            Finding best = distinct(sure, room);
            if (best != null) {
                count(best, sure, hasBegun);
            }
            settleReplays(sure, earlier);
            return best;
        } finally {
            present = null;
            announced.remove(sure);
        }
    }

    /**
     * Decides about the runs that have shrunk a violation. Beside a finding, they need no report of
     * their own. Otherwise that violation was accepted, and only those stay that have shown
     * something else.
     */
    private void settleReplays(Finding sure, List<RunResult> earlierStrays) {
        for (RunResult run : sightings.strays()) {
            if (earlierStrays.contains(run)) {
                continue;
            }
            if (!findings.isEmpty()) {
                sightings.claim(run);
            } else if (sure.run().signatures().containsAll(run.signatures())) {
                sightings.dismiss(run, Dismissal.ACCEPTED);
            }
        }
    }

    private long usualSeconds() {
        return options.shrinking() == null ? SHRINK_SECONDS : options.shrinking().toSeconds();
    }

    /**
     * A finding with a count was shrunk by an earlier search, and that of a test when it was kept.
     */
    private Finding smallest(Finding sure, Room room) throws IOException, InterruptedException {
        boolean repeats = sure.run().mode().repeatsExactly();
        if (sure.run().isOfTest()) {
            return sure;
        }
        boolean isReplayed =
                repeats
                        && sure.runCount() == 0
                        && (options.shrinks()
                                || sure.run().cost().seconds() < CHEAP_REPLAY_SECONDS);
        Finding best = isReplayed ? replayed(sure) : sure;
        if (!options.shrinks()
                || sure.runCount() > 0
                || (!repeats && sure.run().scenario().plan().faults().isEmpty())
                || observer.isStopped()) {
            return best;
        }
        pool.abortAll();
        long usual = usualSeconds();
        long needed =
                repeats
                        ? 2 * usual
                        : Math.clamp(
                                Math.round(STARTS_PER_SHRINKING * pool.startSeconds()),
                                usual,
                                2 * usual);
        long limit =
                Math.min(
                        room.stretched(Duration.ofSeconds(needed)).toSeconds(),
                        (long) Math.max(1, options.deadline().secondsLeft()));
        observer.tell("shrinking its schedule for up to " + limit + " s; Ctrl-C keeps the finding");
        return new ShrinkingOracle(
                        best,
                        options.usualWorkload(),
                        pool,
                        room::width,
                        Duration.ofSeconds(limit),
                        observer)
                .smallest(!options.budget().isZero());
    }

    /** Returns the finding with its smallest plan, unless that shows it to be a known one. */
    private @Nullable Finding distinct(Finding sure, Room room)
            throws IOException, InterruptedException {
        ShrunkSightings.Look look = shrunk.lookOf(sure.run().folder());
        Finding best = smallest(sure, room);
        causes.learn(sure);
        causes.learn(best);
        AcceptedFinding covering = look == null ? null : shrunk.add(look, best.run().folder());
        if (covering != null) {
            accept(covering, best);
            sightings.dismiss(sure.run(), Dismissal.ACCEPTED);
            sightings.dismiss(best.run(), Dismissal.ACCEPTED);
            return null;
        }
        // Shrinking may have lost a new bug, and found the accepted one.
        best = options.kept().covering(best.run().folder()) == null ? best : sure;
        seenAs.add(sure);
        // Fewer faults may lead to a stall that is known, and so lose the new one.
        best = isReported(best) && !causes.areAlike(best, sure) ? sure : best;
        if (isReported(best)) {
            observer.tell("its smallest schedule shows an earlier finding");
            return null;
        }
        pool.record(best);
        if (sure.run().mode().repeatsExactly()
                && options.shrinks()
                && sure.runCount() == 0
                && !sure.run().isOfTest()
                && best.isFirstOfRun()) {
            long limit =
                    Math.min(
                            2 * usualSeconds(),
                            usualSeconds() + 2 * (long) best.run().cost().seconds());
            best = new CounterfactualReplays(best, pool, observer, Duration.ofSeconds(limit)).run();
            if (isReported(best)) {
                observer.tell("its replays show an earlier finding");
                return null;
            }
        }
        return best;
    }

    /** Prints a finding, and decides how the search goes on. */
    private void count(Finding best, Finding sure, boolean hasBegun) throws IOException {
        boolean repeats = sure.run().mode().repeatsExactly();
        findings.add(best);
        unshrunk.put(best, sure.scenario());
        observer.found(best.saved(1), best);
        Stream.of(options.kept().remark(best.run().folder()))
                .filter(remark -> !remark.isEmpty())
                .forEach(observer::print);
        Promise excuse = excuse(best);
        boolean isDeep = excuse == null && best.kind() != FindingKind.WRONG_DELIVERY;
        deepCount += isDeep ? 1 : 0;
        boolean hasEnough = isDeep && (!repeats || deepCount >= ENOUGH_IN_VIRTUAL_TIME);
        endsSearch = options.failsFast() || (!options.hasLimit() && hasEnough && hasBegun);
        Promise waiver = excuse == null ? null : waiver(best, excuse);
        if (waiver != null && !endsSearch && !observer.isStopped() && waived.add(waiver)) {
            observer.tell("the search goes on as with --waive " + Promise.labels(waived));
        }
    }

    private boolean isReported(Finding finding) {
        return findings.stream().anyMatch(one -> explains(one, finding));
    }

    /** Tests whether a run in virtual time repeats. The finding is true in either case. */
    private Finding replayed(Finding sure) throws IOException, InterruptedException {
        if (observer.isStopped()) {
            return sure;
        }
        if (options.failsFast() || options.shrinks()) {
            pool.abortAll();
        }
        Deadline end =
                Deadline.after(
                        Duration.ofSeconds(
                                SHRINK_SECONDS + 2 * (long) sure.run().cost().seconds()));
        RunResult replay =
                pool.playToEnd(
                        EpisodeScript.of(sure.run()),
                        ScenarioRunner.Conditions.ofReplay(sure),
                        end,
                        "replaying it");
        if (replay == null) {
            return sure;
        }
        Finding again = sure.in(replay);
        // An aborted run has not played its last episode to the end.
        ReplayFidelity repeatabilityCheck =
                sure.run().wasAborted()
                        ? new ReplayFidelity(true, "")
                        : ReplayFidelity.of(sure.run(), replay);
        if (again == null || !repeatabilityCheck.hasSameHistory()) {
            observer.tell(
                    "its replay was another run, so this finding may not repeat; see"
                            + " docs/virtual-time.md");
            repeatabilityCheck.tellDifference(observer);
        }
        return again == null ? sure : again;
    }

    /**
     * A bug that needs rare circumstances is in nobody's way, and a waiver would hide the next one.
     */
    private @Nullable Promise waiver(Finding finding, Promise excuse) {
        Set<FindingPrecondition> rare =
                Sets.newEnumSet(finding.preconditions(), FindingPrecondition.class);
        if (options.nodes() > 0) {
            rare.removeAll(FindingPrecondition.of(options.nodes(), List.of()));
        }
        if (excuse == Promise.FRESH_READS && rare.equals(Set.of(FindingPrecondition.WRONG_CLOCK))) {
            return Promise.WRONG_CLOCKS;
        }
        return rare.isEmpty() && excuse != Promise.PROGRESS ? excuse : null;
    }

    /** Returns the scenario in which the search first saw a finding. That run is not kept. */
    public Scenario unshrunk(Finding reported) {
        return Objects.requireNonNull(unshrunk.get(reported));
    }

    public boolean endsSearch() {
        return endsSearch;
    }

    public boolean isConfirming() {
        return suspicions.isBusy();
    }

    /** Returns whether only a repetition can tell if the search has found anything. */
    public boolean awaitsVerdict() {
        return findings.isEmpty() && suspicions.decidesVerdict();
    }

    /** A lease that fast clocks break would otherwise end every cluster. */
    public boolean endsRunsAtWrongAnswers() {
        return waived.contains(Promise.FRESH_READS)
                || suspicions.unconfirmed().stream()
                        .map(WarmSearchResults.Unconfirmed::suspicion)
                        .noneMatch(read ->
                                read.kind() == FindingKind.STALE_READ
                                        && read.preconditions().isEmpty());
    }

    public Set<Promise> waived() {
        return Set.copyOf(waived);
    }

    public List<Finding> findings() {
        return findings.stream().sorted(Comparator.comparing(Finding::kind)).toList();
    }

    public Map<AcceptedFinding, Finding> accepted() {
        return ImmutableMap.copyOf(accepted);
    }

    public List<WarmSearchResults.Unconfirmed> unconfirmed() {
        return suspicions.unconfirmed().stream()
                .filter(one ->
                        findings.stream().noneMatch(sure -> sure.kind() == one.suspicion().kind()))
                .toList();
    }

    /** Returns the runs that may still become part of the result. */
    public Stream<RunResult> undecided() {
        return Stream.concat(
                Stream.concat(certain.stream(), suspicions.undecided()).map(Finding::run),
                sightings.strays().stream());
    }
}
