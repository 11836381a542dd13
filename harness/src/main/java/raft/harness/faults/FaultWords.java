package raft.harness.faults;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Makes a fault and its evidence readable. A list of links, such as "n1->n2, n1->n4", is shortened
 * to groups of nodes: "n1 -> n2,n4". Lines that differ only in names and numbers are merged.
 */
public final class FaultWords {
    private static final Pattern LINKS = Pattern.compile("\\[?\\w+->\\w+(?:, \\w+->\\w+)+\\]?");
    private static final Pattern LINK = Pattern.compile("(\\w+)->(\\w+)");

    /** The parts in which similar lines may differ: nodes, links and numbers. */
    private static final Pattern PARTICULARS =
            Pattern.compile("\\b(?:\\w+->\\w+|n\\d+|-?\\d+(?:\\.\\d+)?)\\b");

    private FaultWords() {}

    /** Replaces three or more similar lines by the first one and a count of the others. */
    public static List<String> brief(List<String> evidence) {
        Map<String, List<String>> alike = new LinkedHashMap<>();
        for (String line : evidence) {
            String text = links(line);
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

    /** Says in words what a fault does, for example "n1,n5 are cut off from n2,n3,n4". */
    public static String action(FaultAction action) {
        return action(action.toString());
    }

    /** Like {@link #action(FaultAction)}, for an action as it is recorded in a history. */
    public static String action(String action) {
        String text = links(action);
        if (!action.startsWith("cut [")) {
            return text.replaceAll("[\\[\\]]", "");
        }
        if (text.startsWith("cut all")) {
            return text.substring("cut ".length()) + " are cut";
        }
        List<String> parts = new ArrayList<>();
        for (String part : text.replaceFirst("^cut \\[?", "").replace("]", "").split("; ", -1)) {
            boolean several = part.replaceFirst(" <->.*", "").contains(",");
            parts.add(
                    part.replace(" <-> ", (several ? " are" : " is") + " cut off from ")
                            .replaceFirst(" ?-> ?", " cannot reach "));
        }
        return String.join("; ", parts);
    }

    /**
     * Shortens each list of links to the groups of nodes at their two ends: "n3 <-> n1,n2" or "n1
     * -> n2,n4".
     */
    public static String links(String text) {
        return LINKS.matcher(text)
                .replaceAll(found -> Matcher.quoteReplacement(sides(found.group())));
    }

    private static String sides(String list) {
        TreeMap<String, TreeSet<String>> to = new TreeMap<>();
        Matcher link = LINK.matcher(list);
        while (link.find()) {
            to.computeIfAbsent(link.group(1), ignored -> new TreeSet<>()).add(link.group(2));
        }
        // Senders that are cut off from the same receivers form one side.
        Map<TreeSet<String>, TreeSet<String>> bySide = new LinkedHashMap<>();
        to.forEach(
                (from, receivers) ->
                        bySide.computeIfAbsent(receivers, ignored -> new TreeSet<>()).add(from));
        TreeSet<String> all = new TreeSet<>(to.keySet());
        to.values().forEach(all::addAll);
        boolean everyLink =
                all.size() > 2
                        && to.size() == all.size()
                        && to.values().stream().allMatch(side -> side.size() == all.size() - 1);
        if (everyLink) {
            return "all links between " + String.join(",", all);
        }
        List<String> words = new ArrayList<>();
        while (!bySide.isEmpty()) {
            var first = bySide.entrySet().iterator().next();
            TreeSet<String> receivers = first.getKey();
            TreeSet<String> senders = first.getValue();
            bySide.remove(receivers);
            boolean bothWays = receivers.equals(bySide.get(senders));
            if (bothWays) {
                bySide.remove(senders);
            }
            boolean turned = bothWays && receivers.size() < senders.size();
            words.add(
                    String.join(",", turned ? receivers : senders)
                            + (bothWays ? " <-> " : " -> ")
                            + String.join(",", turned ? senders : receivers));
        }
        return String.join("; ", words);
    }
}
