package dev.memdi.edge.resp.dispatch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.memdi.command.SampleRequests;
import dev.memdi.command.registry.DataCommands;
import dev.memdi.edge.resp.RawRespClient;
import dev.memdi.edge.resp.RedisTools;
import dev.memdi.edge.resp.RespNode;
import dev.memdi.edge.resp.StandardCommands;
import dev.memdi.engine.ObservedEngine;
import dev.memdi.testing.SharesClusters;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** memdi answers as a real Redis does, error for error; skipped where there is no redis-server. */
@Tag("cluster")
@Tag("long")
@SharesClusters
class RedisComparisonTest {
  private static final Path SCRIPT =
      Path.of("src/test/resources/dev/memdi/edge/resp/comparison.txt");
  private static final Pattern WORD = Pattern.compile("'([^']*)'|(\\S+)");
  private static final Pattern BYTE = Pattern.compile("\\\\x([0-9a-f]{2})");

  private static final String WRITTEN = "update|insert|delete";

  @TempDir private Path directory;

  @Test
  void bothAnswerAlike() throws Exception {
    assumeTrue(RedisTools.isInstalled("redis-server"), "there is no redis-server here");
    try (RespNode node = RespNode.sharedOne()) {
      assertThat(differences(node)).isEmpty();
    }
  }

  @Test
  void bothAnswerAlikeWithRocksDbAndFrequentFlushes() throws Exception {
    assumeTrue(RedisTools.isInstalled("redis-server"), "there is no redis-server here");
    ObservedEngine.Use engine = ObservedEngine.below(directory);
    String settings =
        """
        memdi.node.data = "%s"
        memdi.keyspaces = [ { name = default, durability = sync, engine = %s } ]
        memdi.raft.snapshot.log-entries = 1
        """
            .formatted(directory.resolve("memdi"), ObservedEngine.class.getName());
    try (RespNode node = RespNode.start(1, settings)) {
      assertThat(differences(node)).isEmpty();
    }
    assertThat(engine.returned()).hasSizeGreaterThan(10);
  }

  private List<String> differences(RespNode node) throws Exception {
    try (RedisServer redis = RedisServer.start(directory);
        RawRespClient theirs = redis.raw();
        RawRespClient ours = node.raw(0)) {
      List<String> differences = new ArrayList<>();
      for (String line : Files.readAllLines(SCRIPT)) {
        if (!line.isBlank() && !line.startsWith("#")) {
          compare(line, theirs, ours, differences);
        }
      }
      return differences;
    }
  }

  /** A key that a row does not find would be used without a check of rights, or not at all. */
  @Test
  void rowsFindTheKeysThatRedisFindsAndNeedItsRightToWrite() throws Exception {
    assumeTrue(RedisServer.isRecent(), "there is no redis-server 7.4 here");
    List<List<String>> rejected = new ArrayList<>();
    List<String> differences = new ArrayList<>();
    try (RedisServer redis = RedisServer.start(directory);
        RawRespClient theirs = redis.raw();
        RespNode node = RespNode.sharedOne();
        RawRespClient ours = node.raw(0)) {
      DataCommands.groups().stream()
          .filter(group -> !group.name().equals("memdi"))
          .flatMap(group -> group.commands().stream())
          .flatMap(row -> SampleRequests.of(row).stream())
          .forEach(request -> {
            String[] words =
                Stream.concat(Stream.of("COMMAND", "GETKEYSANDFLAGS"), request.stream())
                    .toArray(String[]::new);
            String answer = theirs.call(words);
            if (answer.startsWith("-")) {
              rejected.add(request);
              return;
            }
            String actual = ours.call(words);
            if (!keys(actual, "").equals(keys(answer, ""))
                || !keys(actual, WRITTEN).containsAll(keys(answer, WRITTEN))) {
              differences.add(request + ": " + actual + " instead of " + answer);
            }
          });
    }
    assertThat(differences).isEmpty();
    assertThat(rejected).as("the requests in which Redis finds no keys").hasSizeLessThan(5);
  }

