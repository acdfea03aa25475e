package dev.memdi.client.protocol;

import dev.memdi.api.Ack;
import dev.memdi.api.Consistency;
import dev.memdi.api.Operation;
import dev.memdi.api.Request;
import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;
import java.time.Duration;
import java.util.List;

/** The fields of a request other than its operation. */
public record RequestOptions(Ack ack, Consistency consistency, Duration timeout) {
  /** The position is the number in the protocol, so append only. */
  private static final List<Ack> ACKS = List.of(Ack.LEADER, Ack.QUORUM, Ack.DISK, Ack.ONE, Ack.ALL);

  private static final List<Consistency> CONSISTENCIES =
      List.of(
          Consistency.LINEARIZABLE,
          Consistency.LOCAL,
          Consistency.ONE,
          Consistency.QUORUM,
          Consistency.ALL);

  public static RequestOptions of(Request request) {
    return new RequestOptions(request.ack(), request.consistency(), request.timeout());
  }

  public Request with(Operation operation) {
    return new Request(operation, ack, consistency, timeout);
  }

  void write(ByteWriter out) {
    out.putVarint(ACKS.indexOf(ack));
    out.putVarint(CONSISTENCIES.indexOf(consistency));
    out.putVarint(Math.clamp(timeout.toMillis(), 1, Integer.MAX_VALUE));
  }

  static RequestOptions read(ByteReader in) {
    return new RequestOptions(
        ACKS.get((int) in.takeUpTo(ACKS.size() - 1, "an ack")),
        CONSISTENCIES.get((int) in.takeUpTo(CONSISTENCIES.size() - 1, "a consistency")),
        Duration.ofMillis(in.takeUpTo(Integer.MAX_VALUE, "a timeout")));
  }
}
