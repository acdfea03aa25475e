package dev.memdi.store;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Result;
import dev.memdi.api.Step;
import dev.memdi.api.WriteBounds;
import dev.memdi.command.CommandException;
import dev.memdi.command.DataCommand;
import dev.memdi.command.registry.DataCommands;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a comparison with Redis can't show: chosen times, waiting, bounds and the layout. */
class StreamsTest {
  private static final WriteBounds LARGE =
      new WriteBounds(16 << 20, 32 << 20, 1 << 30, WriteBounds.Room.FREE);

  private static final String OWNERS = "[302 1-0 302-0 [[bob 1] [zoe 300] [änn 1]]]";

  private final TestShard shard = new TestShard();
  private WriteBounds bounds = WriteBounds.WIDEST; // those of an old log
  private long now = 1000;

  @Test
  void idsRiseWhenTheNextNodesClockIsBehind() {
    assertThat(text("XADD s * f v")).isEqualTo("1000-0");
    now = 900;
    assertThat(text("XADD s * f v")).isEqualTo("1000-1");
    now = 1001;
    assertThat(text("XADD s * f v")).isEqualTo("1001-0");
    run("XADD s 2000-18446744073709551615 f v");
    assertThat(text("XADD s * f v")).isEqualTo("2001-0");
  }

  @Test
  void summariesDoNoWorkForIdleConsumersOrForEachPendingEntry() {
    pileUpConsumers();

    shard.state.budget().limitTo(100); // throws if the commands together do more
    assertThat(text("XPENDING s g")).isEqualTo(OWNERS);
    assertThat(text("XPENDING s g - + 1")).isEqualTo("[[1-0 zoe 0 1]]");
    assertThat(text("XINFO GROUPS s")).contains("consumers 1003 pending 302");
    assertThat(text("XINFO STREAM s")).contains("length 350");
  }

  @Test
  void loggedSummaryOfAnEarlierReleaseStillReadsAllConsumers() {
    pileUpConsumers();
    WriteBounds little = new WriteBounds(1 << 20, 1 << 20, 20_000, WriteBounds.Room.FREE);

    assertThat(loggedSummary(LARGE, 10)).isEqualTo(OWNERS);
    assertThat(loggedSummary(little, 10)).contains("memory");
    assertThat(loggedSummary(little, 11)).isEqualTo(OWNERS);
  }

  /** The numbers of the owners have several lengths, and another order than their names. */
  private void pileUpConsumers() {
    fill(350);
    run("XGROUP CREATE s g 0");
    run("XGROUP CREATE s next 0");
    run("XREADGROUP GROUP next other COUNT 1 STREAMS s >");
    run("XREADGROUP GROUP g zoe COUNT 300 STREAMS s >");
    for (int i = 0; i < 1000; i++) {
      run("XGROUP CREATECONSUMER s g pod-" + i);
    }
    run("XREADGROUP GROUP g änn COUNT 1 STREAMS s >");
    run("XREADGROUP GROUP g bob COUNT 1 STREAMS s >");
  }

  private String loggedSummary(WriteBounds within, int level) {
    Step step = DataCommands.step(words("XPENDING s g"), 0, now, 0, level);
    Operation.Write write = new Operation.Steps(List.of(), List.of(step));
    return text(replyOf(shard.apply(within, write)));
  }

  @Test
  void idsOfEveryLengthSortAsNumbers() {
    List<String> numbers =
        List.of(
            "1",
            "247",
            "248",
            "255",
            "256",
            "65536",
            "9223372036854775808",
            "18446744073709551615");
    List<String> ids =
        numbers.stream().flatMap(ms -> numbers.stream().map(n -> ms + "-" + n)).toList();
    ids.forEach(id -> run("XADD s " + id + " f v"));

    assertThat(items(run("XRANGE s - +")).stream().map(entry -> text(items(entry).getFirst())))
        .isEqualTo(ids);
    assertThat(text("XADD s * f v")).contains("exhausted");
    run("XGROUP CREATE s g 18446744073709551615-9223372036854775808");
    run("XREADGROUP GROUP g ann STREAMS s >");
    assertThat(text("XAUTOCLAIM s g bob 0 - JUSTID")).isEqualTo("[0-0 [" + ids.getLast() + "] []]");
    assertThat(text("XREAD STREAMS s " + ids.getLast())).isEqualTo("nil");
  }

