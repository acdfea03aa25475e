package dev.memdi.cli.keys;

import com.fasterxml.jackson.databind.JsonNode;
import dev.memdi.cli.client.NodeClient;
import dev.memdi.cli.client.Pages;
import dev.memdi.cli.terminal.Confirmation;
import dev.memdi.cli.terminal.NotEmpty;
import dev.memdi.cli.terminal.TerminalText;
import java.io.IOException;
import java.util.ArrayList;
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

  @Mixin private Conditions conditions = new Conditions();
  @Mixin private Confirmation confirmation = new Confirmation();

  private long deleted;

  @Override
  protected void run(NodeClient node) throws IOException {
    if (keys.isEmpty() == prefix.isEmpty()) {
      throw wrong("name either keys or a --prefix");
    }
    if (keys.size() == 1) {
      var _ = delete(node, keys.getFirst());
      print("{\"deleted\":true}", "ok");
      return;
    }
    if (!conditions.headers().isEmpty()) {
      throw wrong("--if-revision and --context are for a single key");
    }
    for (String key : keys) {
      deleteIfThere(node, key);
    }
    if (keys.isEmpty()) {
      deleteAll(node);
    }
    print("{\"count\":" + deleted + "}", deleted);
  }

  private void deleteAll(NodeClient node) throws IOException {
    String keyspace = keyspace().isEmpty() ? "default" : keyspace();
    confirmation.ask(
        "Delete all keys of %s that begin with %s?".formatted(keyspace, TerminalText.word(prefix)),
        err());
    Pages pages = keyPages(node, prefix, "names", Long.MAX_VALUE);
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
    return node.key("DELETE", route(key, "", Map.of()), conditions.headers(), new byte[0]);
  }

  /** After some keys, the command is not "certainly not done". */
  @Override
  protected int exitCode(IOException error) {
    if (deleted == 0) {
      return super.exitCode(error);
    }
    err().println("memdi: keys that were deleted before that: " + deleted);
    return UNKNOWN;
  }
}
