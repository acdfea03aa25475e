package dev.memdi.edge.resp.cluster;

import dev.memdi.admin.Probe;
import dev.memdi.api.Keyspace;
import dev.memdi.api.NodeId;
import dev.memdi.cluster.StartupGrace;
import dev.memdi.command.CommandException;
import dev.memdi.edge.resp.client.Client;
import dev.memdi.routing.LeaderDirectory;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The keyspaces in which this node has lost all leaders, as when it is cut off. Their clients are
 * disconnected, since most libraries look for another node only then. Thread-safe.
 *
 * <p>A node that has not served yet has no outage. It is starting, and its clients wait.
 */
public final class Outages {
  private static final Logger LOG = LoggerFactory.getLogger(Outages.class);

  /**
   * The failed checks in a row that begin an outage. A duration would not do: it may have passed in
   * a pause of this process.
   */
  static final int FAILURES = 4;

  /** A node without a replica depends on reports, and one of them may fall into an election. */
  static final int FAILURES_WITHOUT_REPLICA = 16;

  private static final class Watched {
    boolean hasServed;
    boolean hasReplica;
    int failures;
  }

  private final Function<Probe, CompletionStage<Optional<String>>> probes;
  private final NodeId self;
  private final LeaderDirectory leaders;
  private final Supplier<Keyspace> home;
  private final Supplier<Duration> uptime;
  private final Map<String, Watched> watched = new HashMap<>();
  private final Set<String> failing = new HashSet<>();
  private boolean isChecking;
  private volatile Set<String> down = Set.of();
  private volatile boolean hasStarted;
  private volatile boolean givesWay;
  private final AtomicInteger moves = new AtomicInteger();

  /** {@code home} is the keyspace of a new connection, with the shards that serve it now. */
  public Outages(
      Function<Probe, CompletionStage<Optional<String>>> probes,
      NodeId self,
      LeaderDirectory leaders,
      Supplier<Keyspace> home,
      Supplier<Duration> uptime) {
    this.uptime = uptime;
    this.probes = probes;
    this.self = self;
    this.leaders = leaders;
    this.home = home;
    this.hasStarted = home.get().isLeaderless();
  }

  public static CommandException loading() {
    return new CommandException("LOADING this node reaches no leader: use another node");
  }

  public boolean exist() {
    return !down.isEmpty();
  }

  /** Whether this node is sick, and sends its clients to the others. */
  public boolean givesWay() {
    return givesWay;
  }

  /**
   * How often this node has begun to give way. Only the connections from before end, since a client
   * that comes back knows no other node.
   */
  public int moves() {
    return moves.get();
  }

  /** Waits until another node is the primary, or the Sentinels would send the clients back. */
  private void checkSickness() {
    if (!leaders.view().isSick(self.name())) {
      givesWay = false;
    } else if (!givesWay
        && leaders.view().givesWay(self.name())
        && leaders.primary().name().filter(name -> !leaders.view().isSick(name)).isPresent()) {
      LOG.warn("this node is sick, and ends the connections of its Redis clients once");
      moves.incrementAndGet();
      givesWay = true;
    }
  }

  /** Whether this node is close enough to the others to know the primary. */
  public boolean isInTouch() {
    return (hasStarted || knowsLeaderOf(home.get())) && !down.contains(home.get().name());
  }

  /** Also without a replica. The node may be ready a second before its next check. */
  private boolean knowsLeaderOf(Keyspace keyspace) {
    return IntStream.range(keyspace.first(), keyspace.end())
        .anyMatch(shard -> leaders.probableLeader(shard, self.name()).isPresent());
  }

  /** Whether this node has just started, and should hear of the primary within moments. */
  public boolean expectsPrimary() {
    return leaders.primary().node().isEmpty() && isInTouch();
  }

  /** Whether the commands of a client are refused. Local reads need no leader. */
  public boolean affect(Client client) {
    return exist() && isInOutage(client) && client.readsAtLeaders();
  }

