package raft.harness.search.nightly;

import raft.harness.explain.report.Html;

import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The top of a night's page: what has changed since the last night, and what this one does not
 * cover.
 */
final class ChangesSection {
    private ChangesSection() {}

    static String of(NightSummary summary, List<NightRun> runs) {
        String rows =
                row("New", titles(runs, run -> !run.known() && !run.hasComeBack()))
                        + row("Came back", titles(runs, NightRun::hasComeBack))
                        + row(
                                "Still open",
                                Stream.concat(
                                        titles(runs, NightRun::known),
                                        summary.accepted().stream()
                                                .map(finding -> finding.title() + " (accepted)")))
                        + row(
                                "No longer seen",
                                summary.earlierFindings().stream()
                                        .map(FailureSighting.Span::finding))
                        + row("Gaps", summary.gaps().stream());
        return rows.isEmpty()
                ? ""
                : "<section id=\"changes\"><h2>Since the last nightly run</h2>"
                        + rows
                        + "</section>";
    }

    private static Stream<String> titles(List<NightRun> runs, Predicate<NightRun> fits) {
        return FailureKey.byFailure(runs).entrySet().stream()
                .filter(one -> fits.test(one.getValue().getFirst()))
                .map(one -> one.getKey().title());
    }

    private static String row(String name, Stream<String> texts) {
        String items =
                texts.map(text -> "<li>" + Html.text(text) + "</li>").collect(Collectors.joining());
        return items.isEmpty() ? "" : "<h3>" + name + "</h3><ul>" + items + "</ul>";
    }
}
