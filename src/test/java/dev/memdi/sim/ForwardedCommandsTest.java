package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.Consistency;
import dev.memdi.api.Context;
import dev.memdi.api.Database;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.ReplyValue;
import dev.memdi.command.CommandException;
import dev.memdi.command.DataCommand;
import dev.memdi.command.RandomCalls;
import dev.memdi.command.SampleRequests;
import dev.memdi.command.StepAnswers;
import dev.memdi.command.StepPlan;
import dev.memdi.command.registry.DataCommands;
import dev.memdi.routing.Router;
import dev.memdi.routing.command.CommandBatch;
import dev.memdi.routing.command.EdgeContext;
import dev.memdi.routing.command.PipelineOrder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Each command on keys replies the same if it was planned for one shard, and runs in several. */
@Tag("long")
class ForwardedCommandsTest {
  private static final Map<String, String> FILLS =
      Map.of(
          "list", "RPUSH %s 1 2",
          "hash", "HSET %s 1 2",
          "set", "SADD %s 1 2",
          "sorted-set", "ZADD %s 1 1 2 2",
          "geo", "ZADD %s 1 1 2 2",
          "stream", "XADD %s 1 1 2",
          "json", "JSON.SET %s $ {\"1\":[1,2]}",
          "bf", "BF.ADD %s 1",
          "hyperloglog", "PFADD %s 1");
  private static final CommandBatch.Options OPTIONS =
      new CommandBatch.Options(
          Ack.QUORUM, Consistency.LINEARIZABLE, _ -> false, Duration.ofSeconds(5));

  @AutoClose
  private final ReshardingRun run =
      new ReshardingRun(1, Scenario.threeNodes().ofShards(1).withoutClients());

  private final Router oneShard = run.anyNode().routers().byDefault().pinned();

  @Test
  void aloneAndInPipelines() {
    Map<String, List<ReplyValue>> before = runAllCommands();
    run.reshard(8);
    run.runTo(ReshardingRun.Phase.RECORDED);

    Map<String, List<ReplyValue>> after = runAllCommands();

    assertThat(before).hasSizeGreaterThan(500);
    assertThat(before.keySet().stream().filter(line -> !before.get(line).equals(after.get(line))))
        .map(line -> "%s: %s, then %s".formatted(line, before.get(line), after.get(line)))
        .isEmpty();
  }

  private Map<String, List<ReplyValue>> runAllCommands() {
    Map<String, List<ReplyValue>> replies = new LinkedHashMap<>();
    for (DataCommands.Group group : SampleRequests.groups()) {
      String fill = FILLS.getOrDefault(group.name(), "SET %s 1");
      for (DataCommand row : group.commands()) {
        for (List<String> request : SampleRequests.of(row)) {
          String line = String.join(" ", request).replace("{sample}", "key");
          List<List<String>> pipelines =
              row.action() instanceof DataCommand.AsksLeader // the edge sends these alone
                  ? List.of(List.of(line))
                  : List.of(
                      List.of(line),
                      List.of("GET a", line, "GET b"),
                      List.of("DEL a", line, "DEL b"));
          for (List<String> pipeline : pipelines) {
            replies.computeIfAbsent(
                pipeline.toString(), _ -> runOnFilledKeys(pipeline, line, fill));
          }
        }
      }
    }
    return replies;
  }

  private List<ReplyValue> runOnFilledKeys(List<String> pipeline, String line, String fill) {
    List<Key> keys = RandomCalls.of(line).keys();
    List<ReplyValue> replies = new ArrayList<>();
    replies.addAll(execute(keys.stream().map(fill::formatted).toList()));
    replies.addAll(execute(pipeline));
    run.runMillis(5); // some samples set a TTL of a millisecond
    if (line.startsWith("move ")) {
      run.call(Operation.Delete.of(Database.key(1, keys.getFirst().bytes())));
    }
    replies.addAll(
        execute(keys.stream().flatMap(key -> Stream.of("TYPE " + key, "DEL " + key)).toList()));
    return replies;
  }

  private List<ReplyValue> execute(List<String> pipeline) {
    CommandBatch batch = new PipelineOrder().batch(oneShard, OPTIONS);
    List<StepPlan> plans = pipeline.stream().map(this::plan).toList();
    plans.forEach(plan -> batch.add(plan.steps()));
    AtomicBoolean done = new AtomicBoolean();
    batch.submit(() -> done.set(true));
    run.await("the replies to " + pipeline, done::get);
    return IntStream.range(0, plans.size())
        .mapToObj(i -> reply(plans.get(i), batch.answers(i)))
        .toList();
  }

  private StepPlan plan(String line) {
    record Context(Router router, int database, long epochMillis, long seed)
        implements EdgeContext {

      @Override
      public void requireCapacity() {}
    }
    List<Bytes> words = SampleRequests.bytes(List.of(line.split(" ")));
    return new Context(oneShard, 0, 1_700_000_000_000L, 1).plan(DataCommands.of(words), words);
  }

  private static ReplyValue reply(StepPlan plan, StepAnswers answers) {
    try {
      ReplyValue reply = plan.reply().apply(answers);
      return reply instanceof ReplyValue.Blocked blocked ? blocked.otherwise() : reply;
    } catch (CommandException e) {
      return new ReplyValue.Failure(e.line());
    }
  }
}
