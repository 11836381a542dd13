package raft.harness.storms;

import org.jspecify.annotations.Nullable;

import raft.harness.faults.AimedStorm;
import raft.harness.faults.FaultKind;
import raft.harness.faults.Promise;
import raft.harness.judge.CoverageTotals;
import raft.harness.judge.Outcome;
import raft.harness.plan.Haste;
import raft.harness.plan.Load;
import raft.harness.shards.Shard;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Tries storms on real nodes until its budget ends (docs/search.md). */
public final class StormSearch {
    /**
     * What the user has asked for.
     *
     * @param sizes the members of a small and of a large cluster, which may be the same
     * @param workload null for the search's own
     * @param time the longest storm, in the nodes' time; null for the search's own limit
     * @param count the number of storms of all shards together
     * @param shrinking the time for each finding; zero to leave its plan as it is
     * @param end which finding ends the search
     */
    public record Asked(
            List<List<String>> sizes,
            @Nullable String workload,
            @Nullable Duration time,
            Set<Promise> waived,
            long firstSeed,
            long count,
            Shard shard,
            Duration budget,
            int widthMax,
            Duration shrinking,
            End end) {
        /** Returns whether the user has chosen the number of storms. */
        boolean hasCount() {
            return count < Integer.MAX_VALUE;
        }
    }

    /** Which finding ends a search before its budget does. */
    public enum End {
        ANY_FINDING,
        /** One that no waived promise would take out of the way. */
        DEEP_FINDING,
        NO_FINDING
    }

    /** The search's surroundings. */
    public interface Observer {
        void tell(String line);

        /** Shows a line until the next one comes. */
        void progress(String line);

        /** Returns the share of the processors that was busy since the last call. */
        double load();

        boolean isStopped();
    }

    /**
     * @param findings the most serious first
     * @param kept the run that shows the search best: that of the first finding, or the survey
     * @param completeCount the storms after which the cluster served all final requests
     * @param sawLeader whether the lab saw a leader in any storm
     * @param nodeSeconds the time that passed for the nodes in all storms
     * @param waived also what the search has waived by itself
     * @param unconfirmed what happened only with fast clocks
     */
    public record Totals(
            Asked asked,
            List<Finding> findings,
            Tried kept,
            long stormCount,
            long completeCount,
            long leaderCount,
            boolean sawLeader,
            int constellationCount,
            double nodeSeconds,
            double seconds,
            Set<Promise> waived,
            Set<Finding.Kind> unconfirmed,
            CoverageTotals messages) {
        public SearchVerdict verdict() {
            return SearchVerdict.of(this);
        }
    }

    private record Storm(Styles.Style style, Strain strain) {}

    /** Few requests go to each key, so that no later write covers a lost one. */
    private static final String WORKLOAD = "register:keys=3,per-key=16";

    private static final int STORM_ELECTIONS_MAX = 180;

    /** A shorter storm would not be worth the start of its cluster. */
    private static final int STORM_ELECTIONS_MIN = 40;

    private static final int STORM_TRUE_SECONDS_MAX = 20;

    private static final Duration SURVEY_TIME = Duration.ofSeconds(30);
    private static final long STARTUP_MILLIS_MIN = 5_000;
    private static final long LOOK_MILLIS = 250;
    private static final long PROGRESS_NANOS = 5_000_000_000L;
    private static final int CONFIRMATIONS_MAX = 2;
    private static final int ERRORS_MAX = 3;

    private final Asked asked;
    private final Trials trials;
    private final CoverageCounter runner;
    private final List<Confirmation> confirmations = new ArrayList<>();
    private final Observer observer;
    private final long startNanos = System.nanoTime();
    private final List<Finding> findings = new ArrayList<>();
    private final Set<Promise> waived = EnumSet.noneOf(Promise.class);
    private final Set<Finding.Kind> unconfirmed = EnumSet.noneOf(Finding.Kind.class);
    private final Set<FaultKind> possible = EnumSet.copyOf(AimedStorm.KINDS);
    private final Map<Long, Storm> running = new HashMap<>();
    private final List<Tried> surveys;
    private final Tried survey;
    private final long electionMillis;
    private final Throttle throttle;
    private final Styles styles;
    private final Loads loads;

    private long startedCount;
    private long stormCount;
    private long completeCount;
    private long leaderCount;
    private boolean sawLeader;
    private double nodeSeconds;
    private int errorCount;
    private long shrinkingNanos;
    private long shownNanos = startNanos;
    private boolean isOver;

