package dev.memdi.edge.resp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.Memdi;
import dev.memdi.access.FixedAccess;
import dev.memdi.api.Consistency;
import dev.memdi.edge.resp.client.PendingWrites;
import dev.memdi.edge.resp.dispatch.RespBackend;
import dev.memdi.edge.resp.protocol.RequestQueue;
import dev.memdi.routing.LeaderDirectory;
import dev.memdi.routing.PinnedRouter;
import dev.memdi.routing.Router;
import dev.memdi.routing.Submission;
import dev.memdi.testing.Await;
import dev.memdi.testing.SharedClusters;
import dev.memdi.testing.SharesClusters;
import io.netty.channel.Channel;
import io.netty.channel.group.ChannelGroup;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which writes may delay the reads of others. The router holds all requests, so none ends. */
@Tag("cluster")
@SharesClusters
class AnnouncedWritesTest {
  private final class Holding extends PinnedRouter {
    private final Router router;

    Holding(Router router) {
      this.router = router;
    }

    @Override
    protected Router delegate() {
      return router;
    }

    @Override
    public void submit(Submission submission) {
      var _ = released.thenRun(() -> router.submit(submission));
    }

    @Override
    public @Nullable Glance glance(int shard, Consistency consistency) {
      return null;
    }
  }

  private final CompletableFuture<Void> released = new CompletableFuture<>();
  private final Memdi node = SharedClusters.oneNode().node(0);
  private final FixedAccess access = new FixedAccess();
  private final RespEdge edge =
      RespNode.edge(
          node.system(),
          node,
          "memdi.access.file = users.conf",
          node.routers().with(Holding::new),
          access,
          new LeaderDirectory(),
          node.clusterAdministration());
  private final PendingWrites pending =
      ((RespBackend) RetainedHeap.field(edge, "backend")).clients().pendingWrites();
  private final RawRespClient shop =
      new RawRespClient(edge.listen(node.system()).toCompletableFuture().join().getPort());

  @AfterEach
  void disconnect() {
    shop.close();
  }

  @ParameterizedTest
  @CsvSource({
    "SET s:1 v, true",
    "SET other v, false",
    "DEL s:1, true",
    "DEL other, false",
    "UNLINK s:1, false",
    "MSET other s:1, false",
    "EVAL return 1 s:1, true",
    "EVAL return 1 other, false"
  })
  void writeIsPendingAndChargedOnlyIfItsUserMayWriteTheKey(String write, boolean announced)
      throws Exception {
    access.withRules("shop", "secret", "on nopass %R~* %W~s:* +@all -unlink");
    assertThat(shop.call("AUTH", "shop", "secret")).isEqualTo("+OK");
    shop.write("PING\r\nGET held\r\n");
    assertThat(shop.read()).isEqualTo("+PONG");
    Channel channel = ((ChannelGroup) RetainedHeap.field(edge, "connections")).iterator().next();
    var inbox =
        (RequestQueue) RetainedHeap.field(channel.pipeline().get(Connection.class), "inbox");

    shop.send(write.split(" "));
    Await.that("the write has arrived", () -> inbox.parsed() > 0);

    assertThat(channel.eventLoop().submit(() -> inbox.ofListener() > 0).get()).isEqualTo(announced);
    assertThat(pending.isEmpty()).isNotEqualTo(announced);

    released.complete(null);
    assertThat(shop.read()).isEqualTo("nil");
    assertThat(shop.read()).isNotEqualTo("closed");
    assertThat(pending.isEmpty()).isTrue();
    assertThat(inbox.ofListener()).isZero();
  }
}
