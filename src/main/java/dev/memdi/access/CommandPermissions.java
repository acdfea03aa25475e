package dev.memdi.access;

import java.util.Collection;

/**
 * The commands of Redis that a user with {@link UserRules} may run. It is one short text, because
 * it travels with each script.
 *
 * @param text {@code "+ get set "} for only these, and {@code "- config|set "} for all others
 */
public record CommandPermissions(String text) {
  /** For all other users: their grants alone decide. */
  public static final CommandPermissions UNSTATED = new CommandPermissions("");

  public static CommandPermissions of(Collection<String> allowed, Collection<String> denied) {
    boolean allows = allowed.size() < denied.size();
    StringBuilder text = new StringBuilder(allows ? "+ " : "- ");
    (allows ? allowed : denied).forEach(name -> text.append(name).append(' '));
    return new CommandPermissions(text.toString());
  }

  public boolean areStated() {
    return !text.isEmpty();
  }

  public boolean allowAll() {
    return !areStated() || text.equals("- ");
  }

  public boolean allow(String command) {
    return !areStated() || text.contains(" " + command + " ") == text.startsWith("+");
  }
}