    /**
     * @throws IOException with one sentence for the user, also if the nodes do not start
     */
    public static Totals run(Asked asked, Trials.Runner runner, Observer observer)
            throws IOException, InterruptedException {
        CoverageCounter counter = new CoverageCounter(runner);
        try (Trials trials = new Trials(counter)) {
            StormSearch search = new StormSearch(asked, trials, counter, observer);
            try {
                return search.search();
            } finally {
                search.dropConfirmations();
            }
        }
    }

    /** Surveys the nodes. */
    private StormSearch(Asked asked, Trials trials, CoverageCounter runner, Observer observer)
            throws IOException, InterruptedException {
        this.asked = asked;
        this.trials = trials;
        this.runner = runner;
        this.observer = observer;
        waived.addAll(asked.waived);
        possible.removeIf(kind -> kind.family() == FaultKind.Family.CLOCK);
        double load = observer.load();
        observer.progress("measuring the nodes' timers at true speed");
        this.surveys =
                trials.all(asked.sizes.stream().map(this::survey).toList(), 2, StormSearch::failed);
        this.survey = surveys.getFirst();
        Tried failure = surveys.stream().filter(StormSearch::failed).findFirst().orElse(null);
        if (failure != null) {
            throw error(failure);
        }
        this.electionMillis = Survey.electionMillis(surveys);
        this.throttle =
                new Throttle(
                        electionMillis, Math.max(0, survey.writeMillis()), load, asked.widthMax);
        this.loads = Loads.of(survey, electionMillis);
        this.styles = new Styles(seed(0), ground(asked.sizes.getFirst(), possible).episodes());
        observer.tell(
                String.format(
                        Locale.ROOT,
                        "an election takes %.2f s and the processor is %.0f %% busy, so the clocks"
                                + " run at %d times their speed",
                        electionMillis / 1e3,
                        100 * load,
                        throttle.speed()));
        if (!survey.start().isRaft()) {
            observer.tell(
                    "the lab cannot read Raft in the nodes' messages, so it finds less; see"
                            + " docs/messages.md");
        }
        for (Tried tried : surveys) {
            possible.removeAll(tried.start().impossible());
            judge(tried);
        }
    }

    private static boolean failed(Tried tried) {
        return tried.outcome() == Outcome.ERROR;
    }

    private IOException error(Tried failure) throws IOException, InterruptedException {
        var _ = trials.stop();
        trials.keepOnly(
                Stream.concat(Stream.of(failure), findings.stream().map(Finding::run)).toList());
        return new IOException(String.join("; ", failure.results().reasons()));
    }

    private Trial survey(List<String> members) {
        return new Trial(
                seed(0),
                members,
                Survey.plan(members),
                new Load(
                        Objects.requireNonNullElse(asked.workload, WORKLOAD),
                        Load.USUAL.rate(),
                        Loads.CLIENTS,
                        Load.USUAL.timeout()),
                SURVEY_TIME,
                Set.copyOf(waived),
                Haste.NONE,
                true);
    }

    private long seed(long number) {
        return asked.firstSeed + asked.shard.number() - 1 + number * asked.shard.of();
    }

    private AimedStorm.Ground ground(List<String> members, Set<FaultKind> kinds) {
        return new AimedStorm.Ground(
                members,
                kinds,
                electionMillis,
                survey.start().isRaft(),
                survey.start().knowsLeader());
    }

    // ---- Storms ----

