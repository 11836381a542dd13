package raft.harness.faults;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Makes a fault readable. A list of links, such as "n1->n2, n1->n4", is shortened to groups of
 * nodes: "n1 -> n2,n4".
 */
public final class FaultWords {
    /** The links from each sender to each receiver, and perhaps those back. */
    private record Sides(Set<String> senders, Set<String> receivers, boolean bothWays) {
        String joined(String between) {
            return String.join(",", senders) + between + String.join(",", receivers);
        }

        String arrow() {
            return joined(bothWays ? " <-> " : " -> ");
        }

        String cut() {
            String verb = senders.size() > 1 ? " are" : " is";
            return joined(bothWays ? verb + " cut off from " : " cannot reach ");
        }
    }

    private FaultWords() {}

    /** Says in words what a fault does, for example "n1,n5 are cut off from n2,n3,n4". */
    public static String action(FaultEffect effect) {
        List<Link> links = effect.links();
        if (effect.sort() == FaultEffect.Sort.CUT) {
            return isComplete(links)
                    ? links(links) + " are cut"
                    : sides(links).stream().map(Sides::cut).collect(Collectors.joining("; "));
        }
        String words =
                links.size() > 1
                        ? effect.action().replace(links.toString(), links(links))
                        : effect.action();
        return words.replace("[", "").replace("]", "");
    }

    /** Names the groups of nodes at the ends of the links: "n3 <-> n1,n2" or "n1 -> n2,n4". */
    static String links(List<Link> links) {
        return isComplete(links)
                ? "all links between " + String.join(",", nodes(links))
                : sides(links).stream().map(Sides::arrow).collect(Collectors.joining("; "));
    }

    private static Set<String> nodes(List<Link> links) {
        Set<String> nodes = new TreeSet<>();
        links.forEach(link -> nodes.addAll(List.of(link.from(), link.to())));
        return nodes;
    }

    /** Returns whether these are all links between three or more nodes. */
    private static boolean isComplete(List<Link> links) {
        int count = nodes(links).size();
        return count > 2 && new TreeSet<>(links).size() == count * (count - 1);
    }

    private static List<Sides> sides(List<Link> links) {
        Map<String, Set<String>> to = new TreeMap<>();
        for (Link link : links) {
            to.computeIfAbsent(link.from(), ignored -> new TreeSet<>()).add(link.to());
        }
        // Senders that are cut off from the same receivers form one side.
        Map<Set<String>, Set<String>> bySide = new LinkedHashMap<>();
        to.forEach((from, receivers) ->
                bySide.computeIfAbsent(receivers, ignored -> new TreeSet<>()).add(from));
        List<Sides> sides = new ArrayList<>();
        while (!bySide.isEmpty()) {
            var first = bySide.entrySet().iterator().next();
            Set<String> receivers = first.getKey();
            Set<String> senders = first.getValue();
            bySide.remove(receivers);
            boolean bothWays = receivers.equals(bySide.get(senders));
            if (bothWays) {
                bySide.remove(senders);
            }
            boolean turned = bothWays && receivers.size() < senders.size();
            sides.add(
                    new Sides(
                            turned ? receivers : senders, turned ? senders : receivers, bothWays));
        }
        return sides;
    }
}
