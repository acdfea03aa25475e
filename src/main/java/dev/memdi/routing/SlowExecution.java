package dev.memdi.routing;

import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Step;
import dev.memdi.command.Popped;
import java.util.List;
import java.util.Locale;

/**
 * A step of a request that took long to execute at its shard.
 *
 * @param name that of its Redis command, or else of its kind of operation; in capitals
 * @param words those of its Redis command or script; empty if the step has none
 */
public record SlowExecution(String name, List<Bytes> words, List<Key> keys, long nanos) {
  static SlowExecution of(Operation operation, int position, long nanos) {
    List<Step> steps = Popped.stepsOf(operation);
    if (position < steps.size()) {
      return of(steps.get(position), nanos);
    }
    Operation part =
        operation instanceof Operation.ReadEach(var reads) && position < reads.size()
            ? reads.get(position)
            : operation;
    List<Bytes> words = part instanceof Operation.Call read ? read.call().words() : List.of();
    return of(part, words, part.keys(), nanos);
  }

  private static SlowExecution of(Step step, long nanos) {
    return switch (step) {
      case Step.Script script -> of(step, script.words(), step.keys(), nanos);
      case Step.Call call -> of(step, call.call().words(), step.keys(), nanos);
      case Step.AsOf timed -> of(timed.step(), nanos);
      case Step.OnStrings(Step inner) -> of(inner, nanos);
      case Step.Make(Operation.Change change) -> of(change, 0, nanos);
      default -> of(step, List.of(), step.keys(), nanos);
    };
  }

  private static SlowExecution of(Object kind, List<Bytes> words, List<Key> keys, long nanos) {
    String name = words.isEmpty() ? kind.getClass().getSimpleName() : words.getFirst().utf8();
    return new SlowExecution(name.toUpperCase(Locale.ROOT), words, keys, nanos);
  }
}