  /** Whether a client is to be disconnected. A subscriber would miss the other nodes' messages. */
  public boolean shed(Client client) {
    return affect(client) || (client.isSubscribed() && isInOutage(client));
  }

  /** The Java client finds other nodes by itself, and one connection serves many keyspaces. */
  private boolean isInOutage(Client client) {
    return down.contains(client.router().keyspace().name()) && !client.isJavaClient();
  }

  /**
   * Checks the keyspaces that clients use. Does nothing while the last check has not ended.
   *
   * @param current a keyspace with the shards that serve it now; empty if it was dropped
   * @return whether any has failed its check, so that the next one should come soon
   */
  public synchronized CompletionStage<Boolean> check(
      Collection<Keyspace> used, Function<String, Optional<Keyspace>> current) {
    checkSickness();
    if (isChecking) {
      return CompletableFuture.completedStage(false);
    }
    Set<String> names = new HashSet<>(failing);
    used.forEach(keyspace -> names.add(keyspace.name()));
    names.add(home.get().name());
    Map<String, Keyspace> all = new HashMap<>();
    for (String name : names) {
      current.apply(name).filter(it -> !it.isLeaderless()).ifPresent(it -> all.put(name, it));
    }
    watched.keySet().retainAll(all.keySet());
    failing.retainAll(all.keySet());
    down = Set.copyOf(down.stream().filter(all::containsKey).toList());
    isChecking = true;
    return CompletableFuture.allOf(
            all.values().stream().map(this::check).toArray(CompletableFuture[]::new))
        .handle((_, _) -> checked());
  }

  private CompletableFuture<Void> check(Keyspace keyspace) {
    boolean leads = hasLeader(keyspace, leader -> leader.name().equals(self.name()));
    CompletionStage<Optional<String>> obstacle =
        leads
            ? CompletableFuture.completedStage(Optional.empty()) // wakes no actor
            : probes.apply(new Probe.KnowsLeader(keyspace.name()));
    return obstacle.thenAccept(why -> count(keyspace, why.isEmpty())).toCompletableFuture();
  }

  private synchronized boolean checked() {
    isChecking = false;
    return !failing.isEmpty();
  }

  private synchronized void count(Keyspace keyspace, boolean passed) {
    Watched state = watched.computeIfAbsent(keyspace.name(), _ -> new Watched());
    state.hasReplica |= hasLeader(keyspace, _ -> true);
    // a replica from disk passes for a moment, even if no other node has started yet
    state.hasServed |= passed && (state.hasReplica || leaders.view().nodes().size() > 1);
    state.failures = passed || !state.hasServed ? 0 : state.failures + 1;
    if (state.hasServed && keyspace.name().equals(home.get().name())) {
      hasStarted = true;
    }
    if (state.failures == 0) {
      failing.remove(keyspace.name());
    } else {
      failing.add(keyspace.name());
    }
    set(
        keyspace.name(),
        state.failures >= (state.hasReplica ? FAILURES : FAILURES_WITHOUT_REPLICA));
  }

  private void set(String keyspace, boolean isDown) {
    Set<String> next = new HashSet<>(down);
    if (isDown && next.add(keyspace)) {
      LOG.atLevel(StartupGrace.level(uptime.get()))
          .log("keyspace {}: this node reaches no leader, and disconnects Redis clients", keyspace);
      if (keyspace.equals(home.get().name())) {
        var _ = leaders.primary().handOver(self.name()); // or Sentinels would send them back
      }
    } else if (!isDown && next.remove(keyspace)) {
      LOG.info("keyspace {}: this node serves Redis clients again", keyspace);
    }
    down = Set.copyOf(next);
  }

  private boolean hasLeader(Keyspace keyspace, Predicate<NodeId> which) {
    return IntStream.range(keyspace.first(), keyspace.end())
        .anyMatch(shard -> leaders.leader(shard).filter(which).isPresent());
  }
}
