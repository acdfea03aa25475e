package dev.memdi.script;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.HashSlot;
import dev.memdi.api.Key;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Result;
import dev.memdi.api.Step;
import dev.memdi.api.WriteBounds;
import dev.memdi.command.Arguments;
import dev.memdi.command.CommandContext;
import dev.memdi.command.CommandException;
import dev.memdi.command.registry.ScriptCommand;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Where the texts of scripts and functions are kept, and for how long. */
class KeyspaceScriptsTest implements UnlimitedKeys {
  private static final int SHARDS = 8;
  private static final String NO_SCRIPT = "NOSCRIPT No matching script. Please use EVAL.";

  private final ScriptedShard data = new ScriptedShard();
  private final List<Step> steps = new ArrayList<>(); // of the last command
  private Step.Script.Allowed allowed = Step.Script.Allowed.ALL;
  private Optional<WriteBounds> bounds = Optional.empty();
  private long now = 1_700_000_000_000L;
  private KeyspaceScripts scripts = new KeyspaceScripts(data.scripts, SHARDS);

  @Override
  public Outcome run(Step step) {
    steps.add(step);
    return data.run(step);
  }

  @Override
  public List<Key> names(Bytes prefix, Optional<Key> after, int limit) {
    return data.names(prefix, after, limit);
  }

  @Override
  public void beforeCommit(Runnable action) {
    action.run();
  }

  @Override
  public void afterCommit(Runnable action) {}

  @Override
  public void countSteps(long count) {
    data.countSteps(count);
  }

  @Override
  public long count(Bytes prefix) {
    return names(prefix, Optional.empty(), Integer.MAX_VALUE).size();
  }

  @Override
  public long epochMicros() {
    return 1;
  }

  @Override
  public void flush(List<Bytes> prefixes) {
    throw new AssertionError("no script of this test flushes");
  }

  @Override
  public long work() {
    return data.work();
  }

  @Override
  public Optional<WriteBounds> bounds() {
    return bounds;
  }

  private String send(String... line) {
    steps.clear();
    List<Bytes> arguments = Stream.of(line).map(ScriptReplies::bytes).toList();
    var context = new CommandContext.InShard(0, now, 1);
    Step.Script step =
        ScriptCommand.of(arguments).orElseThrow().step(arguments, context).with(allowed);
    return switch (scripts.run(step, this)) {
      case Outcome.Refused(Refusal refusal) -> CommandException.line(refusal);
      case Outcome.Done(Result.Replied(ReplyValue.Bulk(Bytes text)), _) -> Arguments.latin1(text);
      case Outcome.Done(Result.Replied(ReplyValue.Simple(String text)), _) -> text;
      case Outcome other -> other.toString();
    };
  }

  /** As at another node, whose caches are empty. */
  private void moveTo(int shards) {
    scripts = new KeyspaceScripts(new ScriptedShard().scripts, shards);
  }

  private static String sha(String text) {
    return LuaScripts.sha(Bytes.utf8(text));
  }

  private static String library(String name, String function, String reply) {
    return "#!lua name=%s\nredis.register_function('%s', function() return '%s' end)"
        .formatted(name, function, reply);
  }

  private static int shardOf(Key key) {
    return HashSlot.shardOf(HashSlot.of(key), SHARDS);
  }

  private void assertOnlyReadsShardOf(String key) {
    assertThat(shardOf(Key.utf8(key))).isPositive();
    assertThat(steps).isNotEmpty().allMatch(step -> step instanceof Step.Inspect);
    assertThat(steps).allMatch(step -> shardOf(step.keys().getFirst()) == shardOf(Key.utf8(key)));
  }

  @Test
  void secondCallInAShardOnlyReadsThatShard() {
    String sha = send("SCRIPT", "LOAD", "return 'x'");
    assertThat(send("FUNCTION", "LOAD", library("l", "f", "y"))).isEqualTo("l");
    for (String key : List.of("a", "b")) {
      assertThat(send("EVALSHA", sha, "1", key)).isEqualTo("x");
      assertThat(send("FCALL", "f", "1", key)).isEqualTo("y");
      moveTo(SHARDS);
      assertThat(send("EVALSHA", sha, "1", key)).isEqualTo("x");
      assertOnlyReadsShardOf(key);
      assertThat(send("FCALL", "F", "1", key)).isEqualTo("y");
      assertOnlyReadsShardOf(key);
    }
  }

  @Test
  void theNumberOfLibrariesFollowsTheLimitOfAMessage() {
    for (int i = 0; i < 256; i++) {
      assertThat(send("FUNCTION", "LOAD", library("l" + i, "f" + i, "y"))).isEqualTo("l" + i);
    }
    String[] oneMore = {"FUNCTION", "LOAD", library("l", "f", "y")};
    assertThat(send(oneMore)).contains("memdi.limits.message", " 256 libraries");
    bounds = Optional.of(new WriteBounds(1 << 20, 64 << 20, 64 << 20, WriteBounds.Room.FREE));
    assertThat(send(oneMore)).isEqualTo("l");
  }

