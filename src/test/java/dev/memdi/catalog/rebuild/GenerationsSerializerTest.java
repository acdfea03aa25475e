package dev.memdi.catalog.rebuild;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import dev.memdi.api.Bytes;
import dev.memdi.api.NodeId;
import dev.memdi.api.codec.MalformedBytesException;
import dev.memdi.catalog.entry.CreatedKeyspace;
import java.io.NotSerializableException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.SerializationExtension;
import org.apache.pekko.serialization.SerializerWithStringManifest;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class GenerationsSerializerTest {
  private static final ActorTestKit KIT = ActorTestKit.create(ConfigFactory.load());
  private static final Serialization SERIALIZATION =
      SerializationExtension.get(Adapter.toClassic(KIT.system()));
  private static final NodeId NODE = new NodeId("n1", 0x5f3a);

  @AfterAll
  static void stop() {
    KIT.shutdownTestKit();
  }

  static List<GenerationMessage> messages() {
    ActorRef<GenerationMessage.Answer> replyTo =
        KIT.<GenerationMessage.Answer>createTestProbe().ref();
    return List.of(
        new GenerationMessage.Ask(0, replyTo),
        new GenerationMessage.Prepare(NODE, Integer.MAX_VALUE, replyTo),
        new GenerationMessage.Bootstrap(
            NODE, 7, List.of(new CreatedKeyspace.InitialVoter(NODE, "n1:25521")), replyTo),
        new GenerationMessage.ReadCache(replyTo),
        new GenerationMessage.State(NODE, 7, 9, 7, 1L << 40),
        new GenerationMessage.Cache(Bytes.utf8("catalog")));
  }

  private static SerializerWithStringManifest serializer(GenerationMessage message) {
    return (SerializerWithStringManifest) SERIALIZATION.findSerializerFor(message);
  }

  @ParameterizedTest
  @MethodSource("messages")
  void messagesComeBackAndShorterOnesAreRefused(GenerationMessage message)
      throws NotSerializableException {
    SerializerWithStringManifest serializer = serializer(message);
    byte[] bytes = serializer.toBinary(message);
    String manifest = serializer.manifest(message);

    assertThat(SERIALIZATION.deserialize(bytes, GenerationsSerializer.IDENTIFIER, manifest).get())
        .isEqualTo(message);
    assertThatThrownBy(
            () -> serializer.fromBinary(Arrays.copyOf(bytes, bytes.length - 1), manifest))
        .isInstanceOf(MalformedBytesException.class)
        .hasMessageStartingWith("a message about the catalog");
  }

  @Test
  void theBytesAreAsEver() {
    GenerationMessage states = new GenerationMessage.State(NODE, 1, 2, 3, 4);
    SerializerWithStringManifest serializer = serializer(states);
    assertThat(HexFormat.of().formatHex(serializer.toBinary(states)))
        .isEqualTo("026e310000000000005f3a01020304");
    assertThat(serializer.manifest(states)).isEqualTo("t1");
    assertThat(serializer.identifier()).isEqualTo(4112);
    assertThatThrownBy(() -> serializer.fromBinary(new byte[0], "x9"))
        .isInstanceOf(NotSerializableException.class);
  }
}
