package dev.memdi.command.document;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.command.DataCommand;
import dev.memdi.command.WireReply;
import dev.memdi.command.bloom.BloomCommands;
import dev.memdi.edge.resp.RawRespClient;
import dev.memdi.edge.resp.RespNode;
import dev.memdi.edge.resp.dispatch.RedisServer;
import dev.memdi.testing.SharesClusters;
import dev.memdi.testing.TestProfile;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Random commands get the same RESP2 replies from memdi and Kvrocks, and leave the same data.
 *
 * <p>Kvrocks 2.14 lists the results of some writes in reverse, which the test undoes. It closes the
 * connection on {@code JSON.ARRINDEX} in an empty array, and returns null for {@code
 * JSON.ARRINSERT} out of range, so these arrays are filled first. The texts of errors and the sizes
 * of filters are not compared. {@link DocumentedRepliesTest} has legacy paths, {@code NX} and
 * RESP3.
 */
@Tag("cluster")
@Tag("long")
@Tag("programs")
@SharesClusters
class KvrocksRepliesTest {
  private static final Pattern PLACEHOLDER = Pattern.compile("<(\\w+)>");
  private static final String REVERSED = "JSON.(NUM.*|ARRAPPEND|ARRINSERT|ARRPOP|ARRTRIM)";
  private static final List<String> ON_DOCUMENTS =
      List.of(
          "JSON.GET k <query>",
          "JSON.GET k $.a $.b<segment>",
          "JSON.MGET k none <query>",
          "JSON.TYPE k <query>",
          "JSON.STRLEN k <query>",
          "JSON.OBJKEYS k <query>",
          "JSON.OBJLEN k <query>",
          "JSON.ARRLEN k <query>",
          "JSON.ARRAPPEND k $.* <integer>; JSON.ARRINDEX k $.* <integer>",
          "JSON.SET k $.<name> <value>",
          "JSON.SET k $.* <value>",
          "JSON.SET k $.z <value>",
          "JSON.MSET k $.<name> <value> other $ <value>",
          "JSON.MERGE k $ <object>",
          "JSON.MERGE k $.<name> <object>",
          "JSON.DEL k <path>",
          "JSON.FORGET k <path>",
          "JSON.CLEAR k <path>",
          "JSON.TOGGLE k <path>",
          "JSON.NUMINCRBY k <path> <integer>",
          "JSON.NUMMULTBY k <path> 3",
          "JSON.STRAPPEND k <path> <string>",
          "JSON.ARRAPPEND k <path> <value> <value>",
          "JSON.ARRAPPEND k $.* 5 6 7 8 9; JSON.ARRINSERT k $.* <integer> <value>",
          "JSON.ARRPOP k <path>",
          "JSON.ARRPOP k <path> <integer>",
          "JSON.ARRTRIM k <path> <integer> <integer>");
  private static final List<String> ON_FILTERS =
      List.of(
          "DEL f",
          "TYPE f",
          "BF.RESERVE f 0.000001 <integer>",
          "BF.RESERVE f 0.000001 2 EXPANSION 3",
          "BF.RESERVE f 0.000001 3 NONSCALING",
          "BF.RESERVE f <integer> 5",
          "BF.ADD f <integer>",
          "BF.MADD f <integer> <name>",
          "BF.INSERT f NOCREATE ITEMS <integer>",
          "BF.INSERT f CAPACITY 1 ERROR 0.000001 EXPANSION 1 ITEMS <integer> <name>",
          "BF.EXISTS f <integer>",
          "BF.MEXISTS f <integer> <name>",
          "BF.CARD f",
          "BF.INFO f");

  private final Random random = RandomJson.seeded(TestProfile.firstSeed());
  private final Set<String> succeeded = new HashSet<>();
  private final Map<String, String> differences = new TreeMap<>(); // the shortest of each template

  @Test
  void repliesAndEffectsEqualThoseOfKvrocks(@TempDir Path directory) throws Exception {
    try (RedisServer kvrocks = RedisServer.startKvrocks(directory);
        RespNode node = RespNode.sharedOne();
        RawRespClient theirs = kvrocks.raw();
        RawRespClient ours = node.raw(0)) {
      for (int i = 0; i < Integer.getInteger("test.seeds", TestProfile.size(600, 3000)); i++) {
        compare(ours, theirs, "JSON.SET k $ <object>; " + any(ON_DOCUMENTS) + "; JSON.GET k");
        compare(ours, theirs, any(ON_FILTERS));
      }
    }
    assertThat(differences.values()).as("seed %d", TestProfile.firstSeed()).isEmpty();
    assertThat(DocumentCommands.rows()).map(DataCommand::name).isSubsetOf(succeeded);
    assertThat(BloomCommands.rows()).map(DataCommand::name).isSubsetOf(succeeded);
  }