  @Test
  void textOfEvalEndsAWeekAfterItsLastUse() {
    String loaded = send("SCRIPT", "LOAD", "return 'loaded'");
    for (String name : List.of("used", "unused", "loaded")) {
      assertThat(send("EVAL", "return '" + name + "'", "0")).isEqualTo(name);
    }
    for (int round = 0; round < 2; round++) {
      now += Duration.ofDays(4).toMillis();
      assertThat(send("EVALSHA", sha("return 'used'"), "0")).isEqualTo("used");
    }
    assertThat(send("EVAL", "return 'new'", "0")).isEqualTo("new");
    assertThat(send("EVALSHA", sha("return 'unused'"), "0")).isEqualTo(NO_SCRIPT);
    assertThat(send("EVALSHA", sha("return 'used'"), "0")).isEqualTo("used");
    assertThat(send("EVALSHA", loaded, "0")).isEqualTo("loaded");
  }

  @Test
  void readingScriptIsRenewedHourlyUnlessTheCacheIsHalfFull() {
    assertThat(send("EVAL", "return 'x'", "1", "a")).isEqualTo("x");
    now += Duration.ofMinutes(59).toMillis();
    assertThat(send("EVAL", "return 'x'", "1", "a")).isEqualTo("x");
    assertOnlyReadsShardOf("a");

    for (int i = 0; i <= 300; i++) {
      now += 1_000;
      assertThat(send("EVAL", "return 'y' -- " + i, "1", "a")).isEqualTo("y");
      if (i == 70 || i == 300) {
        assertThat(send("EVALSHA", sha("return 'x'"), "1", "a")).isEqualTo("x");
        assertThat(steps).anyMatch(step -> step instanceof Step.Alter);
      }
    }
  }

  @Test
  @Tag("long")
  void shardKeepsABoundedNumberAndSizeOfTexts() {
    for (int count : new int[] {501, 5}) {
      String padding = count == 5 ? " ".repeat(1_000_000) : "";
      List<String> texts =
          IntStream.range(0, count).mapToObj(i -> "return 'x' -- " + i + padding).toList();
      assertThat(send("SCRIPT", "FLUSH")).isEqualTo("OK");
      for (String text : texts) {
        now++;
        assertThat(send("EVAL", text, "0")).isEqualTo("x");
      }
      assertThat(send("EVALSHA", sha(texts.get(0)), "0")).isEqualTo(NO_SCRIPT);
      assertThat(send("EVALSHA", sha(texts.get(1)), "0")).isEqualTo("x");
    }
  }

  @Test
  void readerLoadsOnlyIntoTheBoundedCache() {
    allowed = new Step.Script.Allowed(List.of(Bytes.EMPTY), List.of(), List.of(), "");
    String sha = send("SCRIPT", "LOAD", "return 'x'");
    assertThat(steps).noneMatch(step -> step.keys().contains(ScriptCommand.LOADED));
    assertThat(send("EVALSHA_RO", sha, "1", "a")).isEqualTo("x");
  }

  @Test
  void textsSurviveAnotherNumberOfShardsAndLeaveNoStaleCopy() {
    String sha = send("SCRIPT", "LOAD", "return 'x'");
    assertThat(send("FUNCTION", "LOAD", library("l", "f", "old"))).isEqualTo("l");
    assertThat(send("FCALL", "f", "1", "a")).isEqualTo("old");
    moveTo(1);
    assertThat(send("EVALSHA", sha, "1", "a")).isEqualTo("x");
    assertThat(send("FUNCTION", "LOAD", "REPLACE", library("l", "f", "new"))).isEqualTo("l");
    moveTo(SHARDS);
    assertThat(send("FCALL", "f", "1", "a")).isEqualTo("new");
    assertThat(HashSlot.of(ScriptCommand.LOADED)).isZero();
  }

  @Test
  void restoreTakesOnlyAnIntactDump() {
    assertThat(send("FUNCTION", "LOAD", library("l", "f", "y"))).isEqualTo("l");
    assertThat(send("FUNCTION", "LOAD", library("m", "F", "z")))
        .isEqualTo("ERR Function F already exists");
    String dump = send("FUNCTION", "DUMP");
    assertThat(send("FUNCTION", "RESTORE", dump)).isEqualTo("ERR Library l already exists");
    assertThat(send("FUNCTION", "DELETE", "l")).isEqualTo("OK");
    for (int at = 0; at < dump.length(); at++) {
      String flipped =
          dump.substring(0, at) + (char) (dump.charAt(at) ^ 1) + dump.substring(at + 1);
      for (String damaged : List.of(flipped, dump.substring(0, at))) {
        assertThat(send("FUNCTION", "RESTORE", damaged)).endsWith("checksum are wrong");
      }
    }
    assertThat(send("FCALL", "f", "0")).isEqualTo("ERR Function not found");
    assertThat(send("FUNCTION", "RESTORE", dump)).isEqualTo("OK");
    assertThat(send("FCALL", "f", "0")).isEqualTo("y");
  }

  @Test
  void flushInATransactionNeedsItsCommand() {
    List<Bytes> all = List.of(Bytes.EMPTY);
    var flush = new Step.Script(List.of(Bytes.utf8("FLUSHALL")), List.of(), 0, now, 1);

    Outcome outcome =
        scripts.run(flush.with(new Step.Script.Allowed(all, all, all, "- flushall ")), this);

    assertThat(outcome.toString()).contains("NOPERM");
  }
}
