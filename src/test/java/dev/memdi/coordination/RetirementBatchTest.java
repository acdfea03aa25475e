package dev.memdi.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Answers;
import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Step;
import dev.memdi.api.codec.ControlForms;
import dev.memdi.api.codec.ControlRequest;
import dev.memdi.api.codec.FreezeChange;
import dev.memdi.api.resharding.ReshardingMessage;
import dev.memdi.api.resharding.Retirement;
import dev.memdi.api.resharding.RetirementHook;
import dev.memdi.api.resharding.RetirementResult;
import dev.memdi.api.resharding.ShardGeneration;
import dev.memdi.api.resharding.ShardLifecycle;
import dev.memdi.api.resharding.ShardStatus;
import dev.memdi.command.LocalScripts;
import dev.memdi.raft.environment.CoordinatorEvent;
import dev.memdi.routing.ShardCopy;
import dev.memdi.sim.TransactionClients;
import dev.memdi.store.PublishedTable;
import dev.memdi.store.StoreRules;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Real coordinators and state machines, with messages and timers in an arranged order. */
class RetirementBatchTest {
  private static final ShardGeneration NEXT = new ShardGeneration(1024, 2);
  private static final Outcome REFUSED = new Outcome.Refused(Retirement.refusal(NEXT));
  private static final int SHARDS = 3;

  private final List<PerfectShard> shards =
      IntStream.range(0, SHARDS)
          .mapToObj(n -> new PerfectShard(n, StoreRules.SOUND, _ -> {}))
          .toList();
  private final List<RetirementResult> results = new ArrayList<>();
  private final List<Consumer<Boolean>> hooks = new ArrayList<>();
  private final Leader first = new Leader(0);
  private long sessions = 100;

  private static Operation setIn(int shard) {
    Key key = TransactionClients.keyIn("k", shard, SHARDS);
    return new Operation.Exec(
        new Operation.Steps(List.of(), List.of(new Step.Make(Operation.Set.of(key, Bytes.EMPTY)))),
        true);
  }

  private long retired() {
    return shards.stream().filter(shard -> shard.atLeader().lifecycle().isRetired()).count();
  }

  private long locked() {
    return shards.stream().filter(shard -> shard.atLeader().lockedBy().isPresent()).count();
  }

  private ShardLifecycle cancel(ShardGeneration generation) {
    List<Outcome> outcomes = new ArrayList<>();
    shards
        .getFirst()
        .write(++sessions, new ReshardingMessage.Cancel(generation).operation(), 0, outcomes::add);
    return ShardStatus.in(outcomes.getFirst()).orElseThrow().lifecycle();
  }

  private void answerHook(boolean ready) {
    hooks.getLast().accept(ready);
    first.run();
  }

  private void assertAborted(RetirementResult result) {
    assertThat(results).containsExactly(result);
    assertThat(retired()).isZero();
    assertThat(locked()).isZero();
  }

  @Test
  void allShardsRetireOnceTheHookAgrees() {
    cancel(new ShardGeneration(1023, 1));
    first.retire();
    assertThat(locked()).isEqualTo(SHARDS);
    assertThat(retired()).isZero();
    answerHook(true);
    first.retire();

    assertThat(results).containsExactly(RetirementResult.RETIRED, RetirementResult.RETIRED);
    assertThat(hooks).hasSize(1);
    assertThat(retired()).isEqualTo(SHARDS);
    assertThat(locked()).isZero();
    assertThat(cancel(NEXT).successor()).contains(NEXT);
  }

  @Test
  void batchAbortsWhenTheHookDeclines() {
    first.retire();
    answerHook(false);
    assertAborted(RetirementResult.DECLINED);
  }

  @Test
  void lateAnswerOfTheHookCommitsNeitherItsBatchNorTheNext() {
    first.retire();
    first.timers.removeFirst().run();
    first.run();
    assertAborted(RetirementResult.TIMED_OUT);

    first.retire();
    hooks.getFirst().accept(true);
    first.run();
    assertThat(retired()).isZero();
    answerHook(true);
    assertThat(retired()).isEqualTo(SHARDS);
  }

  @Test
  void cancelPassesTheLockAndForbidsTheCommit() {
    first.retire();
    assertThat(cancel(NEXT).hasCancelled(NEXT)).isTrue();
    cancel(new ShardGeneration(1023, 1));
    answerHook(true);
    assertAborted(RetirementResult.CANCELLED);
  }

  @ParameterizedTest
  @EnumSource(names = {"FREEZE", "PAUSE_WRITES"})
  void frozenOrPausedKeyspaceDoesNotRetire(FreezeChange.Kind kind) {
    first.execute(
        1, ControlForms.of(new ControlRequest.ChangeFreeze(new FreezeChange(kind, 1000))));
    first.retire();
    assertAborted(RetirementResult.FROZEN);
    assertThat(hooks).isEmpty();
  }

  @Test
  void deposedCoordinatorIsFenced() {
    first.retire();
    new Leader(0).run();
    answerHook(true);
    assertAborted(RetirementResult.NOT_LEADER);
  }

