package raft.shell.earlier;

import picocli.CommandLine.Command;

import raft.checker.history.HistoryEvent;
import raft.checker.history.HistoryEvent.Type;
import raft.checker.history.HistoryIndex;
import raft.checker.history.Value;
import raft.harness.explain.report.PerfettoExport;
import raft.shell.history.Export;
import raft.shell.history.Selection;
import raft.shell.live.UsageException;

import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.io.Writer;
import java.util.Locale;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** The exports of a history to ShiViz and Mermaid. */
@Command(
        name = "history",
        subcommands = {Diagrams.ShiViz.class, Diagrams.Mermaid.class})
final class Diagrams {
    /** A larger sequence diagram is not readable. */
    private static final int OPERATIONS_MAX = 100;

    @Command(name = "shiviz", mixinStandardHelpOptions = true)
    static final class ShiViz extends Export {
        @Override
        protected void write(Selection selection, Writer out) throws IOException {
            shiviz(selection.history(), selection.events(), out);
        }
    }

    @Command(name = "mermaid", mixinStandardHelpOptions = true)
    static final class Mermaid extends Export {
        @Override
        protected void write(Selection selection, Writer out) throws IOException {
            mermaid(selection.history(), selection.events(), out);
        }
    }

    /**
     * Writes two lines for each event: the host with its vector clock, and the text. Hosts are
     * clients and nodes. An operation is a message to its node and one back.
     */
    private static void shiviz(HistoryIndex history, int[] events, Writer out) throws IOException {
        Map<String, Map<String, Long>> clocks = new TreeMap<>();
        for (int number : events) {
            HistoryEvent event = history.event(number);
            if (event.process() == HistoryEvent.NEMESIS) {
                String what = event.f() + " " + lower(event.type()) + " ";
                tick(out, clocks, "nemesis", what + Value.plain(event.key()));
                continue;
            }
            String client = "p" + event.process();
            String node = event.node() == null ? "cluster" : event.node();
            if (event.type() == Type.INVOKE) {
                tick(
                        out,
                        clocks,
                        client,
                        "#" + event.index() + " " + PerfettoExport.words(event, null));
                merge(clocks, node, client);
                tick(
                        out,
                        clocks,
                        node,
                        "asked by " + client + ": " + PerfettoExport.words(event, null));
            } else {
                boolean answered = event.type() == Type.OK;
                String result = lower(event.type()) + " " + event.value();
                if (answered) {
                    tick(out, clocks, node, "answers " + client + ": " + result);
                    merge(clocks, client, node);
                }
                String error = event.error() == null ? "" : " (" + event.error() + ")";
                tick(out, clocks, client, "#" + event.index() + " " + result + error);
            }
        }
    }

    private static void tick(
            Writer out, Map<String, Map<String, Long>> clocks, String host, String words)
            throws IOException {
        Map<String, Long> clock = clocks.computeIfAbsent(host, ignored -> new TreeMap<>());
        clock.merge(host, 1L, Long::sum);
        out.write(host + " " + JsonMapper.shared().writeValueAsString(clock) + "\n");
        out.write(words.replace('\n', ' ') + "\n");
    }

    private static void merge(Map<String, Map<String, Long>> clocks, String into, String from) {
        Map<String, Long> clock = clocks.computeIfAbsent(into, ignored -> new TreeMap<>());
        clocks.getOrDefault(from, Map.of())
                .forEach((host, count) -> clock.merge(host, count, Math::max));
    }

    private static void mermaid(HistoryIndex history, int[] events, Writer out) throws IOException {
        long operations = 0;
        TreeSet<Long> processes = new TreeSet<>();
        TreeSet<String> nodes = new TreeSet<>();
        for (int number : events) {
            if (history.isOperation(number)) {
                operations++;
                processes.add(history.process(number));
            }
            if (history.process(number) >= 0) {
                String node = history.event(number).node();
                nodes.add(node == null ? "cluster" : node);
            }
        }
        if (operations > OPERATIONS_MAX) {
            throw new UsageException(
                    "a Mermaid diagram can show "
                            + OPERATIONS_MAX
                            + " operations, not "
                            + operations
                            + "; choose fewer with --key, --since and --until");
        }
        out.write("sequenceDiagram\n");
        for (long process : processes) {
            out.write("    participant p" + process + " as process " + process + "\n");
        }
        for (String node : nodes) {
            out.write("    participant " + id(node) + " as " + safe(node) + "\n");
        }
        for (int number : events) {
            HistoryEvent event = history.event(number);
            out.write("    " + message(history, number, event, nodes) + "\n");
        }
    }

    private static String message(
            HistoryIndex history, int number, HistoryEvent event, SortedSet<String> nodes) {
        if (event.process() == HistoryEvent.NEMESIS) {
            String over = nodes.isEmpty() ? "p0" : id(nodes.first()) + "," + id(nodes.last());
            return "Note over "
                    + over
                    + ": "
                    + safe(event.f() + " " + Value.plain(event.key()))
                    + " "
                    + lower(event.type());
        }
        String client = "p" + event.process();
        String node = id(event.node() == null ? "cluster" : event.node());
        if (event.type() == Type.INVOKE) {
            return client + "->>" + node + ": " + safe(PerfettoExport.words(event, null));
        }
        int partner = history.partner(number);
        String words =
                event.type() == Type.OK
                        ? "ok " + event.value()
                        : lower(event.type()) + (event.error() == null ? "" : " " + event.error());
        String arrow = event.type() == Type.INFO ? "--x" : "-->>";
        return node + arrow + client + ": " + safe(words) + (partner < 0 ? " (not asked)" : "");
    }

    /** Replaces the characters that have a meaning in Mermaid. */
    private static String safe(String text) {
        return text.replace(";", ",").replace("#", "no. ").replace('\n', ' ').replace("\"", "'");
    }

    private static String id(String node) {
        return "node_" + node.replaceAll("[^A-Za-z0-9]", "_");
    }

    private static String lower(Type type) {
        return type.name().toLowerCase(Locale.ROOT);
    }
}
