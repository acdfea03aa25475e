package dev.memdi.leaderless.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.leaderless.PartitionMessage;
import dev.memdi.leaderless.core.LeaderlessRules;
import dev.memdi.leaderless.core.NodeLives;
import dev.memdi.leaderless.core.Replaced;
import dev.memdi.leaderless.core.RetiredWriters;
import dev.memdi.leaderless.core.ShortContext;
import dev.memdi.leaderless.core.replication.ReplicaStatus;
import dev.memdi.leaderless.core.version.Dot;
import dev.memdi.leaderless.core.version.DotSet;
import dev.memdi.leaderless.core.version.KeyVersions;
import dev.memdi.leaderless.wire.PartitionSerializer;
import dev.memdi.testing.PlantedBug;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Nodes that restart, and messages between them that are lost, doubled and late. */
class BriefMessagesTest {
  private static final int NODES = 3;
  private static final int STEPS = 400;

  /** Leaves out writes as soon as one process has ended. */
  private static class Eager implements LeaderlessRules {
    @Override
    public int leavesOutFrom(int writers) {
      return 1;
    }
  }

  private record Sent(int to, PartitionMessage message, DotSet clock) {}

  private record Read(ShortContext context, DotSet seen) {}

  private static final class Node {
    private final String name;
    private final long process;
    private final RetiredWriters past;
    private final BriefMessages messages;
    private DotSet clock;
    private long count;

    private Node(String name, long process, DotSet clock, LeaderlessRules rules) {
      this.name = name;
      this.process = process;
      this.clock = clock;
      this.past = new RetiredWriters(rules);
      this.messages = new BriefMessages(name, past);
    }

    private PartitionMessage report(int to) {
      ReplicaStatus heard = new ReplicaStatus(process, clock, 0, true, NODES);
      return messages.toSend("n" + to, new PartitionMessage.ReplicaAck(name, heard, false));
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
        learnLives(node);
      }
    }

    private void learnLives(int at) {
      Map<String, List<Long>> processes = new TreeMap<>();
      for (Node node : nodes) {
        processes.put(node.name, List.of(node.process));
      }
      nodes[at].past.changed(new NodeLives(processes));
    }

    private void play() {
      for (int step = 0; step < STEPS; step++) {
        int at = random.nextInt(NODES);
        Node node = nodes[at];
        switch (random.nextInt(20)) {
          case 0 -> {
            DotSet kept = random.nextBoolean() ? node.clock : DotSet.NONE;
            nodes[at] = new Node(node.name, random.nextLong(), kept, rules);
          }
          case 1, 2, 3 -> learnLives(at);
          case 4, 5, 6, 7 -> node.clock = node.clock.and(new Dot(node.process, ++node.count));
          case 8 -> read(node);
          case 9 -> write(node);
          case 10, 11, 12, 13 -> send(at, random.nextInt(NODES));
          default -> deliver();
        }
      }
    }

    private void send(int from, int to) {
      if (from != to) {
        network.add(new Sent(to, nodes[from].report(to), nodes[from].clock));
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
      if (node.messages.open(sent.message()) instanceof PartitionMessage.Report report) {
        assertThat(report.heard().clock()).as("HeardAsSent: clock").isEqualTo(sent.clock());
        node.clock = node.clock.and(sent.clock());
      } else {
        dropped++;
        send(sent.to(), Integer.parseInt(sent.message().from().substring(1)));
      }
    }

    private void read(Node node) {
      node.past.look(node.clock);
      ShortContext context =
          ShortContext.of(Replaced.of(node.clock), KeyVersions.ABSENT, node.past);
      reads.add(new Read(context, node.clock));
    }

    /** The client has seen no less, or the replica counts only what both have seen. */
    private void write(Node node) {
      if (!reads.isEmpty()) {
        Read read = reads.get(random.nextInt(reads.size()));
        node.past.look(node.clock);
        DotSet seen = read.context().whole(node.clock, node.past).writes();
        boolean isExact = seen.equals(read.seen());
        exact += isExact ? 1 : 0;
        assertThat(isExact || (read.seen().hasAll(seen) && node.clock.hasAll(seen)))
            .as("HeardAsSent: context")
            .isTrue();
      }
    }

    /** When nobody restarts any more, all clocks arrive, and they are small. */
    private void settle() {
      network.clear();
      for (int node = 0; node < NODES; node++) {
        learnLives(node);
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
        assertThat(node.clock).isEqualTo(nodes[0].clock);
        assertThat(PartitionSerializer.toBytes(node.report(node == nodes[0] ? 1 : 0)))
            .hasSizeLessThan(120);
      }
    }
  }

  @Test
  void clocksArriveAsTheyWereOrNotAtAll() {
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
  void comparisonOfNamesIsNecessary() {
    LeaderlessRules broken =
        new Eager() {
          @Override
          public boolean isSamePast(boolean sameName) {
            return true;
          }
        };
    new PlantedBug("does not compare the names of clocks", "HeardAsSent", 0)
        .assertCaught(100, seed -> new Run(seed, broken).play());
  }
}
