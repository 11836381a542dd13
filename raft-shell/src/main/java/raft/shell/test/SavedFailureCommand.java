package raft.shell.test;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import raft.harness.judge.Outcome;
import raft.harness.plan.Seed;
import raft.harness.search.SavedFailure;
import raft.harness.subject.Choice;
import raft.shell.command.Consent;
import raft.shell.command.ExitStatus;
import raft.shell.command.InSession;
import raft.shell.command.OutputForm;
import raft.shell.history.Histories;
import raft.shell.history.NamedRun;
import raft.shell.live.Session;
import raft.shell.live.UsageException;
import raft.shell.subject.SavedSubject;
import raft.shell.subject.SimulatedNodeOptions;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;

/** What {@code replay} and {@code shrink} share: the failure that the user names, and its nodes. */
abstract class SavedFailureCommand implements Callable<Integer>, InSession {
    private static final String LATEST = "latest";

    @Parameters(
            paramLabel = "RUN",
            defaultValue = LATEST,
            description =
                    "a recorded run or search, a kept finding, a copy of a run's plan.json or"
                            + " scenario.json, or a seed of the simulator (default: latest)")
    String run = LATEST;

    @Mixin SimulatedNodeOptions nodes = new SimulatedNodeOptions();
    @Mixin private SeedOptions seedOptions = new SeedOptions();
    @Mixin Consent consent = new Consent();
    @Mixin Histories histories = new Histories();

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    CommandSpec spec;

    @Nullable Session session;

    @Override
    public void enter(Session entered) {
        session = entered;
    }

    /** Checks the command's own options, before anything is read. */
    abstract void begin();

    /** Works on anything but a seed. Returns the exit status. */
    abstract int run(NamedRun named) throws IOException, InterruptedException;

    abstract int run(ReplayTarget target) throws IOException, InterruptedException;

    @Override
    public final Integer call() throws IOException, InterruptedException {
        begin();
        try {
            Seed seed = Files.exists(Path.of(run)) ? null : Seed.parse(run);
            Choice simulated = seed == null ? null : SavedSubject.ofSeed(nodes.given());
            if (seed != null && simulated != null) {
                return run(seed, simulated);
            }
            if (seedOptions.isGiven()) {
                throw new UsageException(
                        "--time-limit, --workload and --nodes need a seed of the simulator; leave"
                                + " them out");
            }
            return run(saved(() -> NamedRun.of(run, histories)));
        } catch (IllegalArgumentException e) {
            throw new UsageException(String.valueOf(e.getMessage()));
        }
    }

    private int run(Seed seed, Choice simulated) throws IOException, InterruptedException {
        if (seed.isOfOtherSimulation()) {
            SimOutput.note(histories.err(), seed.otherRun());
            return ExitStatus.of(Outcome.UNKNOWN);
        }
        boolean isOfProject = nodes.given() == null && !simulated.isOwnNode();
        return run(seedOptions.target(seed.number(), simulated, isOfProject, histories.root()));
    }

    /** A search or a nightly run stands for its first finding. */
    final ReplayTarget target(NamedRun named) {
        if (named instanceof NamedRun.Several) {
            throw new UsageException(run + " has several runs or histories; name one of them");
        }
        List<Path> paths = saved(named::paths);
        if (paths.isEmpty()) {
            throw new UsageException(run + " has no saved finding; name a run, or search again");
        }
        SavedFailure source = saved(() -> ReplayTarget.read(paths.getFirst()));
        // After a replay that has passed, the user still asks about the same finding.
        Optional<Path> replayed =
                run.equals(LATEST)
                        ? saved(() -> Optional.ofNullable(source.replayed()))
                        : Optional.empty();
        return replayed.map(this::target)
                .orElseGet(() -> ReplayTarget.of(source, nodes.given(), consent));
    }

    final ReplayTarget target(Path file) {
        return ReplayTarget.of(saved(() -> ReplayTarget.read(file)), nodes.given(), consent);
    }

    final OutputForm form() {
        return histories.json() ? OutputForm.JSON : OutputForm.TEXT;
    }

    @FunctionalInterface
    private interface Reading<T> {
        T read() throws IOException;
    }

    /** A saved file that cannot be read is bad input, and no error of the lab. */
    private static <T> T saved(Reading<T> reading) {
        try {
            return reading.read();
        } catch (IOException e) {
            throw new UsageException(String.valueOf(e.getMessage()));
        }
    }
}
