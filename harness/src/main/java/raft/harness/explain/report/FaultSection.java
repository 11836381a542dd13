package raft.harness.explain.report;

import raft.checker.history.HistoryIndex;
import raft.checker.history.RunTime;
import raft.harness.explain.why.FaultSpan;

import java.util.List;

/** The report's table of faults, each with its times and its evidence. */
final class FaultSection {
    private final HistoryIndex history;
    private final StringBuilder out = new StringBuilder();

    private FaultSection(HistoryIndex history) {
        this.history = history;
    }

    static String of(List<FaultSpan> faults, HistoryIndex history) {
        if (faults.isEmpty()) {
            return "<h3>Faults</h3><p class=\"muted\">No fault was injected.</p>";
        }
        return new FaultSection(history).table(faults);
    }

    private String table(List<FaultSpan> faults) {
        out.append("<h3 style=\"margin-top:18px\">Faults</h3><div class=\"scroll\">");
        out.append("<table class=\"stack\" id=\"faults\"><thead><tr><th>fault</th>");
        out.append("<th class=\"num\">from</th><th class=\"num\">to</th>");
        out.append("<th>active</th><th>healed</th></tr></thead><tbody>");
        faults.forEach(this::row);
        return out.append("</tbody></table></div>").toString();
    }

    private void row(FaultSpan fault) {
        out.append("<tr><td><b>").append(Html.text(fault.name())).append("</b><br>");
        out.append("<span class=\"ev\">").append(Html.text(fault.action())).append("</span>");
        out.append("</td><td class=\"num\" data-l=\"from\">").append(time(fault.askedNanos()));
        out.append("</td><td class=\"num\" data-l=\"to\">");
        out.append(fault.hasEnded() ? time(fault.endNanos(history.endNanos())) : "–");
        out.append("</td><td data-l=\"active\">");
        proof(fault.isProven(), fault.installedNanos(), fault.status());
        evidence(fault.evidence());
        out.append("</td><td data-l=\"healed\">");
        String doubt = fault.healAskedNanos() < 0 ? "not healed" : "not proven";
        proof(fault.healed(), fault.healedNanos(), doubt);
        evidence(fault.healEvidence());
        out.append("</td></tr>");
    }

    private void proof(boolean isProven, long nanos, String otherwise) {
        if (isProven) {
            out.append("<span class=\"yes\">✓ proven</span>");
            out.append(history.hasTimes() ? " at " + time(nanos) : "");
        } else {
            out.append("<span class=\"no\">").append(Html.text(otherwise)).append("</span>");
        }
    }

    private void evidence(List<String> evidence) {
        if (!evidence.isEmpty()) {
            out.append("<details><summary>evidence</summary><span class=\"ev\">");
            out.append(Html.text(String.join("; ", evidence))).append("</span></details>");
        }
    }

    private String time(long nanos) {
        return history.hasTimes() ? RunTime.tenths(nanos) : "–";
    }
}
