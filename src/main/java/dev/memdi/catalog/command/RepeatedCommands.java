package dev.memdi.catalog.command;

import dev.memdi.api.admin.AdminCommand;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Distinguishes new commands from repeated ones. Operators repeat a drain or a removal to see its
 * progress, but it is recorded only once.
 */
final class RepeatedCommands {
  private static final Set<String> REPEATABLE =
      Set.of(new AdminCommand.DrainNode("").action(), new AdminCommand.RemoveNode("").action());

  private final Set<String> unrecorded = ConcurrentHashMap.newKeySet();

  /** Marks a command that has changed something. */
  void add(AdminCommand command) {
    unrecorded.add(command.action() + " " + command.target());
  }

  /** Whether a command has to be recorded. Returns true once for each change. */
  boolean take(String action, String target) {
    return !REPEATABLE.contains(action) || unrecorded.remove(action + " " + target);
  }
}
