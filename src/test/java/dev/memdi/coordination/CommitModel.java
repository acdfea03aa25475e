package dev.memdi.coordination;

import dev.memdi.api.Ack;
import dev.memdi.api.Answers;
import dev.memdi.api.Assurance;
import dev.memdi.api.Burst;
import dev.memdi.api.Bytes;
import dev.memdi.api.HashSlot;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Request;
import dev.memdi.api.Result;
import dev.memdi.api.Step;
import dev.memdi.api.WriteBounds;
import dev.memdi.api.codec.ControlForms;
import dev.memdi.api.codec.ControlRequest;
import dev.memdi.command.LocalScripts;
import dev.memdi.command.ScriptKeys;
import dev.memdi.command.Scripts;
import dev.memdi.command.registry.DataCommands;
import dev.memdi.raft.environment.CoordinatorEvent;
import dev.memdi.routing.ShardCopy;
import dev.memdi.sim.TransactionClients;
import dev.memdi.sim.TransactionClients.Checked;
import dev.memdi.sim.invariant.CommitInvariant;
import dev.memdi.sim.invariant.Invariant;
import dev.memdi.sim.invariant.NoLockRemains;
import dev.memdi.store.PublishedTable;
import dev.memdi.store.StoreRules;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * The real coordinators and state machines of some shards, with perfect logs in place of Raft.
 * Messages are lost, doubled and late. Deposed coordinators run on, replicas lag or are missing,
 * shards are away, and their clocks are far apart. One seed decides everything.
 */
final class CommitModel implements TransactionClients.Nodes {
  static final ActorRef<Answers> EDGE = TestInbox.<Answers>create("edge").getRef();
  static final int SHARDS = 3;
  private static final CoordinatorLimits LIMITS =
      new CoordinatorLimits(1 << 20, Duration.ofSeconds(3));
  private static final long REPEAT_MILLIS = 40;
  private static final long QUIET_MILLIS = 15_000;

  private record Scheduled(long millis, long number, Runnable task) {}

  private final PriorityQueue<Scheduled> events =
      new PriorityQueue<>(
          Comparator.comparingLong(Scheduled::millis).thenComparingLong(Scheduled::number));
  private final RandomGenerator random;
  private final StoreRules rules;
  private final Checked checked;
  private final int shardCount;
  private final Scripts scripts;
  private final List<Invariant> invariants;
  private final List<PerfectShard> shards = new ArrayList<>();
  private final List<Leadership> leaderships = new ArrayList<>();
  private final Map<WaitingExec.Id, Consumer<Outcome>> requests = new HashMap<>();
  private long now;
  private long numbers;
  private boolean faulty;

  CommitModel(long seed, StoreRules rules, Checked checked) {
    this(seed, rules, checked, SHARDS);
  }

  CommitModel(long seed, StoreRules rules, Checked checked, int shardCount) {
    this(seed, rules, checked, shardCount, new LocalScripts(CommitModel::script));
  }

  CommitModel(long seed, StoreRules rules, Checked checked, Scripts scripts) {
    this(seed, rules, checked, SHARDS, scripts);
  }

  private CommitModel(
      long seed, StoreRules rules, Checked checked, int shardCount, Scripts scripts) {
    this.shardCount = shardCount;
    this.scripts = scripts;
    this.random = new SplittableRandom(seed);
    this.rules = rules;
    this.checked = checked;
    this.invariants =
        checked == Checked.NOTHING ? List.of(new NoLockRemains()) : CommitInvariant.all();
    for (int shard = 0; shard < shardCount; shard++) {
      shards.add(new PerfectShard(shard, rules, this::check));
      elect(shard);
    }
  }

  /** Throws any violation, and returns how many requests of each kind were done. */
  Map<String, Integer> run() {
    var clients = new TransactionClients(this, shardCount, random, checked);
    clients.start(5, shardCount == 1 ? 200 : 80, 8);
    runWithFaults(50, clients::isIdle);
    clients.readEverything();
    runUntil(clients::isIdle);
    clients.check();
    return clients.done();
  }

  /** Has faults from the end of the calm until the clients are idle, and then a quiet time. */
  void runWithFaults(long calmMillis, BooleanSupplier isIdle) {
    runFor(calmMillis);
    faulty = true;
    disturb();
    runUntil(isIdle);
    faulty = false;
    shards.forEach(shard -> shard.room = WriteBounds.Room.FREE);
    runFor(QUIET_MILLIS);
    check(Invariant::ended);
  }

  PerfectShard shard(int number) {
    return shards.get(number);
  }

