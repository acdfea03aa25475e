package dev.memdi.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Copies;
import dev.memdi.api.Key;
import dev.memdi.api.NodeId;
import dev.memdi.api.Status;
import dev.memdi.routing.PlainRouter;
import dev.memdi.routing.Router;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class QuorumReadTest {
  private static final NodeId NODE = new NodeId("a", 1);

  private final Queue<CompletionStage<Status.Cluster>> reports = new ArrayDeque<>();
  private final List<List<String>> asked = new ArrayList<>();

  /** A node may start the read before it knows the leader of the shard. */
  @Test
  void votersThatAreStillUnknownAreLookedUpAnew() {
    reports.add(CompletableFuture.failedFuture(new TimeoutException()));
    reports.add(report(List.of()));
    reports.add(report(List.of(new Status.Peer(NODE, true, Optional.empty()))));

    assertThat(read(Duration.ofSeconds(30)).areAll()).isTrue();
    assertThat(asked).containsExactly(List.of(), List.of(), List.of("a"));
  }

  @Test
  void givesUpWhenTimeIsUp() {
    for (int i = 0; i < 3; i++) {
      reports.add(report(List.of()));
    }
    assertThat(read(Duration.ofSeconds(3)).areAll()).isFalse();
    assertThat(asked).hasSize(2);
  }

  private Copies read(Duration timeout) {
    CompletableFuture<Copies> answer = new CompletableFuture<>();
    new QuorumRead(Key.utf8("key"), true, timeout)
        .start(administration(), router(), answer::complete);
    return answer.join();
  }

  private static CompletionStage<Status.Cluster> report(List<Status.Peer> peers) {
    Status.Shard shard = new Status.Shard(0, Optional.empty(), 0, 0, peers);
    return CompletableFuture.completedStage(new Status.Cluster(List.of(), List.of(shard)));
  }

  /** Has no replica on this node. */
  private ClusterAdministration administration() {
    Status.Node node = new Status.Node(NODE, "1", Duration.ZERO, true, "ready", List.of());
    return (ClusterAdministration)
        Proxy.newProxyInstance(
            ClusterAdministration.class.getClassLoader(),
            new Class<?>[] {ClusterAdministration.class},
            (_, method, _) ->
                method.getName().equals("node")
                    ? CompletableFuture.completedStage(node)
                    : reports.remove());
  }

  /** Each voter answers, and nobody else. */
  private Router router() {
    return new PlainRouter() {
      @Override
      public void copies(
          Key key, List<String> voters, int needed, Duration timeout, Consumer<Copies> whenDone) {
        asked.add(voters);
        whenDone.accept(
            new Copies(
                voters.size(),
                voters.stream().map(node -> new Copies.Copy(node, 0, Optional.empty())).toList()));
      }
    };
  }
}
