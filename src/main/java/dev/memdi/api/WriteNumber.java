package dev.memdi.api;

/**
 * The number that a client gives to a write. The client may send the write again through any node,
 * and it is done once.
 *
 * @param session see {@link ClientSession}
 * @param sequence from 1 on; each write of the session has another one
 * @param floor the lowest sequence for which the client still waits
 */
@Internal
public record WriteNumber(long session, long sequence, long floor) {
  private static final int BITS = 26;

  /** The highest sequence. */
  public static final long MOST = (1L << BITS) - 1;

  /** The maximum number of sequences from the floor on: shards keep the outcomes of all of them. */
  public static final int MOST_OPEN = 8_192;

  public WriteNumber {
    if (!ClientSession.is(session)
        || floor < 1
        || sequence < floor
        || sequence - floor >= MOST_OPEN
        || sequence > MOST) {
      throw new IllegalArgumentException(
          "write %d, from %d on, in session %x".formatted(sequence, floor, session));
    }
  }

  /**
   * The sequence in the log:
   *
   * <pre>
   *   0 1 | 36 mixed bits of the session | 26 bits: the sequence
   * </pre>
   *
   * <p>An edge has one list for the writes of all its clients and for those that it numbers itself,
   * from 1 on. So all of them have to differ. Every node has to compute the same.
   */
  public long logged() {
    return tag() | sequence;
  }

  /** The floor in the log. */
  public long loggedFloor() {
    return tag() | floor;
  }

  private long tag() {
    long mixed = session * 0x9E3779B97F4A7C15L; // spreads sessions that follow each other
    return 1L << 62 | ((mixed ^ (mixed >>> 32)) & ((1L << 36) - 1)) << BITS;
  }
}
