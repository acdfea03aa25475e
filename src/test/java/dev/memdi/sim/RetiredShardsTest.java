package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.Consistency;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Request;
import dev.memdi.api.Result;
import dev.memdi.api.SetRun;
import dev.memdi.api.Step;
import dev.memdi.api.resharding.ReshardingMessage;
import dev.memdi.command.Popped;
import dev.memdi.command.RandomCalls;
import dev.memdi.command.registry.DataCommands;
import dev.memdi.raft.Replicator;
import dev.memdi.raft.core.Message;
import dev.memdi.raft.core.log.Payload;
import dev.memdi.sim.ReshardingRun.Phase;
import dev.memdi.sim.engine.WithheldMessages;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The shortcuts of requests and the work of leaders, when their shard was split. */
@Tag("long")
class RetiredShardsTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  @AutoClose
  private final ReshardingRun run =
      new ReshardingRun(1, Scenario.threeNodes().ofShards(1).withoutClients());

  @Test
  void popOfADeadNodeReturnsToTheSuccessorOnce() {
    run.call("RPUSH a first second");
    Cluster.Life popper = run.nodeOtherThan(run.leaderOf(0));
    Step.Call pop = Popped.withTicket(RandomCalls.of("LPOP a"), 1 << 8);
    run.result(run.submit(popper, DataCommands.operation(pop)));
    run.reshard(3);
    run.runTo(Phase.RECORDED);
    assertThat(run.call("LLEN a")).isEqualTo(ReplyValue.integer(1));

    popper.machine().kill();
    run.runMillis(15_000);

    assertThat(run.call("LRANGE a 0 -1"))
        .isEqualTo(ReplyValue.array(List.of(ReplyValue.text("first"), ReplyValue.text("second"))));
  }

  @Test
  void refusedRunIsSplitOnlyIfSeveralWritesSpanTheNewShards() {
    retireUnnoticed();
    SetRun spanning = setRun(List.of("a"), List.of("b"));
    List<CompletableFuture<Outcome>> outcomes =
        Stream.of(
                setRun(List.of("{a}1"), List.of("{a}2")), setRun(List.of("{a}3", "{b}3")), spanning)
            .map(this::submitToFirstShard)
            .toList();

    assertThat(outcomes)
        .map(outcome -> run.result(outcome).equals(SetRun.LOCKED))
        .containsExactly(false, false, true);
    assertThat(run.call("EXISTS {a}1 {a}2 {a}3 {b}3")).isEqualTo(ReplyValue.integer(4));
    assertThat(run.call("EXISTS a b")).isEqualTo(ReplyValue.integer(0));
    spanning.split().forEach(write -> run.result(submitToFirstShard(write)));
    assertThat(run.call("EXISTS a b")).isEqualTo(ReplyValue.integer(2));
  }

  /** A follower may answer its own node's requests without the leader. */
  @Test
  void writesAndScriptsAtEachReplicaRunOnceInTheSuccessor() {
    Key counter = Key.utf8("a");
    List<Operation> increments =
        List.of(
            new Operation.Increment(counter, 1),
            TransactionClients.script("return redis.call('INCR', KEYS[1])", List.of(counter), ""));
    Runnable everywhere =
        () ->
            run.cluster.lives().stream()
                .flatMap(life -> increments.stream().map(write -> run.submit(life, write)))
                .toList()
                .forEach(run::result);
    everywhere.run();
    retireUnnoticed();

    everywhere.run();

    assertThat(run.call("GET a")).isEqualTo(ReplyValue.text("12"));
  }

  @Test
  void voterThatMissedTheWholeCopyReportsNoKeyAsAbsent() {
    run.call("SET b 1"); // in the first new shard
    WithheldMessages start = run.withhold(ReshardingMessage.BeginLoading.class);
    run.reshard(3);
    run.await("the copy starts", start::hasAny);
    int shard = run.reshardings.inCatalog().loading().orElseThrow().first();
    Cluster.Life voter = run.nodeOtherThan(run.leaderOf(shard), run.leaderOf(0));
    run.runMillis(300); // the voter commits the first entry of the term
    WithheldMessages entries =
        run.world.withhold((node, _, message) ->
            node.equals(voter.machine())
                && message instanceof Replicator.FromPeer sent
                && startsLoading(sent.message()));
    start.heal();
    run.runTo(Phase.RECORDED);

    Request get =
        new Request(new Operation.Get(Key.utf8("b")), Ack.QUORUM, Consistency.LOCAL, TIMEOUT);
    List<CompletableFuture<Outcome>> reads = new ArrayList<>();
    for (int i = 0; i < 3; i++) { // the first read makes the store publish its table
      reads.add(run.submit(voter, get));
      run.runMillis(100);
    }
    entries.heal();

    assertThat(reads).map(run::result).hasOnlyElementsOfType(Result.Found.class);
  }

  private static boolean startsLoading(Message message) {
    return message instanceof Message.SnapshotChunk
        || (message instanceof Message.Append append
            && append.entries().stream()
                .flatMap(entry ->
                    entry.payload() instanceof Payload.Commands all
                        ? all.bursts().stream()
                        : Stream.empty())
                .anyMatch(burst ->
                    ReshardingRun.messagesIn(burst)
                        .contains(new ReshardingMessage.BeginLoading())));
  }

  private void retireUnnoticed() {
    run.reshard(3);
    run.runTo(Phase.READY);
    run.pauseDrivers();
    run.runTo(Phase.RETIRED);
    run.runMillis(100);
    assertThat(run.cluster.lives()).allMatch(life -> life.routers().byDefault().shards() == 1);
  }

  private CompletableFuture<Outcome> submitToFirstShard(SetRun sets) {
    CompletableFuture<Outcome> outcome = new CompletableFuture<>();
    run.anyNode()
        .routers()
        .byDefault()
        .pinnedAt(0)
        .orElseThrow()
        .submit(0, TransactionClients.request(sets).patiently(), outcome::complete);
    return outcome;
  }

  @SafeVarargs
  private static SetRun setRun(List<String>... writes) {
    SetRun.Builder builder = new SetRun.Builder();
    for (List<String> keys : writes) {
      builder.beginWrite();
      for (String key : keys) {
        builder.add(Bytes.EMPTY, Bytes.utf8(key).array(), 0, key.length(), 0, key.length());
      }
    }
    return builder.build();
  }
}