  @Test
  void idleTimesFollowTheCallsAndAreNeverNegative() {
    run("XGROUP CREATE s g $ MKSTREAM");
    run("XREADGROUP GROUP g ann STREAMS s >");
    now = 1100;
    assertThat(text("XINFO CONSUMERS s g"))
        .isEqualTo("[[name ann pending 0 idle 100 inactive -1]]");
    run("XADD s 1 f v");
    run("XREADGROUP GROUP g ann STREAMS s >");
    now = 1150;
    run("XREADGROUP GROUP g ann STREAMS s >");
    now = 1170;
    assertThat(text("XINFO CONSUMERS s g")).isEqualTo("[[name ann pending 1 idle 20 inactive 70]]");

    now = 500;
    assertThat(text("XINFO CONSUMERS s g")).isEqualTo("[[name ann pending 1 idle 0 inactive 0]]");
    assertThat(text("XPENDING s g - + 9")).isEqualTo("[[1-0 ann 0 1]]");

    now = 1199;
    assertThat(text("XAUTOCLAIM s g bob 100 -")).isEqualTo("[0-0 [] []]");
    now = 1200;
    assertThat(text("XAUTOCLAIM s g bob 100 -")).isEqualTo("[0-0 [[1-0 [f v]]] []]");
    assertThat(text("XCLAIM s g ann 1 1")).isEqualTo("[]");
    assertThat(text("XCLAIM s g ann 0 1 IDLE 30 JUSTID")).isEqualTo("[1-0]");
    assertThat(text("XPENDING s g IDLE 30 - + 9")).isEqualTo("[[1-0 ann 30 2]]");
  }

  @Test
  void blockedReadRetriesFromTheIdThatWasLast() {
    run("XADD s 7-1 f v");

    ReplyValue.Blocked blocked = (ReplyValue.Blocked) run("XREAD BLOCK 50 STREAMS s absent $ $");

    assertThat(blocked.timeoutMillis()).isEqualTo(50);
    assertThat(blocked.retry()).isEqualTo(words("XREAD BLOCK 50 STREAMS s absent 7-1 0-0"));
  }

  @Test
  void vainAttemptOfAKnownConsumerHasOnlyTheSilentCause() {
    String read = "XREADGROUP GROUP streams streams BLOCK 0 STREAMS s >";
    run("XGROUP CREATE s streams $ MKSTREAM");
    run(read);
    long from = shard.state.appliedIndex() + 1;

    assertThat(run(read)).isInstanceOf(ReplyValue.Blocked.class);
    assertThat(shard.causes(from)).containsExactly("s [XGROUP_PROGRESS]");
    run("DEL s");
    assertThat(text(read)).startsWith("NOGROUP No such key 's' or consumer group 'streams'");
  }

  @Test
  void approximateTrimmingRemovesWholeBlocksUpToItsLimit() {
    fill(1050);

    assertThat(text("XTRIM s MAXLEN ~ 951")).isEqualTo("0");
    assertThat(text("XTRIM s MAXLEN 1020")).isEqualTo("30");
    assertThat(text("XTRIM s MAXLEN ~ 900")).isEqualTo("70");
    assertThat(text("XTRIM s MINID ~ 900 LIMIT 250")).isEqualTo("200");
    assertThat(text("XTRIM s MINID ~ 550")).isEqualTo("200");
    assertThat(text("XRANGE s - + COUNT 1")).isEqualTo("[[501-0 [f v]]]");
    assertThat(text("XTRIM s MAXLEN ~ 0")).isEqualTo("550");
    assertThat(text("EXISTS s")).isEqualTo("1");
  }

