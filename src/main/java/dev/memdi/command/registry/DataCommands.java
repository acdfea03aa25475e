package dev.memdi.command.registry;

import dev.memdi.api.Bytes;
import dev.memdi.command.CommandException;
import dev.memdi.command.DataCommand;
import dev.memdi.command.Words;
import dev.memdi.command.list.ListCommands;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** All commands on keys. A new group of commands needs a line here. */
public final class DataCommands {
  /**
   * Commands of one type.
   *
   * @param name the group in Redis' documentation
   * @param category its ACL category
   */
  public record Group(String name, String category, List<DataCommand> commands) {}

  private static final List<Group> GROUPS = new ArrayList<>();

  /** By the name in lower and in upper case. */
  private static final Map<Bytes, DataCommand> NAMED = new HashMap<>();

  static {
    add("list", "list", ListCommands.rows());
  }

  private DataCommands() {}

  private static void add(String group, String category, List<DataCommand> commands) {
    GROUPS.add(new Group(group, category, commands));
    for (DataCommand command : commands) {
      NAMED.put(Bytes.utf8(command.name()), command);
      NAMED.put(Bytes.utf8(command.name().toUpperCase(Locale.ROOT)), command);
    }
  }

  public static List<Group> groups() {
    return List.copyOf(GROUPS);
  }

  /** The command or subcommand of a request. Throws {@link CommandException} if there is none. */
  public static DataCommand of(List<Bytes> words) {
    DataCommand found = NAMED.get(words.getFirst());
    if (found != null) {
      return found;
    }
    String name = lower(words.getFirst());
    found = NAMED.get(Bytes.utf8(name));
    if (found == null && words.size() > 1) {
      found = NAMED.get(Bytes.utf8(name + "|" + lower(words.get(1))));
    }
    if (found == null) {
      throw new CommandException("ERR unknown command '%s'".formatted(words.getFirst()));
    }
    return found;
  }

  private static String lower(Bytes word) {
    return Words.latin1(word).toLowerCase(Locale.ROOT);
  }
}