    private Totals search() throws IOException, InterruptedException {
        var _ = observer.load();
        while (!isOver && !observer.isStopped() && secondsLeft() > 0) {
            while (trials.runningCount() < throttle.width()
                    && seed(startedCount) - asked.firstSeed < asked.count) {
                startStorm();
            }
            if (trials.runningCount() == 0) {
                break;
            }
            showProgress();
            takeConfirmations(0);
            Tried tried = trials.next(LOOK_MILLIS);
            if (tried != null && !observer.isStopped()) {
                throttle.sawLoad(observer.load());
                Storm storm = running.get(tried.trial().seed());
                boolean wasGivenUp = storm != null && storm.strain.isTooMuch();
                count(tried);
                Finding seen = Finding.of(tried);
                if (adapt(tried, wasGivenUp)
                        || (seen != null && seen.kind() != Finding.Kind.STALL)) {
                    judge(tried);
                } else {
                    trials.discard(tried);
                }
            }
        }
        for (Tried tried : trials.stop()) {
            count(tried);
            Finding last = Finding.of(tried);
            if (last != null && last.kind().countsAtAnySpeed && !isOver) {
                judge(tried);
            }
        }
        while (!confirmations.isEmpty() && !isOver && !observer.isStopped()) {
            takeConfirmations(LOOK_MILLIS);
        }
        findings.sort(Comparator.comparing(Finding::kind));
        Tried kept = findings.isEmpty() ? survey : findings.getFirst().run();
        trials.keepOnly(
                findings.isEmpty() ? List.of(kept) : findings.stream().map(Finding::run).toList());
        return new Totals(
                asked,
                List.copyOf(findings),
                kept,
                stormCount,
                completeCount,
                leaderCount,
                sawLeader,
                styles.constellationCount(),
                nodeSeconds,
                (System.nanoTime() - startNanos) / 1e9,
                Set.copyOf(waived),
                unconfirmed.stream()
                        .filter(kind -> findings.stream().noneMatch(one -> one.kind() == kind))
                        .collect(Collectors.toSet()),
                runner.totals());
    }

    private void showProgress() {
        if (System.nanoTime() - shownNanos >= PROGRESS_NANOS) {
            shownNanos = System.nanoTime();
            observer.progress(
                    "%d storms, %d leaders, clocks ×%d, %d side by side%s"
                            .formatted(
                                    stormCount,
                                    leaderCount,
                                    throttle.speed(),
                                    trials.runningCount(),
                                    asked.hasCount()
                                            ? ""
                                            : ", " + Math.round(secondsLeft()) + " s left"));
        }
    }

    private double secondsLeft() {
        return asked.budget.toMillis() / 1e3
                - (System.nanoTime() - startNanos - shrinkingNanos) / 1e9;
    }

    private void startStorm() {
        Styles.Style style = styles.next();
        Trial trial = storm(seed(startedCount++), style);
        Strain strain = new Strain(electionMillis, throttle.hopelessWriteMillis());
        running.put(trial.seed(), new Storm(style, strain));
        runner.expectStorm(trial);
        trials.start(trial, trial.haste().speed() > 1 ? strain : _ -> {}, strain::isTooMuch);
    }

    /** With slow clocks, and near the end of the budget, storms are short, so that they end. */
    private Duration stormTime() {
        double trueSeconds = Math.min(STORM_TRUE_SECONDS_MAX, secondsLeft() / 2);
        long millis =
                asked.time == null
                        ? Math.min(
                                STORM_ELECTIONS_MAX * electionMillis,
                                Math.round(1e3 * trueSeconds * throttle.speed()))
                        : asked.time.toMillis();
        return Duration.ofMillis(Math.max(millis, STORM_ELECTIONS_MIN * electionMillis));
    }

    private Trial storm(long seed, Styles.Style style) {
        List<String> members = style.isLarge() ? asked.sizes.getLast() : asked.sizes.getFirst();
        Set<FaultKind> kinds = EnumSet.copyOf(possible);
        kinds.removeIf(
                kind ->
                        (kind.restarts()
                                        && (waived.contains(Promise.DURABILITY)
                                                || !style.restarts()))
                                || (kind.family() == FaultKind.Family.DISK && !style.cutsPower()));
        return new Trial(
                seed,
                members,
                AimedStorm.of(seed, ground(members, kinds), style.episodes()),
                loads.at(style.requestsPerElection(), style.isPatient()),
                stormTime(),
                Set.copyOf(waived),
                throttle.speed() == 1
                        ? Haste.NONE
                        : new Haste(
                                throttle.speed(), STARTUP_MILLIS_MIN + 2 * survey.start().millis()),
                false);
    }

    private void count(Tried tried) {
        Storm storm = running.remove(tried.trial().seed());
        if (storm != null && tried.results().operations() > 0) {
            styles.reached(storm.style, tried.constellations());
            stormCount++;
            completeCount += tried.isComplete() ? 1 : 0;
            leaderCount += Math.max(0, tried.results().leaders().size() - 1);
            sawLeader |= !tried.results().leaders().isEmpty();
            nodeSeconds += tried.results().seconds();
        }
        if (storm != null && (storm.strain.isTooMuch() || tried.results().operations() == 0)) {
            styles.missed(storm.style);
        }
    }

