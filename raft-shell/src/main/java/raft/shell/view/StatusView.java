package raft.shell.view;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.NodeStatus;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/** Shows the status of all nodes as a table. Unknown values are "-". */
public final class StatusView {
    /** Smaller clock offsets are shown as "ok", because asking a node for its time is not exact. */
    private static final long CLOCK_MILLIS = 100;

    private static final String CUT = "no ";
    private static final JsonMapper JSON = JsonMapper.builder().build();

    private StatusView() {}

    public static List<String> lines(List<NodeStatus> nodes, int width, Paint paint) {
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
                        .column("disk", true, 40)
                        .column("clock", true, 10)
                        .column(
                                "links",
                                false,
                                nodes.stream().anyMatch(StatusView::isCut) ? 95 : 30);
        for (NodeStatus node : nodes) {
            JsonNode json = parse(node.json());
            String role = node.reachable() ? node.role() : "no answer";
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
            table.cell(
                    clock(node.clock()), text -> text.contains("ok") ? text : paint.unsure(text));
            table.cell(links(json));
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

    private static String clock(NodeStatus.@Nullable Clock clock) {
        if (clock == null) {
            return "-";
        }
        long millis = clock.offsetMillis();
        return Math.abs(millis) < CLOCK_MILLIS
                ? "ok"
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
        return links(parse(node.json())).startsWith(CUT);
    }

    private static String links(JsonNode json) {
        JsonNode peers = json.path("peers");
        if (!peers.isArray() || peers.isEmpty()) {
            return "-";
        }
        List<String> broken = new ArrayList<>();
        for (JsonNode peer : peers) {
            if (!peer.path("connected").asBoolean(true)) {
                broken.add(peer.path("id").asString("?"));
            }
        }
        return broken.isEmpty() ? "all" : CUT + String.join(",", broken);
    }

    /** Returns one object per node, for JSON. */
    public static List<Map<String, Object>> objects(List<NodeStatus> nodes) {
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
            all.add(one);
        }
        return all;
    }
}
