package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.memdi.api.Consistency;
import dev.memdi.api.HashSlot;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Request;
import dev.memdi.api.Result;
import dev.memdi.grpc.v1.WatchRequest;
import dev.memdi.grpc.v1.WatchResponse;
import dev.memdi.linearizability.CheckerRules;
import dev.memdi.linearizability.HistoryRecorder;
import dev.memdi.linearizability.Linearizability;
import dev.memdi.linearizability.Verdict;
import dev.memdi.testing.Await;
import dev.memdi.testing.TestProfile;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * Clients that are generated from the .proto files use all nodes while a leader is killed. Their
 * history must be linearizable, and a resumed watch must miss nothing.
 */
final class GrpcClients implements KillWorkload {
  private static final String PREFIX = "grpc";
  private static final int CLIENTS_PER_LANGUAGE = 2;
  private static final int WRITES_PER_CLIENT_AND_NODE = TestProfile.size(15, 40);
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /** Leaves most of the CPU to the nodes. */
  private static final Duration BETWEEN_CALLS = Duration.ofMillis(TestProfile.size(20, 0));

  private final RealCluster cluster;
  private final Map<Node, Integer> ports;
  private final Node leader;
  private final Future<?> firstWatch;
  private final HistoryRecorder recorder = HistoryRecorder.shared(System::nanoTime);
  private final AtomicLong operations = new AtomicLong();
  private final AtomicInteger processes = new AtomicInteger();
  private final List<Client> clients = new ArrayList<>();
  private final Set<Change> acknowledged = ConcurrentHashMap.newKeySet();
  private final GrpcCaller.InJava watcher = new GrpcCaller.InJava();
  private final Queue<WatchResponse> watched = new ConcurrentLinkedQueue<>();
  private volatile boolean stopped;

  /** A write as a watch reports it. A deletion has no value. */
  private record Change(String key, long revision, Optional<String> value) {}

  /** The watch begins at the leader that will be killed. */
  GrpcClients(RealCluster cluster, Map<Node, Integer> ports, Node leader) throws Exception {
    this.cluster = cluster;
    this.ports = ports;
    this.leader = leader;
    firstWatch = watch(leader, "");
    Await.that("the start of the watch", () -> !watched.isEmpty() || firstWatch.isDone());
    if (firstWatch.isDone()) {
      firstWatch.get(); // throws the reason
    }
    for (int i = 0; i < CLIENTS_PER_LANGUAGE; i++) {
      clients.add(new Client(new GrpcCaller.InJava()));
      clients.add(new Client(new GrpcCaller.InJavaScript()));
    }
  }

  @Override
  public void close() {
    stopped = true;
    clients.forEach(client -> client.caller.close());
    watcher.close();
  }

  @Override
  public void awaitWork() throws Exception {
    awaitWritesOfEachClientAt(cluster.nodes());
    assertThat(firstWatch).isNotDone();
  }

  @Override
  public void check() throws Exception {
    List<Node> others = cluster.without(leader);
    for (int shard = 0; shard < cluster.shards(); shard++) {
      cluster.awaitLeader(shard, others);
    }
    awaitWritesOfEachClientAt(others);

    Await.that("the end of the watch at the killed node", firstWatch::isDone);
    assertThat(firstWatch.exceptionNow()).isInstanceOf(StatusRuntimeException.class);
    assertThat(changes()).as("the changes before the kill").isNotEmpty();
    assertThat(unwatched()).as("the writes while nobody watched").isNotEmpty();
    Future<?> secondWatch =
        watch(others.getFirst(), List.copyOf(watched).getLast().getResumeToken());
    awaitWritesOfEachClientAt(others);
    stopped = true;
    for (Client client : clients) {
      client.work.get();
    }

    assertLinearizable();
    Await.value(
        "a watch of all writes", this::unwatched, rest -> rest.isEmpty() || secondWatch.isDone());
    assertThat(unwatched()).isEmpty();
    assertThat(watched).noneMatch(WatchResponse::hasGap);
    assertThat(new HashSet<>(changes())).as("no change twice").hasSameSizeAs(changes());
    assertThat(clients).as("clients with failed conditions").allMatch(one -> one.metAConflict);
  }

