package raft.shell.view;

import raft.harness.cluster.NodeStatus;
import raft.harness.faults.FaultEffect;
import raft.harness.faults.Link;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Shows the status of all nodes as a table. Unknown values are "-". */
public final class StatusView {
    /** Smaller clock offsets are shown as "ok", because asking a node for its time is not exact. */
    private static final long CLOCK_MILLIS = 100;

    /** The importance of a column that shows a fault. Only node, role and term have more. */
    private static final int SHOWS_FAULT = 95;

    private static final String CUT = "no ";
    private static final JsonMapper JSON = JsonMapper.builder().build();

    private StatusView() {}

    /**
     * @param faults the active faults; a column that shows one is among the last to be left out
     */
    public static List<String> lines(
            List<NodeStatus> nodes, List<FaultEffect> faults, int width, Paint paint) {
        boolean hasDiskFault = faults.stream().anyMatch(StatusView::isOfDisk);
        boolean hasWrongClock =
                faults.stream().anyMatch(fault -> fault.skew() != null)
                        || nodes.stream().anyMatch(StatusView::isOff);
        boolean hasLinkFault =
                faults.stream().anyMatch(fault -> !fault.links().isEmpty())
                        || nodes.stream().anyMatch(StatusView::isCut);
        Table table =
                new Table()
                        .column("node", false, 100)
                        .column("role", false, 99)
                        .column("term", true, 98)
                        .column("vote", false, 60)
                        .column("leader", false, 90)
                        .column("log", true, 80)
                        .column("commit", true, 85)
                        .column("applied", true, 50)
                        .detail("disk", true, hasDiskFault ? SHOWS_FAULT : 40)
                        .detail("clock", true, hasWrongClock ? SHOWS_FAULT : 10)
                        .detail("links", false, hasLinkFault ? SHOWS_FAULT : 30);
        for (NodeStatus node : nodes) {
            JsonNode json = parse(node.json());
            String role = node.reachable() ? node.role() : silence(node.node(), faults);
            table.cell(node.node(), text -> paint.role(node.role(), text));
            table.cell(role, text -> paint.role(node.role(), text));
            if (!node.reachable()) {
                for (int i = 0; i < 9; i++) {
                    table.cell("-", paint::dim);
                }
                continue;
            }
            String leader = node.leader();
            table.cell(node.termIsCounted() ? "-" : Long.toString(node.term()));
            table.cell(word(json, "votedFor"));
            table.cell(leader == null ? "-" : leader);
            table.cell(range(json, node.lastIndex()));
            table.cell(node.reportsCommit() ? Long.toString(node.commitIndex()) : "-");
            table.cell(
                    node.reportsCommit() && !json.path("appliedIndex").isNull()
                            ? Long.toString(node.appliedIndex())
                            : "-");
            table.cell(word(json, "durableIndex"));
            String clock = clock(node, faults);
            table.cell(clock, text -> clock.equals("ok") ? text : paint.unsure(text));
            table.cell(links(node, faults));
        }
        List<String> lines = new ArrayList<>(table.lines(width, paint));
        lines.addAll(disagreement(nodes, width, paint));
        for (NodeStatus node : nodes) {
            for (String problem : problems(parse(node.json()))) {
                TextLines.wrap("", node.node() + " " + problem, width).stream()
                        .map(paint::unsure)
                        .forEach(lines::add);
            }
        }
        return lines;
    }

    private static boolean isOfDisk(FaultEffect fault) {
        return !fault.disks().isEmpty() || fault.sort() == FaultEffect.Sort.POWER_LOSS;
    }

