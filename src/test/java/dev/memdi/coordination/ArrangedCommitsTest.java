package dev.memdi.coordination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.api.Assurance;
import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Result;
import dev.memdi.api.Step;
import dev.memdi.command.ScriptKeys;
import dev.memdi.raft.environment.CoordinatorEvent;
import dev.memdi.routing.ShardCopy;
import dev.memdi.sim.CommitBugs;
import dev.memdi.sim.TransactionClients;
import dev.memdi.sim.invariant.Invariant;
import dev.memdi.sim.invariant.LockedKeysStay;
import dev.memdi.store.PublishedTable;
import dev.memdi.store.StoreRules;
import dev.memdi.store.transaction.BatchId;
import dev.memdi.store.transaction.CommitMessage;
import dev.memdi.store.transaction.ShardEffects;
import dev.memdi.store.transaction.TransactionCodec;
import dev.memdi.table.StoredValue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Schedules of coordinators that the random ones of the {@link CommitModel} seldom have. */
class ArrangedCommitsTest {
  private static final CoordinatorLimits LIMITS =
      new CoordinatorLimits(1 << 20, Duration.ofSeconds(3));
  private static final Key A = keyIn("a", 0);
  private static final Key B = keyIn("b", 1);

  private record Sent(int shard, Operation operation, Consumer<Outcome> reply) {
    boolean is(Class<? extends CommitMessage> kind) {
      return operation instanceof Operation.Coordination(Bytes message)
          && kind.isInstance(TransactionCodec.readMessage(message));
    }
  }

  private List<PerfectShard> shards = shards(StoreRules.SOUND);
  private final Map<Integer, Stepped> leaders = new HashMap<>();
  private long sessions = 100;

  @Test
  void aDeposedCoordinatorTellsNoRevisionThatAShardHasForgotten() {
    Stepped deposed = new Stepped(0);
    deposed.add(1, sets(A, B));
    deposed.runUntil(sent -> sent.is(CommitMessage.Release.class) && hasEffects(sent));

    Stepped next = new Stepped(0);
    next.add(1, sets(A, B));
    next.run();
    next.add(2, sets(A, B));
    next.run();
    deposed.run();

    assertThat(deposed.answers).containsExactly(next.answers.getFirst());
  }

  @ParameterizedTest(name = "home {0}")
  @ValueSource(ints = {0, 1})
  void theLockOfADeposedCoordinatorThatBeganLastIsDropped(int home) {
    new Stepped(0).run();
    Stepped deposed = new Stepped(home);
    Stepped leader = new Stepped(home);
    leader.run();

    Key key = keyIn("k", home);
    deposed.add(1, sets(key));
    deposed.runUntil(sent -> sent.is(CommitMessage.Commit.class));
    write(home, Operation.Set.of(key, Bytes.EMPTY)); // so the next attempt locks first
    deposed.runUntil(_ -> isLocked(home));
    deposed.coordinator.stop();
    assertThat(isLocked(home)).isTrue();

    leader.checkLockTwice();
    assertThat(isLocked(home)).isFalse();
  }

  @Test
  void aLockThatAnAcceptedLossBringsBackIsDropped() {
    Stepped first = new Stepped(0);
    first.add(1, sets(A, B));
    first.run();
    shards.get(1).loseTail(1);
    assertThat(isLocked(1)).isTrue();

    new Stepped(1).checkLockTwice();
    assertThat(isLocked(1)).isFalse();
  }

  @Test
  void aRejectedCommitThatArrivesAgainChangesNothing() {
    repeatRejectedCommit();
  }

  @Test
  void aRejectedCommitThatSucceedsLaterIsNoticed() {
    shards = shards(CommitBugs.all().get("a rejected commit succeeds when it arrives again"));

    assertThatThrownBy(this::repeatRejectedCommit).hasMessageContaining("under the lock");
  }

  /** Its check of an absent key holds again, while the next attempt has locked that key. */
  private void repeatRejectedCommit() {
    Stepped home = new Stepped(1);
    home.add(1, sets(B));
    home.runUntil(sent -> sent.is(CommitMessage.Commit.class));
    var commit = (Operation.Write) home.underWay.getFirst().operation;
    write(1, Operation.Set.of(B, Bytes.EMPTY));
    home.runUntil(sent -> sent.is(CommitMessage.Lock.class));
    write(1, Operation.Delete.of(B));
    home.runUntil(_ -> isLocked(1));
    write(1, commit);
    home.run();

    assertThat(home.answers).singleElement().isInstanceOf(Outcome.Done.class);
  }

  /** The changes of a collection name it by a number, which another key may have by now. */
  @Test
  void effectsAreNotAppliedIfAnAcceptedLossHasTakenPartOfTheLock() {
    BatchId id = new BatchId(0, 1, 1);
    Key other = keyIn("other", 1);
    write(1, TransactionCodec.operation(new CommitMessage.Lock(id, List.of(other), false)));
    StoredValue value = StoredValue.of(B.bytes(), Bytes.EMPTY, 0, StoredValue.NO_DEADLINE);
    var effects =
        new ShardEffects(0, List.of(new ShardEffects.KeyWrite(value, List.of(), false, List.of())));
    write(
        1,
        TransactionCodec.operation(new CommitMessage.Release(id, Optional.of(effects.toBytes()))));

    List<Outcome> read = new ArrayList<>();
    shards.get(1).read(new Operation.Get(B), 0, read::add);
    assertThat(read)
        .containsExactly(new Outcome.Done(new Result.Missing(), new Assurance.Linearizable()));
    assertThat(isLocked(1)).isFalse();
  }

