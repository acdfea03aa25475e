package dev.memdi.leaderless.request;

import dev.memdi.api.Ack;
import dev.memdi.api.Condition;
import dev.memdi.api.Consistency;
import dev.memdi.api.ElementQuery;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Request;
import dev.memdi.api.Step;
import dev.memdi.leaderless.conditional.OperationTraits;
import java.util.List;
import java.util.stream.Stream;

/**
 * Linearizable reads, which see every conditional write that was answered before. A {@code
 * Sequencer} confirms that the replica has them all.
 */
final class SequencedReads {
  private SequencedReads() {}

  static boolean isOne(Request request) {
    return request.consistency() == Consistency.LINEARIZABLE
        && request.operation() instanceof Operation.Read read
        && !keys(read).isEmpty();
  }

  /** Whether it is one of these, or a conditional write itself. */
  static boolean needsSequencer(Request request) {
    return OperationTraits.needsSequencer(request.operation()) || isOne(request);
  }

  /** Those of which it reads values, elements that it names, or all elements. */
  private static List<Key> keys(Operation operation) {
    return switch (operation) {
      case Operation.Get _, Operation.GetVersions _, Operation.Contains _, Operation.GetMany _ ->
          operation.keys();
      case Operation.Elements read
          when read.query() instanceof ElementQuery.Named
              || read.query() instanceof ElementQuery.All ->
          operation.keys();
      case Operation.ReadEach(List<Operation.Read> reads)
          when reads.stream().noneMatch(read -> keys(read).isEmpty()) ->
          operation.keys();
      default -> List.of();
    };
  }

  /** A transaction on the same keys that changes nothing. Afterwards the replica can read them. */
  static Request confirmation(Request read) {
    List<Operation.Check> checks =
        keys(read.operation()).stream()
            .map(key -> new Operation.Check(key, Condition.ALWAYS))
            .toList();
    return new Request(
        new Operation.Steps(checks, elements(read.operation()).toList()),
        Ack.ONE,
        Consistency.ONE,
        read.timeout());
  }

  private static Stream<Step> elements(Operation operation) {
    return switch (operation) {
      case Operation.Elements read -> Stream.of(new Step.Inspect(read));
      case Operation.ReadEach(List<Operation.Read> reads) ->
          reads.stream().flatMap(SequencedReads::elements);
      default -> Stream.empty();
    };
  }
}
