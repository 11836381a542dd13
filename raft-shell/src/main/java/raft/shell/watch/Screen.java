package raft.shell.watch;

import org.jline.utils.AttributedString;
import org.jspecify.annotations.Nullable;

import raft.checker.history.RunTime;
import raft.harness.faults.FaultWords;
import raft.harness.faults.Link;
import raft.shell.view.Paint;
import raft.shell.view.TextLines;
import raft.shell.watch.Snapshot.Event;
import raft.shell.watch.Snapshot.Fault;
import raft.shell.watch.Snapshot.Message;
import raft.shell.watch.Snapshot.Node;
import raft.shell.watch.Snapshot.State;

import java.util.List;
import java.util.Locale;

/**
 * Draws one moment of a cluster (a {@link Snapshot}) as lines for a terminal of any size. This
 * class uses neither a terminal nor a clock, so the same input always gives the same lines.
 */
final class Screen {
    /** A terminal of at least this size also shows the nodes and their links as a ring. */
    private static final int RING_WIDTH = 130;

    private static final int RING_HEIGHT = 30;

    private static final int NAME_MAX = 12;
    private static final int FAULT_LINES_MAX = 4;
    private static final int TRACK = 9;

    private final Snapshot now;
    private final View view;
    private final Paint paint;
    private final int width;
    private final int height;
    private final Canvas canvas;

    private Screen(Snapshot now, View view, int width, int height, Paint paint) {
        this.now = now;
        this.view = view;
        this.paint = paint;
        this.width = width;
        this.height = height;
        canvas = new Canvas(width, height);
    }

    static List<AttributedString> lines(
            Snapshot now, View view, int width, int height, Paint paint) {
        Screen screen = new Screen(now, view, width, height, paint);
        screen.draw();
        return screen.canvas.lines();
    }

    private void draw() {
        title();
        if (!view.panel().isEmpty()) {
            panel();
            return;
        }
        int left = 0;
        boolean ring = width >= RING_WIDTH && height >= RING_HEIGHT;
        if (ring) {
            left = width * 9 / 20;
            new Ring(canvas, now, paint).draw(2, 0, left - 2, height - 4);
        }
        int row = facts(1, left);
        row = table(row + 1, left, !ring);
        lists(row + 1, left);
        footer();
    }

    private void title() {
        String speed =
                now.speed() == null
                        ? ""
                        : now.speed() == 0
                                ? "  paused"
                                : String.format(Locale.ROOT, "  playing ×%s", trimmed(now.speed()));
        String right = now.clock() + speed + " ";
        String title = " watch  " + now.title();
        canvas.put(0, 0, paint.inverse(title + " ".repeat(Math.max(0, width - title.length()))));
        canvas.put(0, Math.max(0, width - right.length()), paint.inverse(right));
    }

    private static String trimmed(double number) {
        return String.format(Locale.ROOT, "%.2f", number).replaceFirst("\\.?0+$", "");
    }

    private void panel() {
        int room = height - 3;
        List<String> lines = view.panel();
        for (int i = 0; i < Math.min(room, lines.size()); i++) {
            canvas.put(2 + i, 1, lines.get(i));
        }
        String more =
                lines.size() > room
                        ? "; " + (lines.size() - room) + " more lines need a larger terminal"
                        : "";
        canvas.put(height - 1, 1, paint.dim("press any key to go back" + more));
    }

    // ---- Requests and faults ----

    private int facts(int from, int left) {
        int row = from;
        if (!now.broken().isEmpty()) {
            for (String line : TextLines.wrap("", "BROKEN: " + now.broken(), width - left - 2)) {
                canvas.put(row++, left + 1, paint.bad(line));
            }
        }
        canvas.put(row, left + 1, paint.strong("requests"));
        canvas.put(row++, left + 11, traffic(now.traffic()));
        canvas.put(row, left + 1, paint.strong("faults"));
        List<Fault> faults = now.faults();
        if (faults.isEmpty()) {
            canvas.put(row++, left + 11, "none");
        }
        int shown = faults.size() > FAULT_LINES_MAX ? FAULT_LINES_MAX - 1 : faults.size();
        for (Fault fault : faults.subList(0, shown)) {
            String what = FaultWords.action(fault.effect());
            String doubt = fault.isProven() ? "" : paint.unsure(" (not proven)");
            canvas.put(
                    row++,
                    left + 11,
                    paint.bad(fault.name())
                            + doubt
                            + (what.equals(fault.name()) ? "" : ": " + what));
        }
        if (shown < faults.size()) {
            canvas.put(row++, left + 11, "and " + (faults.size() - shown) + " more");
        }
        return row;
    }

