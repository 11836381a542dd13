package raft.harness.search;

import org.jspecify.annotations.Nullable;

import raft.harness.explain.report.Html;
import raft.harness.explain.report.HtmlPageFrame;
import raft.harness.explain.report.MessageAnalysisSection;
import raft.harness.explain.report.ProvenFaultTotalsSection;
import raft.harness.explain.report.ReportPage;
import raft.harness.explain.report.RunSummary;
import raft.harness.explain.report.SearchSummary;
import raft.harness.judge.CoverageGaps;
import raft.harness.judge.Outcome;
import raft.harness.plan.coverage.CoverageSummary;
import raft.harness.support.text.Plural;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/** The HTML page of a search: what it has found, and then what it has done. */
public final class SearchPage {
    private SearchPage() {}

    /**
     * @param place the folder from which the page's links start
     * @param navigation links for the top of the page
     */
    public static String html(Path search, Path place, String navigation) throws IOException {
        String name = search.toAbsolutePath().normalize().getFileName().toString();
        RunSummary summary = SearchSummary.of(search, name, "");
        CampaignFolder folder = CampaignFolder.at(search);
        boolean hasEnded =
                !List.of(RunSummary.UNFINISHED, RunSummary.UNREADABLE).contains(summary.verdict());
        List<SavedFinding> findings = folder.distinctFindings();
        StringBuilder body = new StringBuilder();
        body.append(
                """
                <div class="head"><div><h1>%s</h1><ul class="facts"><li>Search <b>%s</b></li>%s</ul></div>\
                <div style="flex:0 0 auto">%s</div></div>
                """
                        .formatted(
                                heading(findings.size(), hasEnded),
                                Html.text(name),
                                hasEnded ? facts(summary, folder.totals()) : "",
                                Html.verdict(summary.verdict(), false)));
        if (!findings.isEmpty()) {
            body.append("<section id=\"failures\"><h2>Findings</h2>");
            findings.forEach(finding -> body.append(finding(finding, place)));
            body.append("</section>");
        }
        if (summary.verdict().equals(Outcome.VALID.label())) {
            body.append(gaps(folder.totals().gaps()));
        } else if (findings.isEmpty() && !summary.why().isEmpty()) {
            body.append(notice(summary.why()));
        }
        if (hasEnded) {
            body.append(work(summary, folder.totals()));
        }
        return HtmlPageFrame.of("Search " + name, navigation, body.toString(), Map.of());
    }

    private static String gaps(@Nullable CoverageGaps gaps) {
        return gaps == null
                ? ""
                : gaps.all("The section Coverage says what each needs.").stream()
                        .map(SearchPage::notice)
                        .collect(Collectors.joining());
    }

    private static String notice(String words) {
        return "<div class=\"notice\">" + Html.text(words) + "</div>";
    }

    private static String heading(int findingCount, boolean hasEnded) {
        String found = findingCount == 0 ? "No finding" : Plural.of(findingCount, "finding");
        return found
                + (hasEnded
                        ? ""
                        : " so far; the search is running, was killed, or its file is damaged");
    }

    private static String facts(RunSummary summary, SearchTotals totals) {
        return String.format(
                Locale.ROOT,
                "<li>Fault schedules <b>%,d</b></li><li>Time <b>%.0f s</b></li>%s",
                totals.seedCount(),
                totals.seconds(),
                summary.plantedBug() == null
                        ? ""
                        : "<li>Mutant <b>" + Html.text(summary.plantedBug()) + "</b></li>");
    }

    private static String finding(SavedFinding finding, Path place) {
        StringBuilder html = new StringBuilder("<div class=\"finding\"><h3>");
        html.append(Html.text(finding.title())).append("</h3><p>");
        html.append(Html.text(finding.words().lines().findFirst().orElse(""))).append("</p>");
        if (finding.count() > 1) {
            html.append("<p>").append(finding.count()).append(" seeds have shown it.</p>");
        }
        if (finding.hasRun()) {
            Path way =
                    place.toAbsolutePath()
                            .normalize()
                            .relativize(finding.evidence().toAbsolutePath().normalize());
            html.append("<p><a href=\"")
                    .append(Html.text(way.resolve(ReportPage.FILE).toString()))
                    .append("\">Report</a></p>");
        }
        if (Files.exists(finding.evidence())) {
            html.append(Html.command(finding.explain())).append(Html.command(finding.repeat()));
        } else {
            html.append("<p class=\"muted\">Its run was not kept.</p>");
        }
        return html.append("</div>").toString();
    }

    private static String work(RunSummary summary, SearchTotals totals) {
        String faults =
                totals.provenFaults().byFamily().isEmpty()
                        ? ""
                        : ProvenFaultTotalsSection.of(
                                Map.of(summary.cluster(), totals.provenFaults()));
        String coverage =
                totals.coverage() == null
                        ? ""
                        : CoverageSummary.lines(totals.coverage(), "search longer").stream()
                                .map(Html::text)
                                .collect(
                                        Collectors.joining(
                                                "\n",
                                                "<section><h2>Coverage</h2><pre>",
                                                "</pre></section>"));
        return faults + MessageAnalysisSection.of(totals.messages().lines()) + coverage;
    }
}
