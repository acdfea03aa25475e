package dev.memdi.api;

/**
 * The policy of a leaderless keyspace for siblings: versions of a key that were written
 * concurrently.
 *
 * @param shown whether a read returns all of them, and not only the latest
 * @param blind the effect of a write without a causal context
 */
@Internal
public record Siblings(boolean shown, Blind blind) {
  public Siblings {
    if (!shown && blind != Blind.REPLACE) {
      throw new IllegalArgumentException(
          "blind %s needs siblings that are shown: only then do reads return a context"
              .formatted(blind));
    }
  }

  /** Last write wins. */
  public static final Siblings HIDDEN = new Siblings(false, Blind.REPLACE);

  /** The effect of a blind write: one without a causal context. */
  public enum Blind {
    /** It replaces the versions that its node has. */
    REPLACE,
    /** It becomes another sibling. */
    BESIDE,
    /** It is refused. */
    REFUSE
  }

  /** The number of siblings from which writes without a context are refused. */
  public static final int MOST = 64;
}