    /** Returns whether the nodes could follow their clocks. */
    private boolean adapt(Tried tried, boolean wasGivenUp)
            throws IOException, InterruptedException {
        possible.removeAll(tried.start().impossible());
        int speed = tried.trial().haste().speed();
        errorCount = failed(tried) && speed == 1 ? errorCount + 1 : 0;
        if (errorCount == ERRORS_MAX) {
            throw error(tried);
        }
        if (failed(tried) && !wasGivenUp) {
            slowDown(speed, tried.results().reasons().getFirst());
            return false;
        }
        return throttle.sawWrites(speed, tried.writeMillis()) && !wasGivenUp;
    }

    private void slowDown(int speed, String why) {
        int before = throttle.speed();
        throttle.wasTooFast(speed);
        if (throttle.speed() < before) {
            // The advice in a reason is meant for a run at true speed.
            observer.tell(
                    throttle.speed() == 1
                            ? "the clocks now run at true speed: " + why
                            : "a storm did not work, so the clocks now run at "
                                    + throttle.speed()
                                    + " times their speed");
        }
    }

    // ---- Findings ----

    private void judge(Tried tried) throws IOException, InterruptedException {
        Finding seen = Finding.of(tried);
        if (seen != null && isNews(seen)) {
            Shrinker shrinker = new Shrinker(seen, trials, throttle.width(), observer::isStopped);
            if (seen.kind().countsAtAnySpeed || tried.trial().haste().speed() == 1) {
                report(seen, shrinker);
                return;
            }
            if (confirmations.size() < CONFIRMATIONS_MAX) {
                observer.tell("trying " + seen.kind().words() + " again at true speed");
                double seconds =
                        unconfirmed.contains(seen.kind())
                                ? Math.min(secondsLeft(), Math.ceil(tried.results().seconds()))
                                : 0;
                confirmations.add(
                        new Confirmation(
                                seen, shrinker, runner, Duration.ofSeconds((long) seconds)));
            }
        }
        if (!surveys.contains(tried)) {
            trials.discard(tried);
        }
    }

    private boolean isNews(Finding seen) {
        return !isOver
                && seen.run().trial().waived().equals(waived)
                && findings.stream().noneMatch(seen::isSame);
    }

    private void takeConfirmations(long millis) throws IOException, InterruptedException {
        for (Confirmation one : List.copyOf(confirmations)) {
            if (one.isOver(millis)) {
                confirmations.remove(one);
                one.close();
                Finding sure = one.confirmed();
                if (sure == null) {
                    unconfirmed.add(one.suspicion.kind());
                    continue;
                }
                trials.adopt(sure.run());
                if (isNews(sure)) {
                    report(sure, one.shrinker);
                }
            }
        }
    }

    private void dropConfirmations() throws IOException {
        for (Confirmation one : confirmations) {
            one.close();
        }
    }

    private void report(Finding sure, Shrinker shrinker) throws IOException, InterruptedException {
        observer.tell(
                "found %s after %.0f s"
                        .formatted(sure.kind().words(), (System.nanoTime() - startNanos) / 1e9));
        trials.stop().forEach(this::count);
        Finding best = sure;
        if (!asked.shrinking.isZero() && !sure.run().trial().isFirst()) {
            long sinceNanos = System.nanoTime();
            observer.progress("looking for the few faults that cause it");
            best = shrinker.smallest(asked.shrinking);
            shrinkingNanos += System.nanoTime() - sinceNanos;
        }
        findings.add(best);
        trials.keepOnly(
                Stream.concat(surveys.stream(), findings.stream().map(Finding::run)).toList());
        goOnAfter(
                best,
                best.run().trial().plan().faults().stream()
                        .anyMatch(fault -> fault.kind().restarts()));
    }

    private void goOnAfter(Finding finding, boolean mayNeedRestarts) {
        Promise broken =
                finding.kind() == Finding.Kind.STALE_READ
                        ? Promise.FRESH_READS
                        : mayNeedRestarts ? Promise.DURABILITY : null;
        isOver = asked.end == End.ANY_FINDING || (asked.end == End.DEEP_FINDING && broken == null);
        if (broken != null && !isOver) {
            waived.add(broken);
            observer.tell("the search goes on as with --waive " + Promise.labels(waived));
        }
    }
}
