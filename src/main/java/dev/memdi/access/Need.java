package dev.memdi.access;

import dev.memdi.api.Refusal;
import java.util.Optional;

/**
 * The permission that a route or a command needs before it starts. The guards check keys and
 * channels later.
 */
public enum Need {
  /** Nothing: also for clients that have not authenticated, wherever they come from. */
  NOTHING,
  /** A user, whatever it may do. */
  USER,
  READ(Verb.READ),
  WRITE(Verb.WRITE),
  /** One of the two, for a request that may be of either kind. A denial names the first. */
  READ_OR_WRITE(Verb.READ),
  PUBLISH(Verb.PUBLISH),
  SUBSCRIBE(Verb.SUBSCRIBE),
  STATUS(Verb.STATUS),
  OPERATE(Verb.OPERATE),
  MANAGE(Verb.MANAGE);

  private final Optional<Verb> verb;

  Need() {
    this.verb = Optional.empty();
  }

  Need(Verb verb) {
    this.verb = Optional.of(verb);
  }

  /** The verb that has to be allowed on something. */
  public Optional<Verb> verb() {
    return verb;
  }

  /**
   * Why a user that does not meet this need is refused. Records that in the audit log, unless the
   * user is anonymous: many clients send their secret only when they are asked to.
   */
  public Refusal deny(Caller caller, User user, String request, AuditLog audit) {
    if (user.isWaiting()) {
      return User.NOT_KNOWN_YET;
    }
    if (!user.isAnonymous()) {
      audit.record(caller, "request", request, AuditLog.Outcome.DENIED);
    }
    return verb.map(needed -> user.denied(needed, ""))
        .orElseGet(() -> Refusal.Invalid.denied("this is for users"));
  }

  public boolean isMetBy(User user) {
    return switch (this) {
      case NOTHING -> true;
      case USER -> !user.isAnonymous() || !user.grants().list().isEmpty();
      case READ_OR_WRITE -> READ.isMetBy(user) || WRITE.isMetBy(user);
      default -> user.grants().allows(verb.orElseThrow());
    };
  }
}
