package dev.memdi.script;

import dev.memdi.api.Refusal;

/** Ends a script and undoes all its writes. {@code pcall} does not catch it. */
final class ScriptAbort extends RuntimeException {
  private static final long serialVersionUID = 1;

  final transient Refusal refusal;

  ScriptAbort(Refusal refusal) {
    super(refusal.message(), null, false, false);
    this.refusal = refusal;
  }
}
