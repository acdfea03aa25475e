package dev.memdi.documents;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds and reads the Markdown pages of the repository. */
public final class MarkdownPages {
  /** A relative link, with its file and its heading. */
  static final Pattern LINK = Pattern.compile("\\]\\((?!https?:)([^)#]*)(?:#([^)]*))?\\)");

  private MarkdownPages() {}

  /** The relative links of all pages below a folder that lead to no file. */
  public static List<String> linksToMissingFiles(Path folder) throws IOException {
    List<String> broken = new ArrayList<>();
    for (Path page : files(folder, ".md")) {
      LINK.matcher(String.join("\n", prose(page)))
          .results()
          .map(link -> link.group(1))
          .filter(file -> !Files.exists(page.resolveSibling(file)))
          .forEach(file -> broken.add(folder.relativize(page) + ": " + file));
    }
    return broken;
  }

  static List<Path> files(Path below, String ending) throws IOException {
    try (Stream<Path> all = Files.walk(below)) {
      return all.filter(file -> file.toString().endsWith(ending)).sorted().toList();
    }
  }

  static List<Path> pages() throws IOException {
    List<Path> pages = new ArrayList<>(files(Path.of("docs"), ".md"));
    pages.addAll(files(Path.of("bench"), ".md"));
    for (String name : List.of("README.md", "ARCHITECTURE.md", "CONTRIBUTING.md", "CHANGELOG.md")) {
      pages.add(Path.of(name));
    }
    return pages;
  }

  /** Without blocks of code, whose lines are empty then. */
  static List<String> prose(Path page) throws IOException {
    List<String> prose = new ArrayList<>();
    boolean code = false;
    for (String line : Files.readAllLines(page)) {
      boolean fence = line.strip().startsWith("```");
      prose.add(code || fence ? "" : line);
      code ^= fence;
    }
    return prose;
  }
}
