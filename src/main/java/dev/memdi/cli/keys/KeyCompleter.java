package dev.memdi.cli.keys;

import dev.memdi.cli.terminal.TerminalText;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jline.reader.Candidate;
import org.jline.reader.Completer;
import org.jline.reader.LineReader;
import org.jline.reader.ParsedLine;

/** Completes the names of commands, and then keys. */
final class KeyCompleter implements Completer {
  private final Map<String, String> commands;
  private final Function<String, List<String>> keys;

  /**
   * @param commands what each of them does
   * @param keys finds some keys that begin with a text
   */
  KeyCompleter(Map<String, String> commands, Function<String, List<String>> keys) {
    this.commands = Map.copyOf(commands);
    this.keys = keys;
  }

  @Override
  public void complete(LineReader reader, ParsedLine line, List<Candidate> candidates) {
    if (line.wordIndex() == 0 || line.words().getFirst().equalsIgnoreCase("help")) {
      // the many Redis commands would bury the few of memdi cli
      boolean isOwn = commands.keySet().stream().anyMatch(name -> name.startsWith(line.word()));
      (isOwn ? commands : RedisArguments.summaries())
          .forEach((name, description) ->
              candidates.add(new Candidate(name, name, null, description, null, null, true)));
    } else if (line.wordIndex() == 1 || line.words().getFirst().matches("(?i)del|exists")) {
      keys.apply(line.word()).forEach(key -> candidates.add(candidate(key)));
    }
  }

  /** The reader lists the second text. It inserts the first one by {@link CommandWords#escape}. */
  private static Candidate candidate(String key) {
    return new Candidate(key, TerminalText.line(key), null, null, null, null, true);
  }
}
