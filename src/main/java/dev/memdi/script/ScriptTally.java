package dev.memdi.script;

import dev.memdi.api.ReplyValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Counts the commands and errors of one run, for {@code INFO}. */
final class ScriptTally {
  /** The calls of one command. Each was tried, then perhaps started, and then perhaps done. */
  static final class Calls {
    final String command;
    boolean isPermitted; // as the first call has found, since permissions stay for the run
    int tried;
    int started;
    int done;

    Calls(String command) {
      this.command = command;
    }
  }

  private final List<Calls> calls = new ArrayList<>(4);
  private final Map<String, Integer> errors = new TreeMap<>(); // by code
  private @Nullable String lastError;

  Calls tried(String command) {
    int at = 0;
    while (at < calls.size() && !calls.get(at).command.equals(command)) {
      at++;
    }
    if (at == calls.size()) {
      calls.add(new Calls(command));
    }
    calls.get(at).tried++;
    return calls.get(at);
  }

  void error(String line) {
    lastError = line;
    errors.merge(ReplyValue.Failure.codeOf(line), 1, Integer::sum);
  }

  /** The requesting node counts an error that the script passes on as its reply. */
  void replied(ReplyValue reply) {
    if (lastError != null
        && reply instanceof ReplyValue.Failure(String line)
        && line.startsWith(lastError)) {
      errors.computeIfPresent(
          ReplyValue.Failure.codeOf(lastError), (_, times) -> times == 1 ? null : times - 1);
    }
    lastError = null;
  }

  void report(ScriptHost host) {
    for (Calls each : calls) {
      host.countCalls(
          each.command, each.started, each.tried - each.started, each.started - each.done);
    }
    errors.forEach(host::countErrors);
  }
}
