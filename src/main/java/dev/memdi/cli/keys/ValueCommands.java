package dev.memdi.cli.keys;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.memdi.api.CollectionType;
import dev.memdi.cli.client.NodeClient;
import dev.memdi.cli.terminal.NotEmpty;
import dev.memdi.cli.terminal.TerminalText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands that read and change the value of a string key. */
final class ValueCommands {
  private ValueCommands() {}

  @Command(name = "get", description = "Prints the value of a key, or its elements, a line each.")
  static final class GetValue extends KeyCommand.ReadingOneKey {

    @Option(
        names = "--read",
        paramLabel = "READ",
        description = "linearizable, or local: the replica on the node that answers.")
    private String read = "";

    @Option(names = "--raw", description = KeyCommand.RAW)
    private boolean raw;

    @Option(
        names = "--all",
        description =
            "Print all siblings, a line each, and then the context for a write that replaces them.")
    private boolean all;

    @Option(
        names = "--limit",
        paramLabel = "N",
        description = "How many elements of a collection to list (default: all).")
    private long limit = Long.MAX_VALUE;

    @Override
    protected void run(NodeClient node) throws IOException {
      if (all) {
        printSiblings(node);
        return;
      }
      JsonNode found;
      try {
        found = find(node, key, read);
      } catch (NodeClient.RefusedException e) {
        if (!e.is("wrong-type")) {
          throw e;
        }
        String type = parse(AnyKeyCommands.facts(this, node, key, read)).path("type").asText();
        if (type.equals(CollectionType.JSON.text())) {
          printDocument(node);
        } else {
          printElements(node, type, read, limit);
        }
        return;
      }
      if (!printedAsJson(found.toString())) {
        printValue(KeyText.value(found), raw);
      }
    }

    private void printDocument(NodeClient node) throws IOException {
      String text = TerminalText.decode(node.read(target(path(key), Map.of("read", read))).body());
      if (!printedAsJson(text)) {
        printValue(raw ? text : KeyText.indented(text), raw);
      }
    }

    private void printSiblings(NodeClient node) throws IOException {
      NodeClient.Read answer = node.read(target(path(key), Map.of("read", read)));
      JsonNode siblings =
          answer.isSeveral() ? parse(TerminalText.decode(answer.body())) : one(answer);
      if (!printedAsJson(siblings.toString())) {
        for (JsonNode version : siblings.path("versions")) {
          out().println("value " + TerminalText.line(KeyText.value(version)));
        }
        if (siblings.has("context")) {
          out().println("context " + siblings.path("context").asText());
        }
      }
    }

    /** A single value in the form that a node gives to several. */
    private static JsonNode one(NodeClient.Read answer) {
      ObjectNode siblings = JsonNodeFactory.instance.objectNode();
      KeyText.put(
          siblings.putArray("versions").addObject(), "value", TerminalText.decode(answer.body()));
      answer.context().ifPresent(context -> siblings.put("context", context));
      return siblings;
    }
  }

  @Command(
      name = "set",
      aliases = "put",
      description = {
        "Sets a key.",
        "",
        "Redis' options may follow the value: ex SECONDS, px MILLIS, keepttl, nx, xx. For a value that"
            + " may begin with a dash, put -- before the key."
      })
  static final class SetValue extends KeyWriteCommand.OfOneKey {
    @Parameters(index = "1", arity = "0..1", paramLabel = "VALUE", description = "The value.")
    private Optional<String> value = Optional.empty();

    @Parameters(index = "2..*", hidden = true)
    private List<String> redisOptions = new ArrayList<>();

    @Option(
        names = "--file",
        paramLabel = "FILE",
        description = "The value is the bytes of this file; - is standard input.")
    private Optional<Path> file = Optional.empty();

    @Option(
        names = "--ttl",
        paramLabel = "TIME",
        description =
            "The key expires after this time, such as 30s; keep leaves its time as it is.")
    private String ttl = "";

