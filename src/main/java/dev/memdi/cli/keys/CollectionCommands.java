package dev.memdi.cli.keys;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.memdi.cli.client.NodeClient;
import dev.memdi.cli.terminal.TerminalText;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands for hashes and sets. They have the names that Redis gives to them. */
final class CollectionCommands {
  private static final String FIELDS = "/fields";
  private static final String MEMBERS = "/members";

  private CollectionCommands() {}

  /** Prints the elements of a key, each page as it arrives. */
  abstract static class Listing extends KeyCommand.ReadingOneKey {
    private final String type;

    @Option(names = "--limit", paramLabel = "N", description = "How many to list (default: all).")
    private long limit = Long.MAX_VALUE;

    Listing(String type) {
      this.type = type;
    }

    @Override
    protected final void run(NodeClient node) throws IOException {
      printElements(node, type, "", limit);
    }
  }

  /** Changes the elements of a key in one request. */
  abstract static class Change extends KeyWriteCommand.OfOneKey {
    /** Prints how many elements were added or removed. */
    final void send(NodeClient node, String elements, ObjectNode body) throws IOException {
      String answer = node.send("POST", route(elements, Map.of()), body.toString());
      JsonNode counts = parse(answer);
      print(answer, counts.path("added").asLong() + counts.path("removed").asLong());
    }

    static ObjectNode names(String field, List<String> names) {
      ObjectNode body = JsonNodeFactory.instance.objectNode();
      ArrayNode list = body.putArray(field + KeyText.BASE64);
      names.forEach(name -> list.add(KeyText.toBase64(name)));
      return body;
    }
  }

  @Command(name = "hget", description = "Prints the value of a field of a hash.")
  static final class GetField extends KeyCommand.ReadingOneKey {

    @Parameters(index = "1", paramLabel = "FIELD", description = "The field.")
    private String field = "";

    @Option(names = "--raw", description = KeyCommand.RAW)
    private boolean raw;

    @Override
    protected void run(NodeClient node) throws IOException {
      String target = target(path(key) + FIELDS + "/" + escape(field), Map.of());
      String value = TerminalText.decode(node.read(target).body());
      if (!printedAsJson(
          KeyText.put(JsonNodeFactory.instance.objectNode(), "value", value).toString())) {
        printValue(value, raw);
      }
    }
  }

  @Command(name = "hgetall", description = "Lists the fields of a hash with their values.")
  static final class ListFields extends Listing {
    ListFields() {
      super("hash");
    }
  }

  @Command(name = "hset", description = "Sets fields of a hash, and prints how many are new.")
  static final class SetFields extends Change {
    @Parameters(
        index = "1..*",
        arity = "1..*",
        paramLabel = "FIELD VALUE",
        description = "Each field with its value.")
    private List<String> pairs = new ArrayList<>();

    @Override
    protected void run(NodeClient node) throws IOException {
      if (pairs.size() % 2 != 0) {
        throw usageError("the field %s has no value".formatted(TerminalText.word(pairs.getLast())));
      }
      ObjectNode body = JsonNodeFactory.instance.objectNode();
      ObjectNode fields = body.putObject("set" + KeyText.BASE64);
      for (int i = 0; i < pairs.size(); i += 2) {
        fields.put(KeyText.toBase64(pairs.get(i)), KeyText.toBase64(pairs.get(i + 1)));
      }
      send(node, FIELDS, body);
    }
  }

  @Command(name = "hdel", description = "Deletes fields of a hash, and prints how many existed.")
  static final class DeleteFields extends Change {
    @Parameters(index = "1..*", arity = "1..*", paramLabel = "FIELD", description = "The fields.")
    private List<String> fields = new ArrayList<>();

    @Override
    protected void run(NodeClient node) throws IOException {
      send(node, FIELDS, names("remove", fields));
    }
  }

  @Command(name = "smembers", description = "Lists the members of a set.")
  static final class ListMembers extends Listing {
    ListMembers() {
      super("set");
    }
  }

  @Command(name = "sadd", description = "Adds members to a set, and prints how many are new.")
  static final class AddMembers extends Change {
    @Parameters(index = "1..*", arity = "1..*", paramLabel = "MEMBER", description = "The members.")
    private List<String> members = new ArrayList<>();

    @Override
    protected void run(NodeClient node) throws IOException {
      send(node, MEMBERS, names("add", members));
    }
  }

  @Command(name = "srem", description = "Removes members of a set, and prints how many existed.")
  static final class RemoveMembers extends Change {
    @Parameters(index = "1..*", arity = "1..*", paramLabel = "MEMBER", description = "The members.")
    private List<String> members = new ArrayList<>();

    @Override
    protected void run(NodeClient node) throws IOException {
      send(node, MEMBERS, names("remove", members));
    }
  }
}