  private void disturb() {
    if (!faulty) {
      return;
    }
    int number = random.nextInt(shardCount);
    PerfectShard shard = shards.get(number);
    switch (random.nextInt(20)) {
      case 0, 1, 2 -> elect(random.nextBoolean() ? 0 : number);
      case 3, 4 -> shard.restart();
      case 5 -> shard.awayUntil = now + (random.nextInt(10) == 0 ? 1_500 : 50);
      case 6, 7, 8 -> shard.expire(now);
      case 9, 10 -> {
        boolean fills = checked != Checked.ALL && shard.room == WriteBounds.Room.FREE;
        shard.room = fills ? WriteBounds.Room.FULL : WriteBounds.Room.FREE;
      }
      case 11 -> {
        if (checked == Checked.NOTHING) {
          shard.loseTail(random.nextInt(6));
          elect(number);
        }
      }
      default -> shard.replicate(random.nextInt(3));
    }
    after(random.nextInt(20), this::disturb);
  }

  /** Starts a coordinator. Each earlier one dies, or runs on for a while. */
  private void elect(int home) {
    for (Leadership old : leadershipsOf(home)) {
      after(
          random.nextBoolean() ? 0 : random.nextInt(300),
          () -> {
            old.coordinator.stop();
            leaderships.remove(old);
          });
    }
    Leadership next = new Leadership(home);
    leaderships.add(next);
    after(random.nextInt(5), next::watch);
  }

  private List<Leadership> leadershipsOf(int home) {
    return leaderships.stream().filter(one -> one.home == home).toList();
  }

  /** Routes as an edge does. */
  @Override
  public void submit(int client, Request request, Consumer<Outcome> whenDone) {
    Operation operation = request.operation();
    List<Integer> used =
        operation.keys().stream()
            .map(key -> HashSlot.shardOf(HashSlot.of(key), shardCount))
            .distinct()
            .toList();
    int home = used.size() == 1 ? used.getFirst() : 0;
    if (used.size() == 1 && !(operation instanceof Operation.Exec)) {
      send(home, operation, request.timeout(), whenDone);
      return;
    }
    Operation.Exec exec = asExec(operation);
    Consumer<Outcome> reply =
        operation instanceof Operation.Batch
            ? outcome -> whenDone.accept(DataCommands.outcome(outcome))
            : whenDone;
    send(
        home,
        exec,
        request.timeout(),
        outcome -> {
          if (outcome instanceof Outcome.Refused(Refusal.CrossShard _)) {
            send(0, exec, request.timeout(), reply);
          } else {
            reply.accept(outcome);
          }
        });
  }

  private static Operation.Exec asExec(Operation operation) {
    return switch (operation) {
      case Operation.Exec exec -> exec;
      case Operation.Steps steps -> new Operation.Exec(steps, true);
      case Operation.Batch batch ->
          asExec(new Operation.Steps(List.of(), List.of(new Step.Together(batch))));
      default ->
          asExec(
              new Operation.Steps(
                  List.of(), operation.keys().stream().<Step>map(Step.Look::new).toList()));
    };
  }

  /** Repeats an operation until it has an answer or its time is over, as a session does. */
  private void send(int shard, Operation operation, Duration timeout, Consumer<Outcome> whenDone) {
    boolean[] over = {false};
    Consumer<Outcome> once =
        outcome -> {
          if (!over[0]) {
            over[0] = true;
            whenDone.accept(outcome);
          }
        };
    long session = ++numbers;
    Consumer<Outcome> reply = outcome -> transmit(() -> once.accept(outcome));
    requests.put(new WaitingExec.Id(session, 1), reply);
    schedule(timeout, () -> once.accept(new Outcome.Unknown("timeout")));
    repeat(() -> !over[0], () -> transmit(() -> arrive(shard, session, operation, reply)));
  }

  private void repeat(BooleanSupplier continues, Runnable task) {
    if (continues.getAsBoolean()) {
      task.run();
      after(REPEAT_MILLIS, () -> repeat(continues, task));
    }
  }

  private void arrive(int number, long session, Operation operation, Consumer<Outcome> reply) {
    PerfectShard shard = shards.get(number);
    if (now < shard.awayUntil) {
      return;
    }
    switch (operation) {
      case Operation.Exec exec -> {
        List<Leadership> running = leadershipsOf(number);
        running.get(random.nextInt(running.size())).add(shard.burst(session, exec));
      }
      // No session hides a repetition, since the protocol must not rely on that.
      case Operation.Coordination message -> shard.write(++numbers, message, now, reply);
      case Operation.Write write -> shard.write(session, write, now, reply);
      case Operation.Read read -> shard.read(read, now, reply);
    }
    if (random.nextInt(3) > 0) {
      shard.replicate(0);
    }
  }

  private void transmit(Runnable delivery) {
    int fate = faulty ? random.nextInt(200) : Integer.MAX_VALUE;
    if (fate >= 4) {
      after(random.nextInt(fate < 14 ? 60 : 3), delivery);
    }
    if (fate >= 2 && fate < 34) {
      after(random.nextInt(fate == 2 ? 1_500 : 20), delivery);
    }
  }

  @Override
  public void schedule(Duration delay, Runnable task) {
    after(delay.toMillis(), task);
  }

