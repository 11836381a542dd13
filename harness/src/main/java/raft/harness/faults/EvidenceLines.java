package raft.harness.faults;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Shortens the evidence of a fault for the screen. Evidence is free text; a line that has no list
 * of links and resembles no other line stays as it is.
 */
public final class EvidenceLines {
    private static final Pattern LINK = Pattern.compile("(\\w+)->(\\w+)");
    private static final Pattern LINKS = Pattern.compile("\\[?\\w+->\\w+(?:, \\w+->\\w+)+\\]?");

    /** The parts in which similar lines may differ: nodes, links and numbers. */
    private static final Pattern PARTICULARS =
            Pattern.compile("\\b(?:\\w+->\\w+|n\\d+|-?\\d+(?:\\.\\d+)?)\\b");

    private EvidenceLines() {}

    /** Replaces three or more similar lines by the first one and a count of the others. */
    public static List<String> brief(List<String> evidence) {
        Map<String, List<String>> alike = new LinkedHashMap<>();
        for (String line : evidence) {
            String text = LINKS.matcher(line).replaceAll(list -> grouped(list.group()));
            String sort = PARTICULARS.matcher(text).replaceAll("·");
            alike.computeIfAbsent(sort, ignored -> new ArrayList<>()).add(text);
        }
        List<String> lines = new ArrayList<>();
        for (List<String> sort : alike.values()) {
            if (sort.size() <= 2) {
                lines.addAll(sort);
            } else {
                lines.add(sort.getFirst() + "; and " + (sort.size() - 1) + " similar lines");
            }
        }
        return lines;
    }

    private static String grouped(String list) {
        List<Link> links =
                LINK.matcher(list)
                        .results()
                        .map(link -> new Link(link.group(1), link.group(2)))
                        .toList();
        return Matcher.quoteReplacement(FaultWords.links(links));
    }
}
