package dev.memdi;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.documents.ShellPage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/**
 * Every command that the documentation shows is run by a test, or stands in not-run.txt with the
 * reason. Those are read at least: options and files exist.
 */
class DocumentedCommandsTest {
  private static final Path NOT_RUN = Path.of("src/test/resources/dev/memdi/not-run.txt");

  /** By TourIT, RecoveryPageIT, DocumentedExamplesTest and RedisPageExamplesTest. */
  private static final List<Path> RUN =
      List.of(
          Path.of("README.md"),
          docs("tour.md"),
          docs("http.md"),
          docs("access.md"),
          docs("http-cluster.md"),
          docs("grpc.md"),
          docs("redis.md"),
          docs("redis-cluster.md"),
          docs("redis-messages.md"),
          docs("redis-types.md"),
          docs("json.md"),
          docs("search.md"),
          docs("transactions.md"),
          docs("scripts.md"),
          docs("keyspaces.md"),
          docs("leaderless.md"),
          docs("recovery.md"),
          docs("cli.md"));

  private static final Pattern MEMDI =
      Pattern.compile("(?:\\./memdi|dev\\.memdi\\.Main)((?: +(?:'[^']*'|[^\\s|&'>]+))+)");

  private static final Pattern WORD = Pattern.compile("(?:'[^']*'|[^ '])+");

  private static final Pattern FILE =
      Pattern.compile("(?<![\\w/.-])(?:bench|conf|docs|src)/[\\w./-]*\\w");

  private static Path docs(String page) {
    return Path.of("docs", page);
  }

  private static List<Path> pages() throws IOException {
    try (Stream<Path> docs = Files.walk(Path.of("docs"))) {
      return Stream.concat(Stream.of(Path.of("README.md")), docs)
          .filter(file -> file.toString().endsWith(".md"))
          .sorted()
          .toList();
    }
  }

  @Test
  void everyCommandIsRunOrListedWithTheReasonWhyNot() throws Exception {
    Set<String> listed =
        Files.readAllLines(NOT_RUN).stream()
            .filter(line -> !line.startsWith("#"))
            .map(line -> line.substring(0, line.indexOf('#')).strip())
            .collect(Collectors.toSet());
    Set<String> needed = new HashSet<>();
    for (Path page : pages()) {
      List<String> commands =
          RUN.contains(page) ? ShellPage.scripts(page) : ShellPage.commands(page);
      for (String command : commands) {
        Optional<String> reason = listed.stream().filter(command::startsWith).findFirst();
        assertThat(reason)
            .as("%s: %s: let a test run it, or say why not", page, command)
            .isPresent();
        needed.add(reason.get());
      }
    }
    assertThat(listed).as("of no use any more").isEqualTo(needed);
  }

  @Test
  void theOptionsOfEveryCommandExist() throws Exception {
    Map<List<String>, CommandLine> parsers = new HashMap<>(); // they are slow to build
    for (Path page : pages()) {
      for (String command : ShellPage.commands(page)) {
        String line = command.replace("\\\n", " ").replaceAll("\\d?>+\\S+", "");
        for (MatchResult memdi : MEMDI.matcher(line).results().toList()) {
          String[] arguments =
              WORD.matcher(memdi.group(1))
                  .results()
                  .map(word -> word.group().replace("'", ""))
                  .toArray(String[]::new);
          CommandLine parser =
              parsers.computeIfAbsent(choice(arguments), _ -> Main.commandLine(_ -> {}, arguments));
          assertThat(parser.parseArgs(arguments).errors()).as(page + ": " + command).isEmpty();
        }
      }
    }
  }

  /** Returns the words by which {@link Main} chooses the subcommands that it builds. */
  private static List<String> choice(String[] arguments) {
    return Stream.of(arguments).limit(arguments[0].equals("cli") ? 2 : 1).toList();
  }

  @Test
  void everyFileThatIsNamedExists() throws IOException {
    for (Path page : pages()) {
      String text = Files.readString(page);
      assertThat(FILE.matcher(text).results().map(MatchResult::group))
          .as("files named in " + page)
          .allMatch(file -> Files.exists(Path.of(file)));
    }
  }
}