  @Test
  void entriesDoNotRepeatFieldNames() {
    String fields = " temperature 21 humidity 40";
    run("XADD s 1 started yes");
    run("XADD s 2" + fields);
    long before = shard.state.bytes();

    run("XADD s 3" + fields);

    assertThat(shard.state.bytes() - before).isEqualTo(2 + 1 + 3 + 2); // ID, schema, two values
  }

  @Test
  void largeEntriesEndABatchEarlyOnlyInAnOldLog() {
    for (int i = 1; i <= 4; i++) {
      run("XADD s " + i + " f " + "v".repeat(3 << 20));
    }
    run("XGROUP CREATE s g 0");

    assertThat(delivered("XREADGROUP GROUP g ann STREAMS s >")).isEqualTo(3);
    assertThat(delivered("XREADGROUP GROUP g ann STREAMS s >")).isEqualTo(1);
    assertThat(delivered("XREADGROUP GROUP g ann STREAMS s 0")).isEqualTo(3);
    assertThat(text("XAUTOCLAIM s g bob 1 -")).isEqualTo("[4-0 [] []]");

    bounds = LARGE;
    assertThat(delivered("XREADGROUP GROUP g ann STREAMS s 0")).isEqualTo(4);
    assertThat(text("XAUTOCLAIM s g bob 1 -")).isEqualTo("[0-0 [] []]");
  }

  @Test
  @Tag("long")
  void hugeBacklogIsReadAndRemovedInStepsOnlyInAnOldLog() {
    fill(120_000);
    long withoutGroups = shard.state.bytes();
    run("XGROUP CREATE s g 0");
    assertThat(delivered("XREAD STREAMS s 0")).isEqualTo(120_000);
    assertThat(delivered("XREADGROUP GROUP g bob STREAMS s >")).isEqualTo(10_000);
    for (int i = 0; i < 11; i++) {
      assertThat(delivered("XREADGROUP GROUP g ann STREAMS s >")).isEqualTo(10_000);
    }
    assertThat(text(items(run("XAUTOCLAIM s g bob 1 - COUNT 999999")).getFirst()))
        .isEqualTo("50001-0");

    assertThat(text("XGROUP DELCONSUMER s g ann")).isEqualTo("100000");
    assertThat(text("XPENDING s g")).isEqualTo("[20000 1-0 120000-0 [[ann 10000] [bob 10000]]]");
    assertThat(text("XGROUP DELCONSUMER s g ann")).isEqualTo("10000");
    assertThat(text("XPENDING s g")).isEqualTo("[10000 1-0 10000-0 [[bob 10000]]]");

    bounds = LARGE;
    run("XGROUP SETID s g 10000");
    assertThat(delivered("XREADGROUP GROUP g ann STREAMS s >")).isEqualTo(110_000);
    assertThat(text("XAUTOCLAIM s g bob 1 - COUNT 999999")).isEqualTo("[0-0 [] []]");
    assertThat(text("XGROUP DELCONSUMER s g ann")).isEqualTo("110000");
    assertThat(text("XGROUP DESTROY s g")).isEqualTo("1");
    assertThat(shard.state.bytes()).isEqualTo(withoutGroups);
    assertThat(text("XTRIM s MAXLEN ~ 1")).isEqualTo("10000");
    assertThat(text("XTRIM s MAXLEN 1")).isEqualTo("109999");
    assertThat(text("XRANGE s - +")).isEqualTo("[[120000-0 [f v]]]");
  }

