package dev.memdi.edge.http.admin;

import dev.memdi.admin.ClusterAdministration;
import dev.memdi.admin.json.Endpoint;
import dev.memdi.admin.json.HistoryJson;
import dev.memdi.admin.json.LoadJson;
import dev.memdi.api.NodeUsage;
import dev.memdi.edge.http.route.Route;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * Keeps the load of all nodes for the last ten minutes. Each node keeps that of all, so that the
 * minutes before a crash outlive the node that crashed.
 */
public final class LoadHistory {
  private static final Duration INTERVAL = Duration.ofSeconds(5);
  private static final int SAMPLES = 120;

  private record Sample(long nanos, List<LoadJson.Node> nodes) {}

  private final Deque<Sample> samples = new ArrayDeque<>();
  private OptionalLong lastTurn = OptionalLong.empty();

  /**
   * Takes samples until the system stops. All nodes ask at the same times of the wall clock, since
   * a node measures its load from one question to the next.
   */
  public void start(ActorSystem<?> system, ClusterAdministration administration) {
    var _ =
        system
            .scheduler()
            .scheduleAtFixedRate(
                INTERVAL.minusMillis(System.currentTimeMillis() % INTERVAL.toMillis()),
                INTERVAL,
                () -> {
                  if (takesTurn(System.nanoTime())) {
                    var _ =
                        administration.usage().thenAccept(nodes -> add(System.nanoTime(), nodes));
                  }
                },
                system.executionContext());
  }

  /** After a night's pause, the scheduler makes up for thousands of turns at once. */
  synchronized boolean takesTurn(long nanos) {
    if (lastTurn.isPresent() && nanos - lastTurn.getAsLong() < INTERVAL.toNanos() / 2) {
      return false;
    }
    lastTurn = OptionalLong.of(nanos);
    return true;
  }

  synchronized void add(long nanos, List<NodeUsage> nodes) {
    if (samples.size() == SAMPLES) {
      samples.removeFirst();
    }
    samples.add(
        new Sample(nanos, LoadJson.of(nodes.stream().map(LoadHistory::brief).toList()).nodes()));
  }

  /** Leaves out the shards, of which a node may lead thousands. */
  private static NodeUsage brief(NodeUsage all) {
    return new NodeUsage(all.node(), all.memory(), all.disk(), List.of(), List.of(), all.load());
  }

  synchronized HistoryJson at(long nanos) {
    return new HistoryJson(
        samples.stream()
            .map(old -> new HistoryJson.Sample((nanos - old.nanos) / 1_000_000, old.nodes))
            .toList());
  }

  public Route route() {
    return AdminRoute.query(
        Endpoint.HISTORY,
        _ -> CompletableFuture.completedFuture(this),
        (_, history) -> history.at(System.nanoTime()));
  }
}