    /** Returns the fault that keeps a node from answering, or "no answer". */
    static String silence(String node, List<FaultEffect> faults) {
        List<FaultEffect> effects =
                faults.stream().filter(effect -> effect.nodes().contains(node)).toList();
        if (effects.stream().anyMatch(effect -> effect.sort() == FaultEffect.Sort.POWER_LOSS)) {
            return "no power";
        }
        // A paused node can be killed too, and is then no longer paused.
        return effects.stream()
                .sorted(Comparator.comparing(effect -> effect.sort() == FaultEffect.Sort.PAUSE))
                .map(effect -> effect.holds(node))
                .filter(state -> !state.isEmpty())
                .findFirst()
                .orElse("no answer");
    }

    /** Returns why a node cannot lead or accept writes, and what it waits for. */
    private static List<String> problems(JsonNode json) {
        List<String> problems = new ArrayList<>();
        JsonNode repair = json.path("repair");
        if (repair.isObject()) {
            problems.add(
                    "lost log entries and cannot lead until its log reaches index "
                            + word(repair, "index")
                            + ", term "
                            + word(repair, "term")
                            + " again");
        }
        if (json.path("noSpace").isString()) {
            problems.add("accepts only reads and deletes: " + word(json, "noSpace"));
        }
        return problems;
    }

    /** A leader and its term, as some nodes know it. */
    private record Side(String leader, long term) {
        @Override
        public String toString() {
            return leader + " (term " + term + ")";
        }
    }

    /**
     * Returns a warning if the nodes name different leaders or terms, or if only some name a
     * leader.
     *
     * <p>The warning says "disagree" if two nodes claim to be leader, or if the nodes name two
     * leaders of one term. Otherwise, some nodes have just not heard of the newest leader yet.
     */
    private static List<String> disagreement(List<NodeStatus> nodes, int width, Paint paint) {
        Map<Side, List<String>> sides = new LinkedHashMap<>();
        List<String> without = new ArrayList<>();
        boolean reported = nodes.stream().anyMatch(node -> node.leader() != null);
        for (NodeStatus node : nodes) {
            String leader = node.isLeader() ? node.node() : node.leader();
            if (node.reachable() && leader != null) {
                sides.computeIfAbsent(new Side(leader, node.term()), side -> new ArrayList<>())
                        .add(node.node());
            } else if (node.reachable() && reported) {
                without.add(node.node());
            }
        }
        if (sides.isEmpty() || (sides.size() == 1 && without.isEmpty())) {
            return List.of();
        }
        long terms = sides.keySet().stream().mapToLong(Side::term).distinct().count();
        long leaders = nodes.stream().filter(NodeStatus::isLeader).count();
        String said =
                sides.entrySet().stream()
                        .map(side -> they(side.getValue(), "say") + " " + side.getKey())
                        .collect(Collectors.joining("; "));
        String whole =
                (leaders > 1 || terms < sides.size()
                                ? "the nodes disagree about the leader: "
                                : "not all nodes know the leader: ")
                        + said
                        + (without.isEmpty() ? "" : "; " + they(without, "know") + " none");
        return TextLines.wrap("", whole, width).stream().map(paint::unsure).toList();
    }

    private static String they(List<String> nodes, String verb) {
        return String.join(",", nodes) + " " + verb + (nodes.size() == 1 ? "s" : "");
    }

    private static JsonNode parse(String json) {
        try {
            return JSON.readTree(json.isEmpty() ? "{}" : json);
        } catch (JacksonException e) {
            return JSON.readTree("{}");
        }
    }

    private static String word(JsonNode json, String field) {
        JsonNode value = json.path(field);
        return value.isMissingNode() || value.isNull() ? "-" : value.asString();
    }

    private static boolean isOff(NodeStatus node) {
        return node.clock() != null && Math.abs(node.clock().offsetMillis()) >= CLOCK_MILLIS;
    }

