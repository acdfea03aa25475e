package dev.memdi.access;

import java.util.Collection;
import java.util.List;
import java.util.Set;

/** The commands of Redis that a user with {@link UserRules} may run. */
public record CommandPermissions(Kind kind, List<String> names) {
  /** The Java client's. The guard checks the operations in them, so no category has them. */
  public static final Set<String> ENVELOPES = Set.of("memdi|hello", "memdi|do");

  public enum Kind {
    UNSTATED,
    ONLY,
    ALL_BUT
  }

  /** For all other users: their grants alone decide. */
  public static final CommandPermissions UNSTATED =
      new CommandPermissions(Kind.UNSTATED, List.of());

  /** Keeps the shorter list, because it travels with each script. */
  public static CommandPermissions of(Collection<String> allowed, Collection<String> denied) {
    return allowed.size() < denied.size()
        ? new CommandPermissions(Kind.ONLY, List.copyOf(allowed))
        : new CommandPermissions(Kind.ALL_BUT, List.copyOf(denied));
  }

  public boolean areStated() {
    return kind != Kind.UNSTATED;
  }

  public boolean allowAll() {
    return kind != Kind.ONLY && names.isEmpty();
  }

  public boolean allow(String command) {
    return names.contains(command) == (kind == Kind.ONLY);
  }
}
