package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Ack;
import dev.memdi.api.Assurance;
import dev.memdi.api.Bytes;
import dev.memdi.api.Condition;
import dev.memdi.api.Consistency;
import dev.memdi.api.Expiry;
import dev.memdi.api.HashSlot;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Request;
import dev.memdi.api.Result;
import dev.memdi.api.Revision;
import dev.memdi.api.Step;
import dev.memdi.command.registry.DataCommands;
import dev.memdi.linearizability.CheckerRules;
import dev.memdi.linearizability.HistoryRecorder;
import dev.memdi.linearizability.Linearizability;
import dev.memdi.linearizability.Verdict;
import dev.memdi.store.transaction.PendingRevisions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Clients that use keys of several shards together, and check what they read.
 *
 * <ul>
 *   <li>The history of the registers must be strictly serializable.
 *   <li>Money moves between the accounts, and their sum is always 0.
 *   <li>Jobs move between the queues, and each is always in exactly one.
 * </ul>
 */
public final class TransactionClients {
  /** The cluster, as clients see it. */
  public interface Nodes {
    /** Calls {@code whenDone} at most once. */
    void submit(int client, Request request, Consumer<Outcome> whenDone);

    void schedule(Duration delay, Runnable task);

    long nanos();
  }

  /** What the faults of a run leave to be checked. */
  public enum Checked {
    ALL,
    /** While memory is full, the checker of histories can't tell which steps were done. */
    COUNTS,
    /** An accepted loss may tear transactions. */
    NOTHING
  }

  /** Pays to an account that it does not declare, and that depends on what it reads. */
  public static final String PAY =
      """
      local left = redis.call('INCRBY', KEYS[1], -ARGV[1])
      return redis.call('INCRBY', 'account:' .. (left % 5), ARGV[1])\
      """;

  /** Lists keys, and so locks all shards whole. */
  public static final String AUDIT =
      """
      local sum = 0
      for _, key in ipairs(redis.call('KEYS', 'account:*')) do sum = sum + redis.call('GET', key) end
      return sum\
      """;

  private static final List<Key> ACCOUNTS =
      IntStream.range(0, 5).mapToObj(n -> Key.utf8("account:" + n)).toList();
  private static final List<String> JOBS = List.of("#1", "#2", "#3", "#4");
  private static final Duration TIMEOUT = Duration.ofSeconds(4);

  private final Nodes nodes;
  private final RandomGenerator random;
  private final Checked checked;
  private final HistoryRecorder recorder;
  private final List<Key> registers;
  private final List<Key> queues;
  private final RandomSteps steps;
  private final Map<Key, Revision> lastSeen = new HashMap<>();
  private final Map<String, Integer> done = new TreeMap<>();
  private final List<String> violations = new ArrayList<>();
  private int requestsLeft;
  private int open;
  private int values;
  private int doneBeforeLastReads;

  public TransactionClients(Nodes nodes, int shards, RandomGenerator random, Checked checked) {
    this.nodes = nodes;
    this.random = random;
    this.checked = checked;
    this.recorder = HistoryRecorder.plain(nodes::nanos);
    this.registers = spread("register", shards);
    this.queues = spread("queue", shards);
    this.steps = new RandomSteps(random, registers, this::number, this::condition, this::condition);
  }

  /** Four keys. Two share a shard, so that some requests have another home than shard 0. */
  private static List<Key> spread(String name, int shards) {
    return IntStream.rangeClosed(1, 4).mapToObj(n -> keyIn(name + n, n % shards, shards)).toList();
  }

  /** A key with that prefix in that shard. */
  public static Key keyIn(String prefix, int shard, int shards) {
    return IntStream.iterate(0, n -> n + 1)
        .mapToObj(n -> Key.utf8(prefix + ":" + n))
        .filter(key -> HashSlot.shardOf(HashSlot.of(key), shards) == shard)
        .findFirst()
        .orElseThrow();
  }

  /** Adds the jobs, and then has the clients send that many requests in all. */
  public void start(int clients, int requests, int maxPauseMillis) {
    requestsLeft = requests;
    Key marker = Key.utf8("jobs were added");
    Step push = command("rpush " + queues.getFirst() + " " + String.join(" ", JOBS));
    var add =
        new Operation.Steps(
            List.of(new Operation.Check(marker, Condition.ABSENT)),
            List.of(new Step.Make(Operation.Set.of(marker, Bytes.EMPTY)), push));
    send(
        0,
        "add jobs",
        add,
        outcome -> {
          if (outcome instanceof Outcome.Done
              || outcome instanceof Outcome.Refused(Refusal.ConditionFailed _)) {
            IntStream.range(0, clients).forEach(client -> next(client, maxPauseMillis));
          } else {
            start(clients, requestsLeft, maxPauseMillis);
          }
        });
  }