    /** Shows the offset that the node reports. Faults add what that offset does not show. */
    private static String clock(NodeStatus node, List<FaultEffect> faults) {
        long jumpedMillis = 0;
        List<String> parts = new ArrayList<>();
        for (FaultEffect fault : faults) {
            FaultEffect.Skew skew = fault.skew();
            if (skew == null || !skew.nodes().contains(node.node())) {
                continue;
            }
            if (skew.isRepeated()) {
                parts.add("jumps");
            } else if (skew.ratePercent() != 100) {
                parts.add("×" + skew.ratePercent() / 100.0);
            } else {
                jumpedMillis += skew.offsetMillis();
            }
        }
        NodeStatus.Clock reported = node.clock();
        long millis = reported != null && isOff(node) ? reported.offsetMillis() : jumpedMillis;
        if (millis != 0) {
            parts.addFirst(offset(millis));
        }
        if (parts.isEmpty()) {
            return reported == null ? "-" : "ok";
        }
        return String.join(" ", parts);
    }

    private static String offset(long millis) {
        return Math.abs(millis) < CLOCK_MILLIS
                ? String.format(Locale.ROOT, "%+d ms", millis)
                : String.format(Locale.ROOT, "%+.1f s", millis / 1e3);
    }

    private static String range(JsonNode json, long last) {
        if (json.path("lastIndex").isNull()) {
            return "-";
        }
        long first = json.path("firstIndex").asLong(1);
        return last < first ? "empty" : first + "-" + last;
    }

    private static boolean isCut(NodeStatus node) {
        return links(node, List.of()).startsWith(CUT);
    }

    /** Shows the links that a fault cuts, because a node notices that only after a timeout. */
    private static String links(NodeStatus node, List<FaultEffect> faults) {
        JsonNode peers = parse(node.json()).path("peers");
        Map<String, String> broken = new TreeMap<>();
        for (JsonNode peer : peers) {
            if (!peer.path("connected").asBoolean(true)) {
                String name = peer.path("id").asString("?");
                broken.put(name, name);
            }
        }
        List<String> cutTo = cutTo(node.node(), faults);
        cutTo.forEach(peer -> broken.put(peer, "->" + peer));
        for (String peer : cutFrom(node.node(), faults)) {
            broken.put(peer, cutTo.contains(peer) ? peer : "<-" + peer);
        }
        if (!broken.isEmpty()) {
            return CUT + String.join(",", broken.values());
        }
        boolean isKnown = (peers.isArray() && !peers.isEmpty()) || cutLinks(faults).count() > 0;
        return isKnown ? "all" : "-";
    }

    private static Stream<Link> cutLinks(List<FaultEffect> faults) {
        return faults.stream()
                .filter(fault -> fault.sort() == FaultEffect.Sort.CUT)
                .flatMap(fault -> fault.links().stream())
                .distinct();
    }

    /** Returns the nodes that get no message of this node. */
    private static List<String> cutTo(String node, List<FaultEffect> faults) {
        return cutLinks(faults).filter(link -> link.from().equals(node)).map(Link::to).toList();
    }

    /** Returns the nodes whose messages do not reach this node. */
    private static List<String> cutFrom(String node, List<FaultEffect> faults) {
        return cutLinks(faults).filter(link -> link.to().equals(node)).map(Link::from).toList();
    }

    /** Returns one object per node, for JSON. */
    public static List<Map<String, Object>> objects(
            List<NodeStatus> nodes, List<FaultEffect> faults) {
        List<Map<String, Object>> all = new ArrayList<>();
        for (NodeStatus node : nodes) {
            Map<String, Object> one = new LinkedHashMap<>();
            one.put("node", node.node());
            one.put("reachable", node.reachable());
            if (node.reachable()) {
                one.put("role", node.role());
                one.put("term", node.term());
                one.put("leader", node.leader());
                one.put("lastIndex", node.lastIndex());
                one.put("commitIndex", node.commitIndex());
                one.put("appliedIndex", node.appliedIndex());
                one.put("status", parse(node.json()));
            }
            one.put("cutTo", cutTo(node.node(), faults));
            one.put("cutFrom", cutFrom(node.node(), faults));
            all.add(one);
        }
        return all;
    }
}
