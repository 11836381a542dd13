package raft.shell.faults;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import raft.harness.faults.FaultAction;
import raft.harness.faults.FaultKind;
import raft.harness.faults.Link;
import raft.shell.live.UsageException;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Verbs that break the network between the nodes. */
public final class NetworkCommands {
    private NetworkCommands() {}

    @Command(
            name = "partition",
            description = "Cut the network between nodes.",
            footer = {
                "",
                "Put commas within a side, and spaces between sides. A single side is cut off from"
                    + " all other nodes. With several sides, unnamed nodes keep all their links.",
                "",
                "Examples:",
                "  partition leader              the leader alone",
                "  partition leader --for 2s     the same, healed after two seconds",
                "  partition n1,n2 n3,n4,n5      two sides",
                "  partition n1 n2 | n3 n4 n5    the same",
                "  partition n1 n3               only the link between n1 and n3",
                "  partition n1->n3              only what n1 sends to n3",
                "  partition bridge              two halves, and one node that reaches both"
            })
    public static final class Partition extends TimedFaultCommand {
        private static final String ONE_WAY = "->";

        @Parameters(
                arity = "1..*",
                paramLabel = "NODE|PARTITION",
                description = "the sides, or a predefined partition such as bridge")
        List<String> words = List.of();

        @Override
        public Integer call() throws InterruptedException {
            String typed = "partition " + String.join(" ", words);
            String first = words.getFirst();
            if (words.size() == 1 && partitions().contains(first)) {
                return inject(typed, FaultKind.ofLabel("partition-" + first));
            }
            boolean oneWay = words.size() == 1 && first.contains(ONE_WAY);
            List<String> texts = oneWay ? List.of(first.split(ONE_WAY, 2)) : sides();
            List<List<String>> sides = new ArrayList<>();
            for (String text : texts) {
                sides.add(nodes(text));
            }
            List<String> named = sides.stream().flatMap(List::stream).toList();
            if (named.stream().distinct().count() != named.size()) {
                throw new UsageException("a node can be on one side only");
            }
            if (sides.size() == 1) {
                List<String> others = new ArrayList<>(cluster().nodes());
                others.removeAll(named);
                if (others.isEmpty()) {
                    throw new UsageException(
                            "all nodes are on one side; leave out at least one node, or separate"
                                    + " two sides with a space");
                }
                sides.add(others);
            }
            return inject(
                    typed,
                    "partition",
                    new FaultAction.Cut(
                            oneWay ? links(sides.getFirst(), sides.getLast()) : between(sides)));
        }

        /** If a bar or a slash separates the sides, spaces separate nodes. */
        private List<String> sides() {
            String[] parts = String.join(" ", words).split("[|/]", -1);
            if (parts.length == 1) {
                return words;
            }
            if (Stream.of(parts).anyMatch(String::isBlank)) {
                throw new UsageException("a side has no node; write 'partition n1 n2 | n3 n4 n5'");
            }
            return Stream.of(parts).map(side -> side.strip().replaceAll("[ ,]+", ",")).toList();
        }

        private static List<Link> between(List<List<String>> sides) {
            List<Link> cut = new ArrayList<>();
            for (int i = 0; i < sides.size(); i++) {
                for (int j = i + 1; j < sides.size(); j++) {
                    cut.addAll(both(sides.get(i), sides.get(j)));
                }
            }
            return cut;
        }
    }

    /** Returns the names of the predefined partitions, without the prefix "partition-". */
    public static List<String> partitions() {
        return Stream.of(FaultKind.values())
                .map(FaultKind::label)
                .filter(label -> label.startsWith("partition-"))
                .map(label -> label.substring("partition-".length()))
                .toList();
    }

    @Command(
            name = "packets",
            description = "Lose, delay, reorder, duplicate or corrupt packets, or limit bandwidth.",
            footer = {
                "",
                "Examples:",
                "  packets loss 10%%",
                "  packets delay 50ms±10ms",
                "  packets reorder 20%% --node n2      only packets from and to n2",
                "  packets duplicate 20%%",
                "  packets corrupt 2%%",
                "  packets rate 500                   at most 500 kbit/s on each link"
            })
    public static final class Packets extends TimedFaultCommand {
        private static final Pattern DELAY =
                Pattern.compile("([0-9]{1,5})(?:ms)?(?:(?:±|\\+-)([0-9]{1,5})(?:ms)?)?");

        /** How late reordered packets are, so that later ones overtake them. */
        private static final int REORDER_MILLIS = 20;

        @Parameters(
                index = "0",
                paramLabel = "loss|delay|reorder|duplicate|corrupt|rate",
                description = "what happens to packets")
        String what = "";

        @Parameters(
                index = "1",
                paramLabel = "AMOUNT",
                description = "a percentage of packets, a delay, or kbit/s")
        String amount = "";

        @Option(
                names = "--node",
                paramLabel = "NODE",
                description = "only packets from and to these nodes (default: all)")
        String node = "";

        @Override
        public Integer call() throws InterruptedException {
            List<Link> links = affected();
            FaultAction action =
                    switch (what) {
                        case "loss" -> new FaultAction.PacketLoss(links, percent());
                        case "delay" -> delay(links);
                        case "reorder" ->
                                new FaultAction.PacketReordering(links, percent(), REORDER_MILLIS);
                        case "duplicate" -> new FaultAction.PacketDuplication(links, percent());
                        case "corrupt" -> new FaultAction.PacketCorruption(links, percent());
                        case "rate" -> new FaultAction.PacketRate(links, number(1, 10_000_000));
                        default ->
                                throw new UsageException(
                                        "unknown fault '"
                                                + what
                                                + "'; write loss, delay, reorder, duplicate,"
                                                + " corrupt or rate");
                    };
            return inject(
                    "packets " + what + " " + amount + (node.isEmpty() ? "" : " --node " + node),
                    "packets-" + what,
                    action);
        }

        private List<Link> affected() throws InterruptedException {
            List<String> all = cluster().nodes();
            List<String> named = node.isEmpty() ? all : nodes(node);
            return links(all, all).stream()
                    .filter(link -> !link.from().equals(link.to()))
                    .filter(link -> named.contains(link.from()) || named.contains(link.to()))
                    .toList();
        }

        private int percent() {
            return number(1, 100);
        }

        private int number(int min, int max) {
            String digits = amount.replaceFirst("%$", "");
            int number = digits.matches("[0-9]{1,8}") ? Integer.parseInt(digits) : 0;
            if (number < min || number > max) {
                throw new UsageException(
                        "invalid amount '" + amount + "'; use a number from " + min + " to " + max);
            }
            return number;
        }

        private FaultAction delay(List<Link> links) {
            Matcher matcher = DELAY.matcher(amount);
            if (!matcher.matches()) {
                throw new UsageException("invalid delay '" + amount + "'; write 50ms or 50ms±10ms");
            }
            return new FaultAction.PacketDelay(
                    links,
                    Integer.parseInt(matcher.group(1)),
                    matcher.group(2) == null ? 0 : Integer.parseInt(matcher.group(2)));
        }
    }
}
