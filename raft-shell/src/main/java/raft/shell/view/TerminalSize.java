package raft.shell.view;

import org.jline.terminal.Size;

/**
 * Decides for which size the lab lays out its output. A terminal without a size reports 0, as those
 * of {@code docker run -t} and {@code script} do in CI.
 */
public final class TerminalSize {
    /** The width if there is no terminal, or if it has no size. */
    public static final int USUAL_COLUMNS = 80;

    /** A narrower terminal gets lines of this width, and breaks them itself. */
    static final int COLUMNS_MIN = 20;

    private static final int TABLE_COLUMNS_MIN = 40;
    private static final int USUAL_ROWS = 24;

    /** The script {@code ./raft} sets this property if standard output is a terminal. */
    private static final String PROPERTY = "raft.terminal.columns";

    private TerminalSize() {}

    /** Returns the width of the lines for a terminal that reports this width. */
    public static int columns(int reported) {
        return reported <= 0 ? USUAL_COLUMNS : Math.max(COLUMNS_MIN, reported);
    }

    /** Returns the width of the lines for standard output. */
    public static int columns() {
        return columns(Integer.getInteger(PROPERTY, 0));
    }

    /** Returns the height of a terminal that reports this height. */
    public static int rows(int reported) {
        return reported <= 0 ? USUAL_ROWS : reported;
    }

    /** Returns the size of a full screen. Its lines must be cut, however narrow it is. */
    public static Size ofScreen(Size reported) {
        int columns = reported.getColumns() <= 0 ? USUAL_COLUMNS : reported.getColumns();
        return Size.of(columns, rows(reported.getRows()));
    }

    /** Returns whether standard output is a terminal, with or without a size. */
    public static boolean isOfTerminal() {
        return System.getProperty(PROPERTY) != null;
    }

    /** Returns the width of a history's tables. The variable COLUMNS sets it, also in a pipe. */
    public static int tableColumns(int ofLines) {
        String wanted = System.getenv("COLUMNS");
        boolean isWanted = wanted != null && wanted.matches("\\d{2,4}");
        return Math.max(TABLE_COLUMNS_MIN, isWanted ? Integer.parseInt(wanted) : ofLines);
    }
}
