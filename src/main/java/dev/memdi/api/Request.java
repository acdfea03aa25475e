package dev.memdi.api;

import java.time.Duration;
import java.util.Optional;

/**
 * An operation with its options: {@code ack} applies to writes, {@code consistency} to reads. An
 * operation that was sent and has no answer after {@code timeout} is {@link Outcome.Unknown}.
 *
 * @param number of a write that its client may also send through other nodes
 */
@Internal
public record Request(
    Operation operation,
    Ack ack,
    Consistency consistency,
    Duration timeout,
    Optional<WriteNumber> number,
    Patience patience) {
  /** When a request waits beyond its timeout. */
  public enum Patience {
    NONE,

    /** The timeout does not count while the shard runs a long command. */
    LONG_COMMANDS,

    /**
     * It also waits for its turn under overload, as a command in Redis does. The timeout counts
     * only while the shard does nothing. Later requests may overtake it.
     */
    QUEUES;

    /** A timeout that a client has chosen always holds. A default one does not. */
    public static Patience unless(boolean hasOwnTimeout) {
      return hasOwnTimeout ? NONE : LONG_COMMANDS;
    }
  }

  /** A request that ends at its timeout, and that no client retries. */
  public Request(Operation operation, Ack ack, Consistency consistency, Duration timeout) {
    this(operation, ack, consistency, timeout, Optional.empty(), Patience.NONE);
  }

  /** Returns a request for another operation with the same options. */
  public Request of(Operation other) {
    return new Request(other, ack, consistency, timeout, number, patience);
  }

  /** This request with another timeout. */
  public Request within(Duration other) {
    return new Request(operation, ack, consistency, other, number, patience);
  }

  /** This write with a number, so that retries are applied once. */
  public Request with(WriteNumber chosen) {
    return new Request(operation, ack, consistency, timeout, Optional.of(chosen), patience);
  }

  /** This request, but {@linkplain #patient patient}. */
  public Request patiently() {
    return with(Patience.QUEUES);
  }

  /** This request with another patience. */
  public Request with(Patience other) {
    return new Request(operation, ack, consistency, timeout, number, other);
  }

  /** Whether it has the patience {@link Patience#QUEUES}. */
  public boolean patient() {
    return patience == Patience.QUEUES;
  }
}
