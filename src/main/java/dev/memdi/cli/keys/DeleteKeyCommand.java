package dev.memdi.cli.keys;

import com.fasterxml.jackson.databind.JsonNode;
import dev.memdi.cli.client.NodeClient;
import dev.memdi.cli.client.Pages;
import dev.memdi.cli.terminal.Confirmation;
import dev.memdi.cli.terminal.NotEmpty;
import dev.memdi.cli.terminal.TerminalText;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code memdi cli del}: deletes keys. */
@Command(
    name = "del",
    description = {
      "Deletes keys of any type.",
      "",
      "Several keys are deleted one by one. Then it prints how many of them existed."
    })
final class DeleteKeyCommand extends KeyWriteCommand {
  @Parameters(arity = "0..*", paramLabel = "KEY", description = "The keys.")
  private List<String> keys = new ArrayList<>();

  @Option(
      names = "--prefix",
      paramLabel = "PREFIX",
      converter = NotEmpty.class,
      description = "Delete all keys that begin with this text.")
  private String prefix = "";

  @Option(
      names = "--if-revision",
      paramLabel = "N",
      converter = NotEmpty.class,
      description = "Only if the key is at this revision.")
  private String ifRevision = "";

  @Option(
      names = "--context",
      paramLabel = "CONTEXT",
      converter = NotEmpty.class,
      description = KeyWriteCommand.CONTEXT)
  private String context = "";

  @Mixin private Confirmation confirmation = new Confirmation();

  private long deleted;

  @Override
  public void run(NodeClient node) throws IOException {
    if (keys.isEmpty() == prefix.isEmpty()) {
      throw wrong("name either keys or a --prefix");
    }
    if (keys.size() == 1) {
      var _ = delete(node, keys.getFirst());
      printOk("{\"deleted\":true}");
      return;
    }
    if (!ifRevision.isEmpty() || !context.isEmpty()) {
      throw wrong("--if-revision and --context are for a single key");
    }
    for (String key : keys) {
      deleteIfThere(node, key);
    }
    if (keys.isEmpty()) {
      deleteAll(node);
    }
    if (!printed("{\"count\":" + deleted + "}")) {
      out().println(deleted);
    }
  }

  private void deleteAll(NodeClient node) throws IOException {
    String keyspace = keyspace().isEmpty() ? "default" : keyspace();
    confirmation.ask(
        "Delete all keys of %s that begin with %s?".formatted(keyspace, TerminalText.word(prefix)),
        err());
    Pages pages =
        new Pages(node, target("/kv", Map.of("prefix", prefix)), Long.MAX_VALUE).showing("names");
    while (pages.hasNext()) {
      for (JsonNode entry : pages.next().path("entries")) {
        deleteIfThere(node, KeyText.key(entry));
      }
    }
    explainPrefix(prefix, deleted);
  }

  private void deleteIfThere(NodeClient node, String key) throws IOException {
    deleted += finds(() -> delete(node, key)) ? 1 : 0;
  }

  private String delete(NodeClient node, String key) throws IOException {
    Map<String, String> headers = new HashMap<>();
    if (!ifRevision.isEmpty()) {
      headers.put("If-Match", KeyText.tag(ifRevision));
    }
    if (!context.isEmpty()) {
      headers.put(NodeClient.CONTEXT, context);
    }
    return node.key("DELETE", route(key, "", Map.of()), headers, new byte[0]);
  }

  /** After some keys, the command is not "certainly not done". */
  @Override
  public int exitCode(IOException error) {
    if (deleted == 0) {
      return super.exitCode(error);
    }
    err().println("memdi: keys that were deleted before that: " + deleted);
    return UNKNOWN;
  }
}