  public void stop() {
    requestsLeft = 0;
  }

  public boolean isIdle() {
    return requestsLeft == 0 && open == 0;
  }

  /** How many requests of each kind were done. */
  public Map<String, Integer> done() {
    return done;
  }

  private void next(int client, int maxPauseMillis) {
    if (requestsLeft == 0) {
      return;
    }
    requestsLeft--;
    Runnable then =
        () ->
            nodes.schedule(
                Duration.ofMillis(random.nextInt(maxPauseMillis)),
                () -> next(client, maxPauseMillis));
    switch (random.nextInt(checked == Checked.ALL ? 18 : 9)) {
      case 0 -> send(client, "transfer money", transfer(), _ -> then.run());
      case 1 -> send(client, "touch", new Operation.Increment(any(ACCOUNTS), 0), _ -> then.run());
      case 2, 3 -> send(client, "pay", pay(), _ -> then.run());
      case 4, 5 -> sumAccounts(client, then);
      case 6, 7 -> send(client, "move a job", moveJob(), _ -> then.run());
      case 8 -> findJobs(client, then);
      default -> record(client, onRegisters(), then);
    }
  }

  private Operation transfer() {
    int amount = 1 + random.nextInt(1000);
    var batch =
        new Operation.Batch(
            List.of(),
            List.of(
                new Operation.Increment(any(ACCOUNTS), -amount),
                new Operation.Increment(any(ACCOUNTS), amount)));
    return random.nextBoolean() ? batch : exec(List.of(new Step.Together(batch)));
  }

  private Operation pay() {
    return script(PAY, List.of(any(ACCOUNTS)), "" + (1 + random.nextInt(1000)));
  }

  private Operation moveJob() {
    String move = "lmove %s %s left right".formatted(any(queues), any(queues));
    String rename = "renamenx %s %s".formatted(any(queues), any(queues));
    return new Operation.Steps(List.of(), List.of(command(random.nextInt(4) == 0 ? rename : move)));
  }

  private void sumAccounts(int client, Runnable then) {
    boolean lists = random.nextInt(3) == 0;
    Operation read = lists ? script(AUDIT, List.of(), "") : getEach(ACCOUNTS);
    send(
        client,
        lists ? "audit" : "sum",
        read,
        outcome -> {
          if (results(outcome).stream().mapToLong(TransactionClients::amount).sum() != 0) {
            violations.add("ConstantSum: the accounts are " + outcome);
          }
          then.run();
        });
  }

  private static long amount(Result result) {
    return switch (result) {
      case Result.Found found -> Long.parseLong(found.value().utf8());
      case Result.Replied(ReplyValue.Int(long sum)) -> sum;
      case Result.Missing _ -> 0;
      default -> throw new AssertionError("no amount: " + result);
    };
  }

  private void findJobs(int client, Runnable then) {
    List<Step> reads = queues.stream().map(key -> command("lrange " + key + " 0 -1")).toList();
    send(
        client,
        "find jobs",
        exec(reads),
        outcome -> {
          List<String> jobs =
              results(outcome).stream()
                  .flatMap(
                      result -> QueueClients.elements(((Result.Replied) result).value()).stream())
                  .sorted()
                  .toList();
          if (outcome instanceof Outcome.Done && !jobs.equals(JOBS)) {
            violations.add("EachJobOnce: the queues have " + jobs);
          }
          then.run();
        });
  }

  private Operation onRegisters() {
    Key key = any(registers);
    return switch (random.nextInt(14)) {
      case 0, 1 -> new Operation.Get(key);
      case 2 -> Operation.Set.of(key, number());
      case 3 -> new Operation.Increment(key, 1);
      case 4, 5 -> Operation.Delete.of(key);
      case 6 -> {
        var expiry = new Expiry.After(Duration.ofMillis(1 + random.nextInt(300)));
        yield new Operation.Set(key, number(), expiry, Condition.ALWAYS);
      }
      case 7 -> getEach(registers);
      case 8 ->
          new Operation.Batch(
              List.of(new Operation.Check(key, condition(key))),
              List.of(
                  Operation.Set.of(any(registers), number()),
                  new Operation.Increment(any(registers), 1)));
      case 9 -> steps.next();
      case 10 -> exec(List.of(new Step.Make(new Operation.Increment(key, 1))));
      default -> new Operation.Exec(steps.next(), random.nextBoolean());
    };
  }

