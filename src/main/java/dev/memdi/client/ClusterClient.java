package dev.memdi.client;

import dev.memdi.api.Ack;
import dev.memdi.api.Changes;
import dev.memdi.api.Copies;
import dev.memdi.api.Key;
import dev.memdi.api.KeyspaceInfo;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Request;
import dev.memdi.api.resharding.Continuation;
import dev.memdi.client.protocol.ChangesQuestion;
import dev.memdi.client.protocol.ClientRequest;
import dev.memdi.client.protocol.ClusterMap;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import javax.net.ssl.SSLContext;

/**
 * Sends each request to the leader of its key. If that is unknown or unreachable, any other node
 * gets the request. Requests for a leaderless keyspace stay at one node while it answers.
 * Thread-safe.
 */
public final class ClusterClient implements AutoCloseable {
  private static final Duration TICK_INTERVAL = Duration.ofMillis(50);
  private static final Duration OPEN_TIMEOUT = Duration.ofSeconds(10);
  private static final String CLOSED = "the client is closed";

  private final ClientUrl url;
  private final String home;
  private final Dialer dialer;
  private final RedisConnections redis;
  private final ClusterMaps maps = new ClusterMaps();
  private final WriteSessions sessions =
      new WriteSessions(System::currentTimeMillis, System.nanoTime());
  private final OpenConnections connections = new OpenConnections();
  private final Queue<PendingCall> unrouted = new ConcurrentLinkedQueue<>(); // no node is connected
  private volatile boolean closed;

  private ClusterClient(ClientUrl url, SSLContext tls, NodeSocket.Opened first) {
    this.url = url;
    this.home = first.map().keyspace();
    this.dialer = new Dialer(url, tls, this::opened);
    List<NodeAddress> seeds = new ArrayList<>(url.seeds());
    Collections.shuffle(seeds);
    this.redis =
        new RedisConnections(failures -> {
          List<NodeAddress> all = addresses(seeds);
          return NodeSocket.openForRedis(all.get(Math.floorMod(failures, all.size())), url, tls);
        });
    opened(first);
  }

  /** Connects to any node of a URL that answers; see {@link ClientUrl}. */
  public static ClusterClient connect(String text, SSLContext tls) throws NotConnectedException {
    ClientUrl url = ClientUrl.parse(text);
    List<String> failures = new ArrayList<>();
    List<NodeAddress> seeds = new ArrayList<>(url.seeds());
    Collections.shuffle(seeds); // requests for keyspaces without leaders stay at the first node
    for (NodeAddress seed : seeds) {
      try {
        ClusterClient client = new ClusterClient(url, tls, NodeSocket.open(seed, url, tls));
        Thread.ofVirtual().name("memdi-client-ticks").start(client::tick);
        return client;
      } catch (IOException e) {
        failures.add(seed + ": " + e);
      }
    }
    throw new NotConnectedException(
        new Refusal.Unavailable("no node has answered: " + String.join("; ", failures)));
  }

  /** The keyspace of requests that name none. */
  public String home() {
    return home;
  }

  /** Fetches the map of a keyspace, which its requests need. */
  public void open(String keyspace) throws NotConnectedException {
    long begun = System.nanoTime();
    while (System.nanoTime() - begun < OPEN_TIMEOUT.toNanos()) {
      CompletableFuture<RespMessage> answer = new CompletableFuture<>();
      connections.any().ifPresent(node -> node.requestMap(keyspace, answer::complete));
      try {
        learn(NodeSocket.mapOf(answer.get(1, TimeUnit.SECONDS)));
        return;
      } catch (TimeoutException e) {
        // another node may answer
      } catch (InterruptedException | ExecutionException e) {
        Thread.currentThread().interrupt();
        break;
      }
    }
    throw new NotConnectedException(new Refusal.Unavailable("no node has answered"));
  }

  /** The access to a keyspace, which must be {@link #home} or {@linkplain #open open}. */
  public Backend backend(String keyspace) {
    return new KeyspaceBackend(keyspace);
  }

  private final class KeyspaceBackend implements Backend {
    private final String keyspace;

    KeyspaceBackend(String keyspace) {
      this.keyspace = keyspace;
    }

    @Override
    public Request withDefaults(Operation operation) {
      return maps.of(keyspace).defaults().with(operation);
    }

    @Override
    public KeyspaceInfo info() {
      ClusterMap map = maps.of(keyspace);
      return new KeyspaceInfo(
          map.leaderless(),
          map.defaults().ack(),
          map.storage().map(ClusterMap.Storage::durability),
          map.storage().map(ClusterMap.Storage::eviction));
    }

    @Override
    public void submit(Request request, Consumer<Outcome> whenDone) {
      if (maps.of(keyspace).leaderless()) {
        submitLeaderless(request, connections.count(), whenDone);
        return;
      }
      int shard = maps.shardOf(keyspace, request.operation());
      long now = System.nanoTime();
      Optional<WriteSession> session =
          request.operation() instanceof Operation.Write && request.ack() != Ack.LEADER
              ? sessions.get(now)
              : Optional.empty();
      execute(new PendingRequest(keyspace, shard, request, session, whenDone, now));
    }

