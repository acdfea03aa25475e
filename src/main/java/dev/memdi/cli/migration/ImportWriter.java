package dev.memdi.cli.migration;

import dev.memdi.api.Bytes;
import dev.memdi.api.CommandCall;
import dev.memdi.api.Condition;
import dev.memdi.api.Database;
import dev.memdi.api.HashSlot;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.OperationSize;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.RefusalKind;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Result;
import dev.memdi.api.Step;
import dev.memdi.cli.client.NodeClient;
import dev.memdi.cli.client.Retry;
import dev.memdi.command.registry.DataCommands;
import dev.memdi.command.registry.KeyUses;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Applies steps in order and exactly once, in batches. One batch is sent while the next one fills.
 *
 * <p>Each shard has a hidden key, its <i>marker</i>. A write checks and changes the markers of its
 * shards, all or nothing. So a write whose answer was lost can be sent again, and a second import
 * stops the first. A batch is one write for each shard, unless one of its steps needs several
 * shards. Then it is one transaction.
 *
 * <p>The shards are those at the start of the import. After a resharding, a write may be a
 * transaction over several of the new ones.
 */
public final class ImportWriter {
  private static final int MAX_STEPS = 16_384;
  private static final int MAX_BYTES = 4 << 20;
  private static final int ALL = -1; // in place of a shard

  /** Steps, with the values of their shards' markers afterwards. An absent marker is empty. */
  private record Write(List<Step> steps, SortedMap<Integer, Bytes> markers) {}

  private final RemoteKeyspace keyspace;
  private final Consumer<String> warnings;
  private final Bytes markerPrefix;
  private final List<Key> markers;
  private final Bytes[] values;
  private UnaryOperator<Bytes> nextValue = UnaryOperator.identity();
  private List<Step> batch = new ArrayList<>();
  private long bytes;
  private CompletableFuture<?> sent = CompletableFuture.completedFuture(null);

  /**
   * @param shards for which it has markers. With one, each batch is a transaction
   */
  public ImportWriter(
      RemoteKeyspace keyspace, String markerName, int shards, Consumer<String> warnings) {
    this.keyspace = keyspace;
    this.warnings = warnings;
    this.markerPrefix = Database.key(Database.SCRIPTS, Bytes.utf8(markerName + "{")).bytes();
    this.markers = Database.hiddenInEachShard(markerName, shards);
    this.values = markers.stream().map(this::marker).toArray(Bytes[]::new);
  }

  boolean isMarker(int shard, Key key) {
    return markers.get(shard).equals(key);
  }

  /** Whether an import has left this key while the keyspace had another number of shards. */
  boolean isMarkerOfOtherShards(Key key) {
    return key.bytes().startsWith(markerPrefix) && !markers.contains(key);
  }

  int shardOf(Key key) {
    return HashSlot.shardOf(key, values.length);
  }

  /** Sets the markers. From now on each write gives them a new value that starts so. */
  public void mark(String start) {
    changeMarkers(_ -> Bytes.utf8(start + random()));
  }

  /**
   * From now on each write changes the markers that exist, so that their import stops. They keep
   * their start and their size, so this needs no free memory.
   */
  void takeOver() {
    flush();
    nextValue =
        old -> old.isEmpty() ? old : Bytes.utf8(old.utf8().replaceFirst(".{16}$", random()));
  }

