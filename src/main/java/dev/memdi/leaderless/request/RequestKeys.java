package dev.memdi.leaderless.request;

import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.Condition;
import dev.memdi.api.Consistency;
import dev.memdi.api.ElementEdit;
import dev.memdi.api.ElementQuery;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Request;
import dev.memdi.api.Step;
import dev.memdi.leaderless.core.version.TableKeys;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Finds the keys that a replica must fetch from others before it executes a request. */
final class RequestKeys {
  private RequestKeys() {}

  /**
   * The {@link TableKeys rows} that the answer depends on. A scan, also of a whole collection,
   * reads one replica, whatever its consistency.
   */
  static List<Key> read(Operation operation) {
    return switch (operation) {
      case Operation.Get(Key key) -> List.of(TableKeys.of(key));
      case Operation.GetVersions(Key key) -> List.of(TableKeys.of(key));
      case Operation.Contains(Key key) -> List.of(TableKeys.of(key));
      case Operation.GetMany many -> many.keys().stream().map(TableKeys::of).toList();
      case Operation.Elements(Key key, var type, ElementQuery.Named(List<Bytes> names)) ->
          Stream.concat(
                  Stream.of(TableKeys.of(key)),
                  names.stream().map(name -> TableKeys.element(key, type, name)))
              .toList();
      case Operation.ReadEach each ->
          each.reads().stream().flatMap(part -> read(part).stream()).toList();
      case Operation.Steps steps -> reads(steps).flatMap(part -> read(part).stream()).toList();
      default -> List.of();
    };
  }

  private static Stream<Operation.Read> reads(Operation.Steps pipeline) {
    return pipeline.steps().stream()
        .flatMap(step ->
            switch (step) {
              case Step.Look(Key key) -> Stream.of(new Operation.Get(key));
              case Step.Peek(Key key) -> Stream.of(new Operation.Contains(key));
              case Step.Inspect(Operation.Elements read) -> Stream.of(read);
              default -> Stream.empty();
            });
  }

  /**
   * The rows that a write deletes, or whose TTL it changes. The client may just have written them
   * at another node. Empty with {@code ack=one}, which waits for no other replica.
   */
  static List<Key> targets(Request request) {
    if (request.ack() == Ack.ONE) {
      return List.of();
    }
    return switch (request.operation()) {
      case Operation.Delete(Key key, Condition.Always _) -> List.of(TableKeys.of(key));
      case Operation.Steps all -> {
        List<Key> rows = new ArrayList<>();
        all.steps().forEach(step -> addTargets(step, rows));
        yield rows;
      }
      default -> List.of();
    };
  }

  /** The rows of {@link #read} as often as they are read, and the other {@link #targets}. */
  static List<Key> readAndTargets(Request write) {
    List<Key> read = read(write.operation());
    List<Key> targets = targets(write);
    if (read.isEmpty()) {
      return targets;
    }
    Set<Key> counted = new HashSet<>(read);
    return Stream.concat(read.stream(), targets.stream().filter(counted::add)).toList();
  }

  private static void addTargets(Step step, List<Key> rows) {
    switch (step) {
      case Step.OnStrings(Step inner) -> addTargets(inner, rows);
      case Step.Make(Operation.Delete(Key key, Condition.Always _)) -> rows.add(TableKeys.of(key));
      case Step.Retime retime -> rows.add(TableKeys.of(retime.key()));
      case Step.Alter(Key key, var type, ElementEdit.Remove(List<Bytes> names)) -> {
        rows.add(TableKeys.of(key));
        names.forEach(name -> rows.add(TableKeys.element(key, type, name)));
      }
      case Step.Alter(Key key, var _, ElementEdit.Retime _) -> rows.add(TableKeys.of(key));
      default -> {}
    }
  }

  /** The keys of a read that can be linearizable: of values, named elements, or all elements. */
  static List<Key> linearizable(Operation operation) {
    return switch (operation) {
      case Operation.Get _, Operation.GetVersions _, Operation.Contains _, Operation.GetMany _ ->
          operation.keys();
      case Operation.Elements read
          when read.query() instanceof ElementQuery.Named
              || read.query() instanceof ElementQuery.All ->
          operation.keys();
      case Operation.ReadEach(List<Operation.Read> reads)
          when reads.stream().noneMatch(read -> linearizable(read).isEmpty()) ->
          operation.keys();
      case Operation.Steps all -> reads(all).flatMap(read -> linearizable(read).stream()).toList();
      default -> List.of();
    };
  }

  /** A transaction on the same keys that changes nothing. Afterwards the replica can read them. */
  static Request confirmation(Request read) {
    List<Operation.Check> checks =
        linearizable(read.operation()).stream()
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
          reads.stream().flatMap(RequestKeys::elements);
      case Operation.Steps all ->
          reads(all).filter(read -> !linearizable(read).isEmpty()).flatMap(RequestKeys::elements);
      default -> Stream.empty();
    };
  }
}