    /**
     * Executes a request in a leaderless keyspace. A node that is cut off from the others refuses a
     * request that needs them; then the next node gets it.
     *
     * @param nodes how many nodes may be asked
     */
    private void submitLeaderless(Request request, int nodes, Consumer<Outcome> whenDone) {
      long begun = System.nanoTime();
      String asked = connections.sticky().map(NodeConnection::node).orElse("");
      Consumer<Outcome> answered =
          outcome -> {
            Duration left = request.timeout().minusNanos(System.nanoTime() - begun);
            if (outcome instanceof Outcome.Refused(Refusal why)
                && why instanceof Refusal.Unavailable
                && nodes > 1
                && left.isPositive()
                && connections.leave(asked)) {
              submitLeaderless(request.within(left), nodes - 1, whenDone);
            } else {
              whenDone.accept(outcome);
            }
          };
      // no write number: leaderless keyspaces do not deduplicate writes
      execute(
          new PendingRequest(
              keyspace, ClientRequest.ANY, request, Optional.empty(), answered, begun));
    }

    @Override
    public String keyspace() {
      return keyspace;
    }

    @Override
    public RedisConnections redis() {
      return redis;
    }

    @Override
    public int shards() {
      return maps.of(keyspace).leaders().size();
    }

    @Override
    public void ask(
        ChangesQuestion question,
        Consumer<Changes> whenDone,
        Consumer<Continuation> whenContinued,
        Consumer<Refusal> whenRefused) {
      if (closed) {
        whenRefused.accept(new Refusal.Unavailable(CLOSED));
      } else {
        execute(PendingRead.ofChanges(keyspace, question, whenDone, whenContinued, whenRefused));
      }
    }

    @Override
    public void askCopies(
        Key key,
        boolean all,
        Duration timeout,
        Consumer<Copies> whenDone,
        Consumer<Refusal> whenRefused) {
      int shard = maps.shardOf(keyspace, new Operation.Get(key));
      execute(PendingRead.ofCopies(keyspace, shard, key, all, timeout, whenDone, whenRefused));
    }
  }

  private void execute(PendingCall call) {
    Optional<NodeConnection> node = nodeFor(call);
    while (node.isPresent() && !node.get().execute(call)) {
      connections.remove(node.get());
      node = nodeFor(call);
    }
    if (node.isEmpty()) {
      unrouted.add(call);
      if (closed) {
        refuseUnrouted();
      }
    }
  }

  private void refuseUnrouted() {
    for (PendingCall call = unrouted.poll(); call != null; call = unrouted.poll()) {
      call.giveUp(false, CLOSED);
    }
  }

  private Optional<NodeConnection> nodeFor(PendingCall call) {
    if (maps.of(call.keyspace()).leaderless()) {
      return connections.sticky();
    }
    String leader = maps.leader(call.keyspace(), call.shard());
    Optional<NodeConnection> there = connections.to(leader);
    if (there.filter(NodeConnection::isResponsive).isPresent()) {
      return there;
    }
    if (call.shard() != ClientRequest.ANY) {
      maps.markStale(call.keyspace());
      if (there.isEmpty()) {
        maps.address(call.keyspace(), leader).ifPresent(dialer::dial);
      }
    }
    return connections.any();
  }

  private void learn(ClusterMap map) {
    maps.learn(map, System.nanoTime());
    sessions.offered(map, System.nanoTime());
  }

  private void opened(NodeSocket.Opened opened) {
    learn(opened.map());
    NodeConnection connection = NodeConnection.of(opened, new Events());
    if (!connections.add(connection)) {
      connection.close("there is one already");
    } else if (closed) {
      connections.close(CLOSED);
    }
  }

  /** Handles the events of all connections. */
  private final class Events implements NodeConnection.Listener {
    @Override
    public void moved(PendingCall call) {
      maps.markStale(call.keyspace());
    }

    @Override
    public void returned(List<PendingCall> calls) {
      calls.forEach(ClusterClient.this::execute);
    }

    @Override
    public void closed(NodeConnection connection) {
      connections.remove(connection);
    }
  }

  private void tick() {
    try {
      while (!closed) {
        Thread.sleep(TICK_INTERVAL);
        tick(System.nanoTime());
      }
    } catch (InterruptedException e) {
      close();
    }
  }

  private void tick(long now) {
    connections.tick(now);
    Optional<NodeConnection> any = connections.any();
    if (any.isEmpty()) {
      addresses(url.seeds()).forEach(dialer::dial);
    } else if (connections.count() == 1) {
      maps.spare(connections).ifPresent(dialer::dial);
    }
    for (String keyspace : any.isEmpty() ? List.<String>of() : maps.dueForRefresh(now)) {
      maps.refreshStarted(keyspace, now);
      any.get().requestMap(keyspace, this::learnIfMap);
    }
    if (any.isPresent() && sessions.isDue(now)) {
      any.get().requestMap(home, this::learnIfMap);
    }
    Optional<Refusal> denial = any.isEmpty() ? dialer.denial() : Optional.empty();
    for (int count = unrouted.size(); count > 0; count--) {
      PendingCall call = unrouted.poll();
      if (call != null && !call.expectsPromptAnswer() && denial.isPresent()) {
        call.refuse(denial.get()); // a watch would wait for ever
      } else if (call != null && call.isExpired(now)) {
        call.giveUp(false, "no node can be reached" + dialer.lastFailure());
      } else if (call != null) {
        execute(call);
      }
    }
  }

  /** The seeds, and then the other nodes. */
  private List<NodeAddress> addresses(List<NodeAddress> seeds) {
    Set<NodeAddress> all = new LinkedHashSet<>(seeds);
    all.addAll(maps.addresses());
    return List.copyOf(all);
  }

  private void learnIfMap(RespMessage reply) {
    try {
      learn(NodeSocket.mapOf(reply));
    } catch (NotConnectedException e) {
      // the keyspace may have been dropped; the next request reports that
    }
  }

  @Override
  public void close() {
    closed = true;
    connections.close(CLOSED);
    redis.close(CLOSED);
    refuseUnrouted();
  }
}
