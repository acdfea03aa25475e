package dev.memdi.access;

import dev.memdi.api.Refusal;
import java.util.List;

/**
 * A user and what it may do.
 *
 * @param name empty for clients that have not signed in
 * @param roles the names of its roles
 * @param seal for the sessions of its clients
 */
public record User(String name, List<String> roles, Grants grants, SessionSeal seal) {
  /** An anonymous client without rights. */
  public static final User NOBODY = new User("", List.of(), Grants.NONE);

  /** An anonymous client of a node without users: it has all rights. */
  public static final User ANYBODY = new User("", List.of("admin"), Grants.ALL);

  public User {
    roles = List.copyOf(roles);
  }

  /** A user without a secret. */
  public User(String name, List<String> roles, Grants grants) {
    this(name, roles, grants, SessionSeal.of(grants, List.of()));
  }

  /** Whether this is a client that has not signed in. */
  public boolean isAnonymous() {
    return name.isEmpty();
  }

  /** Why the user may not do this; {@code target} is a key or a channel, or empty. */
  public Refusal.Invalid denied(Verb verb, String target) {
    String who = isAnonymous() ? "a client that has not signed in" : name;
    String problem =
        target.isEmpty()
            ? "%s does not have the right '%s'".formatted(who, verb.word())
            : "%s may not %s %s".formatted(who, verb.word(), target);
    String allowed = grants.describe(verb);
    return Refusal.Invalid.denied(
        allowed.isEmpty() ? problem : "%s; it may %s".formatted(problem, allowed));
  }
}
