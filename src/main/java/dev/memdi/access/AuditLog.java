package dev.memdi.access;

import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/** Records authentication attempts, denials and the commands of operators. */
public interface AuditLog {
  /** How far an action has come. */
  enum Outcome {
    /** A further line follows, unless the node crashes. */
    STARTED,
    DONE,
    DENIED,
    FAILED,
    /** The action may have been done. */
    UNKNOWN
  }

  /**
   * A recorded action.
   *
   * @param epochMillis when it was
   * @param user empty for a client that has not authenticated
   * @param action the verb, or what the client did, as in {@code sign-in}
   * @param target the key, the channel, the node or the user that it concerned
   */
  record Entry(
      long epochMillis,
      String user,
      Origin origin,
      String action,
      String target,
      Outcome outcome) {}

  void record(Caller caller, String action, String target, Outcome outcome);

  /**
   * Records a change of a user with the rules that it gave, if this log keeps rules.
   *
   * @param rules as in {@code ACL SETUSER}, perhaps with secrets
   */
  default void record(
      Caller caller, String action, String target, Outcome outcome, List<String> rules) {
    record(caller, action, target, outcome);
  }

  /** Begins an action. Only the first outcome that the result gets is recorded. */
  default Consumer<Outcome> begin(Caller caller, String action, String target) {
    AtomicBoolean hasEnded = new AtomicBoolean();
    return outcome -> {
      if (!hasEnded.getAndSet(true)) {
        record(caller, action, target, outcome);
      }
    };
  }

  /** Whether writes are recorded too, with their keys. */
  default boolean includesWrites() {
    return false;
  }

  /** The last denials and failed authentication attempts, the newest first. */
  List<Entry> denials();
}
