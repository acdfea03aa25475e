package dev.memdi.api.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.api.Ack;
import dev.memdi.api.Assurance;
import dev.memdi.api.Bytes;
import dev.memdi.api.CommandCall;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Result;
import dev.memdi.api.Revision;
import dev.memdi.api.Step;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** Logs have calls, and snapshots have replies. So these bytes never change. */
class CallCodecTest {
  private static final Bytes A = Bytes.utf8("a");

  @Test
  void callHasItsBytes() {
    CommandCall call = new CommandCall(List.of(Bytes.utf8("LPOP"), A), List.of(1), 2, 300, 7, 5);
    assertBytes(
        new Operation.Steps(List.of(), List.of(new Step.Call(call, true))),
        "0700010d0502d804000000000000000702044c504f500161010101",
        OperationCodec::write,
        OperationCodec::read);
    assertBytes(
        new Operation.Call(call),
        "1a0502d804000000000000000702044c504f5001610101",
        OperationCodec::write,
        OperationCodec::read);
  }

  @Test
  void noTouchIsAddedToTheDatabase() {
    CommandCall call = new CommandCall(List.of(Bytes.utf8("LLEN"), A), List.of(1), 2, 300, 7, 12);
    assertBytes(
        new Operation.Call(call.withoutTouch()),
        "1a0c12d804000000000000000702044c4c454e01610101",
        OperationCodec::write,
        OperationCodec::read);
    Step script = new Step.Script(List.of(A), List.of(), 15, 0, 0).withoutTouch();
    Operation steps = new Operation.Steps(List.of(), List.of(script));
    ByteWriter out = new ByteWriter(64);
    OperationCodec.write(steps, out);

    assertThat(OperationCodec.read(new ByteReader(out.array(), 0, out.size()))).isEqualTo(steps);
  }

  @Test
  void neighboursKeepTheirOwnArgumentsIfTheseAreAlike() {
    List<String> alike = new ArrayList<>(List.of("", "a", "b", "ab", "bb", "aa"));
    List.of(127, 128, 129, 257).forEach(length -> alike.add("\1".repeat(length)));
    List<Step> steps = new ArrayList<>();
    for (String one : alike) {
      for (String other : alike) {
        steps.addAll(List.of(call(one, other), call(other, one)));
      }
    }
    Operation pipeline = new Operation.Steps(List.of(), steps);
    ByteWriter out = new ByteWriter(64);
    OperationCodec.write(pipeline, out);

    assertThat(OperationCodec.read(new ByteReader(out.array(), 0, out.size()))).isEqualTo(pipeline);
  }

  private static Step call(String name, String key) {
    List<Bytes> arguments = List.of(Bytes.utf8(name), Bytes.utf8(key));
    return new Step.Call(new CommandCall(arguments, List.of(1), 0, 0, 0, 0), true);
  }

  @Test
  void pauseOfABlockedCommandHasItsBytes() {
    var blocked = new ReplyValue.Blocked(ReplyValue.NULL_ARRAY, 5, List.of(A), new Revision(9), 7);
    assertBytes(
        new Outcome.Done(new Result.Replied(blocked), new Assurance.Acknowledged(Ack.QUORUM)),
        "010c0c050105010161090702",
        OutcomeCodec::write,
        OutcomeCodec::read);
  }

  @Test
  void replyHasItsBytes() {
    List<ReplyValue> items =
        new ArrayList<>(
            List.of(
                ReplyValue.OK,
                ReplyValue.integer(-2),
                new ReplyValue.Real(A),
                ReplyValue.bulk(A),
                ReplyValue.NULL,
                new ReplyValue.Blocked(ReplyValue.NULL_ARRAY, 5, List.of(A), new Revision(9))));
    for (String shape : List.of("SET", "MAP", "PAIRS", "MAP_OF_PAIRS")) {
      items.add(new ReplyValue.Aggregate(ReplyValue.Shape.valueOf(shape), List.of()));
    }
    assertBytes(
        new Outcome.Done(
            new Result.Replied(ReplyValue.array(items)), new Assurance.Acknowledged(Ack.QUORUM)),
        "010c06000a01024f4b02030301610401610500070501050101610906010006020006030006040002",
        OutcomeCodec::write,
        OutcomeCodec::read);
  }

  @Test
  void repliesOfScriptsHaveTheirBytes() {
    assertBytes(
        ReplyValue.array(
            new ReplyValue.Failure("E"),
            new ReplyValue.Bool(true),
            new ReplyValue.BigNumber(A),
            new ReplyValue.Verbatim(Bytes.utf8("txt"), A)),
        "06000408014509010a01610b037478740161",
        CallCodec::writeReply,
        CallCodec::readReply);
  }

  @Test
  void writerRefusesWhatTheReaderWouldFindTooDeep() {
    ReplyValue deepest = ReplyValue.OK;
    for (int levels = 1; levels < ReplyValue.DEEPEST; levels++) {
      deepest = ReplyValue.array(deepest);
    }
    assertBytes(
        deepest,
        "060001".repeat(ReplyValue.DEEPEST - 1) + "01024f4b",
        CallCodec::writeReply,
        CallCodec::readReply);
    ReplyValue deeper = ReplyValue.array(deepest);
    assertThatThrownBy(() -> CallCodec.writeReply(deeper, new ByteWriter()))
        .hasMessageContaining("nested");
  }

  private static <T> void assertBytes(
      T value, String hex, BiConsumer<T, ByteWriter> write, Function<ByteReader, T> read) {
    ByteWriter out = new ByteWriter();
    write.accept(value, out);
    assertThat(HexFormat.of().formatHex(out.toBytes().array())).isEqualTo(hex);
    assertThat(read.apply(new ByteReader(Bytes.wrap(HexFormat.of().parseHex(hex)))))
        .isEqualTo(value);
  }
}