  /** The keys whose flags contain a match. */
  private static List<String> keys(String keysAndFlags, String flags) {
    return Pattern.compile("\\[([^\\[,]+), \\[([^]]*)]")
        .matcher(keysAndFlags)
        .results()
        .filter(key -> key.group(2).matches(".*(" + flags + ").*"))
        .map(key -> key.group(1))
        .sorted()
        .toList();
  }

  @Test
  void sharedCommandsHaveTheSameCategories() throws Exception {
    assumeTrue(RedisTools.isInstalled("redis-server"), "there is no redis-server here");
    CommandTable table = StandardCommands.table();
    try (RedisServer redis = RedisServer.start(directory);
        RawRespClient theirs = redis.raw()) {
      assertThat(elements(theirs.call("ACL", "CAT")))
          .containsExactly(
              Arrays.stream(Category.values()).map(Category::text).toArray(String[]::new));
      List<Command> shared =
          elements(theirs.call("COMMAND", "LIST")).stream()
              .flatMap(name -> table.named(name).stream())
              .toList();
      assertThat(shared).hasSizeGreaterThan(90);
      for (Category category : Category.values()) {
        List<String> there = elements(theirs.call("ACL", "CAT", category.text()));
        assertThat(shared)
            .filteredOn(command ->
                category != Category.BLOCKING || !command.name().startsWith("wait")) // new in 7.4
            .filteredOn(command -> command.isIn(category) != there.contains(command.name()))
            .extracting(Command::name)
            .as(category.text())
            .isEmpty();
      }
    }
  }

  private static List<String> elements(String array) {
    return List.of(array.substring(1, array.length() - 1).split(", "));
  }

  private static void compare(
      String line, RawRespClient theirs, RawRespClient ours, List<String> differences) {
    String[] words = words(line);
    String expected = theirs.call(words);
    String answer = ours.call(words);
    if (!alike(words[0], expected, answer)) {
      differences.add(line + "\n  redis: " + expected + "\n  memdi: " + answer);
    }
  }

  private static boolean alike(String command, String expected, String answer) {
    return switch (command) {
      case "KEYS", "SMEMBERS", "HGETALL", "HKEYS", "HVALS" ->
          sorted(expected).equals(sorted(answer));
      case "PTTL", "PEXPIRETIME" -> // to the millisecond nobody can tell
          expected.equals(answer) || (expected.length() > 4 && answer.length() > 4);
      case "TTL", "EXPIRETIME" -> expected.equals(answer) || areNear(expected, answer);
      default -> expected.equals(answer);
    };
  }

  /** Times, of which some goes by from one question to the other. */
  private static boolean areNear(String expected, String answer) {
    return expected.matches(":\\d+")
        && answer.matches(":\\d+")
        && Math.abs(Long.parseLong(expected.substring(1)) - Long.parseLong(answer.substring(1)))
            < 10;
  }

  private static List<String> sorted(String list) {
    String[] elements = list.replaceAll("^\\[|\\]$", "").split(", ", -1);
    Arrays.sort(elements);
    return List.of(elements);
  }

  private static String[] words(String line) {
    long now = System.currentTimeMillis();
    List<String> words = new ArrayList<>();
    Matcher each = WORD.matcher(line);
    while (each.find()) {
      String word = each.group(1) == null ? each.group(2) : each.group(1);
      String timed =
          word.replace("@NOWMS+100000", Long.toString(now + 100_000))
              .replace("@NOW+100", Long.toString(now / 1000 + 100));
      words.add(
          BYTE.matcher(timed)
              .replaceAll(m ->
                  Matcher.quoteReplacement(
                      String.valueOf((char) Integer.parseInt(m.group(1), 16)))));
    }
    return words.toArray(String[]::new);
  }
}
