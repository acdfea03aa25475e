package dev.memdi.store;

import dev.memdi.api.Cause;
import java.util.List;
import java.util.stream.Stream;

/** Shared lists of causes, so that a write need not allocate one. */
final class Causes {
  static final List<Cause> SET = List.of(Cause.SET);
  static final List<Cause> SET_TO_EXPIRE = List.of(Cause.SET, Cause.EXPIRE);
  static final List<Cause> EXPIRE = List.of(Cause.EXPIRE);
  static final List<Cause> PERSIST = List.of(Cause.PERSIST);
  static final List<Cause> DELETE = List.of(Cause.DELETE);
  static final List<Cause> EXPIRED = List.of(Cause.EXPIRED);
  static final List<Cause> INCREMENT = List.of(Cause.INCREMENT);
  static final List<Cause> ADD_DECIMAL = List.of(Cause.ADD_DECIMAL);
  static final List<Cause> APPEND = List.of(Cause.APPEND);
  static final List<Cause> OVERWRITE = List.of(Cause.OVERWRITE);
  static final List<Cause> RENAME_FROM = List.of(Cause.RENAME_FROM);
  static final List<Cause> RENAME_TO = List.of(Cause.RENAME_TO);
  static final List<Cause> COPY_TO = List.of(Cause.COPY_TO);
  static final List<Cause> HSET = List.of(Cause.HSET);
  static final List<Cause> HINCRBY = List.of(Cause.HINCRBY);
  static final List<Cause> HINCRBYFLOAT = List.of(Cause.HINCRBYFLOAT);
  static final List<Cause> HDEL = List.of(Cause.HDEL);
  static final List<Cause> HDEL_LAST = List.of(Cause.HDEL, Cause.DELETE);
  static final List<Cause> SADD = List.of(Cause.SADD);
  static final List<Cause> SREM = List.of(Cause.SREM);
  static final List<Cause> SREM_LAST = List.of(Cause.SREM, Cause.DELETE);
  static final List<Cause> SPOP = List.of(Cause.SPOP);
  static final List<Cause> SPOP_LAST = List.of(Cause.SPOP, Cause.DELETE);

  private static final List<List<Cause>> ALONE = Stream.of(Cause.values()).map(List::of).toList();

  private Causes() {}

  static List<Cause> of(Cause cause) {
    return ALONE.get(cause.code() - 1);
  }

  /** The change has removed the last element, and so the key. */
  static List<Cause> deleting(Cause cause) {
    return List.of(cause, Cause.DELETE);
  }
}
