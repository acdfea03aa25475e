package dev.memdi.edge.resp.dispatch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.memdi.access.UserRules;
import dev.memdi.command.ComparisonScript;
import dev.memdi.command.SampleRequests;
import dev.memdi.command.registry.DataCommands;
import dev.memdi.edge.resp.RawRespClient;
import dev.memdi.edge.resp.RedisTools;
import dev.memdi.edge.resp.RespNode;
import dev.memdi.edge.resp.StandardCommands;
import dev.memdi.engine.ObservedEngine;
import dev.memdi.testing.SharesClusters;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** memdi answers as a real Redis does, error for error; skipped where there is no redis-server. */
@Tag("cluster")
@Tag("long")
@Tag("programs")
@SharesClusters
class RedisComparisonTest {
  private static final String WRITTEN = "update|insert|delete";

  @TempDir private Path directory;

  @Test
  void repliesAreAsRecordedWithRocksDbAndFrequentFlushes() throws Exception {
    ObservedEngine.Use engine = ObservedEngine.below(directory);
    String settings =
        """
        memdi.node.data = "%s"
        memdi.keyspaces = [ { name = default, durability = sync, engine = %s } ]
        memdi.raft.snapshot.log-entries = 1
        """
            .formatted(directory.resolve("memdi"), ObservedEngine.class.getName());
    try (RespNode node = RespNode.start(1, settings)) {
      ComparisonScript.play(() -> node.raw(0)).assertIsAsRecorded();
    }
    assertThat(engine.returned()).hasSizeGreaterThan(10);
  }

  /** A key that a row does not find would be used without a check of permissions, or not at all. */
  @Test
  void rowsFindTheKeysThatRedisFindsAndNeedItsPermissionToWrite() throws Exception {
    assumeTrue(RedisServer.isRecent(), "there is no redis-server 7.4 here");
    List<List<String>> rejected = new ArrayList<>();
    List<String> differences = new ArrayList<>();
    try (RedisServer redis = RedisServer.start(directory);
        RedisServer redis8 = RedisServer.start8(directory);
        RawRespClient theirs = redis.raw();
        RawRespClient theirs8 = redis8.raw();
        RespNode node = RespNode.sharedOne();
        RawRespClient ours = node.raw(0)) {
      SampleRequests.groups().stream()
          .filter(group -> !group.name().equals("memdi"))
          .flatMap(group -> group.commands().stream())
          .filter(row -> !row.name().matches("(json|bf)\\..*")) // these servers have no modules
          .flatMap(row -> SampleRequests.of(row).stream())
          .forEach(request -> {
            String[] arguments =
                Stream.concat(Stream.of("COMMAND", "GETKEYSANDFLAGS"), request.stream())
                    .toArray(String[]::new);
            boolean isNew =
                SampleRequests.needsRedis8(DataCommands.of(SampleRequests.bytes(request)));
            String answer = (isNew ? theirs8 : theirs).call(arguments);
            if (answer.startsWith("-")) {
              rejected.add(request);
              return;
            }
            String actual = ours.call(arguments);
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
    Set<Category> withoutModules = EnumSet.range(Category.KEYSPACE, Category.SCRIPTING);
    boolean isRecent = RedisServer.isRecent();
    try (RedisServer redis = RedisServer.start(directory);
        RawRespClient theirs = redis.raw()) {
      assertThat(elements(theirs.call("ACL", "CAT")))
          .containsExactly(withoutModules.stream().map(Category::text).toArray(String[]::new));
      List<Command> shared =
          elements(theirs.call("COMMAND", "LIST")).stream()
              .flatMap(name -> table.named(name).stream())
              .toList();
      assertThat(shared).hasSizeGreaterThan(90);
      for (Category category : withoutModules) {
        List<String> there = elements(theirs.call("ACL", "CAT", category.text()));
        assertThat(shared)
            .filteredOn(
                command -> // Redis 7.0 does not count them as blocking
                isRecent || category != Category.BLOCKING || !command.name().startsWith("wait"))
            .filteredOn(command -> command.isIn(category) != there.contains(command.name()))
            .extracting(Command::name)
            .as(category.text())
            .isEmpty();
      }
    }
  }

  @Test
  void rulesMayNameEveryCommandAndCategoryOfRedis8() throws Exception {
    try (RedisServer redis = RedisServer.start8(directory);
        RawRespClient theirs = redis.raw()) {
      List<String> names = new ArrayList<>(elements(theirs.call("COMMAND", "LIST")));
      elements(theirs.call("ACL", "CAT")).forEach(category -> names.add("@" + category));
      assertThat(names)
          .hasSizeGreaterThan(400)
          .map(name -> name.toLowerCase(Locale.ROOT))
          .filteredOn(name -> !UserRules.isCommand(name, StandardCommands.table().ruled()))
          .isEmpty();
    }
  }

  private static List<String> elements(String array) {
    return List.of(array.substring(1, array.length() - 1).split(", "));
  }
}
