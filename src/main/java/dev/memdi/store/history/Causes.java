package dev.memdi.store.history;

import dev.memdi.api.Cause;
import java.util.List;
import java.util.stream.Stream;

/** Shared lists of causes, so that a write need not allocate one. */
public final class Causes {
  public static final List<Cause> SET = List.of(Cause.SET);
  public static final List<Cause> SET_TO_EXPIRE = List.of(Cause.SET, Cause.EXPIRE);
  public static final List<Cause> EXPIRE = List.of(Cause.EXPIRE);
  public static final List<Cause> PERSIST = List.of(Cause.PERSIST);
  public static final List<Cause> DELETE = List.of(Cause.DELETE);
  public static final List<Cause> EXPIRED = List.of(Cause.EXPIRED);
  public static final List<Cause> INCREMENT = List.of(Cause.INCREMENT);
  public static final List<Cause> ADD_DECIMAL = List.of(Cause.ADD_DECIMAL);
  public static final List<Cause> APPEND = List.of(Cause.APPEND);
  public static final List<Cause> OVERWRITE = List.of(Cause.OVERWRITE);
  public static final List<Cause> RENAME_FROM = List.of(Cause.RENAME_FROM);
  public static final List<Cause> RENAME_TO = List.of(Cause.RENAME_TO);
  public static final List<Cause> COPY_TO = List.of(Cause.COPY_TO);
  public static final List<Cause> HSET = List.of(Cause.HSET);
  public static final List<Cause> HINCRBY = List.of(Cause.HINCRBY);
  public static final List<Cause> HINCRBYFLOAT = List.of(Cause.HINCRBYFLOAT);
  public static final List<Cause> HDEL = List.of(Cause.HDEL);
  public static final List<Cause> HDEL_LAST = List.of(Cause.HDEL, Cause.DELETE);
  public static final List<Cause> SADD = List.of(Cause.SADD);
  public static final List<Cause> SREM = List.of(Cause.SREM);
  public static final List<Cause> SREM_LAST = List.of(Cause.SREM, Cause.DELETE);
  public static final List<Cause> SPOP = List.of(Cause.SPOP);
  public static final List<Cause> SPOP_LAST = List.of(Cause.SPOP, Cause.DELETE);

  private static final List<List<Cause>> ALONE = Stream.of(Cause.values()).map(List::of).toList();

  private Causes() {}

  public static List<Cause> of(Cause cause) {
    return ALONE.get(cause.code() - 1);
  }

  /** The change has removed the last element, and so the key. */
  public static List<Cause> deleting(Cause cause) {
    return List.of(cause, Cause.DELETE);
  }
}
