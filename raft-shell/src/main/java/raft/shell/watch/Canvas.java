package raft.shell.watch;

import org.jline.utils.AttributedString;
import org.jline.utils.AttributedStringBuilder;
import org.jline.utils.AttributedStyle;

import raft.checker.history.Value;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.UnaryOperator;

/** A grid of coloured characters. What does not fit is cut off. */
final class Canvas {
    private static final char BRAILLE = '\u2800';

    /** Bit of each dot in a braille character, by row and column. */
    private static final int[][] DOTS = {{0x01, 0x08}, {0x02, 0x10}, {0x04, 0x20}, {0x40, 0x80}};

    private final int width;
    private final int height;
    private final char[][] text;
    private final AttributedStyle[][] styles;

    Canvas(int width, int height) {
        this.width = width;
        this.height = height;
        text = new char[height][width];
        styles = new AttributedStyle[height][width];
        for (int row = 0; row < height; row++) {
            Arrays.fill(text[row], ' ');
            Arrays.fill(styles[row], AttributedStyle.DEFAULT);
        }
    }

    /** Writes a text, which may contain colours, up to the right edge. */
    void put(int row, int column, String painted) {
        put(row, column, width - column, painted);
    }

    /**
     * Writes a text and ends it with "…" if it is too long.
     *
     * @param room number of columns for the text
     */
    void put(int row, int column, int room, String painted) {
        AttributedString words = AttributedString.fromAnsi(painted);
        int most = Math.min(room, width - column);
        for (int i = 0; i < Math.min(words.length(), most); i++) {
            boolean more = i == most - 1 && words.length() > most;
            set(row, column + i, more ? '…' : words.charAt(i), words.styleAt(i));
        }
    }

    private void set(int row, int column, char character, AttributedStyle style) {
        if (row >= 0 && row < height && column >= 0 && column < width) {
            text[row][column] = Value.isControl(character) ? '?' : character;
            styles[row][column] = style;
        }
    }

    /**
     * Draws a line between the middles of two cells. A cell has 2 × 4 dots.
     *
     * @param every draws only every n-th dot; 1 draws a solid line
     */
    void line(int row, int column, int toRow, int toColumn, int every, UnaryOperator<String> ink) {
        AttributedStyle style = AttributedString.fromAnsi(ink.apply("x")).styleAt(0);
        int dots = Math.max(Math.abs(toRow - row) * 4, Math.abs(toColumn - column) * 2);
        for (int i = 0; i <= dots; i += every) {
            double part = (double) i / Math.max(1, dots);
            int x = (int) Math.round(column * 2 + 1 + part * (toColumn - column) * 2);
            int y = (int) Math.round(row * 4 + 2 + part * (toRow - row) * 4);
            if (x < 0 || y < 0 || x / 2 >= width || y / 4 >= height) {
                continue;
            }
            char there = text[y / 4][x / 2];
            int before = there >= BRAILLE && there < BRAILLE + 256 ? there - BRAILLE : 0;
            set(y / 4, x / 2, (char) (BRAILLE + (before | DOTS[y % 4][x % 2])), style);
        }
    }

    List<AttributedString> lines() {
        List<AttributedString> lines = new ArrayList<>();
        for (int row = 0; row < height; row++) {
            AttributedStringBuilder line = new AttributedStringBuilder(width);
            for (int column = 0; column < width; column++) {
                line.style(styles[row][column]).append(text[row][column]);
            }
            lines.add(line.toAttributedString());
        }
        return lines;
    }
}
