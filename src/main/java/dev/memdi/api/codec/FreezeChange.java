package dev.memdi.api.codec;

import java.util.List;

/**
 * A change of the {@link Freeze} of all shards of a keyspace.
 *
 * @param millis the length of a pause; 0 for the other kinds
 */
public record FreezeChange(Kind kind, long millis) {
  public enum Kind {
    FREEZE,
    THAW,
    PAUSE_WRITES,
    PAUSE_ALL,
    UNPAUSE
  }

  /** The positions are stored, so new kinds go last. */
  static final List<Kind> KINDS =
      List.of(Kind.FREEZE, Kind.THAW, Kind.PAUSE_WRITES, Kind.PAUSE_ALL, Kind.UNPAUSE);

  public FreezeChange(Kind kind) {
    this(kind, 0);
  }

  public void write(ByteWriter out) {
    out.putVarint(KINDS.indexOf(kind));
    out.putSigned(millis);
  }

  public static FreezeChange read(ByteReader in) {
    Kind kind = KINDS.get((int) in.takeUpTo(KINDS.size() - 1, "the kind of a freeze"));
    return new FreezeChange(kind, in.takeSigned());
  }
}
