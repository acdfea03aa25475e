package dev.memdi.edge.resp.command.server;

import dev.memdi.command.DataType;
import dev.memdi.command.types.DataTypes;
import dev.memdi.edge.resp.dispatch.Category;
import dev.memdi.edge.resp.dispatch.Command;
import dev.memdi.edge.resp.protocol.Reply;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Commands that are built into memdi, and that Redis has as a module. Clients look for the module's
 * name and version before they use its commands.
 */
record BuiltInModule(String title, int version, Category category) {
  private static final List<BuiltInModule> ALL =
      Stream.concat(
              DataTypes.modules().stream().map(BuiltInModule::of),
              Stream.of(new BuiltInModule("search", 21005, Category.SEARCH)))
          .toList();

  private static BuiltInModule of(DataType.RedisModule module) {
    return new BuiltInModule(
        module.name(), module.version(), Category.named(module.category()).orElseThrow());
  }

  /** The modules, as {@code MODULE LIST} and {@code HELLO} return them. */
  static Reply list() {
    return Reply.array(ALL.stream().map(BuiltInModule::describe).toList());
  }

  /** The values of the lines in {@code INFO}. */
  static List<String> info() {
    return ALL.stream()
        .map(it ->
            "name=%s,ver=%s,api=1,filters=0,usedby=[],using=[],options=[]"
                .formatted(it.title, it.version))
        .toList();
  }

  /** Whether the module with that name has the command. */
  static boolean provides(String name, Command command) {
    return ALL.stream()
        .anyMatch(it -> it.title.equalsIgnoreCase(name) && command.isIn(it.category));
  }

  private Reply describe() {
    Map<String, Reply> fields = new LinkedHashMap<>();
    fields.put("name", Reply.bulk(title));
    fields.put("ver", Reply.integer(version));
    fields.put("path", Reply.bulk(""));
    fields.put("args", Reply.array());
    return Reply.map(fields);
  }
}
