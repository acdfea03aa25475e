package dev.memdi.leaderless.data;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.MachineClock;
import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.ClusterView;
import dev.memdi.api.Consistency;
import dev.memdi.api.Key;
import dev.memdi.api.NodeId;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Request;
import dev.memdi.api.ViewNodes;
import dev.memdi.leaderless.core.LeaderlessRules;
import dev.memdi.leaderless.core.replication.ReadQuorum;
import dev.memdi.leaderless.core.version.Dot;
import dev.memdi.leaderless.core.version.TableKeys;
import dev.memdi.leaderless.core.version.Version;
import dev.memdi.leaderless.read.DigestMessage;
import dev.memdi.leaderless.read.DigestReads;
import dev.memdi.leaderless.read.LocalReads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.BehaviorTestKit;
import org.junit.jupiter.api.Test;

/** The nodes that {@link DigestReads} asks, and the outcome of reads if none is reachable. */
class DigestReadsOfNodesTest {
  private static final Key KEY = Key.utf8("k");

  private final PublishedKeys published = new PublishedKeys();
  private final VersionTable table = SharedTable.of(published);
  private final TreeMap<String, DigestMessage> sent = new TreeMap<>(); // by address
  private final List<DigestReads.Read> passedOn = new ArrayList<>();
  private final List<Outcome> answers = new ArrayList<>();
  private final BehaviorTestKit<DigestReads.Command> reads =
      BehaviorTestKit.create(
          DigestReads.create(
              new DigestReads.Parts(
                  new NodeId("a", 1),
                  new MachineClock(),
                  List.of(new LocalReads(published, new MachineClock(), false)),
                  LeaderlessRules.SOUND,
                  1_000,
                  sent::put,
                  passedOn::add)));

  private static ClusterView view(String... names) {
    return new ClusterView(
        Stream.of(names)
            .map(name -> ViewNodes.of(new NodeId(name, 1), "at " + name, true, false))
            .toList());
  }

  private void read(Operation operation) {
    Request request = new Request(operation, Ack.QUORUM, Consistency.QUORUM, Duration.ofSeconds(5));
    reads.run(new DigestReads.Read(0, request, answers::add, false));
  }

  private void set(Key key, Bytes value) {
    published.quorumChanged(new ReadQuorum(true, 0, 3, List.of("b", "c")));
    published.current(); // acts as a reader
    table.put(
        TableKeys.of(key), List.of(new Version(new Dot(1, 1), 1, Version.NO_DEADLINE, value)));
  }

  @Test
  void partitionReadsIfTheNodeToAskHasJustLeft() {
    set(KEY, Bytes.utf8("v"));
    reads.run(new DigestReads.ViewChanged(view("a", "b", "c")));
    read(new Operation.Get(KEY));
    reads.run(new DigestReads.ViewChanged(view("a")));
    reads.runOne();
    assertThat(passedOn).hasSize(1);
    assertThat(sent).isEmpty();
    reads.run(new DigestReads.ViewChanged(view("a", "b", "c")));
    read(new Operation.Get(KEY));
    reads.runOne();
    assertThat(sent).as("it goes on").hasSize(1);
    assertThat(passedOn).hasSize(1);
    assertThat(answers).isEmpty();
  }

  @Test
  void partitionRefusesAnswersThatAreTooLarge() {
    set(KEY, Bytes.utf8("v".repeat(400)));
    reads.run(new DigestReads.ViewChanged(view("a", "b", "c")));
    read(new Operation.GetMany(List.of(KEY, KEY)));
    assertThat(passedOn).isEmpty();
    read(new Operation.GetMany(List.of(KEY, KEY, KEY)));
    assertThat(passedOn).hasSize(1);
  }
}