  @Override
  public long nanos() {
    return now * 1_000_000;
  }

  private void after(long millis, Runnable task) {
    events.add(new Scheduled(now + millis, ++numbers, task));
  }

  private void runFor(long millis) {
    long end = now + millis;
    runUntil(() -> now >= end);
  }

  private void runUntil(BooleanSupplier condition) {
    while (!condition.getAsBoolean()) {
      Scheduled next = events.remove();
      now = next.millis;
      next.task.run();
    }
  }

  private void check(Consumer<Invariant> check) {
    List<String> broken = new ArrayList<>();
    for (Invariant invariant : invariants) {
      try {
        check.accept(invariant);
      } catch (Invariant.BrokenInvariant e) {
        broken.add(invariant.getClass().getSimpleName() + ": " + e.getMessage());
      }
    }
    if (!broken.isEmpty()) {
      throw new AssertionError(String.join("\n", broken));
    }
  }

  /** Does what the Lua scripts of {@link TransactionClients} do. */
  private static Outcome script(Step.Script script, ScriptKeys keys) {
    if (script.words().get(1).utf8().equals(TransactionClients.AUDIT)) {
      long sum = 0;
      for (Key key : keys.names(Bytes.utf8("account:"), Optional.empty(), 100)) {
        if (keys.run(new Step.Look(key)) instanceof Outcome.Done(Result.Found found, _)) {
          sum += Long.parseLong(found.value().utf8());
        }
      }
      return new Outcome.Done(
          new Result.Replied(ReplyValue.integer(sum)), new Assurance.Acknowledged(Ack.QUORUM));
    }
    long amount = Long.parseLong(script.words().getLast().utf8());
    Outcome paid =
        keys.run(new Step.Make(new Operation.Increment(script.keys().getFirst(), -amount)));
    if (paid instanceof Outcome.Done(Result.Updated left, _)) {
      Key payee = Key.utf8("account:" + Math.floorMod(Long.parseLong(left.value().utf8()), 5));
      return keys.run(new Step.Make(new Operation.Increment(payee, amount)));
    }
    return paid;
  }

  /** A coordinator, and what its actor does. */
  private final class Leadership implements CoordinatorHost {
    final int home;
    final TransactionCoordinator coordinator;
    private final int withoutReplica = random.nextInt(2 * shardCount);
    private final long clockOffset = random.nextInt(1_000_000);

    Leadership(int home) {
      this.home = home;
      this.coordinator = new TransactionCoordinator(home, shardCount, LIMITS, scripts, rules, this);
    }

    void add(Burst burst) {
      coordinator.add(burst, shards.get(home).time(now), millis(), EDGE);
      schedule(Duration.ZERO, coordinator::proceed);
    }

    void watch() {
      if (leaderships.contains(this) && shards.get(home).isUsed()) {
        coordinator.proceed();
        coordinator.checkLock();
      }
      schedule(CoordinatorLimits.LOCK_CHECK, this::watch);
    }

    @Override
    public void reportStaleLock(int shard) {
      Operation drop = ControlForms.of(new ControlRequest.DropStaleLocks());
      submit(shard, drop, CoordinatorLimits.LOCK_CHECK, /* waits= */ false, _ -> {});
    }

    @Override
    public void submit(
        int shard,
        Operation operation,
        Duration timeout,
        boolean waits,
        Consumer<Outcome> whenDone) {
      send(shard, operation, timeout, whenDone);
    }

    @Override
    public Optional<PublishedTable> replica(int shard) {
      if (shard == home && equals(leadershipsOf(home).getLast())) {
        return Optional.of(shards.get(shard).atLeader());
      }
      return shard == withoutReplica
          ? Optional.empty()
          : Optional.of(shards.get(shard).atFollower());
    }

    @Override
    public void askReplica(int shard, Runnable then) {
      schedule(Duration.ZERO, then);
    }

    @Override
    public void schedule(Duration delay, Runnable task) {
      after(
          delay.toMillis(),
          () -> {
            if (leaderships.contains(this)) {
              task.run();
            }
          });
    }

    @Override
    public void copy(int shard, Consumer<ShardCopy.Opening> whenDone) {
      throw new AssertionError("nobody takes a backup");
    }

    @Override
    public void count(CoordinatorEvent event, int times) {}

    @Override
    public void answer(Map<WaitingExec, Outcome> outcomes) {
      outcomes.forEach((request, outcome) -> requests.get(request.id).accept(outcome));
    }

    @Override
    public void reportSlow(ActorRef<Answers> edge, List<Answers.SlowStep> steps) {}

    @Override
    public long epochMicros() {
      return millis() * 1000;
    }

    @Override
    public long nanos() {
      return (now + clockOffset) * 1_000_000;
    }

    @Override
    public void progressed() {}

    @Override
    public void worksLong() {}

    @Override
    public void keepAlive(Runnable task) {}
  }
}
