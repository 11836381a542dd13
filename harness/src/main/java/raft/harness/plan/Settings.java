package raft.harness.plan;

import static java.util.Objects.requireNonNullElse;

import org.jspecify.annotations.Nullable;

import raft.harness.faults.FaultChoice;
import raft.harness.faults.FaultKind;
import raft.harness.faults.FaultKind.Family;
import raft.harness.faults.FaultPlan;
import raft.harness.faults.Promise;
import raft.harness.support.files.ShellWords;
import raft.harness.workload.Workload;

import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The complete settings of one run: those in {@link RequestedSettings}, and the lab's choices for
 * the rest.
 *
 * @param time how long clients send requests
 */
public record Settings(
        RequestedSettings asked,
        List<String> members,
        Load load,
        Faults faults,
        Duration time,
        long seed) {
    private static final Duration TIME = Duration.ofSeconds(60);

    private static final int STORM_NODES_MIN = 3;
    private static final double FEW_PER_SECOND = 20;

    /** As in Maelstrom, clients wait ten times as long as a message takes. */
    private static final int LATENCIES_PER_TIMEOUT = 10;

    /**
     * @param names as in {@code --faults}; a saved plan replaces them
     * @param choice the faults that the run must prove
     * @param length about how long each fault lasts, or null for the usual pace
     */
    public record Faults(String names, FaultChoice choice, @Nullable Duration length) {}

    public Settings {
        members = List.copyOf(members);
    }

    /**
     * Fills in what was left open.
     *
     * @throws IllegalArgumentException if the faults need a promise that is waived
     */
    public static Settings of(
            RequestedSettings byUser, SubjectRunDefaults policy, List<String> members, long seed) {
        RequestedSettings requestedSettings = byUser.waiving(policy.waived(byUser.waived()));
        List<Family> unusual =
                Stream.of(FaultKind.KILL_ONE, FaultKind.CLOCK_DRIFT)
                        .filter(kind -> Promise.ruleOut(requestedSettings.waived(), kind))
                        .map(FaultKind::family)
                        .toList();
        String names = faultNames(requestedSettings, policy.without(unusual), members.size());
        FaultPlan plan = requestedSettings.faults().plan();
        FaultChoice choice = plan == null ? FaultChoice.parse(names) : FaultChoice.ofPlan(plan);
        return new Settings(
                requestedSettings,
                members,
                load(requestedSettings.clients(), policy.loadFor(names), policy.leastTimeout()),
                new Faults(
                        names,
                        withoutWaived(choice, requestedSettings.waived(), plan != null),
                        requestedSettings.faults().length()),
                requireNonNullElse(requestedSettings.time(), TIME),
                seed);
    }

    private static FaultChoice withoutWaived(
            FaultChoice choice, Set<Promise> waived, boolean isOfPlan) {
        List<FaultKind> ruledOut =
                Stream.of(FaultKind.values())
                        .filter(kind -> Promise.ruleOut(waived, kind))
                        .toList();
        FaultChoice left = isOfPlan || ruledOut.isEmpty() ? choice : choice.within(ruledOut);
        for (FaultKind kind : left.kinds()) {
            if (ruledOut.contains(kind)) {
                throw new IllegalArgumentException(
                        (kind.restarts()
                                        ? "--waive durability restarts no node"
                                        : "--waive wrong-clocks changes no clock")
                                + ", but these faults do; choose others, such as --faults storm");
            }
        }
        return left;
    }

    private static String faultNames(
            RequestedSettings requestedSettings, SubjectRunDefaults policy, int nodeCount) {
        RequestedSettings.Faults faults = requestedSettings.faults();
        if (faults.names() != null) {
            return faults.names();
        }
        if (requestedSettings.availability() != null) {
            // As in Maelstrom, a promise of availability comes without faults that nobody asked
            // for.
            return FaultChoice.NO_FAULTS;
        }

        boolean hasOwnPace = faults.length() != null || faults.interval() != null;
        return policy.storm() != null && nodeCount >= STORM_NODES_MIN && !hasOwnPace
                ? FaultChoice.STORM
                : policy.usualFaults();
    }

    private static Load load(RequestedSettings.Clients asked, Load usual, Duration leastTimeout) {
        Duration patient =
                longer(usual.timeout(), asked.latency().multipliedBy(LATENCIES_PER_TIMEOUT));
        return new Load(
                requireNonNullElse(asked.workload(), usual.workload()),
                requireNonNullElse(asked.rate(), usual.rate()),
                requireNonNullElse(asked.count(), usual.clients()),
                longer(requireNonNullElse(asked.timeout(), patient), leastTimeout));
    }

    private static Duration longer(Duration one, Duration other) {
        return Collections.max(List.of(one, other));
    }

    /** Returns these settings for a cluster that may be slow. What was asked stays. */
    public Settings adaptedTo(ClusterSpeed clusterSpeed) {
        if (!clusterSpeed.isSlow()) {
            return this;
        }
        Load slower = loadAt(clusterSpeed);
        int requestCount = faults.choice.requests().size();
        Duration length =
                requestCount > 0 && plan() == null && faults.length == null
                        ? Duration.ofMillis(clusterSpeed.faultMillis(slower.timeout().toMillis()))
                        : faults.length;
        return new Settings(
                asked,
                members,
                slower,
                new Faults(faults.names, faults.choice, length),
                asked.time() != null || length == null ? time : longer(time, timeFor(length)),
                seed);
    }

    /** Returns the time in which each kind of fault and its pause can have this length. */
    private Duration timeFor(Duration length) {
        return length.multipliedBy(2L * faults.choice.requests().size()).plusSeconds(2);
    }

    /**
     * Says so if the time limit makes the faults much shorter than they should be; otherwise "".
     */
    public String whyShorterFaults() {
        Duration length = faults.length;
        if (length == null
                || plan() != null
                || isStorm()
                || faults.choice.requests().isEmpty()
                || timeFor(length).compareTo(time.multipliedBy(3).dividedBy(2)) <= 0) {
            return "";
        }
        return "in %s, the faults are shorter than %s; for that length, use --time-limit %s or fewer kinds of faults"
                .formatted(
                        ShellWords.seconds(time),
                        ShellWords.seconds(length),
                        ShellWords.seconds(timeFor(length)));
    }

    private Load loadAt(ClusterSpeed clusterSpeed) {
        Duration timeout = load.timeout();
        double rate = load.rate();
        if (clusterSpeed.hasSlowWrites() && asked.clients().timeout() == null) {
            timeout = Duration.ofMillis(clusterSpeed.timeoutMillis());
        }
        if (clusterSpeed.hasSlowWrites() && asked.clients().rate() == null) {
            // Even clients that all wait for their timeout must reach half the rate.
            long reachable = load.clients() * 1_000L / Math.max(1, timeout.toMillis());
            rate = Math.min(rate, Math.min(clusterSpeed.rate(), (double) Math.max(1, reachable)));
        }
        // The few requests must meet on one key.
        boolean needsOneKey = rate < FEW_PER_SECOND && load.workload().equals(Scenario.REGISTER);
        return new Load(
                load.workload() + (needsOneKey ? ":keys=1" : ""), rate, load.clients(), timeout);
    }

    /** Returns the options by which these adapted settings differ from the earlier ones. */
    public List<String> changesSince(Settings earlier) {
        List<String> words = new ArrayList<>();
        if (!load.timeout().equals(earlier.load.timeout())) {
            ShellWords.add(words, "--timeout", ShellWords.seconds(load.timeout()));
        }
        if (load.rate() != earlier.load.rate()) {
            ShellWords.add(words, "--rate", plain(load.rate()));
        }
        if (!load.workload().equals(earlier.load.workload())) {
            ShellWords.add(words, "--workload", load.workload());
        }
        if (faults.length != null
                && earlier.faults.length == null
                && !isStorm()
                && whyShorterFaults().isEmpty()) {
            ShellWords.add(words, "--fault-length", ShellWords.seconds(faults.length));
        }
        if (!time.equals(earlier.time)) {
            ShellWords.add(words, "--time-limit", ShellWords.seconds(time));
        }
        return words;
    }

    /** Returns these settings for another cluster. */
    public Settings with(List<String> otherMembers, long otherSeed) {
        return new Settings(asked, otherMembers, load, faults, time, otherSeed);
    }

    /** Returns the faults to repeat, or null if the seed decides them. */
    public @Nullable FaultPlan plan() {
        return asked.faults().plan();
    }

    /** Returns whether the run is a storm because the lab chose one. */
    public boolean isUnaskedStorm() {
        return asked.faults().names() == null && plan() == null && isStorm();
    }

    /** Returns whether the user has chosen the faults one by one. */
    public boolean namesSingleFaults() {
        return asked.faults().names() != null && !isStorm();
    }

    /** Returns whether the faults follow the nodes' own timers; see {@link FaultPlan#isPaced}. */
    public boolean isPaced(SubjectRunDefaults policy) {
        FaultPlan plan = plan();
        return plan != null
                ? plan.isPaced()
                : isStorm() && policy.has(SubjectRunDefaults.Trait.HAS_RELAY);
    }

    /** Returns the settings that repeat a run whose plan has grown. */
    public Settings played(FaultPlan plan, Load lastLoad, Duration length) {
        return new Settings(
                asked.withPlan(plan, asked.faults().planFile()),
                members,
                lastLoad,
                new Faults(faults.names, FaultChoice.ofPlan(plan), faults.length),
                length,
                seed);
    }

    /** Returns these settings for a plan that is saved in a file. */
    public Settings withPlanFile(Path file) {
        return new Settings(asked.withPlan(plan(), file), members, load, faults, time, seed);
    }

    private boolean isStorm() {
        return faults.names.equals(FaultChoice.STORM);
    }

    /**
     * Returns the time from the start of a fault to its end, and from there to the next fault; null
     * for the usual pace.
     */
    public @Nullable Long faultIntervalMillis() {
        Duration interval = faults.length == null ? asked.faults().interval() : faults.length;
        return interval == null ? null : interval.toMillis();
    }

    /** Returns a workload that has not started yet. */
    public Workload newWorkload() {
        return Scenario.workload(
                load.workload(), seed, load.clients(), load.rate(), asked.clients().script());
    }

    /** Returns the scenario that repeats a finished run. */
    public Scenario scenario(SimOptions options, FaultPlan played) {
        return new Scenario(
                options,
                played,
                time.toMillis() * 1_000_000,
                load.rate(),
                load.clients(),
                load.timeout().toMillis() * 1_000_000,
                load.workload(),
                asked.clients().script());
    }

    /**
     * Returns the options that repeat the run.
     *
     * @param simulation see {@link Seed}
     */
    public List<String> words(@Nullable String simulation) {
        List<String> words = new ArrayList<>(List.of("--workload", load.workload()));
        ShellWords.add(words, "--faults", plan() == null ? faults.names : null);
        ShellWords.add(
                words,
                "--time-limit",
                time.toMillisPart() == 0 ? time.toSeconds() + "s" : time.toMillis() + "ms");
        ShellWords.add(words, "--rate", plain(load.rate()));
        ShellWords.add(words, "--concurrency", load.clients());
        ShellWords.add(words, "--seed", new Seed(seed, simulation));
        ShellWords.add(words, "--timeout", load.timeout().toMillis() + "ms");
        ShellWords.add(
                words,
                "--fault-length",
                faults.length == null ? null : ShellWords.seconds(faults.length));
        ShellWords.add(words, "--plan", asked.faults().planFile());
        ShellWords.add(
                words, "--waive", asked.waived().isEmpty() ? null : Promise.labels(asked.waived()));
        ShellWords.add(words, "--max-outage", asked.maxOutage());
        return words;
    }

    private static String plain(double number) {
        return BigDecimal.valueOf(number).stripTrailingZeros().toPlainString();
    }
}
