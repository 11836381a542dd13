package raft.shell;

import org.jline.utils.Colors;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Turns a terminal's screen with its colours into a web page. */
final class TerminalPicture {
    static final int CELL_WIDTH = 10;
    static final int CELL_HEIGHT = 19;
    private static final int MARGIN = 8;
    private static final String INK = "#d8d8d8";
    private static final String PAPER = "#1e1e1e";

    /** The eight basic ANSI colours. Their exact values differ between terminals. */
    private static final List<String> BASIC =
            List.of(
                    "#000000", "#f14c4c", "#4ec96a", "#e5c04b", "#4a9df0", "#d670d6", "#40c4d8",
                    "#e8e8e8");

    private static final Pattern PART = Pattern.compile("\u001b\\[([0-9;]*)m|[^\u001b]");

    private String ink = INK;
    private String paper = PAPER;
    private boolean bold;
    private boolean faint;
    private boolean inverse;

    private TerminalPicture() {}

    static int width(int columns) {
        return columns * CELL_WIDTH + 2 * MARGIN;
    }

    static int height(int rows) {
        return rows * CELL_HEIGHT + 2 * MARGIN;
    }

    /**
     * @param screen lines of text with ANSI colours
     */
    static String html(String screen) {
        TerminalPicture picture = new TerminalPicture();
        StringBuilder html = new StringBuilder();
        html.append("<!doctype html><html data-ready=true><meta charset=utf-8><style>")
                .append("body{margin:" + MARGIN + "px;background:" + PAPER + "}")
                .append("p{margin:0;white-space:pre;height:" + CELL_HEIGHT + "px;")
                .append("font:16.6px/" + CELL_HEIGHT + "px 'DejaVu Sans Mono',monospace}")
                // Each cell has a fixed width, because some symbols come from a wider font.
                .append("i{display:inline-block;font-style:normal;overflow:hidden;")
                .append("vertical-align:top;height:100%;width:" + CELL_WIDTH + "px}</style>");
        for (String line : screen.split("\n", -1)) {
            html.append("<p>");
            Matcher part = PART.matcher(line);
            while (part.find()) {
                if (part.group(1) == null) {
                    html.append(picture.cell(part.group()));
                } else {
                    picture.change(part.group(1));
                }
            }
            html.append("</p>");
        }
        return html.toString();
    }

    private String cell(String character) {
        String front = inverse ? paper : ink;
        String back = inverse ? ink : paper;
        return "<i style='color:"
                + front
                + (back.equals(PAPER) ? "" : ";background:" + back)
                + (bold ? ";font-weight:bold" : "")
                + (faint ? ";opacity:.55" : "")
                + "'>"
                + character.replace("&", "&amp;").replace("<", "&lt;")
                + "</i>";
    }

    private void change(String codes) {
        ArrayDeque<Integer> rest = new ArrayDeque<>();
        Stream.of(codes.split(";", -1))
                .map(code -> code.isEmpty() ? 0 : Integer.parseInt(code))
                .forEach(rest::add);
        while (!rest.isEmpty()) {
            int code = rest.remove();
            switch (code) {
                case 0 -> {
                    ink = INK;
                    paper = PAPER;
                    bold = false;
                    faint = false;
                    inverse = false;
                }
                case 1 -> bold = true;
                case 2 -> faint = true;
                case 7 -> inverse = true;
                case 38 -> ink = colour(rest);
                case 39 -> ink = INK;
                case 48 -> paper = colour(rest);
                case 49 -> paper = PAPER;
                default -> {
                    if (code >= 30 && code <= 37) {
                        ink = BASIC.get(code - 30);
                    } else if (code >= 40 && code <= 47) {
                        paper = BASIC.get(code - 40);
                    } else {
                        throw new IllegalArgumentException("unknown colour " + codes);
                    }
                }
            }
        }
    }

    /** Reads the codes "5;N", which select colour N of the 256-colour palette. */
    private static String colour(ArrayDeque<Integer> codes) {
        int palette = codes.remove();
        if (palette != 5) {
            throw new IllegalArgumentException("not a colour of the palette");
        }
        return String.format(Locale.ROOT, "#%06x", Colors.rgbColor(codes.remove()));
    }
}
