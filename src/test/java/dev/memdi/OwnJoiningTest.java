package dev.memdi;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Join;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
@Tag("cluster")
class OwnJoiningTest {
  @Test
  void nodeWaitsForAnApplicationThatJoinsByItself() {
    ActorSystem<Void> system =
        ActorSystem.create(
            Behaviors.empty(),
            "shop",
            Memdi.configure(
                ConfigFactory.parseString(
                        """
                        memdi.node.name = a
                        memdi.cluster { port = 0, expect = 1, shards = 1, join = off }
                        """)
                    .withFallback(ConfigFactory.load())));
    try {
      Memdi memdi = Memdi.get(system);
      Cluster cluster = Cluster.get(system);
      assertThat(cluster.selfMember().status()).isEqualTo(MemberStatus.removed());

      cluster.manager().tell(new Join(cluster.selfMember().address()));

      memdi.whenReady().toCompletableFuture().join();
    } finally {
      system.terminate();
      system.getWhenTerminated().toCompletableFuture().join();
    }
  }
}
