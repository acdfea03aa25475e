package dev.memdi.api;

import java.time.Duration;
import java.util.Optional;

/**
 * An operation with its options: {@code ack} applies to writes, {@code consistency} to reads. An
 * operation that was sent and has no answer after {@code timeout} is {@link Outcome.Unknown}.
 *
 * @param number of a write that its client may also send through other nodes
 * @param patient whether it waits for its turn under overload, as a command in Redis does. Its
 *     timeout then counts only while the shard does nothing. Later requests may overtake it.
 */
public record Request(
    Operation operation,
    Ack ack,
    Consistency consistency,
    Duration timeout,
    Optional<WriteNumber> number,
    boolean patient) {
  /** A request that ends at its timeout. */
  public Request(
      Operation operation,
      Ack ack,
      Consistency consistency,
      Duration timeout,
      Optional<WriteNumber> number) {
    this(operation, ack, consistency, timeout, number, false);
  }

  /** A request that no client repeats. */
  public Request(Operation operation, Ack ack, Consistency consistency, Duration timeout) {
    this(operation, ack, consistency, timeout, Optional.empty());
  }

  /** Returns a request for another operation with the same options. */
  public Request of(Operation other) {
    return new Request(other, ack, consistency, timeout, number, patient);
  }

  /** This request with another timeout. */
  public Request within(Duration other) {
    return new Request(operation, ack, consistency, other, number, patient);
  }

  /** This write with a number, so that retries are applied once. */
  public Request with(WriteNumber chosen) {
    return new Request(operation, ack, consistency, timeout, Optional.of(chosen), patient);
  }

  /** This request, but {@linkplain #patient patient}. */
  public Request patiently() {
    return new Request(operation, ack, consistency, timeout, number, true);
  }
}
