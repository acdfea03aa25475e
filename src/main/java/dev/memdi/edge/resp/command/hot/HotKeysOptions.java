package dev.memdi.edge.resp.command.hot;

import static dev.memdi.edge.resp.plan.Errors.refuseIf;

import dev.memdi.api.Bytes;
import dev.memdi.api.HashSlot;
import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.command.CommandException;
import dev.memdi.edge.resp.dispatch.Call;
import dev.memdi.statistics.LoadSample.Metric;
import java.util.BitSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * The options of {@code HOTKEYS START}.
 *
 * @param seconds 0 has no end
 * @param slots empty selects all
 */
record HotKeysOptions(List<Metric> metrics, int count, int seconds, int ratio, BitSet slots) {
  static HotKeysOptions parse(Call call) {
    refuseIf(call.size() < 4 || !call.option(2).equals("METRICS"), "METRICS parameter is required");
    int at = 4 + number(call, 3, 2, "METRICS count must be > 0 and <= 2");
    List<Metric> metrics = metrics(call, at);
    int count = 10;
    int seconds = 0;
    int ratio = 1;
    BitSet slots = new BitSet();
    for (; at < call.size(); at += 2) {
      switch (at + 1 < call.size() ? call.option(at) : "") {
        case "COUNT" -> count = number(call, at + 1, 64, "COUNT must be between 1 and 64");
        case "DURATION" ->
            seconds = number(call, at + 1, 1_000_000, "DURATION must be between 1 and 1000000");
        case "SAMPLE" ->
            ratio = number(call, at + 1, Integer.MAX_VALUE, "SAMPLE ratio must be positive");
        case "SLOTS" -> at += addSlots(call, at + 1, slots);
        default -> throw CommandException.syntax();
      }
    }
    return new HotKeysOptions(metrics, count, seconds, ratio, slots);
  }

  private static int number(Call call, int at, int max, String error) {
    return (int) call.in().integer(at, 1, max, "ERR " + error);
  }

  /** As in Redis, an unknown metric beside a known one is ignored. */
  private static List<Metric> metrics(Call call, int end) {
    refuseIf(end > call.size(), "METRICS count does not match number of metric types provided");
    List<String> names =
        IntStream.range(4, end)
            .mapToObj(call::option)
            .filter(name -> name.matches("CPU|NET"))
            .sorted()
            .toList();
    refuseIf(names.isEmpty(), "METRICS no valid metrics passed. Supported: CPU|NET");
    refuseIf(
        Set.copyOf(names).size() != names.size(),
        "METRICS " + names.getFirst() + " defined more than once!");
    return names.stream().map(Metric::valueOf).toList();
  }

  private static int addSlots(Call call, int at, BitSet slots) {
    refuseIf(!call.redirects(), "SLOTS parameter cannot be used in non-cluster mode");
    refuseIf(!slots.isEmpty(), "SLOTS parameter already specified");
    int count = number(call, at, HashSlot.SLOTS, "SLOTS count must be between 1 and 16384");
    refuseIf(at + count >= call.size(), "not enough slot numbers provided");
    for (int i = 1; i <= count; i++) {
      slots.set(
          (int)
              call.in().integer(at + i, 0, HashSlot.SLOTS - 1, "ERR Invalid or out of range slot"));
      refuseIf(slots.cardinality() != i, "duplicate slot number");
    }
    return count;
  }

  void write(ByteWriter out) {
    out.putList(metrics, metric -> out.putText(metric.name()));
    IntStream.of(count, seconds, ratio).forEach(out::putInt);
    out.putBytes(Bytes.wrap(slots.toByteArray()));
  }

  static HotKeysOptions read(ByteReader in) {
    return new HotKeysOptions(
        in.takeList("metrics", () -> Metric.valueOf(in.takeText())),
        in.takeInt(),
        in.takeInt(),
        in.takeInt(),
        BitSet.valueOf(in.takeBytes().array()));
  }
}
