package raft.shell.view;

import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * A table with aligned columns. If it is wider than the terminal, the least important columns are
 * left out, and a last line names them.
 */
public final class Table {
    private record Column(String title, boolean right, int worth, boolean isDetail) {}

    /**
     * @param paint colours the padded text
     */
    private record Cell(String text, UnaryOperator<String> paint) {}

    private final List<Column> columns = new ArrayList<>();
    private final List<List<Cell>> rows = new ArrayList<>();
    private List<Cell> row = new ArrayList<>();

    /**
     * @param worth importance; the least important columns are left out first
     */
    public Table column(String title, boolean right, int worth) {
        columns.add(new Column(title, right, worth, false));
        return this;
    }

    /** Like {@link #column}, but the column is left out if all its cells are "-". */
    public Table detail(String title, boolean right, int worth) {
        columns.add(new Column(title, right, worth, true));
        return this;
    }

    public Table cell(String text, UnaryOperator<String> paint) {
        row.add(new Cell(text, paint));
        if (row.size() == columns.size()) {
            rows.add(row);
            row = new ArrayList<>();
        }
        return this;
    }

    public Table cell(String text) {
        return cell(text, UnaryOperator.identity());
    }

    /** Returns the lines. They exceed {@code width} only if the last remaining column does. */
    public List<String> lines(int width, Paint paint) {
        List<Integer> shown = new ArrayList<>();
        for (int i = 0; i < columns.size(); i++) {
            shown.add(i);
        }
        shown.removeIf(i -> columns.get(i).isDetail && isEmpty(i));
        List<String> left = new ArrayList<>();
        while (shown.size() > 1 && width(shown) > width) {
            int least = shown.getFirst();
            for (int i : shown) {
                if (columns.get(i).worth <= columns.get(least).worth) {
                    least = i;
                }
            }
            left.addFirst(columns.get(least).title);
            shown.remove(Integer.valueOf(least));
        }
        List<String> lines = new ArrayList<>();
        lines.add(
                paint.strong(
                        shown.stream()
                                .map(i -> pad(i, columns.get(i).title))
                                .collect(Collectors.joining("  "))
                                .stripTrailing()));
        for (List<Cell> cells : rows) {
            lines.add(
                    shown.stream()
                            .map(i -> cells.get(i).paint.apply(pad(i, cells.get(i).text)))
                            .collect(Collectors.joining("  "))
                            .stripTrailing());
        }
        if (!left.isEmpty()) {
            String note = "(no room for " + String.join(", ", left) + ")";
            lines.add(paint.dim(note.length() <= width ? note : "(columns hidden)"));
        }
        return lines;
    }

    private boolean isEmpty(int column) {
        return rows.stream().allMatch(cells -> cells.get(column).text.equals("-"));
    }

    private int width(List<Integer> shown) {
        return shown.stream().mapToInt(this::width).sum() + 2 * (shown.size() - 1);
    }

    private int width(int column) {
        int width = columns.get(column).title.length();
        for (List<Cell> cells : rows) {
            width = Math.max(width, cells.get(column).text.length());
        }
        return width;
    }

    private String pad(int column, String text) {
        String gap = " ".repeat(Math.max(0, width(column) - text.length()));
        return columns.get(column).right ? gap + text : text + gap;
    }
}
