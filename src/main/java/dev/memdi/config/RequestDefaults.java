package dev.memdi.config;

import dev.memdi.api.Ack;
import dev.memdi.api.Consistency;
import dev.memdi.api.Keyspace;
import java.time.Duration;

/** The defaults for requests that do not set a timeout, an ack or a consistency. */
public record RequestDefaults(Duration timeout, Ack ack, Consistency read) {
  /** The longest timeout that a client can request. */
  public static final Duration MAX_TIMEOUT = Duration.ofMinutes(1);

  /** The longest TTL: a century, so that deadlines in milliseconds can't overflow. */
  public static final Duration MAX_TTL = Duration.ofDays(36_500);

  /** Returns the defaults for a keyspace, which has its own ack and consistency. */
  public RequestDefaults in(Keyspace keyspace) {
    return new RequestDefaults(timeout, keyspace.ack(), keyspace.read());
  }

  static RequestDefaults read(ConfigReader reader) {
    return new RequestDefaults(
        reader.duration("memdi.requests.timeout"),
        reader.choice("memdi.requests.ack", Ack.class),
        reader.choice("memdi.requests.read", Consistency.class));
  }

  /** Not a part of {@link #read}: keyspaces are read next, and an earlier problem drops some. */
  void check(Problems problems) {
    problems.expect(
        timeout.isPositive() && timeout.compareTo(MAX_TIMEOUT) <= 0,
        "memdi.requests.timeout",
        "must be positive and at most 1 minute");
  }
}
