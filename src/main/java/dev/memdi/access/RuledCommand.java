package dev.memdi.access;

import java.util.Set;

/**
 * A command of the Redis protocol, as {@link UserRules} name it.
 *
 * @param name a subcommand has its parent's name in front, as in {@code config|get}
 * @param categories without their {@code @}
 */
public record RuledCommand(String name, Set<String> categories, Need need) {
  /** Whether a rule with this name, category or parent concerns the command. */
  boolean isNamed(String target) {
    return target.startsWith("@")
        ? target.equals("@all") || categories.contains(target.substring(1))
        : name.equals(target) || name.startsWith(target + "|");
  }
}
