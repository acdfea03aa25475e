package dev.memdi.catalog.command;

import dev.memdi.api.admin.AdminCommand;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tells new orders from repeated ones. Operators repeat an order to see its progress, and it is
 * recorded once.
 */
final class RepeatedCommands {
  private static final Set<String> REPEATABLE =
      Set.of(new AdminCommand.DrainNode("").action(), new AdminCommand.RemoveNode("").action());

  private final Set<String> unrecorded = ConcurrentHashMap.newKeySet();

  /** An order has changed something. */
  void add(AdminCommand command) {
    unrecorded.add(command.action() + " " + command.target());
  }

  /** Whether an order is to be recorded, which happens once. */
  boolean take(String action, String target) {
    return !REPEATABLE.contains(action) || unrecorded.remove(action + " " + target);
  }
}
