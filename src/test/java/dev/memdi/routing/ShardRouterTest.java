package dev.memdi.routing;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.memdi.api.Ack;
import dev.memdi.api.Assurance;
import dev.memdi.api.Bytes;
import dev.memdi.api.Clock;
import dev.memdi.api.ClusterView;
import dev.memdi.api.Consistency;
import dev.memdi.api.Durability;
import dev.memdi.api.Key;
import dev.memdi.api.Keyspace;
import dev.memdi.api.OnMajorityLoss;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Request;
import dev.memdi.api.Result;
import dev.memdi.api.Step;
import dev.memdi.api.WriteBounds.Room;
import dev.memdi.api.codec.ControlForms;
import dev.memdi.api.codec.ControlRequest;
import dev.memdi.api.codec.Freeze;
import dev.memdi.api.codec.FreezeChange;
import dev.memdi.cluster.peer.Peers;
import dev.memdi.command.PlainShard;
import dev.memdi.config.Settings;
import dev.memdi.raft.DirectReads;
import dev.memdi.routing.generation.CreatedRouter;
import dev.memdi.routing.guard.SizeCheck;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;
import org.junit.jupiter.api.Test;

class ShardRouterTest {
  private static final int SHARDS = 8;

  /** Nothing is read past the sessions here. */
  private static final Clock CLOCK =
      new Clock() {
        @Override
        public long nanos() {
          return 0;
        }

        @Override
        public long epochMillis() {
          return 0;
        }
      };

  private final List<TestInbox<ShardSession.Command>> sessions = new ArrayList<>();
  private final ShardRouter router;
  private final ClusterLimits limits =
      new ClusterLimits(() -> this.full, shard -> isFull(shard) ? Room.FULL : Room.FREE);
  private boolean full;

  ShardRouterTest() {
    List<DirectReads> reads = new ArrayList<>();
    for (int shard = 0; shard < SHARDS; shard++) {
      sessions.add(TestInbox.create());
      reads.add(new DirectReads(CLOCK));
    }
    Keyspace keyspace =
        new Keyspace(
            Keyspace.DEFAULT,
            0,
            SHARDS,
            Durability.MEMORY,
            OnMajorityLoss.WAIT,
            Ack.QUORUM,
            Consistency.LINEARIZABLE);
    router =
        new ShardRouter(
            keyspace,
            sessions.stream().map(TestInbox::getRef).toList(),
            reads,
            Long.MAX_VALUE,
            limits,
            Peers.none(),
            Optional.empty());
  }

  @Test
  void aShardIsAskedForLittleMoreThanItsShareOfAPage() {
    assertThat(asked(scan("", 10_000))).hasSize(SHARDS).containsEntry(0, scan("", 1408));
    assertThat(asked(scan("a{b", 1000))).hasSize(SHARDS).containsEntry(7, scan("a{b", 186));
    assertThat(asked(scan("{}a", 20))).hasSize(SHARDS).containsEntry(3, scan("{}a", 20));
  }

  @Test
  void whatHasAWholeTagInItsPrefixIsAskedOfOneShard() {
    int shard = router.shardOf(Key.utf8("tag"));
    assertThat(asked(scan("a{tag}b", 1000)))
        .containsExactlyEntriesOf(new TreeMap<>(Map.of(shard, scan("a{tag}b", 1000))));
    Operation count = new Operation.Count(Bytes.utf8("{tag}"));
    assertThat(asked(count)).hasSize(1).containsEntry(shard, count);
    assertThat(asked(new Operation.Count(Bytes.utf8("{ta")))).hasSize(SHARDS);
  }

  @Test
  void aSortWhosePatternMayLeaveTheShardGoesToACoordinator() {
    for (String name : List.of("SORT", "SORT_RO")) {
      assertThat(asked(PlainShard.operation(name + " {t}k BY {t}w*")).values())
          .singleElement()
          .isNotInstanceOf(Operation.Exec.class);
      assertThat(asked(PlainShard.operation(name + " {t}k BY w*")).values())
          .singleElement()
          .isInstanceOf(Operation.Exec.class);
    }
  }

  @Test
  void aScanAmongOtherReadsIsNotSentToJustOneOfItsShards() {
    Operation.Read get = new Operation.Get(Key.utf8("{t}k"));
    Operation.Read tagged = new Operation.Count(Bytes.utf8("{t}"));
    Operation.Read spread = new Operation.Count(Bytes.EMPTY);
    assertThat(asked(new Operation.ReadEach(List.of(get, tagged)))).hasSize(1);
    assertThat(asked(new Operation.ReadEach(List.of(get, spread)))).isEmpty();
  }

  /** What one shard has done, no other can undo that has no room. */
  @Test
  void whileMemoryIsFullNoWriteIsSpreadOverShards() {
    Operation spread = sets("a", "b");
    assertThat(asked(spread)).hasSize(2);
    full = true;
    assertThat(asked(spread)).isEmpty();
    assertThat(asked(sets("a", "c"))).as("shards that have room").hasSize(2);
    assertThat(asked(sets("{t}a", "{t}b"))).hasSize(1);
    assertThat(asked(new Operation.Count(Bytes.EMPTY))).hasSize(SHARDS);
  }

