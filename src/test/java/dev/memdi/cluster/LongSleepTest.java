package dev.memdi.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.memdi.cluster.transport.ActorLocator;
import dev.memdi.testing.Await;
import java.time.Duration;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.remote.RemoteActorRefProvider;
import org.apache.pekko.remote.artery.ArteryTransport;
import org.apache.pekko.remote.artery.Association;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A node that resumes after a long pause finds that its connections were unused for that long. */
@Tag("cluster")
class LongSleepTest {
  private final ActorTestKit sleeper = start();
  private final ActorTestKit peer = start();

  /** Pekko's own scheduler with the shortest tick refuses the longest delays. */
  private static ActorTestKit start() {
    return ActorTestKit.create(
        "memdi",
        ConfigFactory.parseString(
                """
                include classpath("memdi-cluster.conf")
                pekko.actor.provider = remote
                pekko.scheduler.implementation = org.apache.pekko.actor.LightArrayRevolverScheduler
                pekko.scheduler.tick-duration = 1ms
                pekko.remote.artery.canonical { hostname = "127.0.0.1", port = 0 }
                # so that Pekko looks for idle connections soon
                pekko.remote.artery.advanced.stop-idle-outbound-after = 3s
                pekko.loglevel = ERROR
                """)
            .withFallback(ConfigFactory.load())
            .resolve());
  }

  @AfterEach
  void stop() {
    sleeper.shutdownTestKit();
    peer.shutdownTestKit();
  }

  @Test
  void nodeReachesItsPeerAfterMonths() {
    TestProbe<String> receiver = peer.createTestProbe("receiver", String.class);
    Address address = peer.system().address();
    ActorRef<Object> remote =
        new ActorLocator(sleeper.system())
            .actorAt(
                "127.0.0.1:" + address.getPort().orElseThrow(),
                receiver.getRef().path().toStringWithoutAddress());
    remote.tell("evening");
    receiver.expectMessage(Duration.ofSeconds(30), "evening");
    var provider = ((ExtendedActorSystem) sleeper.system().classicSystem()).provider();
    Association toPeer =
        ((ArteryTransport) ((RemoteActorRefProvider) provider).transport()).association(address);

    Await.that(
        "Pekko has noticed the pause",
        () -> {
          long asleepSince = System.nanoTime() - Duration.ofDays(100).toNanos();
          toPeer.associationState().lastUsedTimestamp().set(asleepSince);
          return toPeer.associationState().isQuarantined()
              || !toPeer.isOrdinaryMessageStreamActive();
        });

    assertThat(toPeer.associationState().isQuarantined()).isFalse();
    remote.tell("morning");
    receiver.expectMessage(Duration.ofSeconds(30), "morning");
  }
}