  @Test
  void nextCoordinatorCompletesTheRetirementWithoutARequest() {
    first.retire();
    hooks.getLast().accept(true);
    while (retired() == 0) {
      first.tasks.removeFirst().run();
    }
    first.coordinator.stop();
    assertThat(results).containsExactly(RetirementResult.NOT_LEADER);
    assertThat(locked()).isEqualTo(SHARDS - 1);

    new Leader(0).run();
    assertThat(retired()).isEqualTo(SHARDS);
  }

  @ParameterizedTest(name = "home {0}")
  @ValueSource(ints = {0, 1})
  void coordinatorsReturnStoredOutcomesAndRefuseAllElse(int home) {
    Leader leader = home == 0 ? first : new Leader(home);
    Outcome done = leader.execute(-9, setIn(home));
    first.retire();
    answerHook(true);

    assertThat(leader.execute(-8, setIn(home))).isEqualTo(REFUSED);
    assertThat(leader.execute(-9, setIn(home))).isInstanceOf(Outcome.Done.class).isEqualTo(done);
    assertThat(first.execute(1, ControlForms.of(new ControlRequest.OpenSnapshots())))
        .isEqualTo(REFUSED);
    var freeze = new ControlRequest.ChangeFreeze(new FreezeChange(FreezeChange.Kind.FREEZE));
    assertThat(first.execute(2, ControlForms.of(freeze))).isEqualTo(REFUSED);
    List<Outcome> status = new ArrayList<>();
    shards.get(home).read(ShardStatus.QUERY, 0, status::add);
    assertThat(ShardStatus.in(status.getFirst()).orElseThrow().marks().open())
        .containsOnlyKeys(-9L);
  }

  private final class Leader implements CoordinatorHost {
    final TransactionCoordinator coordinator;
    final List<Runnable> tasks = new ArrayList<>();
    final List<Runnable> timers = new ArrayList<>();
    private final List<Outcome> answers = new ArrayList<>();
    private final PerfectShard home;

    Leader(int home) {
      this.home = shards.get(home);
      var limits = new CoordinatorLimits(1 << 20, Duration.ofSeconds(3));
      this.coordinator =
          new TransactionCoordinator(
              home, SHARDS, limits, LocalScripts.NONE, StoreRules.SOUND, this);
    }

    void retire() {
      RetirementHook hook =
          (locks, ready) -> {
            assertThat(locks)
                .isEqualTo(
                    shards.stream()
                        .map(it ->
                            new RetirementHook.LockPoint(it.atLeader().appliedIndex(), it.time(0)))
                        .toList());
            hooks.add(ready);
          };
      var retire =
          new CoordinatorActor.Retire(NEXT, CoordinatorLimits.LOCK_TIMEOUT, hook, results::add);
      coordinator.add(new WaitingRetirement(retire));
      run();
    }

    Outcome execute(long session, Operation exec) {
      coordinator.add(
          home.burst(session, (Operation.Exec) exec), home.time(0), 0, CommitModel.EDGE);
      run();
      return answers.removeLast();
    }

    void run() {
      coordinator.proceed();
      for (int steps = 0; !tasks.isEmpty(); steps++) {
        assertThat(steps).isLessThan(100);
        tasks.removeFirst().run();
      }
    }

    @Override
    public void reportStaleLock(int shard) {
      throw new AssertionError("this test checks no locks");
    }

    @Override
    public void submit(
        int shard,
        Operation operation,
        Duration timeout,
        boolean waits,
        Consumer<Outcome> whenDone) {
      tasks.add(() -> {
        Consumer<Outcome> reply = outcome -> tasks.add(() -> whenDone.accept(outcome));
        switch (operation) {
          case Operation.Write write -> shards.get(shard).write(++sessions, write, 0, reply);
          case Operation.Read read -> shards.get(shard).read(read, 0, reply);
        }
      });
    }

    @Override
    public Optional<PublishedTable> replica(int shard) {
      return Optional.of(shards.get(shard).atLeader());
    }

    @Override
    public void askReplica(int shard, Runnable then) {
      tasks.add(then);
    }

    @Override
    public void schedule(Duration delay, Runnable task) {
      (delay.isZero() ? tasks : timers).add(task);
    }

    @Override
    public void copy(int shard, Consumer<ShardCopy.Opening> whenDone) {
      throw new AssertionError("a retired shard opens no snapshot");
    }

    @Override
    public void count(CoordinatorEvent event, int times) {}

    @Override
    public void answer(Map<WaitingExec, Outcome> outcomes) {
      answers.addAll(outcomes.values());
    }

    @Override
    public void reportSlow(ActorRef<Answers> edge, List<Answers.SlowStep> steps) {}

    @Override
    public long epochMicros() {
      return 0;
    }

    @Override
    public long nanos() {
      return 0;
    }

    @Override
    public void progressed() {}

    @Override
    public void worksLong() {}

    @Override
    public void keepAlive(Runnable task) {}
  }
}
