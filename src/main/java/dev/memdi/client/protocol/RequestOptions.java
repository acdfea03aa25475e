package dev.memdi.client.protocol;

import dev.memdi.api.Ack;
import dev.memdi.api.Consistency;
import dev.memdi.api.Operation;
import dev.memdi.api.Request;
import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.api.codec.MalformedBytesException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The fields of a request other than its operation.
 *
 * @param waits for long commands
 */
public record RequestOptions(Ack ack, Consistency consistency, Duration timeout, boolean waits) {
  /** The position is the number in the protocol, so append only. */
  private static final List<Ack> ACKS = List.of(Ack.LEADER, Ack.QUORUM, Ack.DISK, Ack.ONE, Ack.ALL);

  private static final List<Consistency> CONSISTENCIES =
      List.of(
          Consistency.LINEARIZABLE,
          Consistency.LOCAL,
          Consistency.ONE,
          Consistency.QUORUM,
          Consistency.ALL);

  /** Added to the number of the ack. */
  private static final int WAITS = 64;

  public static RequestOptions of(Request request) {
    return new RequestOptions(
        request.ack(),
        request.consistency(),
        request.timeout(),
        request.patience() != Request.Patience.NONE);
  }

  public Request with(Operation operation) {
    return new Request(
        operation, ack, consistency, timeout, Optional.empty(), Request.Patience.unless(!waits));
  }

  void write(ByteWriter out) {
    out.putVarint(ACKS.indexOf(ack) + (waits ? WAITS : 0));
    out.putVarint(CONSISTENCIES.indexOf(consistency));
    out.putVarint(Math.clamp(timeout.toMillis(), 1, Integer.MAX_VALUE));
  }

  static RequestOptions read(ByteReader in) {
    int ack = (int) in.takeUpTo(WAITS + ACKS.size() - 1, "an ack");
    if (ack % WAITS >= ACKS.size()) {
      throw new MalformedBytesException("unknown ack " + ack);
    }
    return new RequestOptions(
        ACKS.get(ack % WAITS),
        in.takeOneOf(CONSISTENCIES, "a consistency"),
        Duration.ofMillis(in.takeUpTo(Integer.MAX_VALUE, "a timeout")),
        ack >= WAITS);
  }
}
