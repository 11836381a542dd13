package raft.shell.view;

import java.util.ArrayList;
import java.util.List;

/** Breaks or cuts text so that it fits a terminal. */
public final class TextLines {
    /** Room for text that remains beside any indent. */
    private static final int ROOM_MIN = 10;

    /** Characters of a message that is still shown whole. It may list all faults. */
    private static final int MESSAGE_MAX = 4000;

    /** Characters that remain at each end of a longer message. */
    private static final int END = 300;

    private TextLines() {}

    /** Leaves out the middle of a very long message. Its cause and its remedy are at the ends. */
    public static String abridged(String message) {
        return message.length() <= MESSAGE_MAX
                ? message
                : message.substring(0, END) + " … " + message.substring(message.length() - END);
    }

    /**
     * Breaks a text between words. A word that is too long is broken, too.
     *
     * @param indent prefix of each line; lines after the first get two more spaces
     * @param width maximum length of a line with its indent; values below 20 count as 20
     */
    public static List<String> wrap(String indent, String text, int width) {
        if (text.strip().contains("\n")) {
            return text.strip()
                    .lines()
                    .flatMap(line -> wrap(indent, line, width).stream())
                    .toList();
        }
        int most = Math.max(Math.max(TerminalSize.COLUMNS_MIN, width), indent.length() + ROOM_MIN);
        List<String> lines = new ArrayList<>();
        String before = indent;
        String rest = text.strip();
        while (before.length() + rest.length() > most) {
            int room = most - before.length();
            int at = rest.lastIndexOf(' ', room);
            if (at <= 0) {
                // A list without spaces is broken after a comma.
                at = rest.lastIndexOf(',', room - 1) + 1;
            }
            if (at <= 0) {
                at = room;
            }
            lines.add(before + rest.substring(0, at).stripTrailing());
            rest = rest.substring(at).strip();
            before = indent + "  ";
        }
        if (!rest.isEmpty() || lines.isEmpty()) {
            lines.add(before + rest);
        }
        return List.copyOf(lines);
    }

    /** Breaks each line between words, and keeps its indent. */
    public static List<String> wrapEach(List<String> lines, int width) {
        List<String> wrapped = new ArrayList<>();
        for (String line : lines) {
            String indent = line.substring(0, line.length() - line.stripLeading().length());
            wrapped.addAll(wrap(indent, line, width));
        }
        return wrapped;
    }

    /** Puts a text beside a label. Further lines are aligned with the text. */
    public static List<String> beside(String label, String text, int width) {
        List<String> lines = new ArrayList<>(wrap("", text, width - label.length()));
        lines.replaceAll(" ".repeat(label.length())::concat);
        lines.set(0, label + lines.getFirst().substring(label.length()));
        return lines;
    }

    /** Cuts a line that is too long and adds an ellipsis. */
    public static String fit(String line, int width) {
        int most = Math.max(TerminalSize.COLUMNS_MIN, width);
        return line.length() <= most ? line : line.substring(0, most - 1) + "…";
    }
}
