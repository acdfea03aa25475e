package dev.memdi.leaderless.core.version;

/**
 * The TTL of a counter or collection. Of concurrent deadlines, the one that was set last wins.
 *
 * @param deadline in milliseconds of the wall clock, or {@link Version#NO_DEADLINE}
 * @param setAt the stamp of the write that set it, or 0 if none did
 */
public record Timing(long deadline, long setAt) {
  public static final Timing NONE = new Timing(Version.NO_DEADLINE, 0);

  Timing latest(Timing other) {
    if (setAt == other.setAt) {
      return deadline <= other.deadline ? this : other;
    }
    return setAt > other.setAt ? this : other;
  }
}
