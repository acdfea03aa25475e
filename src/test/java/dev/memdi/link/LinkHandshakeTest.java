package dev.memdi.link;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.memdi.api.Answers;
import dev.memdi.api.Bytes;
import dev.memdi.api.NodeId;
import dev.memdi.link.LinkHandshake.Hello;
import dev.memdi.testing.LogLines;
import dev.memdi.tls.TestCertificates;
import dev.memdi.tls.Tls;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How a link begins, and what it accepts, without a network. */
class LinkHandshakeTest {
  private static final int MAGIC = 0x4d4c3031;

  private final ActorTestKit kit =
      ActorTestKit.create(
          "handshake",
          ConfigFactory.parseString(
                  """
                  include classpath("memdi-pekko.conf")
                  pekko.actor.provider = local
                  """)
              .withFallback(TestCertificates.create().config())
              .withFallback(ConfigFactory.load())
              .resolve());
  private final EventLoops loops = new EventLoops(1, "loops-under-test", (_, _) -> {});
  private final TestProbe<PeerLinks.Command> links = kit.createTestProbe();
  private final TestProbe<Answers> receiver = kit.createTestProbe();
  private final NodeId a = new NodeId("a", 1);
  private final NodeId b = new NodeId("b", 2);
  private final EmbeddedChannel connecting = new EmbeddedChannel();
  private final EmbeddedChannel listening = new EmbeddedChannel();

  @AfterEach
  void end() {
    connecting.finishAndReleaseAll();
    listening.finishAndReleaseAll();
    loops.shutdown();
    kit.shutdownTestKit();
  }

  private Connector connector() {
    return new Connector(kit.system(), loops, a, 1 << 20, links.getRef());
  }

  private LinkHandshake.Client said() {
    return new LinkHandshake.Client(connector(), new Hello(a, b, Bytes.EMPTY), Bytes.EMPTY);
  }

  /** The answer to the handshake, and a message behind it. */
  private void answer(Answers message) {
    ByteBuf frame = Unpooled.buffer().writeInt(0);
    new LinkCodec(kit.system()).write(receiver.getRef(), message, 100, frame);
    frame.setInt(0, frame.readableBytes() - Integer.BYTES);
    listening.writeOutbound(Unpooled.buffer().writeInt(MAGIC), frame);
  }

  /** Moves all bytes that one end has sent, as if they had arrived together. */
  private static boolean move(EmbeddedChannel from, EmbeddedChannel to) {
    ByteBuf all = Unpooled.buffer();
    for (ByteBuf some = from.readOutbound(); some != null; some = from.readOutbound()) {
      all.writeBytes(some);
      some.release();
    }
    boolean any = all.isReadable();
    if (any) {
      to.writeInbound(all);
    }
    return any;
  }

  @Test
  void messageThatComesWithTheAnswerArrives() {
    connecting.pipeline().addLast(said());
    Answers message = new Answers(7, Answers.Progress.QUEUE);
    answer(message);
    move(listening, connecting);
    assertThat(receiver.receiveMessage()).isEqualTo(message);
  }

  @Test
  void messageThatComesWithTheAnswerArrivesByTls() {
    Tls tls = Tls.of(kit.system());
    tls.protectListening(listening);
    tls.protectConnecting(connecting);
    while (move(connecting, listening) | move(listening, connecting)) {
      // until both have finished the handshake of TLS
    }
    connecting.pipeline().addLast(said());
    Answers message = new Answers(7, Answers.Progress.QUEUE);
    answer(message);
    move(listening, connecting);
    assertThat(receiver.receiveMessage()).isEqualTo(message);
  }

  @Test
  void onlyHelloForAnEarlierProcessIsRefusedWithoutWarning() {
    assertThat(warningsOf(new NodeId("b", 3))).isEmpty();
    assertThat(warningsOf(new NodeId("c", 2))).hasSize(1);
  }

  private List<String> warningsOf(NodeId listener) {
    var server = new LinkHandshake.Server(connector(), listener, Bytes.EMPTY, Bytes.EMPTY);
    EmbeddedChannel port = new EmbeddedChannel(server);
    try (LogLines log = new LogLines(PeerLinks.class.getName())) {
      move(new EmbeddedChannel(said()), port);
      assertThat(port.isOpen()).isFalse();
      return log.lines().stream().filter(line -> line.startsWith("embedded ")).toList();
    }
  }

  /** Anybody can listen at the port of a dead node, and gets the token from the next attempt. */
  @ParameterizedTest
  @CsvSource({"right, true", "wrong, false"})
  void onlyTheAnswerOfTheOfferOpensALink(String answer, boolean opens) {
    Hello hello = new Hello(a, b, Bytes.utf8("token"));
    connecting
        .pipeline()
        .addLast(new LinkHandshake.Client(connector(), hello, Bytes.utf8("right")));
    connecting.writeInbound(Unpooled.buffer().writeInt(MAGIC));
    assertThat(connecting.isOpen()).isTrue();
    assertThat(connecting.pipeline().get(Link.class)).isNull();
    connecting.writeInbound(Unpooled.wrappedBuffer(Bytes.utf8(answer).array()));
    assertThat(links.receiveMessage())
        .isInstanceOf(opens ? PeerLinks.Opened.class : PeerLinks.Closed.class);
    assertThat(connecting.isOpen()).isEqualTo(opens);
  }

  /** Otherwise the node would take a closed link for an open one. */
  @Test
  void linkThatIsClosedAtOnceIsReportedAsClosedLast() {
    connecting.close();
    Link link = connector().begin(b, connecting);
    assertThat(links.receiveMessage()).isEqualTo(new PeerLinks.Opened(b, link));
    assertThat(links.receiveMessage()).isEqualTo(new PeerLinks.Closed(b, Optional.of(link)));
  }

  /** The sender then uses Pekko's remoting, which reports the error. */
  @Test
  void linkDeclinesAMessageThatCanNotBeWritten() {
    Link link = connector().begin(b, connecting);
    assertThat(link.send(kit.<Object>createTestProbe().getRef(), new Object(), 10)).isFalse();
  }
}
