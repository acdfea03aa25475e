package dev.memdi.cluster.peer;

import dev.memdi.api.ClusterView;
import dev.memdi.api.NodeId;
import dev.memdi.api.ViewNodes;
import java.io.NotSerializableException;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/** Nodes in virtual time, on a network that delays, reorders, duplicates and loses messages. */
public final class SimulatedPeers {
  /** Two losses in a row would make a node lag, and nobody would wait for it. */
  private static final int MILLIS_BETWEEN_LOSSES = 700;

  private record Event(long at, long number, Runnable task) {}

  private final PeerSerializer serializer = new PeerSerializer();
  private final PriorityQueue<Event> events =
      new PriorityQueue<>(Comparator.comparingLong(Event::at).thenComparingLong(Event::number));
  private final Map<String, Peers> nodes = new TreeMap<>();
  private final Set<String> cutOff = new HashSet<>();
  private final Random random;
  private long now;
  private long count;
  private long lostAt;

  public SimulatedPeers(long seed) {
    random = new Random(seed * 0x9E3779B97F4A7C15L);
  }

  /** Starts a node, in place of an earlier one of that name. {@link #showAll} must follow. */
  public Peers start(String name) {
    Peers peers =
        new Peers(
            new NodeId(name, random.nextLong()),
            name,
            new Peers.Network() {
              @Override
              public void forget(String address) {}

              @Override
              public void send(String address, NoteMessage message) {
                transmit(name, address, message);
              }

              @Override
              public void schedule(Duration delay, Runnable task) {
                after(delay.toMillis(), task);
              }

              @Override
              public long millis() {
                return now;
              }
            });
    nodes.put(name, peers);
    return peers;
  }

  private static ClusterView.Node member(NodeId id) {
    return ViewNodes.of(id, id.name(), true, false);
  }

  public ClusterView view() {
    return new ClusterView(nodes.values().stream().map(node -> member(node.self())).toList());
  }

  /** Gives each node the view of all, and lets them greet each other. */
  public void showAll() {
    nodes.values().forEach(node -> node.viewChanged(view()));
    settle();
  }

  public void setCutOff(String name, boolean isCutOff) {
    var _ = isCutOff ? cutOff.add(name) : cutOff.remove(name);
  }

  private void transmit(String from, String to, NoteMessage message) {
    if (cutOff.contains(from) || cutOff.contains(to)) {
      return;
    }
    if (now - lostAt > MILLIS_BETWEEN_LOSSES && random.nextInt(10) == 0) {
      lostAt = now;
      return;
    }
    after(1 + random.nextInt(20), () -> receive(to, message));
    if (random.nextInt(10) == 0) {
      after(random.nextInt(200), () -> receive(to, message));
    }
  }

  private void receive(String at, NoteMessage message) {
    if (nodes.get(at).delays(message)) {
      after(5, () -> receive(at, message));
    } else {
      nodes.get(at).receive(copy(message));
    }
  }

  private NoteMessage copy(NoteMessage message) {
    try {
      return (NoteMessage)
          serializer.fromBinary(serializer.toBinary(message), serializer.manifest(message));
    } catch (NotSerializableException e) {
      throw new AssertionError(e);
    }
  }

  public long now() {
    return now;
  }

  public void after(long millis, Runnable task) {
    events.add(new Event(now + millis, ++count, task));
  }

  /** Runs until a condition holds, and returns how many milliseconds that took. */
  public long runUntil(BooleanSupplier isOver) {
    long began = now;
    while (!isOver.getAsBoolean()) {
      if (events.isEmpty() || now - began > 60_000) {
        throw new AssertionError("the condition never holds");
      }
      Event next = events.remove();
      now = next.at;
      next.task.run();
    }
    return now - began;
  }

  public void run(long millis) {
    long end = now + millis;
    after(millis, () -> {});
    runUntil(() -> now >= end);
  }

  /** Runs until all nodes sleep. */
  public void settle() {
    runUntil(events::isEmpty);
  }

  /** Waits as a connection does before its reply, and returns how many milliseconds that took. */
  public long awaitHandled(Peers node) {
    boolean[] done = {false};
    node.whenHandled(node.position(), () -> done[0] = true);
    return runUntil(() -> done[0]);
  }
}
