package dev.memdi.raft.wire;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Answers;
import dev.memdi.api.Changes;
import dev.memdi.api.codec.ApiArbitraries;
import dev.memdi.raft.RejectedBurst;
import dev.memdi.raft.RemoteMessage;
import dev.memdi.raft.Replicator;
import dev.memdi.raft.ShardReplica;
import dev.memdi.raft.core.DurableChange;
import dev.memdi.raft.core.Message;
import dev.memdi.raft.core.ShardBootstrap;
import dev.memdi.raft.core.log.Entry;
import dev.memdi.raft.core.log.Payload;
import dev.memdi.raft.storage.LogEvent;
import dev.memdi.testing.FewerTries;
import java.io.NotSerializableException;
import java.net.URISyntaxException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.EdgeCasesMode;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.PropertyDefaults;
import net.jqwik.api.Provide;
import net.jqwik.api.lifecycle.AddLifecycleHook;
import net.jqwik.api.lifecycle.AfterContainer;
import net.jqwik.api.lifecycle.BeforeContainer;
import org.junit.platform.commons.support.ReflectionSupport;

/** Every message is read back as it was written. */
@PropertyDefaults(edgeCases = EdgeCasesMode.NONE)
@AddLifecycleHook(FewerTries.class)
class WireRoundtripTest {
  private static WireSystem system;

  @BeforeContainer
  static void start() {
    system = new WireSystem();
  }

  @AfterContainer
  static void stop() {
    system.close();
  }

  @Provide
  Arbitrary<RemoteMessage> remotes() {
    return new WireArbitraries(system).remotes();
  }

  @Provide
  Arbitrary<Answers> answers() {
    return ApiArbitraries.answers();
  }

  @Provide
  Arbitrary<Changes> changes() {
    return ApiArbitraries.changePieces();
  }

  @Property
  void anyRemote(@ForAll("remotes") RemoteMessage message) throws Exception {
    roundtrip(message);
  }

  @Property
  void anyAnswers(@ForAll("answers") Answers answers) throws Exception {
    roundtrip(answers);
  }

  @Property
  void anyChanges(@ForAll("changes") Changes changes) throws Exception {
    roundtrip(changes);
  }

  @Example
  void everySample() throws Exception {
    for (Object sample : WireSamples.all(system).values()) {
      roundtrip(sample);
    }
  }

  @Example
  void everyKindOfMessageHasASample() throws URISyntaxException {
    Set<Class<?>> sampled = new HashSet<>();
    for (Object sample : WireSamples.all(system).values()) {
      parts(sample).map(Object::getClass).forEach(sampled::add);
    }
    assertThat(sampled).containsAll(remoteClasses()).contains(Answers.class, Changes.class);
    for (Class<?> actors :
        new Class<?>[] {
          Message.class,
          ShardBootstrap.Message.class,
          Payload.class,
          RejectedBurst.Reason.class,
          DurableChange.class
        }) {
      assertThat(sampled).containsAll(leaves(actors).toList());
    }
  }

  private static void roundtrip(Object message) throws NotSerializableException {
    byte[] bytes = system.write(message);
    int serializer = system.serializer(message);
    assertThat(system.read(bytes, serializer, system.manifest(message))).isEqualTo(message);
    assertThat(system.throughDirectBuffer(message, bytes.length)).isEqualTo(message);
  }

  /** By a look at the class files, whatever the interface permits. */
  private static List<Class<?>> remoteClasses() throws URISyntaxException {
    List<Class<?>> classes =
        ReflectionSupport.findAllClassesInClasspathRoot(
            RemoteMessage.class.getProtectionDomain().getCodeSource().getLocation().toURI(),
            type -> RemoteMessage.class.isAssignableFrom(type) && !type.isInterface(),
            _ -> true);
    assertThat(classes).contains(Replicator.Write.class);
    return classes;
  }

  private static Stream<Class<?>> leaves(Class<?> actors) {
    return actors.isSealed()
        ? Stream.of(actors.getPermittedSubclasses()).flatMap(WireRoundtripTest::leaves)
        : Stream.of(actors);
  }

  /** A message, and what is in it of which there are kinds. */
  private static Stream<Object> parts(Object message) {
    Stream<Object> inner =
        switch (message) {
          case Replicator.FromPeer m -> parts(m.message());
          case Message.Append m -> m.entries().stream().map(Entry::payload);
          case ShardReplica.BootstrapMessage m -> Stream.of(m.message());
          case RejectedBurst m -> Stream.of(m.reason());
          case LogEvent m -> Stream.of(m.change());
          default -> Stream.empty();
        };
    return Stream.concat(Stream.of(message), inner);
  }
}
