package dev.memdi.documents;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.memdi.Main;
import dev.memdi.config.SettingTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** The commands, routes and settings that the prose names in inline code exist. */
class InlineCodeTest {
  /** Commands of Redis that memdi lacks, and words of other programs. */
  private static final Set<String> FOREIGN_WORDS =
      Set.of(
          "ALTER",
          "GOAWAY",
          "MIGRATE",
          "PFDEBUG",
          "PFSELFTEST",
          "REFCOUNT",
          "SKIPINITIALSCAN",
          "GETKEYSINSLOT",
          "REPLICAOF",
          "SCRIPT DEBUG",
          "SHUTDOWN",
          "SIGSTOP",
          "TEMPORARY",
          "UNIMPLEMENTED",
          "XNACK");

  /** System properties, a logger, a file, and the package of the .proto files. */
  private static final Pattern NO_SETTING =
      Pattern.compile("memdi\\.(?:jcache|log|audit|properties|conf|jar|aot|service|v1)(?:\\..*)?");

  private static final Pattern SPAN = Pattern.compile("`([^`]+)`");

  private static final Pattern WORD = Pattern.compile("(?:'[^']*'|[^ '])+");

  /** What begins with "memdi.dev/" is a label in Kubernetes. */
  private static final Pattern SETTING =
      Pattern.compile("(?<![\\w./-])(?:-D)?(?!memdi\\.dev/)(memdi(?:\\.[\\w-]++)++)(?!\\()");

  private static final Pattern ROUTE =
      Pattern.compile("(?:(GET|HEAD|PUT|POST|PATCH|DELETE) )?(/[^ ?]*)(?:\\?(\\S*))?(?: .*)?");

  private static final Pattern CAPITALS =
      Pattern.compile("([A-Z]{3,}(?:_RO)?)(?: ([A-Z][A-Z-]+))?(?: .*)?");

  private record Span(Path page, String code) {}

  private static final List<Span> SPANS = new ArrayList<>();

  @BeforeAll
  static void readPages() throws IOException {
    for (Path page : MarkdownPages.pages()) {
      for (String code : firstGroups(SPAN, String.join("\n", MarkdownPages.prose(page)))) {
        SPANS.add(new Span(page, code.replaceAll("\\s+", " ")));
      }
    }
  }

  private static List<String> firstGroups(Pattern pattern, String text) {
    return pattern.matcher(text).results().map(found -> found.group(1)).toList();
  }

  /** The mistakes show that the check can fail. */
  private static void assertPagesPass(Predicate<String> check, String... mistakes) {
    assertThat(mistakes).noneMatch(check);
    assertThat(SPANS).filteredOn(span -> !check.test(span.code())).isEmpty();
  }

  @Test
  void everyCommandOfMemdiExistsWithItsOptions() {
    CommandSpec memdi = Main.commandLine(_ -> {}).getCommandSpec();
    assertPagesPass(
        code -> !code.matches("(\\./)?memdi .*") || isCommand(memdi, code),
        "memdi health",
        "./memdi keyspace rename carts",
        "memdi help keyspace rename",
        "memdi drain node-3 --later",
        "memdi status --wait");
  }

  /** Not picocli's parser, since prose leaves out required arguments and has placeholders. */
  private static boolean isCommand(CommandSpec memdi, String code) {
    String line = code.replaceFirst("^\\S+( help)?", "").replaceFirst(" [<>|&]+ .*", "");
    Iterator<String> words = WORD.matcher(line).results().map(MatchResult::group).iterator();
    CommandSpec command = memdi;
    while (words.hasNext()) {
      String word = words.next();
      if (word.matches("--?[a-z].*")) {
        OptionSpec option = command.optionsMap().get(word.split("=", 2)[0]);
        if (option == null) {
          return false;
        }
        if (option.arity().min() > 0 && !word.contains("=") && words.hasNext()) {
          words.next();
        }
      } else if (command.subcommands().containsKey(word)) {
        command = command.subcommands().get(word).getCommandSpec();
      } else if (!command.subcommands().isEmpty()) {
        return word.matches("[A-Z]+|…");
      }
    }
    return true;
  }