  /** The checker knows neither {@code Exec} nor {@code ReadEach}, so they count as their steps. */
  private void record(int client, Operation operation, Runnable then) {
    Operation recorded =
        switch (operation) {
          case Operation.Exec exec -> exec.steps();
          case Operation.ReadEach each ->
              new Operation.Steps(
                  List.of(), each.keys().stream().<Step>map(Step.Look::new).toList());
          default -> operation;
        };
    long call = recorder.invoked(client, request(recorded));
    send(
        client,
        operation.getClass().getSimpleName(),
        operation,
        outcome -> {
          boolean mayBePending = operation instanceof Operation.Exec exec && !exec.needsRevisions();
          if (!mayBePending && !PendingRevisions.resolve(outcome, Map.of()).equals(outcome)) {
            violations.add("TrueRevisions: a placeholder is in " + outcome);
          }
          if (outcome instanceof Outcome.Done(Result.Found found, _)) {
            lastSeen.put(operation.keys().getFirst(), found.revision());
          }
          recorder.completed(
              call,
              operation instanceof Operation.ReadEach && outcome instanceof Outcome.Done read
                  ? new Outcome.Done(read.result(), new Assurance.Acknowledged(Ack.QUORUM))
                  : outcome);
          then.run();
        });
  }

  /** Continues exactly once, also if the node dies. */
  private void send(int client, String kind, Operation operation, Consumer<Outcome> then) {
    boolean[] over = {false};
    Consumer<Outcome> once =
        outcome -> {
          if (!over[0]) {
            over[0] = true;
            open--;
            done.merge(kind, outcome instanceof Outcome.Done ? 1 : 0, Integer::sum);
            then.accept(outcome);
          }
        };
    open++;
    nodes.schedule(TIMEOUT.plusSeconds(1), () -> once.accept(new Outcome.Unknown("no answer")));
    nodes.submit(client, request(operation), once);
  }

  /** Reads everything once more. All faults must have ended. */
  public void readEverything() {
    doneBeforeLastReads = doneInAll();
    sumAccounts(0, () -> findJobs(0, () -> record(0, getEach(registers), () -> {})));
  }

  /** Throws if a client has read what it must not, or if the last reads have failed. */
  public void check() {
    assertThat(doneInAll() - doneBeforeLastReads).as("the last reads that were done").isEqualTo(3);
    if (checked != Checked.NOTHING && !violations.isEmpty()) {
      throw new AssertionError(String.join("\n", violations));
    }
    if (checked == Checked.ALL) {
      // Requests of one batch share a revision, so revisions are compared key by key.
      CheckerRules rules =
          CheckerRules.STRICT
              .withShards(registers::indexOf)
              .withTransactions()
              .withSlack(Duration.ofSeconds(1), 4 * Scenario.DRIFT);
      Verdict verdict = Linearizability.check(recorder.history(), rules);
      if (verdict instanceof Verdict.Violation violation) {
        throw new AssertionError("StrictSerializability: " + violation.explanation());
      }
      var _ = verdict.orFail();
    }
  }

  private int doneInAll() {
    return done.values().stream().mapToInt(Integer::intValue).sum();
  }

  private static List<Result> results(Outcome outcome) {
    return outcome instanceof Outcome.Done(Result.Many many, _) ? many.results() : List.of();
  }

  static Request request(Operation operation) {
    return new Request(operation, Ack.QUORUM, Consistency.LINEARIZABLE, TIMEOUT);
  }

  private static Operation getEach(List<Key> keys) {
    return new Operation.ReadEach(keys.stream().<Operation.Read>map(Operation.Get::new).toList());
  }

  private static Operation exec(List<Step> steps) {
    return new Operation.Exec(new Operation.Steps(List.of(), steps), false);
  }

  private static Step command(String line) {
    return DataCommands.step(Stream.of(line.split(" ")).map(Bytes::utf8).toList(), 0, 1, 1);
  }

  static Operation script(String text, List<Key> keys, String argument) {
    List<Bytes> arguments = new ArrayList<>();
    Stream.of("EVAL", text, "" + keys.size()).map(Bytes::utf8).forEach(arguments::add);
    keys.forEach(key -> arguments.add(key.bytes()));
    arguments.add(Bytes.utf8(argument));
    return exec(List.of(new Step.Script(arguments, keys, 0, 1, 1)));
  }

  /** Returns a unique value, so that each read identifies the write that it saw. */
  private Bytes number() {
    return Bytes.utf8(Integer.toString(1000 * ++values));
  }

  private Condition condition(Key key) {
    return switch (random.nextInt(3)) {
      case 0 -> Condition.ABSENT;
      case 1 -> Condition.PRESENT;
      default -> new Condition.AtRevision(lastSeen.getOrDefault(key, new Revision(1)));
    };
  }

  private Key any(List<Key> keys) {
    return keys.get(random.nextInt(keys.size()));
  }
}
