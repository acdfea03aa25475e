package dev.memdi.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.memdi.cluster.transport.ActorLocator;
import dev.memdi.testing.Await;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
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
    var provider = ((ExtendedActorSystem) sleeper.system().classicSystem()).provider();
    var transport = (ArteryTransport) ((RemoteActorRefProvider) provider).transport();
    Association toPeer = transport.association(peer.system().address());
    assertArrives("evening", toPeer);

    Await.that(
        "Pekko has noticed the pause",
        () -> {
          setLastUse(toPeer, Duration.ofDays(-100));
          return toPeer.associationState().isQuarantined()
              || !toPeer.isOrdinaryMessageStreamActive();
        });

    assertThat(toPeer.associationState().isQuarantined()).isFalse();
    assertArrives("morning", toPeer);
  }

  /** Keeps the stream in use, or this test's short limit could stop it with the message inside. */
  private void assertArrives(String message, Association toPeer) {
    Set<String> received = ConcurrentHashMap.newKeySet();
    ActorRef<String> receiver =
        peer.spawn(
            Behaviors.receiveMessage(text -> {
              received.add(text);
              return Behaviors.same();
            }));
    String address = "127.0.0.1:" + peer.system().address().getPort().orElseThrow();
    setLastUse(toPeer, Duration.ofHours(1));
    new ActorLocator(sleeper.system())
        .actorAt(address, receiver.path().toStringWithoutAddress())
        .tell(message);
    Await.that(
        "the peer has the message",
        () -> {
          setLastUse(toPeer, Duration.ofHours(1));
          return received.contains(message);
        });
  }

  private static void setLastUse(Association toPeer, Duration fromNow) {
    toPeer.associationState().lastUsedTimestamp().set(System.nanoTime() + fromNow.toNanos());
  }
}
