package dev.memdi.api.jdk;

import java.util.concurrent.CompletionException;

/** Unwraps the failures of futures. */
public final class Failures {
  private Failures() {}

  /** The exception that a dependent stage has wrapped, or else {@code failure} itself. */
  public static Throwable causeOf(Throwable failure) {
    return failure instanceof CompletionException && failure.getCause() != null
        ? failure.getCause()
        : failure;
  }
}
