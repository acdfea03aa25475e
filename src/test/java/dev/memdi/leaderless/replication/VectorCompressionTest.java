package dev.memdi.leaderless.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.leaderless.core.CompressedContext;
import dev.memdi.leaderless.core.Incarnations;
import dev.memdi.leaderless.core.LeaderlessRules;
import dev.memdi.leaderless.core.Replaced;
import dev.memdi.leaderless.core.RetiredWriters;
import dev.memdi.leaderless.core.TestValues;
import dev.memdi.leaderless.core.replication.ReplicaStatus;
import dev.memdi.leaderless.core.version.Dot;
import dev.memdi.leaderless.core.version.DotSet;
import dev.memdi.leaderless.message.PartitionMessage;
import dev.memdi.leaderless.message.PartitionSerializer;
import dev.memdi.testing.PlantedBug;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Nodes that restart, and messages between them that are lost, doubled and late. */
class VectorCompressionTest {
  private static final int NODES = 3;
  private static final int STEPS = 400;

  /** Leaves out writes as soon as one process has ended. */
  private static class Eager implements LeaderlessRules {
    @Override
    public int compressesFrom(int writers) {
      return 1;
    }
  }

  private record Sent(int to, PartitionMessage message, DotSet vector) {}

  private record Read(CompressedContext context, DotSet seen) {}

  private static final class Node {
    private final String name;
    private final long process;
    private final RetiredWriters retired;
    private final VectorCompression messages;
    private DotSet vector;
    private long count;

    private Node(String name, long process, DotSet vector, LeaderlessRules rules) {
      this.name = name;
      this.process = process;
      this.vector = vector;
      this.retired = new RetiredWriters(rules);
      this.messages = new VectorCompression(name, retired);
    }

    private PartitionMessage report(int to) {
      ReplicaStatus status = TestValues.status(process, vector, 0, true, NODES);
      return messages.compress("n" + to, new PartitionMessage.ReplicaAck(name, status, false));
    }
  }

  private static final class Run {
    private final SplittableRandom random;
    private final LeaderlessRules rules;
    private final Node[] nodes = new Node[NODES];
    private final List<Sent> network = new ArrayList<>();
    private final List<Read> reads = new ArrayList<>();
    private int dropped;
    private int exact;

    private Run(long seed, LeaderlessRules rules) {
      this.random = new SplittableRandom(seed);
      this.rules = rules;
      for (int node = 0; node < NODES; node++) {
        nodes[node] = new Node("n" + node, random.nextLong(), DotSet.NONE, rules);
      }
      for (int node = 0; node < NODES; node++) {
        learnIncarnations(node);
      }
    }

    private void learnIncarnations(int at) {
      Map<String, List<Long>> processes = new TreeMap<>();
      for (Node node : nodes) {
        processes.put(node.name, List.of(node.process));
      }
      nodes[at].retired.changed(new Incarnations(processes));
    }

    private void play() {
      for (int step = 0; step < STEPS; step++) {
        int at = random.nextInt(NODES);
        Node node = nodes[at];
        switch (random.nextInt(20)) {
          case 0 -> {
            DotSet kept = random.nextBoolean() ? node.vector : DotSet.NONE;
            nodes[at] = new Node(node.name, random.nextLong(), kept, rules);
          }
          case 1, 2, 3 -> learnIncarnations(at);
          case 4, 5, 6, 7 -> node.vector = node.vector.union(new Dot(node.process, ++node.count));
          case 8 -> read(node);
          case 9 -> write(node);
          case 10, 11, 12, 13 -> send(at, random.nextInt(NODES));
          default -> deliver();
        }
      }
    }

    private void send(int from, int to) {
      if (from != to) {
        network.add(new Sent(to, nodes[from].report(to), nodes[from].vector));
      }
    }

    private void deliver() {
      if (!network.isEmpty()) {
        int at = random.nextInt(3) > 0 ? 0 : random.nextInt(network.size());
        Sent sent = random.nextInt(8) == 0 ? network.get(at) : network.remove(at);
        if (random.nextInt(8) > 0) {
          arrive(sent);
        }
      }
    }

    private void arrive(Sent sent) {
      Node node = nodes[sent.to()];
      if (node.messages.expand(sent.message()) instanceof PartitionMessage.Report report) {
        assertThat(report.status().versionVector())
            .as("HeardAsSent: version vector")
            .isEqualTo(sent.vector());
        node.vector = node.vector.union(sent.vector());
      } else {
        dropped++;
        send(sent.to(), Integer.parseInt(sent.message().from().substring(1)));
      }
    }

    private void read(Node node) {
      node.retired.update(node.vector);
      CompressedContext context =
          CompressedContext.of(Replaced.of(node.vector), TestValues.ABSENT, node.retired);
      reads.add(new Read(context, node.vector));
    }

    /** The client has seen no less, or the replica counts only what both have seen. */
    private void write(Node node) {
      if (!reads.isEmpty()) {
        Read read = reads.get(random.nextInt(reads.size()));
        node.retired.update(node.vector);
        DotSet seen = read.context().expand(node.vector, node.retired).writes();
        boolean isExact = seen.equals(read.seen());
        exact += isExact ? 1 : 0;
        assertThat(isExact || (read.seen().containsAll(seen) && node.vector.containsAll(seen)))
            .as("HeardAsSent: context")
            .isTrue();
      }
    }

    /** When no node restarts any more, all vectors arrive, and they are small. */
    private void settle() {
      network.clear();
      for (int node = 0; node < NODES; node++) {
        learnIncarnations(node);
      }
      for (int round = 0; round < 6; round++) {
        for (int from = 0; from < NODES; from++) {
          send(from, (from + 1) % NODES);
          send(from, (from + 2) % NODES);
        }
        dropped = 0;
        while (!network.isEmpty()) {
          arrive(network.removeFirst());
        }
      }
      assertThat(dropped).isZero();
      for (Node node : nodes) {
        assertThat(node.vector).isEqualTo(nodes[0].vector);
        assertThat(PartitionSerializer.toBytes(node.report(node == nodes[0] ? 1 : 0)))
            .hasSizeLessThan(120);
      }
    }
  }

  @Test
  void vectorsArriveExactlyOrNotAtAll() {
    int dropped = 0;
    int exact = 0;
    for (int seed = 0; seed < 500; seed++) {
      Run run = new Run(seed, new Eager());
      run.play();
      dropped += run.dropped;
      exact += run.exact;
      run.settle();
    }
    assertThat(dropped).isPositive();
    assertThat(exact).isGreaterThan(1_000);
  }

  @Test
  void checkOfHashesIsNecessary() {
    LeaderlessRules broken =
        new Eager() {
          @Override
          public boolean areSameRetired(boolean sameName) {
            return true;
          }
        };
    new PlantedBug("does not compare the hashes of retired entries", "HeardAsSent", 0)
        .assertCaught(100, seed -> new Run(seed, broken).play());
  }
}
