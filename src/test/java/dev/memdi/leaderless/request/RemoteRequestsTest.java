package dev.memdi.leaderless.request;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.Consistency;
import dev.memdi.api.Key;
import dev.memdi.api.LeaderlessKeyspace;
import dev.memdi.api.NodeId;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Request;
import dev.memdi.api.Siblings;
import dev.memdi.edge.http.data.ManualClock;
import dev.memdi.leaderless.core.LeaderlessRules;
import dev.memdi.leaderless.core.PartitionPlan;
import dev.memdi.leaderless.message.UnansweredWrites;
import dev.memdi.leaderless.replication.PartitionNodes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RemoteRequestsTest {
  @Test
  void requestsThatWaitForAReplicaAreBounded() {
    NodeId self = new NodeId("n1", 0);
    PartitionPlan plan =
        new PartitionPlan("carts", 0, 1, 3, LeaderlessKeyspace.EVERYWHERE, Siblings.HIDDEN, false);
    PartitionNodes nodes =
        new PartitionNodes(
            self,
            plan,
            (_, _) -> {},
            new UnansweredWrites(plan.partitions(), Long.MAX_VALUE),
            LeaderlessRules.SOUND,
            1 << 20,
            false);
    RemoteRequests requests =
        new RemoteRequests(self, nodes, LeaderlessRules.SOUND, new ManualClock(), 10_000);
    Operation set = Operation.Set.of(Key.utf8("k"), Bytes.wrap(new byte[6000]));
    Request write = new Request(set, Ack.QUORUM, Consistency.LOCAL, Duration.ofSeconds(1));
    List<Outcome> outcomes = new ArrayList<>();

    for (int i = 0; i < 3; i++) {
      requests.submit(write, outcomes::add, false);
    }

    assertThat(outcomes)
        .containsExactly(
            new Outcome.Refused(new Refusal.Busy("the queue for nodes that have not answered")));
  }
}