  @Test
  void aShardThatHasLostItsFreezeIsNoticed() {
    limits.viewChanged(new ClusterView(List.of(ClusterLimitsTest.node(ClusterView.Node.LATEST))));
    List<Outcome> outcomes = new ArrayList<>();
    router.freeze(new FreezeChange(FreezeChange.Kind.FREEZE), Duration.ofSeconds(5), outcomes::add);
    answer(0, new Result.Counted(0));
    assertThat(outcomes).isEmpty();
    answerFrozenExcept(5);
    assertThat(outcomes).singleElement().isInstanceOf(Outcome.Unknown.class);

    var state = router.freezeState();
    answerFrozenExcept(5);
    answerFrozenExcept(5);
    assertThat(state).isCompletedWithValue(Optional.of(Freeze.State.PARTLY_FROZEN));

    var ofLaggingReplica = router.freezeState();
    answerFrozenExcept(5);
    answerFrozenExcept(-1);
    assertThat(ofLaggingReplica).isCompletedWithValue(Optional.of(Freeze.State.FROZEN));
  }

  private void answerFrozenExcept(int open) {
    for (int shard = 0; shard < SHARDS; shard++) {
      answer(shard, new Freeze(shard != open, 0, 0).answer(0));
    }
  }

  @Test
  void optionsReachTheCoordinatorAlthoughTheOutcomeIsConverted() {
    limits.viewChanged(new ClusterView(List.of(ClusterLimitsTest.node(ClusterView.Node.LATEST))));
    List<Operation.Change> deletes =
        IntStream.range(0, 20)
            .<Operation.Change>mapToObj(i -> Operation.Delete.of(Key.utf8("k" + i)))
            .toList();
    Request request =
        new Request(
            new Operation.Batch(List.of(), deletes),
            Ack.QUORUM,
            Consistency.LINEARIZABLE,
            Duration.ofSeconds(1));
    Submission sent =
        new Submission(request, _ -> {})
            .with(Pacing.WAIT)
            .with(Submission.Purpose.RESTORE)
            .abandonedIf(() -> true)
            .with(new Submission.Listener() {});

    new CreatedRouter(router).submit(sent);

    Submission arrived = ((ShardSession.Submit) sessions.getFirst().receiveMessage()).submission();
    assertThat(arrived.operation()).isInstanceOf(Operation.Exec.class);
    assertThat(arrived.with(sent.operation()).onOutcome(sent.whenDone())).isEqualTo(sent);
  }

  private void answer(int shard, Result result) {
    var submit = (ShardSession.Submit) sessions.get(shard).receiveMessage();
    submit.submission().complete(new Outcome.Done(result, new Assurance.Linearizable()));
  }

  @Test
  void blindSetsGoToShardZeroWhereverTheirKeysAre() {
    Key key = Key.utf8("k");
    assertThat(router.shardOf(key)).isNotZero();
    List<Step> sets = List.of(new Step.Make(Operation.Set.of(key, Bytes.EMPTY)));
    var exec = new Operation.Exec(new Operation.Steps(List.of(), sets), false);
    var request = new Request(exec, Ack.QUORUM, Consistency.LINEARIZABLE, Duration.ofSeconds(1));

    router.submit(new Submission(request, _ -> {}).with(new ControlRequest.BlindSets()));

    var submit = (ShardSession.Submit) sessions.getFirst().receiveMessage();
    assertThat(submit.submission().control()).isEqualTo(new ControlRequest.BlindSets());
  }

  @Test
  void noClientCanSendTheScriptOfAFreeze() {
    var change = new FreezeChange(FreezeChange.Kind.FREEZE);
    var freeze = ControlForms.of(new ControlRequest.ChangeFreeze(change));
    for (Operation form : List.of(freeze, freeze.steps())) {
      assertThat(SizeCheck.refuse(form, Settings.from(ConfigFactory.empty()).limits()))
          .contains(new Refusal.Invalid("a script needs words"));
    }
  }

  private boolean isFull(int shard) {
    return Stream.of("a", "c").noneMatch(key -> router.shardOf(Key.utf8(key)) == shard);
  }

  private static Operation sets(String... keys) {
    return new Operation.SetMany(
        Stream.of(keys).map(key -> Operation.Set.of(Key.utf8(key), Bytes.EMPTY)).toList());
  }

  private static Operation scan(String prefix, int limit) {
    return new Operation.Scan(Bytes.utf8(prefix), Optional.empty(), limit);
  }

  /** What each shard is asked when a client asks that. */
  private TreeMap<Integer, Operation> asked(Operation operation) {
    router.submit(
        new Request(operation, Ack.QUORUM, Consistency.LINEARIZABLE, Duration.ofSeconds(5)),
        outcome -> {});
    TreeMap<Integer, Operation> asked = new TreeMap<>();
    for (int shard = 0; shard < SHARDS; shard++) {
      if (sessions.get(shard).hasMessages()) {
        ShardSession.Command command = sessions.get(shard).receiveMessage();
        asked.put(shard, ((ShardSession.Submit) command).submission().operation());
      }
    }
    return asked;
  }
}
