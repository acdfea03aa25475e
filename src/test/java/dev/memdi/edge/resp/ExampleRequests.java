package dev.memdi.edge.resp;

import dev.memdi.command.SampleRequests;
import dev.memdi.edge.resp.dispatch.Command;
import dev.memdi.edge.resp.dispatch.CommandTable;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** A request for each row of the command table, and ways to make it large. */
public final class ExampleRequests {
  /** Requests whose last arguments do more than a number would. */
  private static final String WITH_OPTIONS =
      """
      ACL SETUSER heavy ~pattern
      CLIENT KILL ID 1
      CLIENT LIST ID 1
      CLIENT SETINFO LIB-NAME name
      CLIENT TRACKING ON BCAST PREFIX prefix
      COMMAND DOCS client
      COMMAND GETKEYS MGET key
      COMMAND INFO client
      COMMAND LIST FILTERBY PATTERN pattern
      CONFIG GET *
      CONFIG SET notify-keyspace-events K
      EVAL return(ARGV) 0 argument
      FT.AGGREGATE heavy * LOAD * GROUPBY 1 @t
      FT.ALTER heavy SCHEMA ADD field TAG
      FT.CREATE other SCHEMA field TAG
      FT.HYBRID heavy SEARCH word VSIM @v $q PARAMS 2 q vector
      FT.SEARCH heavy word
      FT.TAGVALS heavy t
      HELLO 3 SETNAME name
      INFO everything
      XADD key * field value
      """;

  private static final List<String> REPEATED = List.of("*", "client", "everything");

  /** A request, and the number of its last arguments that may be repeated. */
  public record Example(Command command, List<String> words, int group) {
    /** Replaces the last argument by one of that length; the last two if one would be too long. */
    public List<String> longest(int bytes, int maxArgument) {
      List<String> longer = new ArrayList<>(words);
      boolean two = bytes > maxArgument && command.arity() < 0;
      int length = two ? bytes / 2 : Math.min(bytes, maxArgument);
      longer.set(words.size() - 1, "x".repeat(length));
      if (two) {
        longer.addAll(List.copyOf(longer.subList(words.size() - group, words.size())));
        longer.set(longer.size() - 1, "y".repeat(length));
      }
      return longer;
    }

    /** Repeats the last arguments. Numbers, keys and patterns differ, and keywords stay. */
    public List<String> most(int arguments) {
      List<String> more = new ArrayList<>(words);
      List<String> last = words.subList(words.size() - group, words.size());
      IntStream.range(0, arguments / group)
          .forEach(i -> last.forEach(word -> more.add(varied(word, i))));
      if (command.has(Command.Flag.BLOCKING)) {
        more.add("0.01");
      }
      return more;
    }

    private static String varied(String word, int i) {
      boolean stays = word.charAt(0) >= 'A' && word.charAt(0) <= 'Z';
      return stays || REPEATED.contains(word) ? word : word + (1_000_000 + i);
    }

    public boolean hasArguments() {
      return words.size() > (command.isSubcommand() ? 2 : 1);
    }
  }

  private ExampleRequests() {}

  public static List<Example> all() {
    CommandTable table = StandardCommands.table();
    Map<String, List<String>> known = new LinkedHashMap<>();
    SampleRequests.groups().stream()
        .flatMap(group -> group.commands().stream())
        .forEach(row -> known.put(row.name(), SampleRequests.of(row).getFirst()));
    WITH_OPTIONS
        .lines()
        .map(line -> List.of(line.split(" ")))
        .forEach(words -> known.put(table.find(SampleRequests.bytes(words)).get().name(), words));
    return table.all().stream()
        .filter(command -> table.subcommands(command).isEmpty() || command.takes(1))
        .map(command -> example(command, known.getOrDefault(command.name(), numbers(command))))
        .toList();
  }

  private static List<String> numbers(Command command) {
    List<String> words = new ArrayList<>(List.of(command.name().split("\\|", -1)));
    int size = Math.max(Math.abs(command.arity()), words.size() + (command.arity() < 0 ? 1 : 0));
    words.addAll(Collections.nCopies(size - words.size(), "1"));
    return words;
  }

  private static Example example(Command command, List<String> words) {
    boolean pairs =
        command
            .name()
            .matches(
                "h?m?set|msetnx|zadd|xadd|ft.(create|alter)|config.set|client.(kill|tracking)");
    return new Example(command, words, pairs ? 2 : 1);
  }
}
