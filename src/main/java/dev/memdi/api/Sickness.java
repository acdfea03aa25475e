package dev.memdi.api;

/**
 * Why a live node serves much worse than the others. Only a hint: no safety property depends on it.
 */
@Internal
public enum Sickness {
  /** A write or an fsync does not return. */
  HUNG_DISK("its disk hangs"),
  /** Its writes and fsyncs end, but take much longer than those of the other nodes. */
  SLOW_DISK("its disk is much slower than those of the other nodes"),
  /** Its timers fire much later than those of the other nodes. */
  STARVED("its process gets too little CPU time");

  private final String text;

  Sickness(String text) {
    this.text = text;
  }

  /** A clause without a full stop. */
  public String text() {
    return text;
  }
}
