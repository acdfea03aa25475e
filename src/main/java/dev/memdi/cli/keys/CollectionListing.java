package dev.memdi.cli.keys;

import com.fasterxml.jackson.databind.JsonNode;
import dev.memdi.cli.client.ClusterCommand;
import dev.memdi.cli.client.NodeClient;
import dev.memdi.cli.terminal.TerminalText;
import dev.memdi.command.DataType;
import dev.memdi.command.types.DataTypes;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.stream.Stream;

/**
 * Reads a collection of any type a page at a time, and turns each element into a line.
 *
 * @param read as in {@code ?read=}; empty for the keyspace's own
 */
record CollectionListing(KeyCommand command, NodeClient node, String key, String read) {
  private static final int PAGE = 100;

  /** Prints a page, and returns whether more are wanted. */
  interface Printer {
    boolean print(String json, Stream<String> lines);
  }

  /** Passes on at most {@code limit} elements. Returns whether the limit has left some out. */
  boolean list(String type, long limit, Printer printer) throws IOException {
    Optional<String> info = DataTypes.named(type).flatMap(DataType::infoCommand);
    if (info.isPresent()) {
      String answer = command.call(node, Map.of("read", read), List.of(info.get(), key));
      Stream<JsonNode> fields = ClusterCommand.parse(answer).path("reply").valueStream();
      printer.print(
          answer, fields.map(it -> it.path(0).asText() + ": " + it.path(1).asText("none")));
      return false;
    }
    if (!type.equals("hash") && !type.equals("set")) {
      return listInOrder(type, limit, printer);
    }
    String route = KeyCommand.path(key) + (type.equals("hash") ? "/fields" : "/members");
    String target = command.target(route, Map.of("read", read));
    Pages pages = new Pages(node, target, "", limit, /* isFiltered= */ false);
    boolean wanted = true;
    while (wanted && pages.hasNext()) {
      JsonNode page = pages.next();
      wanted = printer.print(page.toString(), lines(page));
    }
    return pages.isCut();
  }

  private static Stream<String> lines(JsonNode page) {
    Stream.Builder<String> lines = Stream.builder();
    page.path("fields").forEachEntry((name, value) -> lines.add(pair(name, value.asText())));
    page.path("fields" + KeyText.BASE64)
        .forEachEntry((name, value) ->
            lines.add(pair(KeyText.fromBase64(name), KeyText.fromBase64(value.asText()))));
    page.path("members").forEach(member -> lines.add(TerminalText.line(member.asText())));
    page.path("members" + KeyText.BASE64)
        .forEach(member -> lines.add(TerminalText.line(KeyText.fromBase64(member.asText()))));
    return lines.build();
  }

  private static String pair(String name, String value) {
    return TerminalText.word(name) + " " + TerminalText.line(value);
  }

  private boolean listInOrder(String type, long limit, Printer printer) throws IOException {
    String from = "-";
    for (long done = 0; ; ) {
      long count = Math.clamp(limit - done, 1, PAGE); // at the limit, it looks for one more
      String last = Long.toString(done + count - 1);
      List<String> arguments =
          switch (type) {
            case "list" -> List.of("LRANGE", key, Long.toString(done), last);
            case "zset" -> List.of("ZRANGE", key, Long.toString(done), last, "WITHSCORES");
            case "stream" -> List.of("XRANGE", key, from, "+", "COUNT", Long.toString(count));
            default -> throw new IOException("get can't list a key of the type " + type);
          };
      String answer = command.call(node, Map.of("read", read), arguments);
      JsonNode page = ClusterCommand.parse(answer).path("reply");
      if (done >= limit || (page.isEmpty() && done > 0)) {
        return !page.isEmpty();
      }
      if (!printer.print(answer, page.valueStream().map(CollectionListing::line))
          || page.size() < count) {
        return false;
      }
      done += count;
      from = "(" + page.path(page.size() - 1).path(0).asText();
    }
  }

  /** A value of a list, a member with its score, or an ID with its fields and values. */
  private static String line(JsonNode element) {
    if (!element.isArray()) {
      return TerminalText.line(KeyText.ofReply(element));
    }
    StringJoiner arguments = new StringJoiner(" ");
    for (JsonNode part : element) {
      arguments.add(part.isArray() ? line(part) : TerminalText.word(KeyText.ofReply(part)));
    }
    return arguments.toString();
  }
}
