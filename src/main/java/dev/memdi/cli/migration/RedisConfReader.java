package dev.memdi.cli.migration;

import dev.memdi.access.UserRules;
import dev.memdi.api.Bytes;
import dev.memdi.api.TextFile;
import dev.memdi.api.jdk.IoConsumer;
import dev.memdi.config.RedisConfText;
import dev.memdi.rdb.RdbReader;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Reads a redis.conf, a sentinel.conf or an ACL file as Redis does. Its errors name a line and
 * never quote it, since it may have a password.
 */
final class RedisConfReader {
  private static final int MAX_FILE = 16 << 20;
  private static final int MAX_FILES = 1000;
  private static final int DEEPEST_INCLUDE = 16;

  private final RedisSetup setup;
  private final Path first;
  private final Path home;
  private String password = "";

  private RedisConfReader(RedisSetup setup, Path file) {
    this.setup = setup;
    this.first = file.toAbsolutePath();
    this.home = first.resolveSibling("");
  }

  /**
   * @param aclFile takes the place of the one that the file names
   */
  static RedisSetup read(Path file, Optional<Path> aclFile) throws IOException {
    RedisSetup setup = new RedisSetup();
    RedisConfReader reader = new RedisConfReader(setup, file);
    List<String> lines = reader.lines(file);
    if (RedisConfText.isOwn(String.join("\n", lines))) {
      throw new ImportException(file + " is a file of memdi: nodes read it as it is");
    } else if (lines.stream().allMatch(String::isEmpty)) {
      setup.warnings.add(file + " has no directives");
    }
    setup.hasAllSettings =
        file.toString().endsWith(".conf")
            || !lines.stream().allMatch(line -> line.matches("(?is)(user\\s.*)?"));
    if (setup.hasAllSettings) {
      reader.readConf(file, lines, 0);
    } else {
      reader.readUsers(file, lines);
    }
    String named = setup.settings.getOrDefault("aclfile", "");
    if (aclFile.isPresent()) {
      readAclFile(aclFile.get(), setup);
    } else if (!named.isEmpty()) {
      readAclFile(
          reader.find(named).stream()
              .findFirst()
              .orElseThrow(() ->
                  new ImportException(
                      "%s: there is no aclfile %s: name its copy with --acl-file"
                          .formatted(file, named))),
          setup);
    }
    reader.addDefaultUser(aclFile.isPresent() || !named.isEmpty());
    return setup;
  }

  static void readAclFile(Path file, RedisSetup setup) throws IOException {
    RedisConfReader reader = new RedisConfReader(setup, file);
    reader.readUsers(file, reader.lines(file));
  }

  private void addDefaultUser(boolean hasAclFile) {
    boolean hasOwnLine = setup.users.containsKey(UserRules.DEFAULT);
    if (!password.isEmpty() && hasOwnLine) {
      setup.warnings.add("requirepass is ignored, as in Redis: the user default has its own line");
    } else if (!password.isEmpty() && hasAclFile) {
      setup.warnings.add(
          "Redis may ignore requirepass beside an ACL file, and let all clients in. memdi asks"
              + " for that password");
    }
    if (!hasOwnLine && setup.hasAllSettings) {
      setup.addDefaultUser(password);
    }
  }

  /** Raw lines without spaces around them. Comments are empty. */
  private List<String> lines(Path file) throws IOException {
    if (Files.isDirectory(file)) {
      throw new ImportException(file + " is a directory: name a redis.conf or an ACL file");
    } else if (setup.sources.size() == MAX_FILES) {
      throw new ImportException("more than %d files are included".formatted(MAX_FILES));
    }
    byte[] bytes;
    try (InputStream in = Files.newInputStream(file)) {
      bytes = in.readNBytes(MAX_FILE + 1);
    }
    if (bytes.length > MAX_FILE
        || RdbReader.isRdb(bytes)
        || (bytes.length > 0 && bytes[0] == '*')) {
      throw new ImportException(
          file + " is no redis.conf and no ACL file. To import keys, leave out --settings");
    }
    setup.sources.add(file.toString());
    return RedisSetup.raw(Bytes.utf8(TextFile.decode(bytes, file)))
        .lines()
        .map(String::trim)
        .map(line -> line.startsWith("#") ? "" : line)
        .toList();
  }

