package dev.memdi.testing;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** Reads slices.txt, which divides the long tests into parts of a few minutes. */
final class Slices {
  private Slices() {}

  /** Returns the full class names of each slice. Slice 1 has the index 0. */
  static List<List<String>> all() {
    List<List<String>> slices = new ArrayList<>();
    for (String line : text().lines().map(String::strip).toList()) {
      if (line.startsWith("[")) {
        slices.add(new ArrayList<>());
      } else if (!line.isEmpty() && !line.startsWith("#")) {
        slices.getLast().add("dev.memdi." + line);
      }
    }
    return slices;
  }

  /** Returns the full class names of one slice. */
  static List<String> numbered(String number) {
    List<List<String>> all = all();
    for (int i = 0; i < all.size(); i++) {
      if (number.equals(Integer.toString(i + 1))) {
        return all.get(i);
      }
    }
    throw new IllegalArgumentException(
        "There is no slice %s. Use -Dslice with 1 to %d.".formatted(number, all.size()));
  }

  private static String text() {
    try (InputStream file = Slices.class.getResourceAsStream("slices.txt")) {
      return new String(file.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