    @Option(names = "--if-absent", description = "Only if the key does not exist.")
    private boolean ifAbsent;

    @Option(names = "--if-exists", description = "Only if the key exists.")
    private boolean ifExists;

    @Mixin private Conditions conditions = new Conditions();

    @Override
    protected void run(NodeClient node) throws IOException {
      require(
          value.isPresent() != file.isPresent(),
          value.isEmpty()
              ? "Missing required parameter: 'VALUE'"
              : "give either a value or --file");
      readRedisOptions();
      byte[] bytes = value.isPresent() ? TerminalText.encode(value.get()) : content(file.get());
      String revision = node.writeKey("PUT", route("", Map.of("ttl", ttl)), headers(), bytes);
      print("{\"revision\":%s}".formatted(revision), "ok");
      if (key.matches("memdi(\\.[a-z0-9-]+){2,}")) {
        err()
            .printf(
                "memdi: this set a key. A setting is changed outside of memdi cli: memdi set %s VALUE%n",
                key);
      }
    }

    private void readRedisOptions() {
      for (Iterator<String> arguments = redisOptions.iterator(); arguments.hasNext(); ) {
        String argument = arguments.next();
        switch (argument.toLowerCase(Locale.ROOT)) {
          case "nx" -> ifAbsent = true;
          case "xx" -> ifExists = true;
          case "keepttl" -> expire("keep");
          case "ex" -> expire(number(argument, arguments) + "s");
          case "px" -> expire(number(argument, arguments) + "ms");
          default ->
              throw usageError(
                  "%s follows the value: put a value with spaces in quotes"
                      .formatted(TerminalText.word(argument)));
        }
      }
    }

    private String number(String option, Iterator<String> arguments) {
      String number = arguments.hasNext() ? arguments.next() : "";
      require(
          number.matches("\\d+"), option + " needs a whole number; --ttl takes times such as 2h");
      return number;
    }

    private void expire(String time) {
      require(ttl.isEmpty(), "the TTL is given twice");
      ttl = time;
    }

    private Map<String, String> headers() {
      Map<String, String> headers = conditions.headers();
      if (ifAbsent) {
        headers.put("If-None-Match", "*");
      }
      if (ifExists) {
        headers.putIfAbsent("If-Match", "*");
      }
      return headers;
    }
  }

  @Command(name = "incr", description = "Adds to the number in a key, and prints the new one.")
  static final class Increment extends KeyWriteCommand.OfOneKey {
    @Parameters(
        index = "1",
        arity = "0..1",
        paramLabel = "BY",
        converter = NotEmpty.class,
        description = "What to add (default: 1). For a negative number, put -- before the key.")
    private String by = "1";

    @Override
    protected void run(NodeClient node) throws IOException {
      printValue(node.send("POST", route("/incr", Map.of("by", by))));
    }
  }

  @Command(name = "append", description = "Appends to the value of a key, and prints the new one.")
  static final class Append extends KeyWriteCommand.OfOneKey {
    @Parameters(index = "1", paramLabel = "TEXT", description = "What to append.")
    private String text = "";

    @Override
    protected void run(NodeClient node) throws IOException {
      printValue(node.send("POST", route("/append", Map.of()), text));
    }
  }

  @Command(name = "cas", description = "Sets a key if it has the expected value.")
  static final class CompareAndSet extends KeyWriteCommand.OfOneKey {
    @Parameters(index = "1", paramLabel = "EXPECTED", description = "The value that it must have.")
    private String expected = "";

    @Parameters(index = "2", paramLabel = "NEW", description = "The new value.")
    private String replacement = "";

    @Override
    protected void run(NodeClient node) throws IOException {
      ObjectNode values = JsonNodeFactory.instance.objectNode();
      KeyText.put(values, "expected", expected);
      KeyText.put(values, "new", replacement);
      printValue(node.send("POST", route("/cas", Map.of()), values.toString()));
    }
  }
}
