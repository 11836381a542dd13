package raft.harness.explain.report;

import raft.harness.explain.why.Diagnosis;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Writes a {@link Diagnosis} as a section of the HTML report. */
final class DiagnosisSection {
    private DiagnosisSection() {}

    /** Returns what went wrong, the step, and where to look. */
    static String answer(Diagnosis diagnosis) {
        StringBuilder out = new StringBuilder("<div class=\"why\">");
        Diagnosis.WrongStep step = diagnosis.step();
        out.append(
                paragraphs(
                        diagnosis.words(),
                        diagnosis.others(),
                        step == null ? diagnosis.situation() : "",
                        diagnosis.withoutStep()));
        out.append("</div>");
        if (step != null) {
            out.append(heading(step.title()));
            out.append(
                    paragraphs(
                            step.words(),
                            diagnosis.situation(),
                            step.knew().isEmpty() ? "" : "Last known state: " + step.knew() + ".",
                            step.requirement().isEmpty() ? "" : "Required: " + step.requirement()));
        }
        out.append(
                part(
                        Diagnosis.Difference.TITLE,
                        diagnosis.differences().stream()
                                .map(one -> Html.text(one.line()))
                                .toList()));
        out.append(
                part(
                        "What replays have shown",
                        diagnosis.replays().stream().map(Html::text).toList()));
        out.append(
                part(
                        "Where to look (a guess, not a proof)",
                        diagnosis.pointers().stream().map(DiagnosisSection::pointer).toList()));
        out.append(
                part(
                        "Its threads in your code",
                        diagnosis.stacks().stream()
                                .map(stack -> Html.text(stack.words()))
                                .toList()));
        out.append(SequenceDiagram.of(diagnosis));
        Diagnosis.Life entry = diagnosis.entry();
        if (entry != null) {
            out.append(
                    part(
                            entry.title(),
                            entry.events().stream()
                                    .map(event ->
                                            Html.text(
                                                    Diagnosis.time(event.seconds())
                                                            + ": "
                                                            + event.words()))
                                    .toList()));
        }
        return out.append(
                        part(
                                "Exceptions",
                                diagnosis.exceptions().stream()
                                        .map(DiagnosisSection::exception)
                                        .toList()))
                .toString();
    }

    /** Returns the leaders, the faults, and what would tell more. */
    static String surroundings(Diagnosis diagnosis) {
        return part(
                        "What the cluster was doing",
                        diagnosis.surroundings().stream().map(Html::text).toList())
                + diagnosis.missing().stream()
                        .map(hint -> "<p class=\"small muted\">" + Html.text(hint) + "</p>")
                        .collect(Collectors.joining());
    }

    private static String pointer(Diagnosis.Pointer pointer) {
        return "<b>"
                + Html.text(pointer.place())
                + "</b> "
                + Html.text(pointer.reason())
                + (pointer.text().isEmpty()
                        ? ""
                        : "<br><code>" + Html.text(pointer.text()) + "</code>");
    }

    private static String exception(Diagnosis.Trace trace) {
        return Html.text(trace.origin()) + ": <code>" + Html.text(trace.words()) + "</code>";
    }

    private static String paragraphs(String... texts) {
        return Stream.of(texts)
                .flatMap(String::lines)
                .map(line -> "<p>" + Html.text(line) + "</p>")
                .collect(Collectors.joining());
    }

    private static String heading(String text) {
        return "<h3 class=\"part\">" + Html.text(text) + "</h3>";
    }

    /**
     * @param items HTML
     */
    private static String part(String title, List<String> items) {
        return items.isEmpty()
                ? ""
                : heading(title)
                        + items.stream()
                                .collect(
                                        Collectors.joining(
                                                "</li><li>",
                                                "<ul class=\"points\"><li>",
                                                "</li></ul>"));
    }
}
