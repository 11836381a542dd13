package raft.shell.test;

import org.jspecify.annotations.Nullable;

import raft.harness.clients.program.Abilities;
import raft.harness.clients.program.ProgramFiles;
import raft.harness.plan.Chapter;
import raft.harness.plan.RequestedSettings;
import raft.harness.plan.Scenario;
import raft.harness.plan.Settings;
import raft.harness.plan.SimOptions;
import raft.harness.search.course.Course;
import raft.harness.subject.Programs;
import raft.harness.support.files.ShellWords;
import raft.harness.virtual.bin.ProgramRuns;
import raft.harness.workload.Workloads;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * The part of {@code ./raft test} that exists only for a program of {@code --bin}. Above all, it
 * finds a scenario to run for {@code --chapter}.
 */
final class ProgramTest {
    /** In Maelstrom, a rate of 0 means a cluster without clients. */
    private static final double RATE_MIN = 0.001;

    /** Length of a trial run that is done twice, to check that a seed repeats the run. */
    private static final long CHECK_MILLIS = 2_000;

    final Programs tested;

    /** The program as it was before the test. */
    final ProgramFiles files;

    private final ProgramTestOptions options;

    /** The chapter whose rules a run follows: the one that has failed, if any. */
    private @Nullable Integer chapter;

    ProgramTest(Programs tested, ProgramTestOptions options) {
        this.tested = tested;
        this.files = ProgramFiles.of(tested.program());
        this.options = options;
        this.chapter = options.chapter;
    }

    /** Returns what these options mean for a program. */
    RequestedSettings interpret(RequestedSettings requestedSettings) {
        RequestedSettings.Clients given = requestedSettings.clients();
        Double rate = given.rate();
        return new RequestedSettings(
                new RequestedSettings.Clients(
                        given.workload(),
                        rate != null && rate == 0 ? Double.valueOf(RATE_MIN) : rate,
                        given.count(),
                        given.timeout(),
                        given.latency(),
                        given.script()),
                requestedSettings.faults(),
                requestedSettings.time(),
                requestedSettings.availability(),
                requestedSettings.waived(),
                requestedSettings.maxOutage());
    }

    /** Warns if a program in virtual time answers differently in two runs of one seed. */
    void checkRepeats(long seed, int nodes, boolean transactions, Consumer<String> progress) {
        if (tested.mode().runsInMemory()) {
            ProgramRuns runs = tested.runs();
            String difference =
                    runs.difference(
                            runs.scenario(
                                    seed,
                                    nodes,
                                    CHECK_MILLIS,
                                    transactions ? Workloads.TRANSACTIONS : Scenario.REGISTER));
            if (!difference.isEmpty()) {
                progress.accept("a seed does not repeat the run: " + difference);
            }
        }
    }

    /**
     * Checks the chapter and all earlier ones.
     *
     * @param out receives the lines to print
     * @return the first failure, or null if the program passes
     */
    Course.@Nullable Failure checkChapter(Consumer<String> out)
            throws IOException, InterruptedException {
        Chapter last = Chapter.of(Objects.requireNonNull(chapter));
        tested.prepare(List.of("n1"));
        Abilities abilities = tested.abilities();
        if (!abilities.steps()) {
            throw new IOException(
                    tested.program().name()
                            + " must get its time from the lab if you use --chapter; begin"
                            + " with a starter kit, see docs/course/README.md");
        }
        Course.Failure failure = Course.firstFailure(tested.program(), abilities, last, out);
        if (failure == null) {
            out.accept("PASSED: " + last);
            return null;
        }
        out.accept("");
        out.accept(failure.judgment().words());
        String readAgain = Course.readAgain(failure.judgment().rule());
        if (!readAgain.isEmpty()) {
            out.accept("see the Raft paper, " + readAgain);
        }

        chapter = failure.chapter().number();
        return failure;
    }

    /**
     * Returns the simulation options of a run, which include those of the network.
     *
     * @param repeated the scenario that the run repeats, or null
     */
    SimOptions simulated(Settings settings, @Nullable Scenario repeated) {
        if (repeated != null) {
            return chapter == null ? repeated.options() : repeated.options().withChapter(chapter);
        }
        SimOptions usual =
                SimOptions.defaults(settings.seed(), settings.members().size())
                        .withNames(settings.members());
        return tested.mode().runsInMemory() && options.maelstrom.latencyMillis == 0
                ? usual
                : usual.withNetwork(options.maelstrom.network());
    }

    /** Returns the options about the program and its nodes, for test.json. */
    List<String> words(int nodes) {

        List<String> words = new ArrayList<>(tested.originWords());
        words.addAll(options.maelstrom.words(nodes));
        ShellWords.add(words, "--chapter", chapter);
        return words;
    }
}
