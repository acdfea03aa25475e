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

  @Internal
  default boolean isRefusedAs(RefusalKind kind) {
    return this instanceof Refused(Refusal refusal) && refusal.kind() == kind;
  }
}
