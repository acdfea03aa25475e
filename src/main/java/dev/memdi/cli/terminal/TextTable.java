package dev.memdi.cli.terminal;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** Rows of text for a terminal, in columns that are as wide as their widest cell. */
public final class TextTable {
  private static final String NOTHING = "-";
  private static final String GAP = "  ";

  private final List<List<String>> rows = new ArrayList<>();

  public TextTable(String... titles) {
    rows.add(List.of(titles));
  }

  /** Adds a row with a cell for each column. An empty text or optional is shown as a dash. */
  public void add(Object... cells) {
    if (cells.length != rows.getFirst().size()) {
      throw new IllegalArgumentException(Arrays.toString(cells));
    }
    rows.add(Arrays.stream(cells).map(TextTable::text).toList());
  }

  /** Control characters could change the terminal. */
  private static String text(Object cell) {
    if (cell instanceof Optional<?> optional) {
      return optional.map(TextTable::text).orElse(NOTHING);
    }
    String text = TerminalText.masked(cell.toString());
    return text.isEmpty() ? NOTHING : text;
  }

  public void print(PrintWriter out) {
    int[] widths = new int[rows.getFirst().size()];
    for (List<String> row : rows) {
      for (int i = 0; i < widths.length; i++) {
        widths[i] = Math.max(widths[i], row.get(i).length());
      }
    }
    for (List<String> row : rows) {
      StringBuilder line = new StringBuilder();
      for (int i = 0; i < widths.length; i++) {
        line.append(row.get(i)).repeat(" ", widths[i] - row.get(i).length()).append(GAP);
      }
      out.println(line.toString().stripTrailing());
    }
  }
}