  private void compare(RawRespClient ours, RawRespClient theirs, String template) {
    List<List<String>> commands =
        Stream.of(template.split("; ")).map(it -> List.of(expand(it).split(" "))).toList();
    List<String> expected = replies(theirs, commands, true);
    List<String> actual = replies(ours, commands, false);
    if (!actual.equals(expected)) {
      String difference =
          "%n%s%n  Kvrocks: %s%n  memdi:   %s".formatted(commands, expected, actual);
      differences.merge(template, difference, (a, b) -> a.length() < b.length() ? a : b);
    } else if (!actual.contains("error")) {
      commands.forEach(command -> succeeded.add(command.getFirst().toLowerCase(Locale.ROOT)));
    }
  }

  private static List<String> replies(
      RawRespClient server, List<List<String>> commands, boolean isKvrocks) {
    try {
      List<String> texts = new ArrayList<>();
      for (WireReply reply : server.pipeline(commands)) {
        String name = commands.get(texts.size()).getFirst();
        texts.add(comparable(isKvrocks && name.matches(REVERSED) ? reversed(reply) : reply));
      }
      return texts;
    } catch (UncheckedIOException e) {
      throw new AssertionError("no reply to " + commands, e);
    }
  }

  private static WireReply reversed(WireReply reply) {
    if (reply.kind() != '"') {
      return new WireReply(reply.kind(), reply.text(), reply.items().reversed());
    }
    PlainJson numbers = PlainJson.parse(reply.text());
    numbers.children = numbers.children.reversed();
    return new WireReply('"', numbers.toString(), List.of());
  }

  private static String comparable(WireReply reply) {
    return switch (reply.kind()) {
      case '-' -> "error";
      case '*' ->
          reply.items().stream()
              .map(KvrocksRepliesTest::comparable)
              .toList()
              .toString()
              .replaceFirst("Size, :\\d+", "Size");
      case '"', '+' -> reply.text();
      default -> reply.toString();
    };
  }

  private String expand(String template) {
    return PLACEHOLDER
        .matcher(template)
        .replaceAll(it -> Matcher.quoteReplacement(generate(it.group(1))));
  }

  private String generate(String kind) {
    return switch (kind) {
      case "name" -> any(List.of("a", "b", "c"));
      case "integer" -> Integer.toString(random.nextInt(-3, 5));
      case "string" -> any(List.of("\"\"", "\"x\"", "\"\\\"],\\n\""));
      case "value" -> value(1);
      case "object" -> object(3);
      case "segment" ->
          expand(
              any(
                  List.of(
                      ".<name>",
                      "['<name>']",
                      ".*",
                      "[*]",
                      "[<integer>]",
                      "[0,2]",
                      "[\"a\",\"c\"]",
                      "[<integer>:<integer>]",
                      "[::2]",
                      "[?(@.a><integer>)]",
                      "[?(@.b==true||@.c==\"x\")]")));
      case "path" -> expand(any(List.of("$.<name>", "$.*", "$.<name><segment>", "$.*<segment>")));
      default ->
          expand(any(List.of("$", "<path>", "<path><segment>", "$..<name>", "$..<name><segment>")));
    };
  }

  private String value(int depth) {
    return switch (random.nextInt(depth > 0 ? 7 : 3)) {
      case 0 -> generate("integer");
      case 1 -> generate("string");
      case 2 -> any(List.of("true", "false", "null", "1.5"));
      case 3, 4 -> object(depth);
      default -> {
        StringJoiner array = new StringJoiner(",", "[", "]");
        for (int i = random.nextInt(5); i > 0; i--) {
          array.add(value(depth - 1));
        }
        yield array.toString();
      }
    };
  }

  private String object(int depth) {
    return "{\"a\":%s,\"b\":%s,\"c\":%s}"
        .formatted(value(depth - 1), value(depth - 1), value(depth - 1));
  }

  private String any(List<String> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
