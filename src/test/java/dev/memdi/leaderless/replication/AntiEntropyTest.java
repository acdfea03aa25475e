package dev.memdi.leaderless.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.ClusterView;
import dev.memdi.api.Key;
import dev.memdi.api.LeaderlessKeyspace;
import dev.memdi.api.NodeId;
import dev.memdi.api.Siblings;
import dev.memdi.api.ViewNodes;
import dev.memdi.leaderless.core.LeaderlessRules;
import dev.memdi.leaderless.core.PartitionPlan;
import dev.memdi.leaderless.core.PartitionState;
import dev.memdi.leaderless.core.Put;
import dev.memdi.leaderless.core.StoredChange;
import dev.memdi.leaderless.core.TestValues;
import dev.memdi.leaderless.core.replication.TreeKeyTable;
import dev.memdi.leaderless.core.version.DotSet;
import dev.memdi.leaderless.core.version.TableKeys;
import dev.memdi.leaderless.core.version.Version;
import dev.memdi.leaderless.data.PartitionListener;
import dev.memdi.leaderless.log.LocalReplica;
import dev.memdi.leaderless.message.PartitionMessage;
import dev.memdi.leaderless.message.PartitionTransport;
import dev.memdi.leaderless.message.UnansweredWrites;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** n1 has writes that n2 lacks. */
class AntiEntropyTest implements PartitionTransport {
  private static final int MIB = 1 << 20;
  private static final PartitionPlan PLAN =
      new PartitionPlan("carts", 0, 1, 2, LeaderlessKeyspace.EVERYWHERE, Siblings.HIDDEN, false);

  private final List<Put> sent = new ArrayList<>();
  private final PartitionState state =
      new PartitionState(1, () -> MIB, new TreeKeyTable(), LeaderlessRules.SOUND);
  private final LocalReplica replica =
      new LocalReplica(
          "n1",
          PLAN,
          new PartitionListener() {},
          state,
          Optional.empty(),
          StoredChange.Complete.FROM_THE_START);
  private final PartitionNodes nodes =
      new PartitionNodes(
          new NodeId("n1", 1),
          PLAN,
          this,
          new UnansweredWrites(1, Long.MAX_VALUE),
          LeaderlessRules.SOUND,
          8 * MIB,
          false);
  private final AntiEntropy antiEntropy = new AntiEntropy(replica, nodes);
  private boolean isBusy;

  @Override
  public void send(String address, PartitionMessage message) {
    if (message instanceof PartitionMessage.Replicate states) {
      sent.add(states.put());
    }
  }

  @Override
  public boolean isSending(String address) {
    return isBusy;
  }

  private void report(DotSet taken) {
    nodes.onMessageFrom("n2", 0);
    antiEntropy.onStatus("n2", TestValues.status(2, taken, 0, true, 2));
  }

  /** Otherwise each partition would add a copy of a large value to what is in flight. */
  @Test
  void repairWaitsWhileLargeMessagesAreOnTheirWay() {
    nodes.changed(
        new ClusterView(
            List.of(
                ViewNodes.of(new NodeId("n1", 1), "n1", true, false),
                ViewNodes.of(new NodeId("n2", 2), "n2", true, false))));
    nodes.review(0);
    nodes.update(replica.others());
    for (String key : List.of("a", "b")) {
      Bytes value = Bytes.wrap(new byte[2 * MIB]);
      TestValues.set(state, TableKeys.of(Key.utf8(key)), 1, Version.NO_DEADLINE, value);
    }
    report(DotSet.NONE);
    antiEntropy.repair();
    antiEntropy.repair();
    assertThat(sent).hasSize(1);

    isBusy = true;
    report(sent.getFirst().brings());
    antiEntropy.resume();
    assertThat(sent).hasSize(1);
    assertThat(antiEntropy.awaitsTransport()).isTrue();

    isBusy = false;
    antiEntropy.resume();
    assertThat(sent).hasSize(2);
    assertThat(antiEntropy.awaitsTransport()).isFalse();
  }
}
