package dev.memdi.edge.resp.command.server;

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
enum BuiltInModule {
  JSON("ReJSON", 20600, Category.JSON),
  BLOOM("bf", 20600, Category.BLOOM),
  SEARCH("search", 21005, Category.SEARCH);

  private final String title;
  private final int version;
  private final Category category;

  BuiltInModule(String title, int version, Category category) {
    this.title = title;
    this.version = version;
    this.category = category;
  }

  /** The modules, as {@code MODULE LIST} and {@code HELLO} return them. */
  static Reply list() {
    return Reply.array(Stream.of(values()).map(BuiltInModule::describe).toList());
  }

  /** The values of the lines in {@code INFO}. */
  static List<String> info() {
    return Stream.of(values())
        .map(it ->
            "name=%s,ver=%s,api=1,filters=0,usedby=[],using=[],options=[]"
                .formatted(it.title, it.version))
        .toList();
  }

  /** Whether the module with that name has the command. */
  static boolean provides(String name, Command command) {
    return Stream.of(values())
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
