package raft.shell.drive;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import raft.checker.history.TxnStep;
import raft.harness.workload.Workload;
import raft.harness.workload.Workloads;
import raft.shell.command.DurationOption;
import raft.shell.command.Verb;
import raft.shell.live.LiveCluster;
import raft.shell.live.Session;
import raft.shell.live.Tally;
import raft.shell.live.UsageException;
import raft.shell.view.TextLines;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** {@code workload}: clients that send requests in the background while the user breaks things. */
@Command(
        name = "workload",
        description = "Start or stop clients in the background, or show their results.",
        footer = {
            "",
            "'check' covers the workload's operations as well as the ones that you type.",
            "",
            "Examples:",
            "  workload register --rate 50",
            "  workload queue",
            "  workload --rate 50              starts 'register'",
            "  workload                        results so far",
            "  workload stop"
        })
public final class WorkloadCommand extends Verb {
    private static final String STOP = "stop";

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "WORKLOAD|stop",
            description = "workload to start, or 'stop' (default: show results)")
    @Nullable String name;

    @Option(
            names = "--rate",
            paramLabel = "HZ",
            defaultValue = "100",
            description = "total requests per second (default: 100)")
    double rate;

    @Option(
            names = "--concurrency",
            paramLabel = "N",
            defaultValue = "10",
            description = "number of clients (default: 10)")
    int concurrency;

    @Option(
            names = "--timeout",
            paramLabel = "DURATION",
            defaultValue = "500ms",
            converter = DurationOption.class,
            description = "longest wait for an answer (default: 500ms)")
    Duration timeout = Duration.ofMillis(500);

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec command;

    @Override
    public Integer call() throws InterruptedException {
        LiveCluster up = cluster();
        if (name == null
                && !up.isWorkloadRunning()
                && Stream.of("--rate", "--concurrency", "--timeout")
                        .anyMatch(command.commandLine().getParseResult()::hasMatchedOption)) {
            start(up, "register");
        } else if (name == null) {
            show(up.tally(), state(up.isWorkloadRunning()));
        } else if (name.equals(STOP)) {
            // Pending requests end within their timeout.
            up.pass(up.stopWorkload().plusMillis(100));
            show(up.tally(), state(false));
        } else {
            start(up, name);
        }
        return 0;
    }

    private static String state(boolean running) {
        return running ? "is running" : "has stopped";
    }

    private void start(LiveCluster up, String wanted) throws InterruptedException {
        Workloads.Spec spec;
        try {
            spec = Workloads.parse(wanted);
        } catch (IllegalArgumentException e) {
            throw new UsageException(String.valueOf(e.getMessage()));
        }
        if (!Session.canCheck(wanted) || spec.needs().contains(TxnStep.FUNCTION)) {
            throw new UsageException(
                    "the shell cannot check this workload; use './raft test --workload "
                            + wanted
                            + "'");
        }
        Session.Origin origin = session().origin();
        String refusal =
                origin == null || origin.subject() == null ? "" : origin.subject().whyNot(wanted);
        if (!refusal.isEmpty()) {
            throw new UsageException(refusal);
        }
        if (!(rate > 0 && rate <= 10_000)) {
            throw new UsageException("--rate must be above 0 and at most 10000, not " + rate);
        }
        if (concurrency < 1 || concurrency > 100) {
            throw new UsageException("--concurrency must be 1 to 100, not " + concurrency);
        }
        if (up.isLoaded()) {
            throw new UsageException(
                    "a run opened with 'load' has its own clients; start a cluster with 'up'");
        }
        Workload workload = spec.make(up.seed(), concurrency, rate);
        up.startWorkload(workload, concurrency, timeout);
        if (isJson()) {
            show(up.tally(), state(true));
            return;
        }
        say(
                TextLines.wrap(
                        "",
                        concurrency
                                + " clients run the workload "
                                + workload.name()
                                + " in the background: "
                                + Workloads.words(spec.name()),
                        width()));
    }

    private void show(@Nullable Tally tally, String state) {
        if (tally == null) {
            if (isJson()) {
                json(Map.of());
            } else {
                say("no workload has run; 'workload register' starts one");
            }
            return;
        }
        if (isJson()) {
            Map<String, Object> object = new LinkedHashMap<>();
            object.put("workload", tally.workload());
            object.put("state", state);
            object.put("started", tally.started());
            object.put("ok", tally.ok());
            object.put("unequal", tally.unequal());
            object.put("failed", tally.failed());
            object.put("unknown", tally.unknown());
            json(object);
            return;
        }
        say(
                tally.workload()
                        + " "
                        + state
                        + ": "
                        + tally.started()
                        + " operations, "
                        + tally.words());
    }

    public static List<String> names() {
        return Workloads.names();
    }
}
