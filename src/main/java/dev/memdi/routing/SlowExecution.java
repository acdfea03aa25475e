package dev.memdi.routing;

import dev.memdi.api.Bytes;
import dev.memdi.api.Operation;
import dev.memdi.api.Step;
import dev.memdi.command.Popped;
import java.util.List;

/**
 * A step of a request that took long to execute at its shard.
 *
 * @param words those of its Redis command or script; empty if the step has none
 */
public record SlowExecution(List<Bytes> words, long nanos) {
  static SlowExecution of(Operation operation, int position, long nanos) {
    List<?> parts =
        switch (operation) {
          case Operation.ReadEach each -> each.reads();
          case Operation.Read read -> List.of(read);
          default -> Popped.stepsOf(operation);
        };
    return new SlowExecution(
        position < parts.size() ? wordsOf(parts.get(position)) : List.of(), nanos);
  }

  private static List<Bytes> wordsOf(Object stepOrRead) {
    return switch (stepOrRead) {
      case Step.Script script -> script.words();
      case Step.Call step -> step.call().words();
      case Step.AsOf timed -> wordsOf(timed.step());
      case Operation.Call read -> read.call().words();
      default -> List.of();
    };
  }
}
