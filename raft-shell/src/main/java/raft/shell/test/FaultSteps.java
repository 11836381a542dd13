package raft.shell.test;

import raft.checker.history.HistoryIndex;
import raft.harness.explain.report.Results;
import raft.harness.explain.report.SavedRun;
import raft.harness.explain.why.Diagnosis;
import raft.harness.faults.FaultEffect;
import raft.harness.faults.Link;
import raft.harness.search.kept.Violation;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** The faults of a run as instructions for a reader who lacks the lab. */
final class FaultSteps {
    private FaultSteps() {}

    /** Returns one step for each fault that began before the failure. */
    static List<String> of(SavedRun run) throws IOException {
        Map<String, FaultEffect> effects = new HashMap<>();
        try (HistoryIndex history = HistoryIndex.open(run.history())) {
            run.faults(history).forEach(span -> effects.put(span.action(), span.effect()));
        }
        return Violation.of(run.folder()).faults().stream()
                .map(fault ->
                        step(
                                fault,
                                effects.getOrDefault(
                                        fault.action(),
                                        FaultEffect.onNodes(
                                                fault.action(),
                                                FaultEffect.Sort.OTHER,
                                                List.of()))))
                .toList();
    }

    private static String step(Results.FaultResult fault, FaultEffect effect) {
        return "At %s%s: %s.%s"
                .formatted(
                        time(fault.askedMillis()),
                        fault.leaderBefore() == null
                                ? ""
                                : ", while " + fault.leaderBefore() + " leads",
                        beginning(effect),
                        fault.healAskedMillis() < 0
                                ? ""
                                : " At "
                                        + time(fault.healAskedMillis())
                                        + ", "
                                        + end(effect)
                                        + ".");
    }

    private static String time(long millis) {
        return Diagnosis.time(millis / 1e3);
    }

    private static String beginning(FaultEffect effect) {
        String nodes = String.join(", ", effect.nodes());
        return switch (effect.sort()) {
            case CUT -> "drop all packets " + links(effect.links());
            case KILL -> "kill " + nodes + " with SIGKILL";
            case STOP -> "stop " + nodes + " with SIGTERM";
            case PAUSE -> "pause " + nodes + " with SIGSTOP";
            case POWER_LOSS, RESTART, OTHER -> effect.action();
        };
    }

    private static String end(FaultEffect effect) {
        String nodes = String.join(", ", effect.nodes());
        return switch (effect.sort()) {
            case CUT -> "let them pass again";
            case KILL, STOP, POWER_LOSS -> "start " + nodes + " again";
            case PAUSE -> "resume " + nodes;
            case RESTART, OTHER -> "heal that fault";
        };
    }

    private static String links(List<Link> links) {
        return links.stream()
                .filter(link -> !isMutual(link, links) || link.from().compareTo(link.to()) < 0)
                .map(link ->
                        (isMutual(link, links) ? "between %s and %s" : "from %s to %s")
                                .formatted(link.from(), link.to()))
                .collect(Collectors.joining(", "));
    }

    private static boolean isMutual(Link link, List<Link> all) {
        return all.contains(new Link(link.to(), link.from()));
    }
}
