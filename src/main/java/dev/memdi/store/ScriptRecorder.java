package dev.memdi.store;

import static dev.memdi.command.ScriptReport.ITEM_BYTES;
import static dev.memdi.command.ScriptReport.MAX_BYTES;

import dev.memdi.api.Bytes;
import dev.memdi.api.Database;
import dev.memdi.api.Key;
import dev.memdi.api.Result;
import dev.memdi.api.Revision;
import dev.memdi.api.Step;
import dev.memdi.command.ReportDetailCodec;
import dev.memdi.command.ScriptReport;
import dev.memdi.command.ScriptReport.Detail;
import dev.memdi.store.transaction.PendingRevisions;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToIntFunction;

/** Collects the {@link ScriptReport} of one run, within bounds. */
final class ScriptRecorder {
  private final Detail detail;
  private final Set<Key> reads = new LinkedHashSet<>();
  private final Map<Key, Integer> causes = new LinkedHashMap<>();
  private final List<ScriptReport.Command> commands = new ArrayList<>();
  private long readBytes;
  private long changeBytes;
  private long commandBytes;
  private long omittedCommands;

  ScriptRecorder(Step.Script script) {
    this.detail = ReportDetailCodec.decode(script);
  }

  void step(Step step) {
    if (step instanceof Step.Call call ? !call.writes() : step instanceof Step.Inspect) {
      for (Key key : step.keys()) {
        if (readBytes < MAX_BYTES && Database.of(key) != Database.SCRIPTS && reads.add(key)) {
          readBytes += ITEM_BYTES + key.bytes().length();
        }
      }
    }
  }

  void command(int database, List<Bytes> arguments) {
    if (detail == Detail.COMMANDS) {
      commandBytes +=
          arguments.stream().mapToLong(argument -> ITEM_BYTES + argument.length()).sum();
      if (commandBytes <= MAX_BYTES) {
        commands.add(new ScriptReport.Command(database, List.copyOf(arguments)));
      } else {
        omittedCommands++;
      }
    }
  }

  void change(Key key, int count) {
    if (causes.computeIfPresent(key, (_, sum) -> sum + count) == null
        && changeBytes < MAX_BYTES
        && Database.of(key) != Database.SCRIPTS) {
      causes.put(key, count);
      changeBytes += ITEM_BYTES + key.bytes().length();
    }
  }

  Result attachTo(Result reply, int database, ToIntFunction<Key> shards) {
    if (omittedCommands > 0) {
      commands.add(ScriptReport.Command.omitted(database, omittedCommands));
    }
    List<ScriptReport.Change> changes = new ArrayList<>();
    causes.forEach((key, count) -> {
      Revision pending = PendingRevisions.ofShard(shards.applyAsInt(key));
      changes.add(new ScriptReport.Change(key, pending, count));
    });
    return new ScriptReport(
            readBytes < MAX_BYTES ? Optional.of(List.copyOf(reads)) : Optional.empty(),
            commands,
            changes)
        .attachTo(reply, detail);
  }
}
