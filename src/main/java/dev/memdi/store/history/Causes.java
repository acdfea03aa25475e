package dev.memdi.store.history;

import dev.memdi.api.Cause;
import java.util.List;
import java.util.stream.Stream;

/** Shared lists of causes, so that a write need not allocate one. */
public final class Causes {
  public static final List<Cause> SET = List.of(Cause.SET);
  public static final List<Cause> SET_TO_EXPIRE = List.of(Cause.SET, Cause.EXPIRE);
  public static final List<Cause> DELETE = List.of(Cause.DELETE);

  private static final List<List<Cause>> ALONE = Stream.of(Cause.values()).map(List::of).toList();
  private static final List<List<Cause>> DELETING =
      Stream.of(Cause.values()).map(cause -> List.of(cause, Cause.DELETE)).toList();

  private Causes() {}

  public static List<Cause> of(Cause cause) {
    return ALONE.get(cause.code() - 1);
  }

  /** The change has removed the last element, and so the key. */
  public static List<Cause> deleting(Cause cause) {
    return DELETING.get(cause.code() - 1);
  }
}
