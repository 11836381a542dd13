package raft.shell.test;

import com.google.common.base.Suppliers;

import org.jspecify.annotations.Nullable;

import raft.checker.history.TxnStep;
import raft.harness.cluster.Cluster;
import raft.harness.explain.report.Results;
import raft.harness.explain.report.RunParameters;
import raft.harness.faults.FaultPlan;
import raft.harness.plan.Scenario;
import raft.harness.plan.Settings;
import raft.harness.plan.SimOptions;
import raft.harness.plan.SubjectRunDefaults;
import raft.harness.search.SubjectRun;
import raft.harness.subject.Setup;
import raft.harness.subject.Subject;
import raft.shell.command.Home;
import raft.shell.command.OwnPrograms;
import raft.shell.subject.SavedSubject;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** One run of {@code ./raft test}. */
final class OneTest {
    /** Asking Git takes too long for each run. */
    private static final Supplier<String> VERSION = Suppliers.memoize(Home::version);

    final TestRequest request;
    final Settings settings;
    private final Subject subject;
    private final @Nullable ProgramTest program;
    private final SubjectRun run;

    /** Whether it goes on after a wrong answer, which may be an accepted one. */
    private final boolean playsOn;

    OneTest(TestRequest request, Settings settings) {
        this(request, settings, false);
    }

    private OneTest(TestRequest request, Settings settings, boolean playsOn) {
        this.playsOn = playsOn;
        this.request = request;
        this.settings = settings;
        this.subject = request.subject();
        this.program = request.program();
        int size = settings.members().size();
        Scenario repeated = request.repeated();
        this.run =
                new SubjectRun(
                        subject,
                        settings,
                        program == null
                                ? repeated == null
                                        ? SimOptions.defaults(settings.seed(), size)
                                        : repeated.options()
                                : program.simulated(settings, request.repeated()),
                        program == null
                                ? null
                                : new SubjectRun.ProgramOrigin(program.words(size), program.files),
                        null,
                        context(subject));
    }

    /**
     * Returns what the runs of a subject save about this command, and notes that the user has asked
     * to test it.
     */
    static SubjectRun.Context context(Subject subject) {
        OwnPrograms.ofUser().add(subject);
        return SubjectRun.Context.ofCommand(
                VERSION.get(),
                SavedSubject.optionsFileOf(subject.choice()),
                subject.parts().commit());
    }

    /**
     * @param root the folder of all runs
     * @param isOver whether the run is not needed any more
     * @throws IOException if the run cannot be saved; the message is for the user
     */
    Results run(
            Path root,
            Duration checkTime,
            Consumer<String> progress,
            Stopping stop,
            BooleanSupplier isOver)
            throws IOException, InterruptedException {
        var supervision = new SubjectRun.Supervision(root);
        supervision.checkTime = checkTime;
        supervision.progress = progress;
        supervision.stopRequested = () -> stop.isRequested() || isOver.getAsBoolean();

        SubjectRunDefaults policy = subject.policyFor(settings);
        return run.run(
                playsOn ? policy.with(SubjectRunDefaults.Trait.ENDS_AT_VIOLATION, false) : policy,
                setup -> start(setup, stop),
                supervision);
    }

    /**
     * Returns a test that runs beside this one. Most have three nodes, among which a mistake of one
     * node more often decides.
     *
     * @param number 1 for the first such test
     * @param keepsSize whether the user has chosen the number of nodes
     */
    OneTest beside(int number, boolean keepsSize) {
        List<String> members = settings.members();
        List<String> nodes =
                keepsSize || !subject.takesAnySize() || number % 3 == 0
                        ? members
                        : members.subList(0, 3);
        return new OneTest(request, settings.with(nodes, settings.seed() + number));
    }

    OneTest playingOn() {
        return new OneTest(request, settings, true);
    }

    /** Returns this test for a new cluster. */
    OneTest withLaterSeed(long offset) {
        return new OneTest(
                request, settings.with(settings.members(), settings.seed() + offset), playsOn);
    }

    /**
     * Returns for how long its clients must send requests. A paced plan of the user ends with its
     * last fault.
     */
    double owedSeconds() {
        FaultPlan plan = settings.plan();
        return plan != null && plan.isPaced() ? 0 : settings.time().toMillis() / 1e3;
    }

    private Cluster start(Setup setup, Stopping stop) throws IOException {
        if (program != null) {
            program.checkRepeats(
                    settings.seed(),
                    setup.members().size(),
                    setup.functions().contains(TxnStep.FUNCTION),
                    setup.progress());
        }
        try (var _ = run.hasScenario() ? null : stop.starting.enter()) {
            return subject.start(setup);
        }
    }

    RunParameters.Origin origin() {
        return run.origin();
    }
}
