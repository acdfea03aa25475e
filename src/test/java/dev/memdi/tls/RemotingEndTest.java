package dev.memdi.tls;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import org.apache.pekko.actor.AbstractActor;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.SystemGuardian;
import org.apache.pekko.io.Tcp;
import org.apache.pekko.io.TcpMessage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
@Tag("cluster")
@Tag("long")
class RemotingEndTest {
  /** As remoting does at times: the actor system can't end before its connection has. */
  static final class Waiting extends AbstractActor {
    private final InetSocketAddress other;
    private ActorRef guardian = ActorRef.noSender();

    Waiting(InetSocketAddress other) {
      this.other = other;
    }

    @Override
    public void preStart() {
      Tcp.get(getContext().getSystem()).manager().tell(TcpMessage.connect(other), getSelf());
      ((ExtendedActorSystem) getContext().getSystem())
          .systemGuardian()
          .tell(SystemGuardian.RegisterTerminationHook$.MODULE$, getSelf());
    }

    @Override
    public Receive createReceive() {
      return receiveBuilder()
          .match(
              Tcp.Connected.class,
              _ -> {
                getContext().watch(getSender());
                getSender().tell(TcpMessage.register(getSelf()), getSelf());
              })
          .matchEquals(SystemGuardian.TerminationHook$.MODULE$, _ -> guardian = getSender())
          .match(
              org.apache.pekko.actor.Terminated.class,
              _ -> guardian.tell(SystemGuardian.TerminationHookDone$.MODULE$, getSelf()))
          .build();
    }
  }

  @Test
  void actorSystemEndsThoughAnotherNodeKeepsItsConnection() throws Exception {
    ActorSystem system =
        ActorSystem.create(
            "end",
            ConfigFactory.parseString("pekko.actor.provider = local")
                .withFallback(ConfigFactory.load()));
    RemotingEnd.watch((ExtendedActorSystem) system);
    try (ServerSocket other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      InetSocketAddress address = (InetSocketAddress) other.getLocalSocketAddress();
      var _ =
          ((ExtendedActorSystem) system)
              .systemActorOf(Props.create(Waiting.class, () -> new Waiting(address)), "waiting");
      try (Socket kept = other.accept()) {
        assertThat(kept.isConnected()).isTrue();
        var _ = system.terminate();
        assertThat(system.getWhenTerminated().toCompletableFuture())
            .succeedsWithin(Duration.ofSeconds(30));
      }
    }
  }
}
