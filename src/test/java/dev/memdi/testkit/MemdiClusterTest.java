package dev.memdi.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.Memdi;
import dev.memdi.RefusedException;
import dev.memdi.UnknownOutcomeException;
import dev.memdi.testing.Await;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisConnectionException;

@Timeout(180)
@Tag("cluster")
@Tag("long")
class MemdiClusterTest {
  private static final String PATIENT = "memdi.requests.timeout = 1m";
  private static final List<Memdi> STARTS_OF_SHARED = new ArrayList<>();

  @RegisterExtension
  static final MemdiCluster shared = MemdiCluster.ofNodes(1).onStart(STARTS_OF_SHARED::add);

  @AfterAll
  static void staticClusterOutlivesTestsAndNestedClasses() {
    assertThat(STARTS_OF_SHARED).containsExactly(shared.node(0));
    assertThat(shared.node(0).whenTerminated().toCompletableFuture()).isNotDone();
  }

  @Test
  void actorTestKitBelongsToTheNode() {
    assertThat(shared.actorTestKit(0).system()).isSameAs(shared.node(0).system());
    assertThat(shared.actorTestKit(0)).isSameAs(shared.actorTestKit(0));
  }

  @Test
  void unregisteredClusterNamesTheAnnotation() {
    assertThatThrownBy(() -> MemdiCluster.ofNodes(1).redisUri(0))
        .hasMessageContaining("@RegisterExtension");
  }

  @Nested
  class InInstanceField {
    private static final List<Memdi> EARLIER = new ArrayList<>();

    @RegisterExtension final MemdiCluster memdi = MemdiCluster.ofNodes(1);

    @Test
    void killedNodeTellsTheAddressOfItsRestart() {
      memdi.kill(0);
      URI redis = memdi.redisUri(0);

      memdi.restart(0);

      try (Jedis jedis = new Jedis(redis, 60_000)) {
        assertThat(jedis.ping()).isEqualTo("PONG");
      }
    }

    @RepeatedTest(2)
    void eachTestGetsItsOwnCluster() {
      assertThat(memdi.keyValues(0).texts().increment("visits", 1)).isEqualTo(1);
      assertThat(EARLIER).allMatch(node -> node.whenTerminated().toCompletableFuture().isDone());
      EARLIER.add(memdi.node(0));
    }
  }

  @Nested
  class OnDisk {
    private final List<String> started = new ArrayList<>();

    @RegisterExtension
    final MemdiCluster memdi =
        MemdiCluster.ofNodes(3)
            .withSettings(PATIENT)
            .withDataOnDisk()
            .onStart(node -> started.add(node.id().name()));

    @Test
    void portsHooksAndDataOutlastRestarts() throws IOException {
      URI redis = memdi.redisUri(1);
      URI http = memdi.httpUri(1).resolve("/kv/visits");
      try (Jedis jedis = new Jedis(redis, 60_000)) {
        assertThat(jedis.incr("visits")).isEqualTo(1);
        memdi.kill(1);
        assertThatThrownBy(jedis::ping).isInstanceOf(JedisConnectionException.class);
      }
      assertThat(memdi.redisUri(1)).isEqualTo(redis);

      memdi.restart(1);
      assertThat(read(http)).isEqualTo("1");
      assertThat(started).containsExactly("node-0", "node-1", "node-2", "node-1");

      memdi.restartAll();
      try (Jedis jedis = new Jedis(redis, 60_000)) {
        assertThat(jedis.incr("visits")).isEqualTo(2);
      }
      assertThat(started).hasSize(7);
    }

    private static String read(URI uri) throws IOException {
      try (InputStream body = uri.toURL().openStream()) {
        return new String(body.readAllBytes(), StandardCharsets.UTF_8);
      }
    }
  }

  @Nested
  class Isolated {
    @RegisterExtension final MemdiCluster memdi = MemdiCluster.ofNodes(3).withSettings(PATIENT);

    @Test
    void leaderIsCutOffInBothDirectionsUntilHealed() {
      assertThat(memdi.keyValues(0).texts().increment("visits", 1)).isEqualTo(1);
      int cutOff = memdi.leaderOf("visits");
      int other = (cutOff + 1) % 3;
      TestProbe<String> inside = memdi.actorTestKit(cutOff).createTestProbe();
      TestProbe<String> outside = memdi.actorTestKit(other).createTestProbe();
      ActorRef<String> inwards = remote(inside, cutOff, other);
      ActorRef<String> outwards = remote(outside, other, cutOff);

      memdi.isolate(cutOff);
      inwards.tell("lost");
      outwards.tell("lost");

      var hasty = memdi.keyValues(cutOff).within(Duration.ofSeconds(3)).texts();
      assertThatThrownBy(() -> hasty.set("{visits}:other", "needs a majority"))
          .isInstanceOfAny(RefusedException.class, UnknownOutcomeException.class);
      assertThat(memdi.leaderOf("visits")).isNotEqualTo(cutOff);
      assertThat(memdi.keyValues(other).texts().increment("visits", 1)).isEqualTo(2);

      memdi.heal();
      inwards.tell("healed");
      outwards.tell("healed");

      inside.expectMessage("healed");
      outside.expectMessage("healed");
      assertThat(memdi.keyValues(cutOff).texts().increment("visits", 1)).isEqualTo(3);
    }

    private ActorRef<String> remote(TestProbe<String> probe, int home, int sender) {
      String path =
          ActorRefResolver.get(memdi.node(home).system()).toSerializationFormat(probe.ref());
      return ActorRefResolver.get(memdi.node(sender).system()).resolveActorRef(path);
    }
  }

  @Nested
  class WithSplitBrainResolver {
    @RegisterExtension
    final MemdiCluster memdi =
        MemdiCluster.ofNodes(3)
            .withSettings(PATIENT)
            .withSettings(
                """
                pekko.cluster {
                  downing-provider-class = "org.apache.pekko.cluster.sbr.SplitBrainResolverProvider"
                  split-brain-resolver { stable-after = 2s, down-all-when-unstable = off }
                }
                """);

    @Test
    void nodeThatWasDownedInIsolationRestarts() {
      memdi.isolate(0);
      assertThat(memdi.keyValues(1).texts().increment("visits", 1)).isEqualTo(1);
      Await.that("the node ends", memdi.node(0).system().whenTerminated()::isCompleted);

      memdi.restart(0);

      assertThat(memdi.keyValues(0).texts().increment("visits", 1)).isEqualTo(2);
    }
  }
}
