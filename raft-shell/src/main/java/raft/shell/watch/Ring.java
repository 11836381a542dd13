package raft.shell.watch;

import raft.harness.faults.Link;
import raft.shell.view.Paint;
import raft.shell.watch.Snapshot.Message;
import raft.shell.watch.Snapshot.Node;
import raft.shell.watch.Snapshot.State;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Draws the nodes in a ring, with a line for each link and an arrow for each message. */
final class Ring {
    private static final int BOX_WIDTH = 22;
    private static final int BOX_HEIGHT = 4;

    /** Arrows by direction, clockwise from the right. */
    private static final String ARROWS = "→↘↓↙←↖↑↗";

    private final Canvas canvas;
    private final Snapshot now;
    private final Paint paint;

    /** Middle of each node's box. */
    private final Map<String, Place> places = new HashMap<>();

    private record Place(double row, double column) {
        /**
         * Returns a point on the line from here ({@code part} = 0) to {@code other} ({@code part} =
         * 1).
         */
        Place towards(Place other, double part) {
            return new Place(
                    row + part * (other.row - row), column + part * (other.column - column));
        }

        boolean isInBox(Place middle) {
            return Math.abs(row - middle.row) <= BOX_HEIGHT / 2.0
                    && Math.abs(column - middle.column) <= BOX_WIDTH / 2.0;
        }
    }

    Ring(Canvas canvas, Snapshot now, Paint paint) {
        this.canvas = canvas;
        this.now = now;
        this.paint = paint;
    }

    void draw(int top, int left, int width, int height) {
        List<Node> nodes = now.nodes();
        // With an odd number of nodes, none is at the very bottom. Stretch the ring to fill the
        // height.
        double low = 1;
        for (int i = 0; i < nodes.size(); i++) {
            low = Math.max(low, 1 - Math.cos(2 * Math.PI * i / nodes.size()));
        }
        for (int i = 0; i < nodes.size(); i++) {
            double angle = 2 * Math.PI * i / nodes.size();
            places.put(
                    nodes.get(i).name(),
                    new Place(
                            top
                                    + BOX_HEIGHT / 2
                                    + Math.round(
                                            (height - BOX_HEIGHT) * (1 - Math.cos(angle)) / low),
                            left
                                    + width / 2
                                    + Math.round((width - BOX_WIDTH) / 2.0 * Math.sin(angle))));
        }
        for (int i = 0; i < nodes.size(); i++) {
            for (int j = i + 1; j < nodes.size(); j++) {
                link(nodes.get(i), nodes.get(j));
            }
        }
        now.messages().forEach(this::message);
        nodes.forEach(this::box);
    }

    private Place place(String node) {
        return places.getOrDefault(node, new Place(0, 0));
    }

    private void link(Node one, Node other) {
        Place a = place(one.name());
        Place b = place(other.name());
        boolean there = now.isCut(new Link(one.name(), other.name()));
        boolean back = now.isCut(new Link(other.name(), one.name()));
        boolean down = one.state() == State.DEAD || other.state() == State.DEAD;
        canvas.line(
                (int) a.row,
                (int) a.column,
                (int) b.row,
                (int) b.column,
                there || back || down ? 4 : 1,
                there || back ? paint::bad : paint::dim);
        if (there) {
            put(a.towards(b, back ? 0.5 : 0.65), paint.bad("✗"));
        } else if (back) {
            put(a.towards(b, 0.35), paint.bad("✗"));
        } else if (now.isDisturbed(new Link(one.name(), other.name()))) {
            put(a.towards(b, 0.5), paint.unsure("~"));
        }
    }

    private void message(Message message) {
        Place from = place(message.from());
        Place to = place(message.to());
        double begin = 0;
        while (begin < 0.5 && from.towards(to, begin).isInBox(from)) {
            begin += 0.01;
        }
        double angle = Math.atan2((to.row - from.row) * 2, to.column - from.column);
        int direction = Math.floorMod(Math.round(angle / (Math.PI / 4)), 8);
        put(
                from.towards(to, begin + message.progress() * (1 - 2 * begin)),
                paint.strong(ARROWS.substring(direction, direction + 1)));
    }

    private void put(Place place, String painted) {
        canvas.put((int) Math.round(place.row), (int) Math.round(place.column), painted);
    }

    private void box(Node node) {
        Place middle = place(node.name());
        int row = (int) middle.row - BOX_HEIGHT / 2;
        int column = (int) middle.column - BOX_WIDTH / 2;
        String role = Screen.colour(node, now);
        boolean leader = node.equals(now.leader());
        String edge = (leader ? "═" : "╌").repeat(BOX_WIDTH - 2);
        String side = leader ? "║" : "╎";
        canvas.put(
                row, column, paint.role(role, (leader ? "╔" : "╭") + edge + (leader ? "╗" : "╮")));
        String[] texts = {
            Screen.mark(node, now) + " " + node.name() + "  " + Screen.role(node, now),
            node.term() > 0 ? "  term " + node.term() + "  vote " + node.vote() : ""
        };
        for (int i = 0; i < texts.length; i++) {
            canvas.put(row + 1 + i, column, paint.role(role, side) + " ".repeat(BOX_WIDTH - 2));
            canvas.put(row + 1 + i, column + 2, BOX_WIDTH - 3, paint.role(role, texts[i]));
            canvas.put(row + 1 + i, column + BOX_WIDTH - 1, paint.role(role, side));
        }
        canvas.put(
                row + 3,
                column,
                paint.role(role, (leader ? "╚" : "╰") + edge + (leader ? "╝" : "╯")));
    }
}