    private String traffic(@Nullable Traffic traffic) {
        if (traffic == null) {
            return "none in the last 5 s";
        }
        String failed = String.format(Locale.ROOT, "%.0f/s failed", traffic.failed());
        String unknown = String.format(Locale.ROOT, "%.0f/s unknown", traffic.unknown());
        return String.format(Locale.ROOT, "%.0f/s ok   ", traffic.ok())
                + (traffic.failed() > 0 ? paint.bad(failed) : failed)
                + "   "
                + (traffic.unknown() > 0 ? paint.unsure(unknown) : unknown)
                + (traffic.p99Nanos() == 0
                        ? ""
                        : String.format(Locale.ROOT, "   p99 %.1f ms", traffic.p99Nanos() / 1e6));
    }

    // ---- One row per node ----

    private int table(int from, int left, boolean links) {
        List<Node> nodes = now.nodes();
        if (nodes.isEmpty()) {
            canvas.put(from, left + 1, "no node is known yet");
            return from + 1;
        }
        int name =
                Math.min(
                        NAME_MAX,
                        Math.max(
                                4,
                                nodes.stream().mapToInt(n -> n.name().length()).max().orElse(0)));
        int role = left + 4 + name;
        int term = role + 11;
        int vote = term + 6;
        int link = vote + Math.max(4, Math.min(name, 5)) + 1;
        int commit = links ? link + 2 * nodes.size() + 1 : link;
        int log = commit + 8;
        LogBar bar = LogBar.of(nodes, width - log - 1);
        canvas.put(from, left + 3, paint.strong("node"));
        canvas.put(from, role, paint.strong("role"));
        canvas.put(from, term, paint.strong("term"));
        canvas.put(from, vote, paint.strong("vote"));
        canvas.put(from, commit, paint.strong("commit"));
        canvas.put(from, log, paint.strong("log ") + paint.dim(bar.range()));
        int row = from;
        for (int i = 0; i < nodes.size(); i++) {
            Node node = nodes.get(i);
            row++;
            canvas.put(row, left, node.name().equals(view.chosen()) ? ">" : " ");
            canvas.put(row, left + 1, painted(node, mark(node, now)));
            canvas.put(row, left + 3, name, painted(node, name(node)));
            canvas.put(row, role, 10, painted(node, role(node, now)));
            if (node.term() > 0) {
                canvas.put(row, term, String.format("%4d", node.term()));
                canvas.put(row, vote, link - vote - 1, node.vote());
            }
            if (links) {
                String last = node.name().substring(node.name().length() - 1);
                canvas.put(from, link + 2 * i, paint.strong(last));
                for (int j = 0; j < nodes.size(); j++) {
                    canvas.put(row, link + 2 * j, link(node, nodes.get(j)));
                }
            }
            if (node.log().problem().isEmpty()) {
                // A node forgets its commit index when it stops.
                canvas.put(
                        row,
                        commit,
                        node.state() == State.DEAD
                                ? "     -"
                                : String.format("%6d", node.log().commitIndex()));
                canvas.put(row, log, bar.line(node.log(), paint));
            } else {
                if (node.log().commitIndex() > 0 && node.state() != State.DEAD) {
                    canvas.put(row, commit, String.format("%6d", node.log().commitIndex()));
                }
                canvas.put(row, log, paint.dim(node.log().problem()));
            }
        }
        return row + 1;
    }

    /** Returns the end of a long name, because the beginnings are often the same. */
    private static String name(Node node) {
        String name = node.name();
        return name.length() <= NAME_MAX
                ? name
                : "…" + name.substring(name.length() - NAME_MAX + 1);
    }

