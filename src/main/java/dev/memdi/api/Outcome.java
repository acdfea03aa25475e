package dev.memdi.api;

/**
 * How an operation ended, and what the client can conclude from that. In doubt, it is {@link
 * Unknown}.
 */
public sealed interface Outcome {
  /** The operation was executed. */
  record Done(Result result, Assurance assurance) implements Outcome {}

  /** The operation was certainly not executed, and never will be. */
  record Refused(Refusal refusal) implements Outcome {}

  /** The operation may have been executed, or may still be. */
  record Unknown(String why) implements Outcome {}

  /** The outcome of a step or a read that may have failed. */
  @Internal
  static Outcome of(Result result, Assurance assurance) {
    return result instanceof Result.Failed(Refusal refusal)
        ? new Refused(refusal)
        : new Done(result, assurance);
  }

  @Internal
  default boolean isRefusedAs(RefusalKind kind) {
    return this instanceof Refused(Refusal refusal) && refusal.kind() == kind;
  }
}