  private static String random() {
    return HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextLong());
  }

  /** The first marker, as it was read or last written. Call it between two batches. */
  public String marker() {
    return values[0].utf8();
  }

  /** Whether an import has begun and not ended. */
  boolean hasMarkers() {
    return Stream.of(values).anyMatch(value -> !value.isEmpty());
  }

  public void unmark() {
    changeMarkers(_ -> Bytes.EMPTY);
  }

  private void changeMarkers(UnaryOperator<Bytes> next) {
    flush();
    nextValue = next;
    markers.forEach(marker -> add(new Step.Look(marker)));
    flush();
  }

  public void add(Step step) {
    int size = OperationSize.of(step);
    if (batch.size() == MAX_STEPS || bytes + size > MAX_BYTES) {
      send();
    }
    batch.add(step);
    bytes += size;
  }

  /** Returns when all steps are committed. */
  public void flush() {
    send();
    send(); // waits for the first
  }

  private void send() {
    try {
      sent.join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
    List<Step> full = batch;
    batch = new ArrayList<>();
    bytes = 0;
    if (!full.isEmpty()) {
      sent = CompletableFuture.runAsync(() -> write(full), Thread::startVirtualThread);
    }
  }

  /** Executes a step that changes nothing, apart from the batches. */
  Result read(Step step) {
    Result[] result = new Result[1];
    keyspace.retry(() -> {
      Outcome outcome = post(List.of(new Operation.Steps(List.of(), List.of(step)))).getFirst();
      if (!(DataCommands.outcome(outcome) instanceof Outcome.Done done)) {
        throw temporary(outcome, List.of(step));
      }
      result[0] = done.result();
    });
    return result[0];
  }

  /** Executes a command that may take effect twice, apart from the batches. Errors are replies. */
  public ReplyValue runRepeatable(Step step) {
    ReplyValue[] reply = new ReplyValue[1];
    keyspace.retry(() -> {
      Operation write = new Operation.Steps(List.of(), List.of(step));
      reply[0] =
          switch (DataCommands.outcome(post(List.of(write)).getFirst())) {
            case Outcome.Done(Result.Replied(ReplyValue value), _) -> value;
            case Outcome.Refused(Refusal.Invalid why) ->
                new ReplyValue.Failure(why.commandError().orElse(why.message()));
            case Outcome other -> throw temporary(other, List.of(step));
          };
    });
    return reply[0];
  }

  private Bytes marker(Key key) {
    return read(new Step.Look(key)) instanceof Result.Found found ? found.value() : Bytes.EMPTY;
  }

  private void write(List<Step> steps) {
    Map<Integer, List<Step>> shards = steps.stream().collect(Collectors.groupingBy(this::shardOf));
    List<Write> open = new ArrayList<>();
    (shards.containsKey(ALL) ? Map.of(ALL, steps) : shards)
        .forEach((shard, own) -> {
          SortedMap<Integer, Bytes> after = new TreeMap<>();
          (shard == ALL ? IntStream.range(0, values.length) : IntStream.of(shard))
              .forEach(it -> after.put(it, nextValue.apply(values[it])));
          open.add(new Write(own, after));
        });
    keyspace.retry(() -> {
      Iterator<Outcome> outcomes;
      try {
        outcomes = post(open.stream().map(this::operation).toList()).iterator();
      } catch (NodeClient.RefusedException e) {
        if (!e.is("too-large")) {
          throw e;
        }
        writeHalves(steps, String.valueOf(e.getMessage()));
        return;
      }
      IOException failure = null;
      for (Iterator<Write> each = open.iterator(); each.hasNext(); ) {
        try {
          conclude(each.next(), outcomes.next());
          each.remove();
        } catch (IOException e) {
          failure = e;
        }
      }
      if (failure != null) {
        throw failure;
      }
    });
  }

  /** Throws an {@link IOException} if the write must be sent again. */
  private void conclude(Write write, Outcome outcome) throws IOException {
    switch (outcome) {
      case Outcome.Done(Result.Many(List<Result> results), _) -> {
        for (Result result : results) {
          if (result instanceof Result.Replied(ReplyValue.Failure(String line))) {
            warnings.accept("a script has failed, and keeps its earlier writes: " + line);
          }
        }
      }
      case Outcome.Refused(Refusal.ConditionFailed failed) when markers.contains(failed.key()) -> {
        int shard = markers.indexOf(failed.key());
        if (!marker(failed.key()).equals(write.markers.getOrDefault(shard, Bytes.EMPTY))) {
          throw new ImportException("another import is writing to this keyspace");
        }
      }
      case Outcome.Refused(Refusal why)
          when !(why instanceof Refusal.Busy || why instanceof Refusal.Unavailable) -> {
        writeHalves(write.steps, why.message());
        return;
      }
      default -> throw temporary(outcome, write.steps);
    }
    write.markers.forEach((shard, value) -> values[shard] = value);
  }

  /** Either the steps are too large together, or this finds the one that fails. */
  private void writeHalves(List<Step> steps, String refusal) {
    if (steps.size() == 1) {
      throw failure(steps.getFirst(), refusal);
    }
    write(steps.subList(0, steps.size() / 2));
    write(steps.subList(steps.size() / 2, steps.size()));
  }

  /**
   * Returns the exception for an outcome that may be another one later, or else ends the import.
   */
  private static IOException temporary(Outcome outcome, List<Step> steps) {
    return switch (outcome) {
      case Outcome.Unknown(String why) -> new IOException(why);
      case Outcome.Refused(Refusal.Unavailable why) -> new IOException(why.message());
      case Outcome.Refused(Refusal.Busy why) when !why.isLackOfRoom() ->
          why.kind() == RefusalKind.LENT
              ? new Retry.LoanException()
              : new IOException(why.message());
      case Outcome.Refused(Refusal.Busy why) ->
          throw new ImportException(
              "the keys do not fit into %s: free up space, and run the command again"
                  .formatted(why.what()));
      case Outcome.Refused(Refusal why) -> throw failure(steps.getFirst(), why.message());
      case Outcome.Done _ -> throw new ImportException("unexpected answer: %s".formatted(outcome));
    };
  }

  private static ImportException failure(Step step, String why) {
    String command =
        step instanceof Step.Call(CommandCall call, _) ? call.words().getFirst() + " of " : "";
    return step.keys().isEmpty() || Database.of(step.keys().getFirst()) == Database.SCRIPTS
        ? new ImportException(why)
        : new ImportException(command + ImportProblems.key(step.keys().getFirst()) + ": " + why);
  }

  private Operation operation(Write write) {
    List<Operation.Check> checks = new ArrayList<>();
    List<Step> steps = new ArrayList<>(write.steps);
    write.markers.forEach((shard, after) -> {
      Key key = markers.get(shard);
      Bytes before = values[shard];
      checks.add(
          new Operation.Check(
              key, before.isEmpty() ? Condition.ABSENT : new Condition.Holds(before)));
      if (!after.equals(before)) {
        steps.add(
            new Step.Make(
                after.isEmpty() ? Operation.Delete.of(key) : Operation.Set.of(key, after)));
      }
    });
    return new Operation.Steps(checks, steps);
  }

  private int shardOf(Step step) {
    return KeyUses.find(step, new KeyUses.BeyondShard(values.length)) != null
        ? ALL
        : shardOf(step.keys().getFirst());
  }

  private List<Outcome> post(List<Operation> operations) throws IOException {
    return keyspace.node().execute(keyspace.entry().keyspace(), operations);
  }
}
