package dev.memdi.store.transaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.memdi.api.Ack;
import dev.memdi.api.Assurance;
import dev.memdi.api.Bytes;
import dev.memdi.api.Cause;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Key;
import dev.memdi.api.Outcome;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Result;
import dev.memdi.api.Revision;
import dev.memdi.api.SetRun;
import dev.memdi.api.WriteBounds;
import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.api.codec.Freeze;
import dev.memdi.api.codec.MalformedBytesException;
import dev.memdi.api.resharding.ShardGeneration;
import dev.memdi.store.transaction.ShardEffects.ElementWrite;
import dev.memdi.store.transaction.ShardEffects.KeyWrite;
import dev.memdi.table.StoredValue;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Logs and snapshots store these bytes, so a change of them needs a new feature level. */
class TransactionCodecTest {
  private static final BatchId ID = new BatchId(0, 300, 7);
  private static final Key A = Key.utf8("a");
  private static final Key B = Key.utf8("b");
  private static final SortedMap<Integer, Bytes> EFFECTS =
      new TreeMap<>(Map.of(2, Bytes.utf8("e")));
  private static final BatchAnswer ANSWER =
      new BatchAnswer(
          -5,
          8,
          9,
          new Outcome.Done(
              new Result.Written(new Revision(4), true), new Assurance.Acknowledged(Ack.QUORUM)),
          true,
          List.of());
  private static final CommitDecision DECISION =
      new CommitDecision(ID, 310, EFFECTS, List.of(ANSWER));

  /** A value, its stored bytes, and the way between them. */
  record Specimen<T>(T value, String hex, Function<T, Bytes> write, Function<Bytes, T> read) {
    Bytes bytes() {
      return Bytes.wrap(HexFormat.of().parseHex(hex));
    }

    @Override
    public String toString() {
      return value.getClass().getSimpleName();
    }
  }

  @Test
  void blindSetsFollowTheOtherEffects() {
    SetRun.Builder sets = new SetRun.Builder();
    sets.add(A.bytes(), new byte[] {'v'}, 0, 0, 0, 1);
    var effects = new ShardEffects(0, List.of(), Optional.of(sets.build()), List.of());
    Bytes stored = Bytes.wrap(HexFormat.of().parseHex("00000a80000001000000016176"));

    assertThat(effects.toBytes()).isEqualTo(stored);
    assertThat(ShardEffects.read(stored)).isEqualTo(effects);
  }

