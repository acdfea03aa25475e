package dev.memdi.leaderless.message;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.api.Ack;
import dev.memdi.api.Assurance;
import dev.memdi.api.Bytes;
import dev.memdi.api.Changes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Consistency;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Request;
import dev.memdi.api.Result;
import dev.memdi.api.Revision;
import dev.memdi.api.codec.MalformedBytesException;
import dev.memdi.leaderless.core.Page;
import dev.memdi.leaderless.core.Put;
import dev.memdi.leaderless.core.Range;
import dev.memdi.leaderless.core.TestValues;
import dev.memdi.leaderless.core.replication.PageDigest;
import dev.memdi.leaderless.core.replication.ReplicaStatus;
import dev.memdi.leaderless.core.version.CounterEntry;
import dev.memdi.leaderless.core.version.Dot;
import dev.memdi.leaderless.core.version.DotSet;
import dev.memdi.leaderless.core.version.Header;
import dev.memdi.leaderless.core.version.KeyVersions;
import dev.memdi.leaderless.core.version.Version;
import java.io.NotSerializableException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

class PartitionSerializerTest {
  private static final Key KEY = Key.utf8("k");
  private static final DotSet VECTOR =
      DotSet.ofRun(-5, 1, 800).union(DotSet.ofRun(7, 3, 3)).union(DotSet.ofRun(7, 9, 12));
  private static final ReplicaStatus STATUS = TestValues.status(7, VECTOR, -3, true, 3);

  private final PartitionSerializer serializer = new PartitionSerializer();

  private static List<PartitionMessage> messages() {
    Version version =
        new Version(new Dot(7, 9), 1L << 60, Version.NO_DEADLINE, Bytes.utf8("value"));
    Version mortal = new Version(new Dot(-5, 2), 0, 12, Bytes.EMPTY);
    Version header = new Version(new Dot(7, 10), 5, 12, new Header(CollectionType.SET, 4));
    Version counter =
        new Version(
            new Dot(7, 11), 6, 13, new CounterEntry(3, -8, 4, 2, 9, Optional.of(new Dot(8, 1))));
    List<Put.Item> items =
        List.of(
            new Put.Item(
                Key.utf8("c"), new KeyVersions(List.of(header, counter), VECTOR), DotSet.NONE),
            new Put.Item(
                KEY, new KeyVersions(List.of(version, mortal), DotSet.NONE), DotSet.ofRun(7, 9, 9)),
            new Put.Item(Key.utf8("gone"), new KeyVersions(List.of(), VECTOR), DotSet.NONE));
    Request request =
        new Request(
            Operation.Set.of(KEY, Bytes.utf8("v")),
            Ack.QUORUM,
            Consistency.LOCAL,
            Duration.ofSeconds(2));
    return List.of(
        new PartitionMessage.Replicate("a", STATUS, new Put(VECTOR, items)),
        new PartitionMessage.ReplicaAck("b", STATUS, true),
        new PartitionMessage.SyncPage(
            "a",
            new Page(
                VECTOR,
                List.of(new Range(KEY, DotSet.ofRun(1, 1, 2))),
                Optional.empty(),
                Optional.of(KEY),
                items),
            true),
        new PartitionMessage.SyncDigest(
            "a",
            new PageDigest(
                new Page(VECTOR, List.of(), Optional.of(KEY), Optional.empty(), List.of()),
                List.of(5L, -6L))),
        new PartitionMessage.SyncRequest("b", List.of(-6L)),
        new PartitionMessage.SyncAck("b", STATUS, false),
        new PartitionMessage.Forwarded("c", 4, request),
        new PartitionMessage.Answered(
            "a",
            4,
            new Outcome.Done(
                new Result.Written(new Revision(9), true), new Assurance.Acknowledged(Ack.QUORUM))),
        new PartitionMessage.ReadRequest("b", 5, List.of(KEY, Key.utf8("gone"))),
        new PartitionMessage.ReadResponse("c", STATUS, 5, new Put(VECTOR, items)),
        new PartitionMessage.Slice("a", -6, 200, 100, Bytes.utf8("slice")),
        new PartitionMessage.SliceAck("b", -6, 105),
        new PartitionMessage.WatchRequest("b", -7, Bytes.utf8("p"), 9),
        new PartitionMessage.WatchResponse("b", -7, new Changes(0, 9, 10, true, List.of())),
        new PartitionMessage.Compressed(
            "a", 3, 4, new PartitionMessage.ReplicaAck("a", STATUS, true)),
        new PartitionMessage.Compressed(
            "a", 3, 0, new PartitionMessage.Replicate("a", STATUS, new Put(VECTOR, items))));
  }

  @Test
  void messagesAreReadAsTheyWereWritten() throws NotSerializableException {
    for (PartitionMessage message : messages()) {
      byte[] bytes = serializer.toBinary(message);
      assertThat(serializer.fromBinary(bytes, serializer.manifest(message))).isEqualTo(message);
      assertThat(PartitionSerializer.ofBytes(PartitionSerializer.toBytes(message)))
          .contains(message);
    }
  }

  @Test
  void piecesOfALargeMessageAreItsBytesAndShareItsValue() {
    byte[] value = new byte[1 << 20];
    new Random(1).nextBytes(value);
    Version version = new Version(new Dot(7, 1), 1, Version.NO_DEADLINE, Bytes.wrap(value));
    var item = new Put.Item(Key.utf8("k"), new KeyVersions(List.of(version), VECTOR), VECTOR);
    var message = new PartitionMessage.Replicate("a", STATUS, new Put(VECTOR, List.of(item)));
    byte[] whole = serializer.toBinary(message);

    List<ByteBuffer> pieces = serializer.toPieces(message);

    ByteBuffer joined = ByteBuffer.allocate(whole.length);
    pieces.forEach(joined::put);
    assertThat(joined.array()).isEqualTo(whole);
    assertThat(pieces).anySatisfy(piece -> assertThat(piece.array()).isSameAs(value));
  }

  /** Nodes of different versions talk to each other: these bytes must never change. */
  @Test
  void bytesStayTheSame() {
    assertThat(HexFormat.of().formatHex(serializer.toBinary(messages().get(1))))
        .isEqualTo(
            "01620000000000000007fffffffd010300000003fffffffffffffffb019f060000000000000007"
                + "03000000000000000007090300000001");
  }

  @Test
  void damagedMessagesCauseNoOtherExceptions() {
    Random random = new Random(1);
    for (PartitionMessage message : messages()) {
      byte[] sound = serializer.toBinary(message);
      for (int i = 0; i < 5_000; i++) {
        byte[] damaged = sound.clone();
        damaged[random.nextInt(damaged.length)] = (byte) random.nextInt();
        try {
          serializer.fromBinary(damaged, serializer.manifest(message));
        } catch (MalformedBytesException | IllegalArgumentException e) {
          // expected
        } catch (NotSerializableException e) {
          throw new AssertionError(e);
        }
      }
    }
    assertThatThrownBy(() -> serializer.fromBinary(new byte[] {0}, "x9"))
        .isInstanceOf(NotSerializableException.class);
  }
}