  @ParameterizedTest(name = "{0} keys of {1} bytes")
  @CsvSource({"250, 1", "50, 100000"})
  void aRequestThatFetchesTooMuchIsTheOnlyOneToBeRefused(int keys, int bytes) {
    Bytes value = Bytes.wrap(new byte[bytes]);
    IntStream.range(0, keys).forEach(n -> write(1, Operation.Set.of(link(n), value)));
    Stepped home = new Stepped(0);
    home.hasReplicas = false;
    Step script = new Step.Script(List.of(Bytes.utf8("eval")), List.of(), 0, 0, 0);
    home.add(1, sets(A, B));
    home.add(2, new Operation.Exec(new Operation.Steps(List.of(), List.of(script)), false));
    home.add(3, sets(keyIn("c", 0), keyIn("d", 1)));
    home.run();

    assertThat(home.answers).filteredOn(Outcome.Done.class::isInstance).hasSize(2);
    assertThat(home.answers)
        .filteredOn(Outcome.Refused.class::isInstance)
        .singleElement()
        .asString()
        .contains("reads too much");
  }

  private static Key link(int number) {
    return keyIn("link" + number + ":", 1);
  }

  /** Each of its reads depends on the one before. */
  private static Outcome followLinks(Step.Script script, ScriptKeys keys) {
    for (int n = 0; ; n++) {
      Outcome read = keys.run(new Step.Peek(link(n)));
      if (!(read instanceof Outcome.Done(Result.Found _, _))) {
        return read;
      }
    }
  }

  private static List<PerfectShard> shards(StoreRules rules) {
    Invariant invariant = new LockedKeysStay();
    return IntStream.range(0, CommitModel.SHARDS)
        .mapToObj(n -> new PerfectShard(n, rules, check -> check.accept(invariant)))
        .toList();
  }

  private static boolean hasEffects(Sent sent) {
    Bytes message = ((Operation.Coordination) sent.operation).message();
    return ((CommitMessage.Release) TransactionCodec.readMessage(message)).effects().isPresent();
  }

  private static Key keyIn(String prefix, int shard) {
    return TransactionClients.keyIn(prefix, shard, CommitModel.SHARDS);
  }

  private static Operation.Exec sets(Key... keys) {
    List<Step> steps =
        Stream.of(keys)
            .<Step>map(key -> new Step.Make(Operation.Set.of(key, Bytes.EMPTY)))
            .toList();
    return new Operation.Exec(new Operation.Steps(List.of(), steps), true);
  }

  private void write(int shard, Operation.Write write) {
    shards.get(shard).write(++sessions, write, 0, _ -> {});
  }

  private boolean isLocked(int shard) {
    return shards.get(shard).atLeader().lockedBy().isPresent();
  }

  /** A coordinator whose messages wait until the test delivers them. The latest one leads. */
  private final class Stepped implements CoordinatorHost {
    final TransactionCoordinator coordinator;
    final List<Outcome> answers = new ArrayList<>();
    private final int home;
    final List<Sent> underWay = new ArrayList<>();
    boolean hasReplicas = true;

    Stepped(int home) {
      this.home = home;
      this.coordinator =
          new TransactionCoordinator(
              home,
              shards.size(),
              LIMITS,
              ArrangedCommitsTest::followLinks,
              StoreRules.SOUND,
              this);
      leaders.put(home, this);
    }

    void add(long session, Operation.Exec exec) {
      coordinator.add(
          shards.get(home).burst(session, exec), shards.get(home).time(0), 0, CommitModel.EDGE);
    }

    void checkLockTwice() {
      coordinator.checkLock();
      coordinator.checkLock();
      run();
    }

    void run() {
      runUntil(_ -> false);
    }

    void runUntil(Predicate<Sent> next) {
      coordinator.proceed();
      while (!underWay.isEmpty() && !next.test(underWay.getFirst())) {
        Sent sent = underWay.removeFirst();
        switch (sent.operation) {
          case Operation.Exec exec -> {
            leaders.get(sent.shard).add(++sessions, exec);
            leaders.get(sent.shard).run();
          }
          case Operation.Write write ->
              shards.get(sent.shard).write(++sessions, write, 0, sent.reply);
          case Operation.Read read -> shards.get(sent.shard).read(read, 0, sent.reply);
        }
      }
    }

    @Override
    public void submit(
        int shard, Operation operation, Duration timeout, Consumer<Outcome> whenDone) {
      underWay.add(new Sent(shard, operation, whenDone));
    }

    @Override
    public Optional<PublishedTable> replica(int shard) {
      return hasReplicas ? Optional.of(shards.get(shard).atLeader()) : Optional.empty();
    }

    @Override
    public void askReplica(int shard, Runnable then) {
      throw new AssertionError("each replica has published its table");
    }

    @Override
    public void schedule(Duration delay, Runnable task) {
      throw new AssertionError("nothing has timed out");
    }

    @Override
    public void copy(int shard, Consumer<ShardCopy.Opening> whenDone) {
      throw new AssertionError("nobody takes a backup");
    }

    @Override
    public void count(CoordinatorEvent event, int times) {}

    @Override
    public void answer(Map<WaitingExec, Outcome> outcomes) {
      answers.addAll(outcomes.values());
    }

    @Override
    public long millis() {
      return 0;
    }
  }
}
