package dev.memdi.cli.keys;

import dev.memdi.api.Bytes;
import dev.memdi.cli.terminal.TerminalText;
import dev.memdi.command.DataCommand;
import dev.memdi.command.registry.DataCommands;
import dev.memdi.command.registry.ScriptCommand;
import dev.memdi.command.scan.ScanCommands;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** What the command line knows of a Redis command before it sends it. */
record RedisArguments(List<String> words) {
  private static final String SUMMARIES = "/dev/memdi/edge/resp/command-summaries.properties";
  private static final Pattern SECRET =
      Pattern.compile("(?is)\\b(auth\\s|acl\\s+setuser|config\\s+set\\s.*(pass|auth|secret))");

  /**
   * Forms of Redis that the command of the same name in {@code memdi cli} would refuse. Each
   * argument ends with a NUL. An argument that begins with a dash may be an option of that command.
   */
  private static final Pattern ONLY_OF_REDIS =
      Pattern.compile(
          """
          (?isx) scan\\0 \\d+\\0 (match|count|type)\\0 .*
          | set\\0 WORD WORD (OPTION)* (get|exat|pxat)\\0 (OPTION)*
          | expire\\0 WORD \\d+\\0 ((nx|xx|gt|lt)\\0)+
          | move\\0 WORD \\d+\\0
          | ping\\0 WORD
          """
              .replace("WORD", "(?!-\\D)[^\\0]*\\0")
              .replace("OPTION", "(nx|xx|get|keepttl|[ep]x(at)?|\\d+)\\0")
              .replace("\\0", "\\x00"));

  private static final int MAX_ARGUMENTS = 8; // of these forms

  /** Loads the table of commands only if a line needs it. */
  private static final class Known {
    static final Map<String, String> SUMMARY = read();

    private static Map<String, String> read() {
      Properties others = new Properties();
      try (InputStream file = RedisArguments.class.getResourceAsStream(SUMMARIES)) {
        others.load(file);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      Map<String, String> all = new TreeMap<>();
      others.stringPropertyNames().forEach(name -> all.put(name, others.getProperty(name)));
      DataCommands.all().stream()
          .flatMap(group -> group.commands().stream())
          .forEach(command ->
              all.putIfAbsent(command.name().replaceFirst("\\|.*", ""), command.summary()));
      all.keySet().removeIf(name -> name.contains("|"));
      return Map.copyOf(all);
    }
  }

  /** The names of all Redis commands, and what each does. */
  static Map<String, String> summaries() {
    return Known.SUMMARY;
  }

  /** Whether a typed line may have a password. */
  static boolean hasSecret(String line) {
    return SECRET.matcher(line).find();
  }

  String name() {
    return words.getFirst().toLowerCase(Locale.ROOT);
  }

  List<Bytes> bytes() {
    return words.stream().map(word -> Bytes.wrap(TerminalText.encode(word))).toList();
  }

  boolean isOnlyOfRedis() {
    return name().matches("scan|set|expire|move|ping")
        && words.size() <= MAX_ARGUMENTS
        && ONLY_OF_REDIS.matcher(String.join("\0", words) + "\0").matches();
  }

  /** An option that says where to run a command. Redis would store it as a value, elsewhere. */
  Optional<String> lateOption() {
    return IntStream.range(1, words.size())
        .filter(at ->
            words.get(at).matches("(?s)--(at|keyspace|database)(=.*)?|-n=\\d\\d?")
                || (words.get(at).equals("-n")
                    && at + 1 < words.size()
                    && words.get(at + 1).matches("\\d\\d?")))
        .mapToObj(at -> words.get(at).replaceFirst("(?s)=.*", ""))
        .findFirst();
  }

  /** Whether {@code POST /command} runs it, which takes larger values than a connection. */
  boolean isOnKeys() {
    DataCommand command = DataCommands.find(bytes());
    return command == null
        ? ScriptCommand.of(bytes()).isPresent()
        : !(command.action() instanceof ScanCommands.Paged);
  }

  boolean mayBlock() {
    DataCommand command = DataCommands.find(bytes());
    return command != null && command.has(DataCommand.Trait.BLOCKING);
  }

  /** Whether its replies continue until the client ends. */
  boolean isEndless() {
    return name().matches("[ps]?subscribe|monitor");
  }

  /** What to use in place of a command that would end with its connection, and so do nothing. */
  Optional<String> substitute() {
    String start =
        String.join(" ", words.subList(0, Math.min(2, words.size()))).toLowerCase(Locale.ROOT);
    return Optional.ofNullable(
        switch (name().equals("client") && words.size() > 2 ? start : name()) {
          case "select" -> "give -n, or type select at the prompt or in a file of commands";
          case "multi", "exec", "discard" ->
              "type multi, the commands and exec at the prompt or in a file of commands";
          case "watch", "unwatch" -> "use cas, set --if-revision, batch or eval";
          case "auth" -> "set MEMDI_USER and MEMDI_SECRET";
          case "client keyspace" -> "give --keyspace, or type use at the prompt";
          case "client ack" -> "give --ack to each write";
          case "wait", "waitaof" -> "give --ack to the write";
          case "readonly", "client read" -> "give --read to get";
          case "client tracking", "client reply", "client setname" ->
              "use redis-cli at the Redis port";
          default -> null;
        });
  }
}