  @Test
  void usesPrecedeTheTimeAndFollowAFlush() {
    var effects =
        new ShardEffects(0, List.of(), Optional.empty(), List.of(Bytes.EMPTY)).with(Map.of(A, -1));
    Bytes stored =
        Bytes.wrap(
            HexFormat.of()
                .parseHex("ffffffffffffffffff010100" + "f9ffffffffffffffff0101016101" + "0000"));

    assertThat(effects.toBytes()).isEqualTo(stored);
    assertThat(ShardEffects.read(stored)).isEqualTo(effects);
    assertThat(ShardEffects.flushes(stored)).isTrue();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void retirementIsRecognizedInCommitsAndReleases(boolean retires) {
    Bytes effects =
        (retires ? ShardEffects.retire(new ShardGeneration(8, 2)) : effects()).toBytes();
    var commit =
        new CommitMessage.Commit(
            ID, Map.of(), new TreeMap<>(Map.of(0, effects)), List.of(), List.of());

    assertThat(isRetirement(commit)).isEqualTo(retires);
    assertThat(isRetirement(new CommitMessage.Release(ID, Optional.of(effects))))
        .isEqualTo(retires);
    assertThat(isRetirement(new CommitMessage.Release(ID, Optional.empty()))).isFalse();
  }

  private static boolean isRetirement(CommitMessage message) {
    return TransactionCodec.isRetirement(
        new ByteReader(TransactionCodec.operation(message).message()));
  }

  static Stream<Specimen<?>> specimens() {
    return Stream.of(
        message(new CommitMessage.Begin(3, 300), "0103ac02"),
        message(new CommitMessage.Lock(ID, List.of(A, B), true), "0200ac0207020161016201"),
        message(new CommitMessage.Lock(ID, List.of(A, B), false, true), "0600ac0207020161016200"),
        message(
            new CommitMessage.Commit(ID, Map.of(A, 4L), EFFECTS, List.of(ANSWER), List.of()),
            "0300ac0207010161040102016501fffffffffffffffb120201030401020100"),
        message(
            new CommitMessage.Commit(ID, Map.of(A, 4L), EFFECTS, List.of(), List.of(), -5, 0),
            "0500ac0207fffffffffffffffb01016104010201650000"),
        message(
            new CommitMessage.Commit(
                ID,
                Map.of(A, PendingRevisions.ofBatch(ID.previous())),
                EFFECTS,
                List.of(),
                List.of(),
                -5,
                2),
            "0700ac0207fffffffffffffffb02010161868080808080808040010201650000"),
        message(new CommitMessage.Release(ID, Optional.of(Bytes.utf8("e"))), "0400ac0207010165"),
        message(new CommitMessage.Release(ID, Optional.empty()), "0400ac020700"),
        reply(
            new CommitReply.Begun(301, Optional.of(DECISION), Freeze.NONE, Optional.empty()),
            "01ad020100ac0207b6020102016501fffffffffffffffb1202010304010201"),
        reply(
            new CommitReply.Locked(9, -2, WriteBounds.Room.FULL, List.of(0L, 4L)),
            "0209030446554c4c020004"),
        reply(new CommitReply.Applied(310), "03b602"),
        reply(new CommitReply.Rejected(List.of(ANSWER)), "0401fffffffffffffffb1202010304010201"),
        reply(new CommitReply.Fenced(301), "05ad02"),
        new Specimen<>(
            effects(),
            "d00f040161010400016102010201017601a01f0001620003090100000000000000060001"
                + "0001700176016200020901000000000000000600020101700201700171",
            ShardEffects::toBytes,
            ShardEffects::read),
        new Specimen<>(
            state(),
            "ac020100ac0208010161000200ac02070102030100ac0207b6020102016501ffffffffff"
                + "fffffb12020103040102010100ac02070c",
            TransactionCodecTest::bytesOf,
            bytes -> TransactionCodec.readState(new ByteReader(bytes), false)));
  }

  static Stream<Specimen<?>> specimensOfPipelines() {
    StoredValue hash =
        StoredValue.collection(B.bytes(), CollectionType.HASH, 6, 0, StoredValue.NO_DEADLINE);
    return Stream.of(
        new Specimen<>(
            new ShardEffects(
                0,
                List.of(new KeyWrite(hash, List.of(), false, List.of(), Optional.of(A))),
                Optional.empty(),
                List.of()),
            "0001016200040161090100000000000000060000",
            ShardEffects::toBytes,
            ShardEffects::read),
        new Specimen<>(
            ParticipantState.UNUSED
                .with(DECISION, 0)
                .with(new CommitDecision(ID, 311, new TreeMap<>(), List.of()), 1),
            "0000000100ac0207b70200000001b602",
            TransactionCodecTest::bytesOf,
            bytes -> TransactionCodec.readState(new ByteReader(bytes), true)));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource({"specimens", "specimensOfPipelines"})
  <T> void keepsItsBytes(Specimen<T> specimen) {
    assertThat(HexFormat.of().formatHex(specimen.write.apply(specimen.value).array()))
        .isEqualTo(specimen.hex);
    T read = specimen.read.apply(specimen.bytes());
    assertThat(specimen.write.apply(read)).isEqualTo(specimen.bytes());
    if (!(read instanceof ParticipantState)) { // its lock has no equals
      assertThat(read).isEqualTo(specimen.value);
    }
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource({"specimens", "specimensOfPipelines"})
  void isMalformedIfCutShort(Specimen<?> specimen) {
    for (int length = 0; length < specimen.bytes().length(); length++) {
      Bytes start = Bytes.wrap(Arrays.copyOf(specimen.bytes().array(), length));
      assertThatThrownBy(() -> specimen.read.apply(start))
          .isInstanceOf(MalformedBytesException.class);
    }
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource({"specimens", "specimensOfPipelines"})
  void isAValueOrMalformedIfAByteIsWrong(Specimen<?> specimen) {
    for (int at = 0; at < specimen.bytes().length(); at++) {
      for (int wrong : new int[] {0, 1, 0x63, 0x7f, 0x80, 0xff}) {
        byte[] bytes = specimen.bytes().array();
        bytes[at] = (byte) wrong;
        assertThat(catchThrowable(() -> specimen.read.apply(Bytes.wrap(bytes))))
            .as("byte %d is %d", at, wrong)
            .satisfiesAnyOf(
                failure -> assertThat(failure).isNull(),
                failure -> assertThat(failure).isInstanceOf(MalformedBytesException.class));
      }
    }
  }

  private static Specimen<CommitMessage> message(CommitMessage message, String hex) {
    return new Specimen<>(
        message,
        hex,
        value -> TransactionCodec.operation(value).message(),
        TransactionCodec::readMessage);
  }

  private static Specimen<CommitReply> reply(CommitReply reply, String hex) {
    return new Specimen<>(
        reply,
        hex,
        value ->
            ((ReplyValue.Bulk) ((Result.Replied) TransactionCodec.result(value)).value()).bytes(),
        TransactionCodec::readReply);
  }

  private static ShardEffects effects() {
    Bytes place = Bytes.utf8("p");
    StoredValue hash =
        StoredValue.collection(B.bytes(), CollectionType.HASH, 6, 0, StoredValue.NO_DEADLINE);
    return new ShardEffects(
        1000,
        List.of(
            new KeyWrite(
                StoredValue.removal(A.bytes(), 0), List.of(Cause.DELETE), false, List.of()),
            new KeyWrite(
                StoredValue.of(A.bytes(), Bytes.utf8("v"), 0, 2000),
                List.of(Cause.SET, Cause.EXPIRE),
                false,
                List.of()),
            new KeyWrite(
                hash, List.of(), true, List.of(new ElementWrite.Put(place, Bytes.utf8("v")))),
            new KeyWrite(
                hash,
                List.of(),
                false,
                List.of(
                    new ElementWrite.Remove(place),
                    new ElementWrite.RemoveRange(place, Bytes.utf8("q"))))),
        Optional.empty(),
        List.of());
  }

  private static ParticipantState state() {
    return ParticipantState.UNUSED
        .withEpoch(300)
        .finishing(ID)
        .finishing(new BatchId(1, 2, 3))
        .with(new ShardLock(new BatchId(0, 300, 8), List.of(A), false))
        .with(DECISION, 0)
        .with(new ParticipantState.Released(ID, 12));
  }

  private static Bytes bytesOf(ParticipantState state) {
    ByteWriter out = new ByteWriter();
    TransactionCodec.write(state, out);
    return out.toBytes();
  }
}
