package dev.memdi.cli.keys;

import com.fasterxml.jackson.databind.JsonNode;
import dev.memdi.cli.client.NodeClient;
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

/** The commands that work on keys of any type: existence, type, TTL and deletion. */
final class AnyKeyCommands {
  private AnyKeyCommands() {}

  static String facts(KeyCommand command, NodeClient node, String key, String read)
      throws IOException {
    return node.send("GET", command.target(KeyCommand.path(key) + "/type", Map.of("read", read)));
  }

  @Command(name = "exists", description = "Prints how many of the keys exist.")
  static final class Exists extends KeyCommand {
    @Parameters(arity = "1..*", paramLabel = "KEY", description = "The keys.")
    private List<String> keys = new ArrayList<>();

    @Override
    protected void run(NodeClient node) throws IOException {
      int found = 0;
      for (String key : keys) {
        found += keyExists(() -> facts(this, node, key, "")) ? 1 : 0;
      }
      print("{\"count\":" + found + "}", found);
    }
  }

  @Command(name = "type", description = "Prints the type of a key, such as string, hash or list.")
  static final class Type extends KeyCommand.ReadingOneKey {

    @Override
    protected void run(NodeClient node) throws IOException {
      String answer = facts(this, node, key, "");
      print(answer, parse(answer).path("type").asText());
    }
  }

  @Command(name = "ttl", description = "Prints the time until a key expires.")
  static final class Ttl extends KeyCommand.ReadingOneKey {

    @Override
    protected void run(NodeClient node) throws IOException {
      JsonNode found;
      try {
        found = find(node, key, ""); // --json has the value, and nodes of all releases answer
      } catch (NodeClient.RefusedException e) {
        if (!e.is("wrong-type") && !e.is("siblings")) {
          throw e;
        }
        found = parse(facts(this, node, key, ""));
      }
      String left = KeyText.ttl(found);
      print(found.toString(), left.isEmpty() ? "it does not expire" : left);
    }
  }

  @Command(name = "expire", description = "Sets the TTL of a key, and leaves its content.")
  static final class Expire extends KeyWriteCommand.OfOneKey {
    @Parameters(
        index = "1",
        paramLabel = "TIME",
        description = "Such as 30s or 2h. A number alone means seconds.")
    private String time = "";

    @Override
    protected void run(NodeClient node) throws IOException {
      String ttl = time.matches("\\d+") ? time + "s" : time;
      print(node.send("POST", route("/expire", Map.of("ttl", ttl))), "ok");
    }
  }

  @Command(name = "persist", description = "Removes the TTL of a key.")
  static final class Persist extends KeyWriteCommand.OfOneKey {
    @Override
    protected void run(NodeClient node) throws IOException {
      print(node.send("POST", route("/expire", Map.of("ttl", "never"))), "ok");
    }
  }

  @Command(
      name = "del",
      description = {
        "Deletes keys of any type.",
        "",
        "Several keys are deleted one by one. Then it prints how many of them existed."
      })
  static final class Delete extends KeyWriteCommand {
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
      require(keys.isEmpty() != prefix.isEmpty(), "name either keys or a --prefix");
      if (keys.size() == 1) {
        var _ = delete(node, keys.getFirst());
        print("{\"deleted\":true}", "ok");
        return;
      }
      require(conditions.headers().isEmpty(), "--if-revision and --context are for a single key");
      for (String key : keys) {
        deleteIfThere(node, key);
      }
      if (keys.isEmpty()) {
        deleteAll(node);
      }
      print("{\"count\":" + deleted + "}", deleted);
    }

    private void deleteAll(NodeClient node) throws IOException {
      String keyspace =
          (keyspace().isEmpty() ? "default" : keyspace())
              + (database().isEmpty() ? "" : ", database " + database() + ",");
      confirmation.ask(
          "Delete all keys of %s that begin with %s?"
              .formatted(keyspace, TerminalText.word(prefix)),
          err());
      Pages pages = keyPages(node, prefix, /* type= */ "", "names", Long.MAX_VALUE);
      while (pages.hasNext()) {
        for (JsonNode entry : pages.next().path("entries")) {
          deleteIfThere(node, KeyText.key(entry));
        }
      }
      explainPrefix(prefix, deleted);
    }

    private void deleteIfThere(NodeClient node, String key) throws IOException {
      deleted += keyExists(() -> delete(node, key)) ? 1 : 0;
    }

    private String delete(NodeClient node, String key) throws IOException {
      return node.writeKey("DELETE", route(key, "", Map.of()), conditions.headers(), new byte[0]);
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
}
