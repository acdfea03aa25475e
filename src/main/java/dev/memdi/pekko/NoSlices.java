package dev.memdi.pekko;

/**
 * The plugins declare the queries by slice only to refuse them: Pekko's cast would fail otherwise.
 */
final class NoSlices {
  private NoSlices() {}

  static UnsupportedOperationException refusal() {
    return new UnsupportedOperationException(
        "memdi has no queries by slice. Tag the events, and use eventsByTag; several tags split the"
            + " work");
  }
}
