package raft.harness.explain.report;

import raft.harness.explain.why.Diagnosis;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.TreeSet;

/**
 * Draws the messages around a node's suspected mistake as a sequence diagram, with the nodes'
 * output on the same time axis. It is made of HTML, so its labels wrap in a narrow window.
 */
final class SequenceDiagram {

    private record Row(double seconds, String html) {}

    private final List<String> nodes;
    private final List<Row> rows = new ArrayList<>();

    private SequenceDiagram(Diagnosis diagnosis) {
        TreeSet<String> named = new TreeSet<>();
        diagnosis.messages().forEach(one -> named.addAll(List.of(one.from(), one.to())));
        diagnosis.output().forEach(line -> named.add(line.node()));
        Diagnosis.WrongStep step = diagnosis.step();
        if (step != null) {
            named.add(step.node());
        }
        nodes = List.copyOf(named);
        diagnosis.messages().forEach(this::arrow);
        diagnosis.output().forEach(line -> note(line.seconds(), line.node(), "said", line.words()));
        for (Diagnosis.Trace trace : diagnosis.exceptions()) {
            Double seconds = trace.seconds();
            if (trace.isSuspicious() && seconds != null && nodes.contains(trace.node())) {
                note(seconds, trace.node(), "said thrown", trace.words());
            }
        }
        if (step != null) {
            note(step.seconds(), step.node(), "wrong", "✗ " + step.rule());
        }
    }

    /** Returns "" if there is nothing to draw. */
    static String of(Diagnosis diagnosis) {
        return diagnosis.messages().isEmpty() && diagnosis.output().isEmpty()
                ? ""
                : new SequenceDiagram(diagnosis).html();
    }

    /** Returns how far from the left a node's line is, in percent. */
    private double place(String node) {
        return 100 * (nodes.indexOf(node) + 0.5) / nodes.size();
    }

    private void arrow(Diagnosis.Message message) {
        double from = place(message.from());
        double to = place(message.to());
        String kind =
                (from < to ? "right" : "left")
                        + (message.arrived() == null ? " lost" : "")
                        + (message.isProof() ? " proof" : "");
        rows.add(
                new Row(
                        message.seconds(),
                        label(
                                        (from + to) / 2,
                                        message.isProof() ? "proof" : "",
                                        message.words() + message.fate(),
                                        message.content())
                                + String.format(
                                        Locale.ROOT,
                                        "<div class=\"shaft %s\" role=\"img\" aria-label=\"from %s"
                                            + " to %s\""
                                            + " style=\"margin-left:%.2f%%;width:%.2f%%\"></div>",
                                        kind,
                                        Html.text(message.from()),
                                        Html.text(message.to()),
                                        Math.min(from, to),
                                        Math.abs(from - to))));
    }

    private void note(double seconds, String node, String kind, String text) {
        rows.add(new Row(seconds, label(place(node), kind, node + ": " + text, "")));
    }

    /** Two springs keep the label near its place, and inside the picture. */
    private static String label(double percent, String kind, String text, String title) {
        return String.format(
                Locale.ROOT,
                "<div class=\"label\"><i style=\"flex-grow:%.0f\"></i><span class=\"%s\""
                        + " title=\"%s\">%s</span><i style=\"flex-grow:%.0f\"></i></div>",
                percent,
                kind,
                Html.text(title),
                Html.text(text),
                100 - percent);
    }

    private String html() {
        StringBuilder out =
                new StringBuilder("<h3 class=\"part\">Messages and output around that moment</h3>");
        out.append("<div class=\"sequence\" id=\"sequence\" style=\"--lanes:").append(nodes.size());
        out.append("\"><time></time><div class=\"names\">");
        nodes.forEach(node -> out.append("<b>").append(Html.text(node)).append("</b>"));
        out.append("</div>");
        rows.sort(Comparator.comparingDouble(Row::seconds));
        for (Row row : rows) {
            out.append("<time>")
                    .append(Diagnosis.time(row.seconds))
                    .append("</time><div class=\"lanes\">");
            out.append(row.html).append("</div>");
        }
        return out.append("</div>").toString();
    }
}
