package dev.memdi.cli.keys;

import dev.memdi.cli.client.NodeClient;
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

/** {@code memdi cli set}: sets a key. */
@Command(
    name = "set",
    aliases = "put",
    description = {
      "Sets a key.",
      "",
      "Redis' options may follow the value: ex SECONDS, px MILLIS, keepttl, nx, xx. For a value that"
          + " may begin with a dash, put -- before the key."
    })
final class SetKeyCommand extends KeyWriteCommand.OfOneKey {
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
      description = "The key expires after this time, such as 30s; keep leaves its time as it is.")
  private String ttl = "";

  @Option(names = "--if-absent", description = "Only if the key does not exist.")
  private boolean ifAbsent;

  @Option(names = "--if-exists", description = "Only if the key exists.")
  private boolean ifExists;

  @Mixin private Conditions conditions = new Conditions();

  @Override
  protected void run(NodeClient node) throws IOException {
    if (value.isPresent() == file.isPresent()) {
      throw wrong(
          value.isEmpty()
              ? "Missing required parameter: 'VALUE'"
              : "give either a value or --file");
    }
    readRedisOptions();
    byte[] bytes = value.isPresent() ? TerminalText.encode(value.get()) : content(file.get());
    String revision = node.key("PUT", route("", Map.of("ttl", ttl)), headers(), bytes);
    print("{\"revision\":%s}".formatted(revision), "ok");
    if (key().matches("memdi(\\.[a-z0-9-]+){2,}")) {
      err()
          .printf(
              "memdi: this set a key. A setting is changed outside of memdi cli: memdi set %s VALUE%n",
              key());
    }
  }

  private void readRedisOptions() {
    for (Iterator<String> words = redisOptions.iterator(); words.hasNext(); ) {
      String word = words.next();
      switch (word.toLowerCase(Locale.ROOT)) {
        case "nx" -> ifAbsent = true;
        case "xx" -> ifExists = true;
        case "keepttl" -> expire("keep");
        case "ex" -> expire(number(word, words) + "s");
        case "px" -> expire(number(word, words) + "ms");
        default ->
            throw wrong(
                "%s follows the value: put a value with spaces in quotes"
                    .formatted(TerminalText.word(word)));
      }
    }
  }

  private String number(String option, Iterator<String> words) {
    String number = words.hasNext() ? words.next() : "";
    if (!number.matches("\\d+")) {
      throw wrong(option + " needs a whole number; --ttl takes times such as 2h");
    }
    return number;
  }

  private void expire(String time) {
    if (!ttl.isEmpty()) {
      throw wrong("the TTL is given twice");
    }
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
