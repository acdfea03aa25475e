package dev.memdi.edge.http.route;

import dev.memdi.api.Refusal;
import dev.memdi.api.RefusalKind;

/** The limit of a body, which error messages call {@code what}. */
record BodyLimit(String what, RefusalKind kind, long bytes) {
  static BodyLimit ofValue(long bytes) {
    return new BodyLimit("the value", RefusalKind.LARGE_VALUE, bytes);
  }

  boolean isOfValue() {
    return kind == RefusalKind.LARGE_VALUE;
  }

  /** For a body whose length was not known in advance. */
  Problem exceeded() {
    return Problem.of(
        ProblemType.TOO_LARGE,
        "%s is over the limit of %d bytes (%s)"
            .formatted(what, bytes, Refusal.TooLarge.setting(kind)));
  }
}
