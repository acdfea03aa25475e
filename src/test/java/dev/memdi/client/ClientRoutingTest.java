package dev.memdi.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.MemdiClient;
import dev.memdi.Texts;
import dev.memdi.admin.ClusterAdministration;
import dev.memdi.api.Key;
import dev.memdi.api.admin.AdminCommand;
import dev.memdi.testing.Await;
import dev.memdi.testing.SharedClusters;
import dev.memdi.testing.SharesClusters;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@SharesClusters
@Tag("cluster")
class ClientRoutingTest {
  private static final String KEY = "followed";

  @Test
  void requestsFollowTheLeaderOfTheirKey() {
    ClientCluster cluster = SharedClusters.threeNodes();
    try (MemdiClient client = cluster.client(0)) {
      Texts store = client.keyValues().texts();
      int first = cluster.nodes().leaderOf(Key.utf8(KEY));
      awaitRequestsOnlyAt(first, cluster, store);

      int next = (first + 1) % 3;
      handOver(cluster, next);
      awaitRequestsOnlyAt(next, cluster, store);
    }
  }

  /** Comes back when ten requests in a row have reached that node and no other. */
  private static void awaitRequestsOnlyAt(int node, ClientCluster cluster, Texts store) {
    for (int inARow = 0; inARow < 10; inARow++) {
      List<Long> before = received(cluster);
      assertThat(store.get(KEY)).isEmpty();
      List<Long> after = received(cluster);
      for (int i = 0; i < before.size(); i++) {
        if (before.get(i).equals(after.get(i)) == (i == node)) {
          inARow = 0;
          handOver(cluster, node); // a stall may have cost it the leadership
        }
      }
    }
  }

  private static List<Long> received(ClientCluster cluster) {
    return cluster.relays().stream().map(Relay::received).toList();
  }

  /** A transfer may come to nothing, so it is asked for until it is done. */
  private static void handOver(ClientCluster cluster, int to) {
    ClusterAdministration administration = cluster.nodes().node(to).clusterAdministration();
    int shard = cluster.nodes().node(to).routers().byDefault().shardOf(Key.utf8(KEY));
    Await.that(
        "node-" + to + " leads",
        () -> {
          if (cluster.nodes().leaderOf(Key.utf8(KEY)) == to) {
            return true;
          }
          var _ =
              administration
                  .execute(new AdminCommand.TransferLeadership(shard, "node-" + to))
                  .toCompletableFuture()
                  .join();
          return false;
        });
  }
}
