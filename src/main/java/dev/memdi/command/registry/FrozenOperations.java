package dev.memdi.command.registry;

import dev.memdi.api.ElementQuery;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Step;
import dev.memdi.api.codec.Freeze;
import dev.memdi.command.PopReceipt;
import dev.memdi.search.shard.IndexCodec;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Decides which operations a {@link Freeze} stops. Replay depends on each answer. */
public final class FrozenOperations {
  private static final Set<ScriptCommand> READING =
      EnumSet.of(
          ScriptCommand.EVAL_RO,
          ScriptCommand.EVALSHA_RO,
          ScriptCommand.FCALL_RO,
          ScriptCommand.SCRIPT_EXISTS,
          ScriptCommand.FUNCTION_LIST,
          ScriptCommand.FUNCTION_DUMP,
          ScriptCommand.FUNCTION_STATS);

  private FrozenOperations() {}

  public static boolean stops(Freeze.State state, Operation operation) {
    if (state == Freeze.State.OPEN) {
      return false;
    }
    return switch (operation) {
      case Operation.Fetch fetch when IndexCodec.isRequest(fetch) -> state.stopsReads();
      case Operation.Coordination _, Operation.Fetch _ -> false; // coordinators check each request
      case Operation.Read read -> state.stopsReads() && !isOfInfo(read);
      case Operation.Exec exec -> stops(state, exec.steps());
      case Operation.Steps all when all.steps().isEmpty() && all.checks().isEmpty() -> false;
      case Operation.Steps all when PopReceipt.of(all.steps()) != null -> false; // changes no key
      case Operation.Steps all ->
          state.stopsReads() || !all.steps().stream().allMatch(FrozenOperations::onlyReads);
      case Operation.Write _ -> true;
    };
  }

  /** Whether it only reads, provided that its scripts have the flag no-writes. */
  public static boolean onlyScriptsMayWrite(Operation.Exec exec) {
    return exec.steps().steps().stream()
        .allMatch(step ->
            onlyReads(step)
                || (step instanceof Step.Script script
                    && ScriptCommand.of(script.words())
                        .filter(command -> command.kind() == ScriptCommand.Kind.RUNS)
                        .isPresent()));
  }

  /** The figures of {@code INFO}. An operator must not take a frozen keyspace for an empty one. */
  private static boolean isOfInfo(Operation.Read read) {
    return read instanceof Operation.ReadEach(List<Operation.Read> each)
        ? each.stream().allMatch(Operation.Count.class::isInstance)
        : read instanceof Operation.Elements(Key key, _, ElementQuery.Size _)
            && key.equals(ScriptCommand.LOADED);
  }

  /** Whether a step can change nothing but the cache of scripts. */
  public static boolean onlyReads(Step step) {
    return switch (step) {
      case Step.Look _, Step.Peek _, Step.Inspect _ -> true;
      case Step.Call call -> !call.writes();
      case Step.OnStrings(Step inner) -> onlyReads(inner);
      case Step.AsOf timed -> onlyReads(timed.step());
      case Step.Script script ->
          ScriptCommand.of(script.words()).filter(READING::contains).isPresent()
              || IndexCommand.of(script.words()).equals(Optional.of(IndexCommand.LIST))
              || (ScriptCommand.plainOf(script).isPresent()
                  && ScriptCommand.flushOf(script).isEmpty());
      default -> false;
    };
  }
}
