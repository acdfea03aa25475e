package dev.memdi.api.codec;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.CommandCall;
import dev.memdi.api.Condition;
import dev.memdi.api.Database;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Step;
import dev.memdi.command.PopReceipt;
import dev.memdi.command.Popped;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Golden bytes for the forms in docs/internals/control-requests.md. Nodes of 0.6.0 send them. */
class ControlCodecTest {
  private static final Key KEY = Key.utf8("k");
  private static final List<Step> SET =
      List.of(new Step.Make(Operation.Set.of(KEY, Bytes.utf8("v"))));

  @ParameterizedTest
  @CsvSource({
    "FREEZE, 0, 0800010e00000000000000000000000101000000",
    "THAW, 0, 0800010e00000000000000000000000201000000",
    "PAUSE_WRITES, 1500, 0800010e000000b817000000000000000301000000",
    "PAUSE_ALL, 1500, 0800010e000000b817000000000000000401000000",
    "UNPAUSE, 0, 0800010e00000000000000000000000501000000"
  })
  void freezeChangesKeepTheirBytes(FreezeChange.Kind kind, long millis, String hex) {
    assertForm(new ControlRequest.ChangeFreeze(new FreezeChange(kind, millis)), hex);
  }

  @Test
  void requestsWithoutArgumentsKeepTheirBytes() {
    assertForm(new ControlRequest.OpenSnapshots(), "0800010e00000000000000000000000001000000");
    assertForm(new ControlRequest.DropStaleLocks(), "08000000");
    assertForm(new ControlRequest.QueryFreeze(), "1b00");
    assertForm(new ControlRequest.CancelRead(), "1200");
  }

  @Test
  void blindSetsKeepTheirBytes() {
    assertForm(blind(SET), new ControlRequest.BlindSets(), "08020000000001030100016b017600");
  }

  @Test
  void setsAreBlindOnlyWithTheWholeMarkAndWithoutRevisions() {
    Operation.Steps marked = blind(SET).steps();
    assertThat(
            List.of(
                new Operation.Exec(marked, true),
                new Operation.Exec(new Operation.Steps(marked.checks().subList(0, 1), SET), false),
                blind(List.of(new Step.Look(KEY))),
                blind(List.of())))
        .allMatch(exec -> ControlCodec.decode(exec) == null);
  }

  @Test
  void allOrNothingKeepsItsBytes() {
    var marker =
        new Operation.Check(Database.key(Database.SCRIPTS, Bytes.utf8("m")), Condition.ABSENT);
    var steps = new Operation.Steps(List.of(marker), SET);
    assertBytes(steps, "070109ffff6462fe104ac76d0101030100016b0176");
    assertThat(steps.isAllOrNothing()).isTrue();
    var other = new Operation.Check(KEY, Condition.ABSENT);
    assertThat(new Operation.Steps(List.of(other, marker), SET).isAllOrNothing()).isFalse();
  }

  @Test
  void ticketOfPopKeepsItsBytes() {
    var call = new CommandCall(List.of(Bytes.utf8("lpop"), KEY.bytes()), List.of(1), 0, 0, 0, 5);
    var pop = new Step.Call(call, true);
    Step ticketed = Popped.withTicket(pop, 0x1234);
    assertBytes(
        new Operation.Steps(List.of(), List.of(ticketed)),
        "0700010d080000000000000000123502046c706f70016b010101");
    assertThat(Popped.hasTicket(ticketed)).isTrue();
    assertThat(Popped.hasTicket(pop)).isFalse();
  }

  @Test
  void receiptOfTicketsKeepsItsBytes() {
    var receipt = new PopReceipt(List.of(3L), List.of(5L));
    assertBytes(
        receipt.operation(),
        "0700010d0800000000000000000000040d6d656d64693a72656365697074"
            + "00080000000000000003080000000000000005010101");
    assertThat(PopReceipt.of(receipt.operation().steps())).isEqualTo(receipt);
  }

  @Test
  void sizeLimitOfReadKeepsItsBits() {
    long number = 0x0a00_0000_0000_0007L;
    assertThat(Allowance.with(7, 1 << 20)).isEqualTo(number);
    assertThat(Allowance.of(number)).isEqualTo(1 << 20);
    assertThat(Allowance.without(number)).isEqualTo(7);
    assertThat(Allowance.with(7, Allowance.ANY)).isEqualTo(7);
  }

  @Test
  void similarOperationsAreNoControlRequests() {
    var check = new Operation.Check(KEY, Condition.ALWAYS);
    List<Operation> similar =
        List.of(
            new Operation.GetMany(List.of(KEY)),
            new Operation.Fetch(KEY.bytes()),
            new Operation.Steps(List.of(), List.of()),
            new Operation.Exec(new Operation.Steps(List.of(check), List.of()), false),
            new Operation.Exec(script(List.of(Bytes.utf8("eval")), 1), false),
            new Operation.Exec(script(List.of(), -1), false),
            new Operation.Exec(script(List.of(), 6), false),
            new Operation.Exec(script(List.of(), 0), true));
    assertThat(similar).allMatch(operation -> ControlCodec.decode(operation) == null);
  }

  private static Operation.Steps script(List<Bytes> arguments, long seed) {
    return new Operation.Steps(
        List.of(), List.of(new Step.Script(arguments, List.of(), 0, 0, seed)));
  }

  private static Operation.Exec blind(List<Step> steps) {
    var exec = new Operation.Exec(new Operation.Steps(List.of(), steps), false);
    return (Operation.Exec) ControlCodec.encode(exec, new ControlRequest.BlindSets());
  }

  private static void assertForm(ControlRequest request, String hex) {
    Operation empty = request.emptyOperation();
    assertForm(
        empty instanceof Operation.Write write ? ControlCodec.encode(write, request) : empty,
        request,
        hex);
  }

  private static void assertForm(Operation form, ControlRequest request, String hex) {
    assertBytes(form, hex);
    assertThat(ControlCodec.decode(read(hex))).isEqualTo(request);
  }

  private static void assertBytes(Operation operation, String hex) {
    var out = new ByteWriter();
    OperationCodec.write(operation, out);
    assertThat(HexFormat.of().formatHex(out.toBytes().array())).isEqualTo(hex);
    assertThat(read(hex)).isEqualTo(operation);
  }

  private static Operation read(String hex) {
    return OperationCodec.read(new ByteReader(Bytes.wrap(HexFormat.of().parseHex(hex))));
  }
}