    private String painted(Node node, String text) {
        return paint.role(colour(node, now), text);
    }

    /** Returns the role that sets the node's colour. An old leader has a candidate's colour. */
    static String colour(Node node, Snapshot now) {
        return node.state() != State.UP ? "" : isOldLeader(node, now) ? "candidate" : node.role();
    }

    /** Returns whether a node still believes that it leads, although a newer leader exists. */
    private static boolean isOldLeader(Node node, Snapshot now) {
        return node.role().equals("leader") && !node.equals(now.leader());
    }

    static String mark(Node node, Snapshot now) {
        return switch (node.state()) {
            case DEAD -> "✗";
            case PAUSED -> "‖";
            case SILENT -> "?";
            case UP -> !node.role().equals("leader") ? " " : isOldLeader(node, now) ? "☆" : "★";
        };
    }

    /** Returns the node's role, or its state if the node is not up. */
    static String role(Node node, Snapshot now) {
        return switch (node.state()) {
            case DEAD -> "DEAD";
            case PAUSED -> "PAUSED";
            case SILENT -> "no answer";
            case UP ->
                    switch (node.role()) {
                        case "leader" -> isOldLeader(node, now) ? "old leader" : "LEADER";
                        case "pre-candidate" -> "pre-vote";
                        default -> node.role();
                    };
        };
    }

    private String link(Node from, Node to) {
        Link link = new Link(from.name(), to.name());
        if (from.name().equals(to.name())) {
            return " ";
        }
        if (now.isCut(link)) {
            return paint.bad("x");
        }
        boolean busy =
                now.messages().stream()
                        .anyMatch(m -> m.from().equals(from.name()) && m.to().equals(to.name()));
        return busy
                ? paint.strong("»")
                : now.isDisturbed(link) ? paint.unsure("~") : paint.dim("·");
    }

    // ---- Messages and events ----

    private void lists(int from, int left) {
        int end = height - 2;
        if (from + 1 >= end) {
            return;
        }
        if (now.speed() == null || now.foreign()) {
            events(from, left + 1, end);
            return;
        }
        int middle = left + (width - left) / 2;
        messages(from, left + 1, middle - left - 3, end);
        events(from, middle, end);
    }

    private void messages(int from, int column, int room, int end) {
        List<Message> messages = now.messages();
        int rows = end - from - 1;
        int shown = messages.size() > rows ? rows - 1 : messages.size();
        canvas.put(
                from,
                column,
                paint.strong("messages on their way")
                        + (messages.isEmpty() ? "" : paint.dim("  m: details")));
        int row = from + 1;
        for (Message message : messages.subList(0, shown)) {
            int at = (int) Math.round(message.progress() * (TRACK - 1));
            String track = "╌".repeat(at) + "▶" + "╌".repeat(TRACK - 1 - at);
            canvas.put(
                    row++,
                    column,
                    room,
                    String.join(" ", message.from(), track, message.to(), message.what()));
        }
        if (messages.isEmpty()) {
            canvas.put(row, column, "none");
        } else if (shown < messages.size()) {
            canvas.put(row, column, paint.dim("… " + (messages.size() - shown) + " more"));
        }
    }

    private void events(int from, int column, int end) {
        canvas.put(from, column, paint.strong("latest events"));
        int room = end - from - 1;
        List<Event> events = now.events();
        if (events.isEmpty()) {
            canvas.put(from + 1, column, "none yet");
        }
        int row = from + 1;
        for (Event event : LatestEvents.chosen(events, room)) {
            String words =
                    event.role().isEmpty()
                            ? event.words()
                            : paint.role(event.role(), event.words());
            canvas.put(row++, column, paint.dim(RunTime.millis(event.nanos())) + "  " + words);
        }
    }

    private void footer() {
        canvas.put(height - 2, 1, paint.unsure(view.answer()));
        String time =
                now.speed() == null
                        ? "space freeze"
                        : "space " + (now.speed() == 0 ? "play" : "pause") + "  ←→ step";
        canvas.put(
                height - 1,
                1,
                now.foreign()
                        ? time + "  ? help  q quit"
                        : "p partition  k kill  h heal  " + time + "  w why  ? help  q quit");
    }
}
