package dev.memdi.api;

import java.util.List;

/**
 * The kinds of refusals that have no type of their own. On the wire and in snapshots, such a
 * refusal is only a text. So each kind has a fixed start or end, which earlier releases recognise
 * too. All other words of a message may change.
 */
public enum RefusalKind {
  // Those with a start come first, since a message may end with a user's text.
  COMMAND_ERROR("the command failed: ", ""),
  DENIED("access denied: ", ""),
  NO_KEYSPACE("there is no keyspace ", ""),
  FROZEN("the keyspace is frozen", ""),
  WRONG_TYPE("wrong type", ""),
  NEEDS_LEADER("", " needs a leader: use a keyspace that is not leaderless"),
  SIBLINGS("", " versions: read them all, and write with their context"),
  NEEDS_CONTEXT("", " needs a context, which a read of the key returns"),
  NOT_A_DECIMAL("the value of key '", "' is not a decimal number"),
  OTHER("", ""),
  /** A {@link Refusal.TooLarge} for one value. All other kinds are {@link Refusal.Invalid}. */
  LARGE_VALUE("the value", "");

  private static final List<RefusalKind> ALL = List.of(values());

  private final String start;
  private final String end;

  RefusalKind(String start, String end) {
    this.start = start;
    this.end = end;
  }

  public static RefusalKind of(Refusal refusal) {
    if (refusal instanceof Refusal.Invalid(String message)) {
      for (RefusalKind kind : ALL) {
        if (message.startsWith(kind.start) && message.endsWith(kind.end)) {
          return kind;
        }
      }
    }
    return refusal instanceof Refusal.TooLarge large && large.what().startsWith(LARGE_VALUE.start)
        ? LARGE_VALUE
        : OTHER;
  }

  /** A refusal of this kind, with these words between its start and its end. */
  public Refusal.Invalid with(String words) {
    return new Refusal.Invalid(start + words + end);
  }

  String wordsOf(Refusal.Invalid refusal) {
    return refusal.message().substring(start.length(), refusal.message().length() - end.length());
  }
}
