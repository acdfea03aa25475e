package dev.memdi.cluster.transport;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.remote.artery.compress.CompressionProtocol$Events$ReceivedActorRefCompressionTable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Two actor systems, connected by TCP, whose remoting compresses references to actors. */
@Tag("long")
class ActorLocatorTest {
  private static final Duration LONG = Duration.ofSeconds(30);
  private static final String NAME = "late";
  private static final String PATH = "/system/" + NAME;

  private static final Config CONFIG =
      ConfigFactory.parseString(
              """
              include classpath("memdi-pekko.conf")
              pekko.actor.provider = remote
              pekko.remote.artery.transport = tcp
              pekko.remote.artery.canonical { hostname = "127.0.0.1", port = 0 }
              pekko.remote.artery.advanced.compression.actor-refs {
                max = 256
                advertisement-interval = 500ms
              }
              pekko.loglevel = ERROR
              """)
          .withFallback(ConfigFactory.load())
          .resolve();

  private final ActorTestKit here = ActorTestKit.create("memdi", CONFIG);
  private final ActorTestKit there = ActorTestKit.create("memdi", CONFIG);

  @AfterEach
  void stop() {
    here.shutdownTestKit();
    there.shutdownTestKit();
  }

  @Test
  void messagesReachAnActorThatWasCreatedAfterTheFirstOfThem() {
    ActorRef<String> late = new ActorLocator(here.system()).actorAt(address(there), PATH);
    TestProbe<Object> tables = here.createTestProbe();
    Adapter.toClassic(here.system())
        .eventStream()
        .subscribe(
            Adapter.toClassic(tables.getRef()),
            CompressionProtocol$Events$ReceivedActorRefCompressionTable.class);
    late.tell("too early");
    tables.receiveMessage(LONG); // from here on, what it names is sent as a number

    TestProbe<String> received = there.createTestProbe();
    there
        .system()
        .systemActorOf(
            Behaviors.<String>receiveMessage(message -> {
              received.getRef().tell(message);
              return Behaviors.same();
            }),
            NAME,
            Props.empty());
    late.tell("in time");

    assertThat(received.receiveMessage(LONG)).isEqualTo("in time");
  }

  private static String address(ActorTestKit kit) {
    Address address = Adapter.toClassic(kit.system()).provider().getDefaultAddress();
    return address.getHost().orElseThrow() + ":" + address.getPort().orElseThrow();
  }
}
