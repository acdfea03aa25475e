package dev.memdi.multijvm;

import static java.util.stream.Collectors.groupingBy;
import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Ack;
import dev.memdi.api.Assurance;
import dev.memdi.api.Bytes;
import dev.memdi.api.Consistency;
import dev.memdi.api.HashSlot;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Request;
import dev.memdi.api.Result;
import dev.memdi.linearizability.CheckerRules;
import dev.memdi.linearizability.HistoryRecorder;
import dev.memdi.linearizability.Linearizability;
import dev.memdi.linearizability.Verdict;
import dev.memdi.multijvm.FailedRequests.Failure;
import dev.memdi.multijvm.FailedRequests.Trouble;
import dev.memdi.testing.Await;
import java.io.IOException;
import java.net.ConnectException;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/** Concurrent HTTP clients. Each has its own thread, and sends each request to another node. */
final class HttpClients implements AutoCloseable {
  private static final int CLIENTS = 4;
  private static final long PROGRESS = 150;
  private static final int TRIES_A_TROUBLED_NODE_ONCE_IN = 200;
  private static final int TRIES_A_STARTING_NODE_ONCE_IN = 10;
  private static final int OPERATIONS_PER_LEDGER_ENTRY = 5;
  private static final Duration PAUSE_WHEN_ALL_ARE_DOWN = Duration.ofMillis(20);
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);

  /** Gives each test its own keys, since its history lacks the writes of other tests. */
  private static final AtomicInteger RUNS = new AtomicInteger();

  private final String run = "r" + RUNS.incrementAndGet();
  private final RealCluster cluster;
  private final List<Node> nodes;
  private final List<Thread> threads = new ArrayList<>();
  private final HistoryRecorder recorder = HistoryRecorder.shared(System::nanoTime);
  private final WriteOnceKeys ledger = new WriteOnceKeys(run);
  private final AtomicLong wants = new AtomicLong();
  private final AtomicInteger processes = new AtomicInteger();
  private final Map<Node, Long> done = new ConcurrentHashMap<>();
  private final Set<Node> troubled = ConcurrentHashMap.newKeySet();
  private final Set<Node> starting = ConcurrentHashMap.newKeySet();
  private final FailedRequests troubles = new FailedRequests();
  private final ClientThrottle pace = new ClientThrottle();
  private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
  private volatile boolean stopped;

  private final HttpClient http;

  private HttpClients(RealCluster cluster) {
    this.cluster = cluster;
    this.nodes = new CopyOnWriteArrayList<>(cluster.nodes());
    this.http =
        cluster
            .httpClient()
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(CONNECT_TIMEOUT)
            .build();
  }

  /** Clients of all nodes that are there now; returns when they have got somewhere. */
  static HttpClients start(RealCluster cluster) {
    HttpClients clients = new HttpClients(cluster);
    for (int i = 0; i < CLIENTS; i++) {
      SplittableRandom random = new SplittableRandom(i);
      clients.threads.add(
          Thread.ofPlatform().name("client-" + i).start(() -> clients.work(random)));
    }
    clients.awaitProgress();
    return clients;
  }

  /** Starts no clients. The test sends its own requests, and their history is checked. */
  static HttpClients none(RealCluster cluster) {
    return new HttpClients(cluster);
  }

  /** From now on requests go to this node, too. */
  void use(Node node) {
    nodes.add(node);
  }

  /** This node will not come back. */
  void forget(Node node) {
    nodes.remove(node);
  }

  /**
   * Starts a node again, and returns when it is ready. It takes requests before it has joined, and
   * these wait. It is no trouble if they time out; any other failure is.
   */
  void startAgain(Node node) throws IOException {
    starting.add(node);
    node.start();
    Await.until(
        node + " knows its leaders",
        () -> {
          String readiness = node.status().path("readiness").asText();
          return Await.unless(readiness.matches("serving|replaying.*"), readiness);
        });
    starting.remove(node);
    troubled.remove(node);
    pace.hurry();
    Await.until(node + " serves", () -> Await.unless(node.isReady(), "not ready"));
  }

  /** Kills a node, and returns when the others have a leader for each shard and serve. */
  void continueWithout(Node node) {
    node.kill();
    List<Node> others = cluster.without(node);
    for (int shard = 0; shard < cluster.shards(); shard++) {
      cluster.awaitLeader(shard, others);
    }
    awaitProgressAt(others);
  }

  /** Starts a killed node, and returns when the cluster is whole and serves. */
  void continueWith(Node node) throws IOException {
    node.start();
    cluster.awaitWhole();
    awaitProgress();
  }

  /** Lets the clients work at full speed for a moment. */
  void hurry() {
    pace.hurry();
  }

  /** Returns when the clients have done {@link #PROGRESS} operations more. */
  void awaitProgress() {
    awaitProgressAt(nodes);
  }

  /** Waits until the clients have made progress at these nodes. */
  void awaitProgressAt(List<Node> some) {
    some.forEach(troubled::remove); // a node that has returned gets its share at once
    long goal = doneAt(some) + PROGRESS;
    Await.until(
        "the clients' progress at " + some,
        () -> {
          pace.hurry();
          assertThat(failures).isEmpty();
          long now = doneAt(some);
          return Await.unless(now >= goal, "%d of %d; %s".formatted(now, goal, troubles.last()));
        });
  }

  private long doneAt(List<Node> some) {
    return some.stream().mapToLong(node -> done.getOrDefault(node, 0L)).sum();
  }

  /** The requests that failed although their node was there. */
  List<String> troubles() {
    return troubles.unexpected();
  }

  private void work(SplittableRandom random) {
    ClientOperations intentions = new ClientOperations(run, random, wants);
    try {
      while (!stopped) {
        pace.pause();
        Node node = choose(random);
        if (random.nextInt(OPERATIONS_PER_LEDGER_ENTRY) == 0) {
          Operation.Set entry = ledger.next();
          if (ask(node, entry) instanceof Outcome.Done) {
            ledger.acknowledge(entry);
          }
        } else {
          Operation operation = intentions.next();
          if (ask(node, operation) instanceof Outcome.Done(Result result, var _)) {
            intentions.learn(operation, result);
          }
        }
      }
    } catch (InterruptedException e) {
      // asked to end
    } catch (IOException | RuntimeException | AssertionError e) {
      failures.add(e);
    }
  }

  /**
   * Chooses a random node, but rarely one whose last request failed, since clients would mostly
   * wait there.
   */
  private Node choose(SplittableRandom random) {
    List<Node> now = List.copyOf(nodes); // the test may forget one meanwhile
    Node node = now.get(random.nextInt(now.size()));
    int odds =
        starting.contains(node) ? TRIES_A_STARTING_NODE_ONCE_IN : TRIES_A_TROUBLED_NODE_ONCE_IN;
    boolean tried = troubled.contains(node) && random.nextInt(odds) > 0;
    return tried ? now.stream().filter(n -> !troubled.contains(n)).findAny().orElse(node) : node;
  }

  /** Sends one operation to this node, and records it in the history. */
  Outcome ask(Node node, Operation operation) throws IOException, InterruptedException {
    return ask(node, operation, cluster.requestTimeout());
  }

  /** Sends an operation to a node, with this timeout. */
  Outcome ask(Node node, Operation operation, Duration timeout)
      throws IOException, InterruptedException {
    // A process of its own for each call: after an unknown outcome a client is another one.
    Request request = new Request(operation, cluster.ack(), Consistency.LINEARIZABLE, timeout);
    long call = recorder.invoked(processes.incrementAndGet(), request);
    boolean wasStopped = node.isStopped();
    boolean wasStarting = starting.contains(node);
    Answer answer = send(node, operation, timeout);
    Outcome outcome = answer.outcome();
    recorder.completed(call, outcome);
    if (outcome instanceof Outcome.Done(var _, Assurance.Acknowledged(Ack reached))) {
      assertThat(reached).as("what an answer says was reached").isEqualTo(cluster.ack());
    }
    if (outcome instanceof Outcome.Done
        || outcome instanceof Outcome.Refused(Refusal.ConditionFailed _)) {
      done.merge(node, 1L, Long::sum);
      troubled.remove(node);
    } else {
      troubled.add(node);
      troubles.add(
          new Trouble(
              "%s at %s: %s".formatted(operation, node, outcome),
              answer.failure(),
              wasStopped || node.isStopped(),
              wasStarting));
      if (troubled.containsAll(nodes)) {
        LockSupport.parkNanos(PAUSE_WHEN_ALL_ARE_DOWN.toNanos());
      }
    }
    return outcome;
  }

  /** An outcome, and how the request has failed if the outcome is a failure. */
  private record Answer(Outcome outcome, Failure failure) {}

  private Answer send(Node node, Operation operation, Duration timeout)
      throws IOException, InterruptedException {
    long begun = System.nanoTime();
    HttpResponse<byte[]> answer;
    try {
      answer =
          http.send(
              HttpMapping.request(node, operation, cluster.ack(), timeout),
              HttpResponse.BodyHandlers.ofByteArray());
    } catch (ConnectException | HttpConnectTimeoutException e) {
      return new Answer(
          new Outcome.Refused(new Refusal.Unavailable(e.toString())), Failure.NO_CONNECTION);
    } catch (HttpTimeoutException e) {
      return new Answer(new Outcome.Unknown(e.toString()), Failure.TIMED_OUT);
    } catch (IOException e) {
      return new Answer(new Outcome.Unknown(e.toString()), Failure.NO_ANSWER);
    }
    return new Answer(
        HttpMapping.outcome(operation, answer), Failure.of(answer.statusCode(), begun, timeout));
  }

  /** Lets the clients finish their requests, and checks their history. */
  void judge() throws Exception {
    close();
    assertThat(failures).isEmpty();
    assertThat(ledger.missing(this::values)).as("what is not as it was acknowledged").isEmpty();
    int shards = cluster.shards();
    CheckerRules rules =
        CheckerRules.STRICT.withShards(key -> HashSlot.shardOf(HashSlot.of(key), shards));
    Verdict verdict = Linearizability.check(recorder.history(), rules);
    if (!(verdict instanceof Verdict.Ok)) {
      recorder.history().save(cluster.logs().resolve("history"), verdict.toString());
    }
    assertThat(verdict.orFail().required()).isPositive();
  }

  /** Returns the values of the keys, reading some of them through each node. */
  private Map<Key, Bytes> values(Set<Key> keys) {
    Map<Key, Bytes> values = new HashMap<>();
    keys.stream()
        .collect(groupingBy(key -> nodes.get(Math.floorMod(key.hashCode(), nodes.size()))))
        .forEach((node, part) -> values.putAll(ManyKeys.read(node, part)));
    return values;
  }

  /** Reads a key through {@code node}. */
  Result read(Node node, Key key) {
    return awaitDone(key, () -> ask(node, new Operation.Get(key)));
  }

  /** A read that fails may be retried; one that succeeds has to be right at once. */
  private static Result awaitDone(Key key, Callable<Outcome> read) {
    Result[] found = new Result[1];
    Await.until(
        "a read of " + key,
        () -> {
          Outcome outcome = read.call();
          if (outcome instanceof Outcome.Done(Result result, var _)) {
            found[0] = result;
            return Optional.empty();
          }
          return Optional.of(outcome.toString());
        });
    return found[0];
  }

  @Override
  public void close() {
    stop();
  }

  /** Lets the clients finish their current requests, and stops them. */
  void stop() {
    stopped = true;
    Await.until(
        "the end of the clients",
        () -> Await.unless(threads.stream().noneMatch(Thread::isAlive), "they work"));
  }
}
