package dev.memdi.routing;

import dev.memdi.api.Bytes;
import dev.memdi.api.HashSlot;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.SetRun;
import dev.memdi.api.codec.KeyDraw;
import dev.memdi.routing.OutcomeCollector.Part;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Divides operations among the shards of a keyspace.
 *
 * @param shards the number of shards
 */
record OperationSplit(int shards) {
  /** The parts of an operation, at least one. */
  List<Part> parts(Operation operation) {
    return switch (operation) {
      case Operation.Elements elements -> whole(elements, elements.key());
      case Operation.Call call -> whole(call, call.keys().getFirst());
      case Operation.ReadEach each -> whole(each, each.keys().getFirst());
      case Operation.UnchangedSince read -> whole(read, read.keys().getFirst());
      case Operation.GetMany many -> split(many.keys(), many.keys(), Operation.GetMany::new);
      case Operation.SetMany many -> split(many.sets(), many.keys(), Operation.SetMany::new);
      case Operation.Get get -> whole(get, get.key());
      case Operation.GetVersions get -> whole(get, get.key());
      case Operation.Contains contains -> whole(contains, contains.key());
      case Operation.Change change -> whole(change, change.key());
      case Operation.Batch batch -> whole(batch, batch.keys().getFirst());
      case Operation.Steps steps -> whole(steps, steps.keys().getFirst());
      case Operation.Scan(Bytes prefix, var after, int limit) when !HashSlot.isShared(prefix) ->
          everywhere(new Operation.Scan(prefix, after, shareOf(limit)));
      case Operation.Names(Bytes prefix, var after, int limit) when !HashSlot.isShared(prefix) ->
          everywhere(new Operation.Names(prefix, after, shareOf(limit)));
      case Operation.Count count when !HashSlot.isShared(count.prefix()) -> everywhere(count);
      case Operation.Scan scan -> whole(scan, new Key(scan.prefix()));
      case Operation.Names names -> whole(names, new Key(names.prefix()));
      case Operation.Count count -> whole(count, new Key(count.prefix()));
      case Operation.Fetch draw when KeyDraw.isIn(draw) -> everywhere(draw);
      case Operation.Exec _, Operation.Coordination _, SetRun _, Operation.Fetch _ ->
          throw new IllegalArgumentException("the keys of this operation do not tell its shard");
    };
  }

  private List<Part> whole(Operation operation, Key key) {
    return List.of(new Part(HashSlot.shardOf(key, shards), operation, List.of()));
  }

  private List<Part> everywhere(Operation operation) {
    return IntStream.range(0, shards).mapToObj(n -> new Part(n, operation, List.of())).toList();
  }

  /**
   * The number of entries to ask of each shard for one page. Hashing spreads keys evenly, so this
   * suffices for all but one page in thousands. Where hash tags keep keys together, it may not, and
   * the page ends before its limit.
   */
  private int shareOf(int limit) {
    double even = (double) limit / shards;
    double enough = even + 4 * Math.sqrt(even) + 16;
    return (int) Math.min(limit, Math.ceil(enough));
  }

  private <T> List<Part> split(
      List<T> items, List<Key> keys, Function<List<T>, Operation> operation) {
    TreeMap<Integer, List<Integer>> byShard = new TreeMap<>();
    for (int i = 0; i < items.size(); i++) {
      byShard.computeIfAbsent(HashSlot.shardOf(keys.get(i), shards), s -> new ArrayList<>()).add(i);
    }
    List<Part> parts = new ArrayList<>();
    byShard.forEach((shard, positions) ->
        parts.add(
            new Part(
                shard, operation.apply(positions.stream().map(items::get).toList()), positions)));
    return parts.isEmpty() ? List.of(new Part(0, operation.apply(List.of()), List.of())) : parts;
  }
}