  private void awaitWritesOfEachClientAt(List<Node> nodes) throws Exception {
    clients.forEach(client -> client.writes.clear());
    for (Client client : clients) {
      Await.value(
          "writes of " + client.caller + " at " + nodes,
          () -> Map.copyOf(client.writes),
          writes ->
              client.work.isDone()
                  || nodes.stream()
                      .allMatch(
                          node -> writes.getOrDefault(node, 0) >= WRITES_PER_CLIENT_AND_NODE));
      if (client.work.isDone()) {
        client.work.get(); // only a failure ends it this early
      }
    }
  }

  private void assertLinearizable() throws IOException {
    CheckerRules rules =
        CheckerRules.STRICT.withShards(key -> HashSlot.shardOf(HashSlot.of(key), cluster.shards()));
    Verdict verdict = Linearizability.check(recorder.history(), rules);
    if (!(verdict instanceof Verdict.Ok)) {
      recorder.history().save(cluster.logs().resolve("history"), verdict.toString());
    }
    assertThat(verdict.orFail().required()).isGreaterThanOrEqualTo(acknowledged.size());
  }

  private Future<?> watch(Node node, String token) {
    var responses =
        watcher
            .stub(ports.get(node))
            .watch(
                WatchRequest.newBuilder()
                    .setPrefix(ByteString.copyFromUtf8(PREFIX))
                    .setResumeToken(token)
                    .build());
    return inThread(() -> {
      responses.forEachRemaining(watched::add);
      return null;
    });
  }

  private List<Change> changes() {
    return watched.stream()
        .flatMap(response -> response.getEventsList().stream())
        .map(event ->
            new Change(
                event.getKey().toStringUtf8(),
                event.getRevision(),
                Optional.of(event.getValue().toStringUtf8()).filter(_ -> event.hasValue())))
        .toList();
  }

  private Set<Change> unwatched() {
    Set<Change> rest = new HashSet<>(acknowledged);
    changes().forEach(rest::remove);
    return rest;
  }

  private static Future<?> inThread(Callable<?> work) {
    FutureTask<?> task = new FutureTask<>(work);
    Thread.ofPlatform().daemon().start(task);
    return task;
  }

  /** Sends each call to a random node. It learns of the kill from a call that fails. */
  private final class Client {
    private final GrpcCaller caller;
    private final Map<Node, Integer> writes = new ConcurrentHashMap<>();
    private final SplittableRandom random = new SplittableRandom(clients.size());
    private final Future<?> work;
    private volatile boolean metAConflict;

    Client(GrpcCaller caller) {
      this.caller = caller;
      this.work = inThread(this::run);
    }

    private Void run() throws IOException {
      ClientOperations choices = new ClientOperations(PREFIX, random, operations);
      List<Node> nodes = new ArrayList<>(cluster.nodes());
      while (!stopped) {
        Node node = nodes.get(random.nextInt(nodes.size()));
        Operation operation = choices.next();
        Request request = new Request(operation, cluster.ack(), Consistency.LINEARIZABLE, TIMEOUT);
        long call = recorder.invoked(processes.incrementAndGet(), request);
        Outcome outcome = caller.ask(ports.get(node), operation);
        recorder.completed(call, outcome);
        if (outcome instanceof Outcome.Done(Result result, var _)) {
          choices.learn(operation, result);
          change(operation, result)
              .ifPresent(change -> {
                acknowledged.add(change);
                writes.merge(node, 1, Integer::sum);
              });
        } else if (outcome instanceof Outcome.Refused(Refusal.ConditionFailed _)) {
          metAConflict = true;
        } else if (node.isStopped()) {
          nodes.remove(node);
        }
        LockSupport.parkNanos(BETWEEN_CALLS.toNanos());
      }
      return null;
    }
  }

  private static Optional<Change> change(Operation operation, Result result) {
    if (!(operation instanceof Operation.Change write)) {
      return Optional.empty();
    }
    String key = write.key().bytes().utf8();
    return Optional.ofNullable(
        switch (result) {
          case Result.Written written when write instanceof Operation.Set set ->
              new Change(key, written.revision().index(), Optional.of(set.value().utf8()));
          case Result.Updated updated ->
              new Change(key, updated.revision().index(), Optional.of(updated.value().utf8()));
          case Result.Deleted deleted when deleted.existed() ->
              new Change(key, deleted.revision().index(), Optional.empty());
          default -> null;
        });
  }
}