  @Test
  void everyRouteIsInTheOpenApiDescription() throws IOException {
    JsonNode api = new YAMLMapper().readTree(Path.of("docs", "openapi.yaml").toFile());
    assertPagesPass(
        code -> {
          Matcher route = ROUTE.matcher(code);
          return !route.matches()
              || hasPath(api.get("paths"), route) && hasParameters(api, route.group(3));
        },
        "GET /keyspaces",
        "PUT /cluster/health",
        "/cluster/wealth",
        "POST /kv/{key}/decr",
        "GET /kv?colour=red");
  }

  private static boolean hasPath(JsonNode paths, Matcher route) {
    String method = route.group(1);
    String path = route.group(2);
    boolean isBelowARoute = false;
    for (Map.Entry<String, JsonNode> known : paths.properties()) {
      String template = known.getKey();
      if (method == null) {
        // Such a path may be the start of routes, or have a key with slashes.
        String pattern = template.replace("{key}", ".+").replaceAll("\\{\\w+}", "[^/]+");
        if (path.matches(pattern) || template.startsWith(path.replaceFirst("/?[*…]?$", "/"))) {
          return true;
        }
        isBelowARoute |= path.startsWith(template.replaceFirst("^(/[^/]*).*", "$1/"));
      } else if (path.matches(template.replaceAll("\\{\\w+}", "[^/]+"))
          && known.getValue().has(method.toLowerCase(Locale.ROOT))) {
        return true;
      }
    }
    // Any other path without a method is taken for a file.
    return method == null && !isBelowARoute;
  }

  private static boolean hasParameters(JsonNode api, String query) {
    return query == null
        || api.findParents("in").stream()
            .map(parameter -> parameter.path("name").asText())
            .toList()
            .containsAll(firstGroups(Pattern.compile("(?:^|&)([\\w-]+)"), query));
  }

  @Test
  void everySettingIsInTheReferenceConfiguration() {
    Config reference = ConfigFactory.defaultReference();
    assertPagesPass(
        code ->
            firstGroups(SETTING, code).stream()
                // Only the catalog has most parameters of CONFIG SET.
                .filter(name ->
                    SettingTable.ROWS.stream()
                        .noneMatch(row -> row.isParameter() && row.key().equals(name)))
                // The keyspaces are a list, so their keys have no path.
                .map(name -> name.replaceFirst("^(memdi\\.keyspaces)\\..*", "$1"))
                .allMatch(
                    name -> NO_SETTING.matcher(name).matches() || reference.hasPathOrNull(name)),
        "memdi.raft.leash",
        "memdi.dev",
        "memdi.placment.*",
        "memdi set memdi.engine.reserve 5%");
  }

  /**
   * Options, error codes and columns look like Redis commands. So a word in capitals is a command,
   * or else a word of the code. The page of commands is generated from their table.
   */
  @Test
  void everyRedisCommandExists() throws IOException {
    Set<String> commands =
        new HashSet<>(
            firstGroups(
                Pattern.compile("(?m)^\\| `([A-Z][^`]*)`"),
                Files.readString(Path.of("docs", "redis-commands.md"))));
    Set<String> containers = new HashSet<>();
    commands.stream()
        .filter(name -> name.contains(" "))
        .forEach(name -> containers.add(name.substring(0, name.indexOf(' '))));
    Set<String> words = capitalsInCode();
    commands.forEach(name -> words.addAll(List.of(name.split(" "))));
    assertPagesPass(
        code -> {
          Matcher named = CAPITALS.matcher(code);
          if (!named.matches()) {
            return true;
          }
          String first = named.group(1);
          if (containers.contains(first) && named.group(2) != null) {
            String both = first + " " + named.group(2);
            return commands.contains(both) || FOREIGN_WORDS.contains(both);
          }
          return words.contains(first) || FOREIGN_WORDS.contains(first);
        },
        "HGETT key field",
        "CLIENT TRACK on");
  }

  private static Set<String> capitalsInCode() throws IOException {
    Pattern capitals = Pattern.compile("([A-Z](?<![A-Za-z_].)[A-Z]{2,}+)(?![a-z_])");
    Set<String> words = new HashSet<>();
    for (Path file : MarkdownPages.files(Path.of("src/main/java"), ".java")) {
      for (String line : Files.readAllLines(file)) {
        String code = line.strip();
        if (!code.startsWith("import ") && !code.startsWith("*") && !code.startsWith("/")) {
          words.addAll(firstGroups(capitals, code));
        }
      }
    }
    return words;
  }
}