  /** An ACL file has no quotes and no escapes: they are part of a password. */
  private void readUsers(Path file, List<String> lines) throws IOException {
    forEachLine(file, lines, line -> addUser(List.of(line.split("[ \t]+", 0))));
  }

  private void readConf(Path file, List<String> lines, int depth) throws IOException {
    forEachLine(file, lines, line -> directive(split(line), depth));
  }

  private static void forEachLine(Path file, List<String> lines, IoConsumer<String> reader)
      throws IOException {
    for (int at = 0; at < lines.size(); at++) {
      try {
        if (!lines.get(at).isEmpty()) {
          reader.accept(lines.get(at));
        }
      } catch (IllegalArgumentException e) {
        boolean isPasted = lines.get(at).contains(RedisSetup.raw(Bytes.utf8("\u00a0")));
        String why = isPasted ? "it has a no-break space: type a plain one" : e.getMessage();
        throw new ImportException("%s, line %d: %s".formatted(file, at + 1, why));
      }
    }
  }

  private void addUser(List<String> words) {
    require(
        words.size() > 1 && words.getFirst().equalsIgnoreCase("user"), "expected: user NAME RULE…");
    require(setup.addUser(words), "an earlier line has the same user: keep one of them");
  }

  private void directive(List<String> words, int depth) throws IOException {
    String name = RedisSetup.currentName(words.getFirst());
    List<String> values = words.subList(1, words.size());
    String value = String.join(" ", values);
    require(
        name.matches("[a-z][a-z0-9.-]*")
            && (!values.isEmpty() || name.matches("save|bind|sentinel"))
            && !(values.size() > 1 && values.getFirst().equals("=")),
        "expected a directive and its value, as in: maxmemory 1gb");
    require(
        values.size() == 1 || !(name.matches("include|aclfile|dir") || SettingsPlan.reads(name)),
        name + " takes one value. Quote a value with spaces, and give a comment its own line");
    switch (name) {
      case "include" -> include(RedisSetup.bytes(value).utf8(), depth);
      case "user" -> addUser(words);
      case "loadmodule" -> setup.modules.add(values.getFirst().replaceFirst(".*/", ""));
      case "rename-command" -> {
        require(values.size() == 2, "expected: rename-command COMMAND NEW-NAME");
        if (!values.getFirst().equalsIgnoreCase(values.getLast())) {
          setup.hiddenCommands.add(values.getFirst().toLowerCase(Locale.ROOT));
        }
      }
      case "sentinel" -> {
        setup.isSentinel = true;
        if (values.size() > 1 && values.getFirst().equalsIgnoreCase("monitor")) {
          setup.sentinelNames.add(RedisSetup.bytes(values.get(1)).utf8());
        } else if (!values.isEmpty()) {
          String option = RedisSetup.currentName(values.getFirst());
          // other values may be secrets
          setup.set(
              "sentinel " + option, option.startsWith("announce-") ? values.getLast() : "yes");
        }
      }
      case "save" -> { // its lines add up, until an empty one
        String before = value.isEmpty() ? "" : setup.settings.getOrDefault(name, "");
        setup.set(name, (before + " " + value).strip());
      }
      case "client-output-buffer-limit" -> { // each class of clients may have its own line
        if (!RedisDefaults.of(name)
            .contains(RedisDefaults.normal(value).replace("replica", "slave"))) {
          setup.set(name, value);
        }
      }
      default -> {
        password = name.equals("requirepass") ? value : password;
        setup.set(name, value);
      }
    }
  }