  @Test
  void plusReadsTheLastEntryThatIsLeft() {
    assertThat(text("XREAD STREAMS s +")).isEqualTo("nil");
    List.of("XADD s 1 a b", "XADD s 2 c d", "XADD s 3 e f").forEach(this::run);
    assertThat(text("XREAD COUNT 5 STREAMS s +")).isEqualTo("[s [[3-0 [e f]]]]");
    run("XDEL s 3");
    assertThat(text("XREAD BLOCK 0 STREAMS none s + +")).isEqualTo("[s [[2-0 [c d]]]]");
    run("XGROUP CREATE s g 0");
    assertThat(text("XREADGROUP GROUP g c STREAMS s +")).startsWith("ERR The + ID is meaningless");
    run("XDEL s 1 2");
    assertThat(run("XREAD BLOCK 0 STREAMS s +")).isInstanceOf(ReplyValue.Blocked.class);
  }

  @Test
  void approximateTrimmingExceedsNeitherItsLimitNorItsThreshold() {
    long trimmed = 0;
    for (int limit : List.of(1, 30, 99, 100, 101, 250)) {
      for (int keep : List.of(0, 1, 55, 100, 299)) {
        for (String how : List.of("MAXLEN ~ " + keep, "MINID ~ " + (301 - keep))) {
          shard.apply(Operation.Delete.of(Key.utf8("s")));
          fill(300);
          run("XDEL s 7"); // so that the blocks do not begin with the stream
          for (String command : List.of("XTRIM s %s LIMIT %d", "XADD s %s LIMIT %d * f v")) {
            long before = Long.parseLong(text("XLEN s")) + (command.startsWith("XADD") ? 1 : 0);
            run(command.formatted(how, limit));
            long left = Long.parseLong(text("XLEN s"));
            assertThat(left)
                .as(command, how, limit)
                .isBetween(Math.max(before - limit, keep), before);
            trimmed += before - left;
          }
        }
      }
    }
    assertThat(trimmed).isPositive();
  }

  /** Adds the IDs from 1 to a multiple of 50. */
  private void fill(int count) {
    List<Bytes> arguments = words("XADD s * f v");
    DataCommand add = DataCommands.of(arguments);
    for (int first = 1; first <= count; first += 50) {
      List<Step> steps =
          LongStream.range(first, first + 50)
              .<Step>mapToObj(at -> add.step(arguments, 0, at, 0))
              .toList();
      shard.apply(new Operation.Steps(List.of(), steps));
    }
  }

  private int delivered(String read) {
    return items(items(run(read)).get(1)).size();
  }

  private static List<ReplyValue> items(ReplyValue reply) {
    return ((ReplyValue.Aggregate) reply).items();
  }

  private static List<Bytes> words(String line) {
    return Stream.of(line.split(" ")).map(Bytes::utf8).toList();
  }

  private ReplyValue run(String line) {
    return run(words(line));
  }

  /** An error is returned as its line. */
  private ReplyValue run(List<Bytes> arguments) {
    Operation operation = DataCommands.operation(DataCommands.step(arguments, 0, now, 0));
    return replyOf(
        operation instanceof Operation.Write write
            ? shard.apply(bounds, write)
            : WriteTransaction.done(shard.state.read((Operation.Read) operation, 0)));
  }

  private static ReplyValue replyOf(Outcome ofOperation) {
    Outcome outcome = DataCommands.outcome(ofOperation);
    return outcome instanceof Outcome.Refused refused
        ? new ReplyValue.Simple(CommandException.line(refused.refusal()))
        : ((Result.Replied) ((Outcome.Done) outcome).result()).value();
  }

  private String text(String line) {
    return text(run(line));
  }

  private static String text(ReplyValue reply) {
    return switch (reply) {
      case ReplyValue.Bulk(Bytes bytes) -> bytes.utf8();
      case ReplyValue.Simple(String line) -> line;
      case ReplyValue.Int(long value) -> Long.toString(value);
      case ReplyValue.Null _ -> "nil";
      case ReplyValue.Aggregate all ->
          all.items().stream().map(StreamsTest::text).collect(joining(" ", "[", "]"));
      default -> reply.toString();
    };
  }
}
