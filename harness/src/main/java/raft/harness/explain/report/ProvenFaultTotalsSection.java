package raft.harness.explain.report;

import raft.harness.cluster.ClusterKind;
import raft.harness.faults.FaultKind;
import raft.harness.judge.FaultTotals;

import java.util.Locale;
import java.util.Map;

/** The section of an HTML page that shows which faults had a measured effect in many runs. */
public final class ProvenFaultTotalsSection {
    private ProvenFaultTotalsSection() {}

    /**
     * @param byCluster the totals of each kind of cluster
     */
    public static String of(Map<String, FaultTotals> byCluster) {
        StringBuilder html =
                new StringBuilder(
                        "<section id=\"proven\"><h2>Proven faults</h2><table"
                                + " class=\"stack\"><thead><tr><th>family</th>");
        for (String cluster : byCluster.keySet()) {
            html.append("<th class=\"num\">faults, ").append(Html.text(words(cluster)));
            html.append("</th><th class=\"num\">active for</th>");
        }
        html.append("</tr></thead><tbody>");
        for (FaultKind.Family family : FaultKind.Family.values()) {
            html.append("<tr><td>").append(family.label()).append("</td>");
            byCluster.forEach((cluster, totals) -> html.append(cells(cluster, totals, family)));
            html.append("</tr>");
        }
        html.append(
                "</tbody></table><p class=\"legend\">A fault counts if the lab has proven its"
                        + " effect.");
        return html.append(
                        " Times are on the nodes' clocks, which run fast in a"
                                + " search.</p></section>")
                .toString();
    }

    /** A key is the label of a kind of cluster, which " in virtual time" may follow. */
    private static String words(String key) {
        String label = key.split(" ", 2)[0];
        ClusterKind kind = ClusterKind.ofLabel(label);
        return kind == ClusterKind.UNKNOWN ? key : kind.nodeWords() + key.substring(label.length());
    }

    private static String cells(String cluster, FaultTotals totals, FaultKind.Family family) {
        FaultTotals.Total total = totals.byFamily().get(family.label());
        return "<td class=\"num\" data-l=\"%s\">%s</td><td class=\"num\" data-l=\"active for\">%s</td>"
                .formatted(
                        Html.text(words(cluster)),
                        total == null
                                ? "<b>none</b>"
                                : String.format(Locale.ROOT, "%,d", total.count()),
                        total == null ? "–" : Durations.rounded(total.millis() / 1e3));
    }
}
