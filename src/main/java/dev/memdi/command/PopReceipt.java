package dev.memdi.command;

import dev.memdi.api.Burst;
import dev.memdi.api.Bytes;
import dev.memdi.api.CommandCall;
import dev.memdi.api.Operation;
import dev.memdi.api.Step;
import dev.memdi.api.codec.BurstDecoder;
import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.api.codec.LoggedCommand;
import dev.memdi.api.feature.Feature;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A node's report to a shard about the tickets of {@link Popped} elements. In the log it is a call
 * that no client can send, since no command has its name.
 *
 * @param confirmed the shard may forget these pops
 * @param renewed the node is still delivering or returning these
 */
public record PopReceipt(List<Long> confirmed, List<Long> renewed) {
  private static final Bytes NAME = Bytes.utf8("memdi:receipt");
  private static final int MAX_BYTES = 256 << 10;

  public Operation.Steps operation() {
    List<Bytes> arguments = List.of(NAME, Bytes.EMPTY, encode(confirmed), encode(renewed));
    CommandCall call = new CommandCall(arguments, List.of(1), 0, 0, 0, Feature.REDELIVERY.level());
    return new Operation.Steps(List.of(), List.of(new Step.Call(call, true)));
  }

  /** Null if the steps are no receipt. */
  public static @Nullable PopReceipt of(List<Step> steps) {
    return steps.size() == 1
            && steps.getFirst() instanceof Step.Call(CommandCall call, _)
            && Feature.REDELIVERY.isIn(call.level())
            && call.words().size() == 4
            && call.words().getFirst().equals(NAME)
        ? new PopReceipt(decode(call.words().get(2)), decode(call.words().get(3)))
        : null;
  }

  /** Whether a burst has only a receipt, which no quota may count or refuse. */
  public static boolean isAloneIn(Burst burst) {
    return burst.count() == 1
        && burst.size() < MAX_BYTES
        && new BurstDecoder(burst).next() instanceof LoggedCommand.Client client
        && of(Popped.stepsOf(client.write())) != null;
  }

  private static Bytes encode(List<Long> tickets) {
    return ByteWriter.encode(out -> tickets.forEach(out::putLong));
  }

  private static List<Long> decode(Bytes bytes) {
    ByteReader in = new ByteReader(bytes);
    Long[] tickets = new Long[bytes.length() / Long.BYTES];
    for (int i = 0; i < tickets.length; i++) {
      tickets[i] = in.takeLong();
    }
    return List.of(tickets);
  }
}
