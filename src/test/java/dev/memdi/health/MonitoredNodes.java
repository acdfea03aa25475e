package dev.memdi.health;

import dev.memdi.api.Clock;
import dev.memdi.api.Finding;
import dev.memdi.api.NodeId;
import dev.memdi.api.Sickness;
import dev.memdi.cluster.peer.Peers;
import dev.memdi.cluster.peer.SimulatedPeers;
import dev.memdi.durable.disk.LogWrites;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.LongUnaryOperator;

/** Monitors with modelled disks and processes, on a network that loses messages. Times are ms. */
final class MonitoredNodes implements Clock {
  final SimulatedPeers network;
  final Random random;
  final List<Node> all = new ArrayList<>();

  final class Node {
    final Peers peers;
    final MeterRegistry meters = new SimpleMeterRegistry();
    final HealthMonitor monitor;
    final List<Map<NodeId, Sickness>> changes = new ArrayList<>();

    long loadPerMilli;
    long bytesPerMilli = 200_000;
    long fsync = 2;
    long nextSegment; // its next write also creates a file of that size
    boolean hangs;
    boolean pausesToCollect;

    /** When the process runs a task that is due at some time. */
    LongUnaryOperator runsAt = due -> due;

    private long collected;
    private long backlog;
    private long loadedAt = network.now();

    Node(String name) {
      peers = network.start(name);
      monitor =
          new HealthMonitor(
              new HealthMonitor.Surroundings(
                  MonitoredNodes.this,
                  (delay, task) ->
                      after(delay.toMillis(), () -> collecting(delay.toMillis(), task)),
                  Runnable::run,
                  () -> collected * 1_000_000,
                  changed -> changes.add(changed.sick())),
              peers,
              meters);
      after(random.nextInt(20), this::write);
    }

    private long tickedAt = network.now();

    private void collecting(long delay, Runnable tick) {
      collected += pausesToCollect ? network.now() - tickedAt - delay : 0;
      tickedAt = network.now();
      tick.run();
    }

    private void after(long millis, Runnable task) {
      network.after(
          millis, () -> network.after(runsAt.applyAsLong(network.now()) - network.now(), task));
    }

    private void write() {
      backlog = Math.min(64 << 20, backlog + loadPerMilli * (network.now() - loadedAt));
      loadedAt = network.now();
      long bytes = Math.min(backlog, 4 << 20);
      backlog -= bytes;
      bytes += nextSegment;
      nextSegment = 0;
      if (bytes == 0) {
        after(50, this::write);
      } else {
        monitor.wrote(bytes);
        LogWrites.Write write = monitor.begin();
        after(fsync / 2 + random.nextLong(fsync) + bytes / bytesPerMilli, () -> end(write));
      }
    }

    private void end(LogWrites.Write write) {
      if (hangs) {
        after(50, () -> end(write));
      } else {
        write.end(true);
        after(fsync > 10 ? 0 : 10, this::write);
      }
    }

    void stopFor(long millis, long ofEvery) {
      runsAt = due -> due % ofEvery < millis ? due - due % ofEvery + millis : due;
    }

    Map<NodeId, Sickness> sick() {
      return changes.isEmpty() ? Map.of() : changes.getLast();
    }

    boolean isSick() {
      return sick().containsKey(peers.self());
    }

    List<Finding> findings() {
      return monitor.findings(List.of("default"));
    }
  }

  MonitoredNodes(long seed, int count, long loadPerMilli) {
    network = new SimulatedPeers(seed);
    random = new Random(seed * 0x9E3779B97F4A7C15L + 1);
    for (int i = 0; i < count; i++) {
      start("n" + i).loadPerMilli = loadPerMilli;
    }
    network.run(4000 + random.nextInt(1000));
  }

  Node start(String name) {
    Node node = new Node(name);
    all.add(node);
    all.forEach(each -> each.peers.viewChanged(network.view()));
    return node;
  }

  Node first() {
    return all.getFirst();
  }

  void run(int seconds) {
    for (int i = 0; i < seconds; i++) {
      network.run(1000);
    }
  }

  @Override
  public long nanos() {
    return network.now() * 1_000_000;
  }

  @Override
  public long epochMillis() {
    return network.now();
  }
}