  private void include(String path, int depth) throws IOException {
    require(depth < DEEPEST_INCLUDE, "the files include each other");
    List<Path> files = find(path);
    if (files.isEmpty()) {
      require(isGlob(path), "there is no file %s: copy it into %s".formatted(path, home));
      setup.warnings.add("include %s matches no file here".formatted(path));
    }
    for (Path file : files) {
      readConf(file, lines(file), depth + 1);
    }
  }

  /**
   * Redis takes a relative path from its working directory, which {@code dir} changes. The files
   * may also be copies from another machine, so the last resort is the end of the path, beside the
   * first file.
   */
  private List<Path> find(String given) throws IOException {
    Path path = Path.of(given);
    List<Path> places = new ArrayList<>();
    places.add(home.resolve(setup.settings.getOrDefault("dir", "")).resolve(path));
    places.add(home.resolve(path));
    places.add(path.toAbsolutePath());
    int kept = isGlob(given) ? 2 : 1; // *.conf alone would match the first file itself
    for (int from = 0; from + kept <= path.getNameCount(); from++) {
      Path copy = home.resolve(path.subpath(from, path.getNameCount()));
      if (!copy.equals(first)) {
        places.add(copy);
      }
    }
    for (Path place : places) {
      List<Path> found = expand(place);
      if (!found.isEmpty()) {
        return found.stream().map(Path::normalize).sorted().toList();
      }
    }
    return List.of();
  }

  private static List<Path> expand(Path pattern) throws IOException {
    Path parent = pattern.getParent();
    if (parent == null || !isGlob(pattern.toString()) || Files.exists(pattern)) {
      return Stream.of(pattern).filter(Files::exists).toList();
    }
    String name = String.valueOf(pattern.getFileName());
    List<Path> found = new ArrayList<>();
    for (Path directory : expand(parent).stream().filter(Files::isDirectory).toList()) {
      try (DirectoryStream<Path> matches = Files.newDirectoryStream(directory, name)) {
        for (Path match : matches) {
          if (name.startsWith(".") || !String.valueOf(match.getFileName()).startsWith(".")) {
            found.add(match);
          }
        }
      }
    }
    return found;
  }

  private static boolean isGlob(String path) {
    return path.matches(".*[*?\\[].*");
  }

  /** Splits a raw line of a redis.conf. A quote may begin within a word, but must end it. */
  static List<String> split(String line) {
    List<String> words = new ArrayList<>();
    int at = 0;
    while (at < line.length()) {
      if (isSpace(line, at)) {
        at++;
        continue;
      }
      StringBuilder word = new StringBuilder();
      while (!isSpace(line, at)) {
        char next = line.charAt(at++);
        if (next == '"' || next == '\'') {
          at = unquote(line, at, next, word);
          require(isSpace(line, at), "a space must follow a closing quote");
        } else {
          word.append(next);
        }
      }
      words.add(word.toString());
    }
    return words;
  }

  private static boolean isSpace(String line, int at) {
    return at == line.length() || line.charAt(at) == ' ' || line.charAt(at) == '\t';
  }

  /** Returns the position after the closing quote. */
  private static int unquote(String line, int from, char quote, StringBuilder word) {
    int at = from;
    while (at < line.length() && line.charAt(at) != quote) {
      String ahead = line.substring(at, Math.min(line.length(), at + 4));
      if (quote == '"' && ahead.matches("\\\\x\\p{XDigit}{2}")) {
        word.append((char) HexFormat.fromHexDigits(ahead, 2, 4));
        at += 4;
      } else if (quote == '"' ? ahead.matches("(?s)\\\\.+") : ahead.startsWith("\\'")) {
        int letter = "nrtba".indexOf(ahead.charAt(1));
        word.append(letter < 0 ? ahead.charAt(1) : "\n\r\t\b\u0007".charAt(letter));
        at += 2;
      } else {
        word.append(line.charAt(at++));
      }
    }
    require(at < line.length(), "a quote is not closed");
    return at + 1;
  }

  private static void require(boolean holds, String otherwise) {
    if (!holds) {
      throw new IllegalArgumentException(otherwise);
    }
  }
}
