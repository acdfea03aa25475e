package dev.memdi.access;

import dev.memdi.api.Refusal;
import java.util.List;

/**
 * A user and what it may do.
 *
 * @param name empty for clients that have not authenticated
 * @param roles the names of its roles
 * @param seal for the sessions of its clients
 */
public record User(String name, List<String> roles, Grants grants, SessionSeal seal) {
  /** An anonymous client without permissions. */
  public static final User NOBODY = new User("", List.of(), Grants.NONE);

  /** An anonymous client of a node without users: it has all permissions. */
  public static final User ANYBODY = new User("", List.of("admin"), Grants.ALL);

  /** The user of a connection that has to close, since its user was deleted or disabled. */
  static final User REMOVED = new User("", List.of(), Grants.NONE);

  /**
   * An anonymous client of a node that does not know yet whether the cluster is open to all. It
   * sees the status, which explains why a node does not join.
   */
  static final User WAITING =
      new User("", List.of(), new Grants(List.of(Grant.parse("status"))), SessionSeal.COMMON);

  /** The refusal for a user that {@link #isWaiting}. */
  public static final Refusal NOT_KNOWN_YET =
      new Refusal.Unavailable("this node has not read the cluster's users yet: try again soon");

  public User {
    roles = List.copyOf(roles);
  }

  /** A user without a secret. */
  public User(String name, List<String> roles, Grants grants) {
    this(name, roles, grants, SessionSeal.of(grants, List.of()));
  }

  /** Whether this is a client that has not authenticated. */
  public boolean isAnonymous() {
    return name.isEmpty();
  }

  @SuppressWarnings("ReferenceEquality") // it equals NOBODY
  public boolean isRemoved() {
    return this == REMOVED;
  }

  /** Whether its permissions depend on the cluster's users, which the node has not read yet. */
  @SuppressWarnings("ReferenceEquality") // there is only one
  public boolean isWaiting() {
    return this == WAITING;
  }

  /** Redis calls a client without a user {@code default}. */
  public String redisName() {
    return isAnonymous() ? UserRules.DEFAULT : name;
  }

  /** Why the user may not run a command of Redis, in Redis' wording. */
  public String lacksCommand(String command) {
    return "User %s has no permissions to run the '%s' command".formatted(redisName(), command);
  }

  /** Why the user may not do this; {@code target} is a key or a channel, or empty. */
  public Refusal.Invalid denied(Verb verb, String target) {
    String who = isAnonymous() ? "an unauthenticated client" : name;
    String problem =
        target.isEmpty()
            ? "%s does not have the permission '%s'".formatted(who, verb.word())
            : "%s may not %s %s".formatted(who, verb.word(), target);
    String allowed = grants.describe(verb);
    return Refusal.Invalid.denied(
        allowed.isEmpty() ? problem : "%s; it may %s".formatted(problem, allowed));
  }
}
