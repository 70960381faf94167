package dev.balsa.node.cli.remote;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** A text table with a header row. If it is too wide, the least important columns are dropped. */
final class TextTable {
    private static final String GAP = "  ";

    /** @param spare 0 if the column is always shown; otherwise columns with higher values are dropped first */
    record Column(String name, boolean number, int spare) {}

    private final List<Column> columns;
    private final List<String[]> rows = new ArrayList<>();

    TextTable(Column... columns) {
        this.columns = List.of(columns);
    }

    static Column text(String name, int spare) {
        return new Column(name, false, spare);
    }

    static Column number(String name, int spare) {
        return new Column(name, true, spare);
    }

    /** @param cells one for each column */
    TextTable row(String... cells) {
        rows.add(cells);
        return this;
    }

    /** Renders the table, with a line feed after each line. */
    String in(int width) {
        List<Integer> shown =
                new ArrayList<>(IntStream.range(0, columns.size()).boxed().toList());
        while (width(shown) > width) {
            int least = -1;
            for (int i : shown) {
                least = columns.get(i).spare()
                                > (least < 0 ? 0 : columns.get(least).spare())
                        ? i
                        : least;
            }
            if (least < 0) {
                break;
            }
            Integer left = least;
            shown.removeIf(left::equals);
        }
        StringBuilder text = new StringBuilder();
        line(text, shown, columns.stream().map(Column::name).toArray(String[]::new));
        rows.forEach(row -> line(text, shown, row));
        return text.toString();
    }

    private int width(List<Integer> shown) {
        return shown.stream().mapToInt(i -> width(i) + GAP.length()).sum() - GAP.length();
    }

    private int width(int column) {
        return rows.stream()
                .mapToInt(row -> row[column].length())
                .reduce(columns.get(column).name().length(), Math::max);
    }

    private void line(StringBuilder text, List<Integer> shown, String[] cells) {
        StringBuilder line = new StringBuilder();
        for (int i : shown) {
            String blanks = " ".repeat(width(i) - cells[i].length());
            line.append(columns.get(i).number() ? blanks + cells[i] : cells[i] + blanks)
                    .append(GAP);
        }
        text.append(line.toString().stripTrailing()).append('\n');
    }
}
