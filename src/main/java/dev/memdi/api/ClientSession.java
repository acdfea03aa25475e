package dev.memdi.api;

import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * The numbers of clients' sessions. A node picks a random series, and gives its clients consecutive
 * numbers from it:
 *
 * <pre>
 *   1 | 41 random bits: the series | 22 bits: the position
 * </pre>
 *
 * <p>When a shard closes a session, it closes all earlier ones of the series with it. So it has to
 * remember one number for each series, however many clients there were.
 *
 * <p>The first bit is 0 in the {@linkplain NodeId#incarnation incarnation} of a node. It was random
 * in earlier versions: then the incarnation is taken for a session of a series that no client has.
 */
@Internal
public final class ClientSession {
  /** For how long a client begins writes in a session. Then it needs the next one. */
  public static final Duration USED_FOR = Duration.ofMinutes(5);

  private static final long MARK = Long.MIN_VALUE;
  private static final long POSITIONS = (1L << 22) - 1;

  private ClientSession() {}

  /** The first session of a new series. */
  public static long first(RandomGenerator random) {
    return (MARK | random.nextLong()) & ~POSITIONS;
  }

  /** Whether the series has no further session. */
  public static boolean isLast(long session) {
    return (session & POSITIONS) == POSITIONS;
  }

  /** A random number that is no client's session. */
  public static long other(RandomGenerator random) {
    return random.nextLong() & ~MARK;
  }

  /** Whether this is the session of a client, and not the incarnation of a node. */
  public static boolean is(long id) {
    return id < 0;
  }

  /** The first session of the same series. */
  public static long firstOf(long session) {
    return session & ~POSITIONS;
  }
}
