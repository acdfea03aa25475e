package dev.memdi.lua;

/** Ends a run that went over a limit. {@code pcall} does not catch it. */
public final class LuaLimitException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /** Why the run ended. */
  public enum Kind {
    STEPS,
    MEMORY,
    /** The run is within its limit, but the host has no memory for it now. */
    UNPAID,
    SIZE,
    DEPTH
  }

  private final Kind kind;

  public LuaLimitException(Kind kind, String message) {
    super(message, null, false, false);
    this.kind = kind;
  }

  public Kind kind() {
    return kind;
  }
}
