package raft.harness.explain.report;

import tools.jackson.databind.json.JsonMapper;

import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The frame of the HTML pages that are not about one run, such as the list of runs. Like a run's
 * page, each is a single file without external resources.
 */
public final class HtmlPageFrame {
    private static final DateTimeFormatter NAME = DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss");

    private HtmlPageFrame() {}

    /**
     * A line chart over time.
     *
     * @param utcSeconds times, in rising order
     * @param lines the values of each line, keyed by its name. A line has one value for each time;
     *     NaN marks a gap
     */
    public record Chart(String title, List<Long> utcSeconds, Map<String, List<Double>> lines) {}

    /**
     * Returns the page.
     *
     * @param navigation links at the top, as HTML
     * @param body content of the page, as HTML
     * @param data named values for the page's script. The value of "trends" is a list of {@link
     *     Chart}
     */
    public static String of(
            String title, String navigation, String body, Map<String, Object> data) {
        return Html.fill(
                Html.resource("page.html"),
                Map.of(
                        "TITLE", Html.text(title),
                        "UPLOT_CSS", Html.resource("uplot/uPlot.min.css"),
                        "CSS", Html.resource("report.css"),
                        "NAVIGATION", navigation,
                        "BODY", body,
                        "DATA", script(data),
                        "UPLOT_JS", Html.resource("uplot/uPlot.iife.min.js"),
                        "JS", Html.resource("page.js") + Html.resource("moved.js")));
    }

    /** Escapes {@code <}, so that the JSON cannot end the script element around it. */
    private static String script(Map<String, Object> data) {
        Map<String, Object> plain = new java.util.LinkedHashMap<>(data);
        if (data.get("trends") instanceof List<?> charts) {
            List<Object> shown = new ArrayList<>();
            for (Object item : charts) {
                if (item instanceof Chart chart) {
                    shown.add(withoutNan(chart));
                }
            }
            plain.put("trends", shown);
        }
        return JsonMapper.shared().writeValueAsString(plain).replace("<", "\\u003c");
    }

    private static Map<String, Object> withoutNan(Chart chart) {
        Map<String, Object> lines = new java.util.LinkedHashMap<>();
        chart.lines.forEach((name, values) ->
                lines.put(name, values.stream().<Object>map(v -> v.isNaN() ? "" : v).toList()));
        return Map.of("title", chart.title, "times", chart.utcSeconds, "lines", lines);
    }

    /**
     * Parses the start time from the name of a test run or a nightly run; 0 if the name has none.
     */
    public static long utcSeconds(String name) {
        try {
            return LocalDateTime.parse(name.substring(0, Math.min(15, name.length())), NAME)
                    .toEpochSecond(ZoneOffset.UTC);
        } catch (DateTimeParseException e) {
            return 0;
        }
    }
}
