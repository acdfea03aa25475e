package dev.memdi.cli.backup;

import static dev.memdi.rdb.PieceCommands.arguments;

import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Condition;
import dev.memdi.api.Database;
import dev.memdi.api.Element;
import dev.memdi.api.ElementEdit;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Operation.Check;
import dev.memdi.api.OperationSize;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.RefusalKind;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Result;
import dev.memdi.api.Step;
import dev.memdi.api.codec.CollectionPart;
import dev.memdi.cli.client.NodeClient;
import dev.memdi.cli.client.Retry;
import dev.memdi.command.CommandException;
import dev.memdi.command.hash.HashConverter;
import dev.memdi.command.registry.DataCommands;
import dev.memdi.command.registry.IndexCommand;
import dev.memdi.command.registry.ScriptCommand;
import dev.memdi.command.sortedset.Scores;
import dev.memdi.recovery.backup.Part;
import dev.memdi.search.StoredIndex;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/**
 * Adds the keys of a backup that a keyspace lacks, and the elements that its hashes, sets and
 * sorted sets lack. Each write has its condition, so clients may write meanwhile, and it may be
 * retried. It holds one whole collection in memory. Not thread-safe.
 */
final class MissingKeys {
  private static final int MAX_WRITES = 1024;
  private static final int MAX_ELEMENTS = 1024;
  private static final int MAX_BYTES = 1 << 20;

  /** The refusals that concern no single key. */
  private static final Set<RefusalKind> STOPS =
      Set.of(RefusalKind.FROZEN, RefusalKind.STANDBY, RefusalKind.DENIED, RefusalKind.NO_KEYSPACE);

  /** What has become of a key. One that needs nothing has no ending. */
  enum Ending {
    ADDED,
    KEPT,
    REFUSED
  }

  interface Listener {
    void ended(Key key, Ending ending, String reason);
  }

  interface Target {
    List<Outcome> execute(List<Operation.Steps> writes) throws IOException;
  }

  /** A write, and what follows its outcome. */
  private record Write(Operation.Steps steps, Consumer<Outcome> then) {}

  private final Target target;
  private final Retry retry;
  private final CheckedBackup.Choice choice;
  private final Listener listener;
  private final Deque<Write> waiting = new ArrayDeque<>();
  private final List<Result.Entry> parts = new ArrayList<>(); // of the last key
  private final Map<Bytes, Bytes> indexes = new TreeMap<>();
  private long waitingBytes;
  private long origin; // of the TTLs of these parts

  MissingKeys(Target target, Retry retry, CheckedBackup.Choice choice, Listener listener) {
    this.target = target;
    this.retry = retry;
    this.choice = choice;
    this.listener = listener;
  }

  void add(Part.Shard shard, Part.Page page) throws IOException {
    for (Result.Entry entry : page.entries()) {
      if (!parts.isEmpty() && !parts.getFirst().key().equals(entry.key())) {
        endCollection();
      }
      origin = System.currentTimeMillis() - Math.max(0, choice.age(shard));
      Key key = entry.key();
      if (StoredIndex.isKey(key.bytes())) {
        indexes.put(StoredIndex.nameOf(key.bytes()), entry.value());
      } else if (hasEnded(entry.ttl()) || !isRestored(key)) {
        continue;
      } else if (page.collections()) {
        parts.add(entry);
      } else {
        addString(entry);
      }
      sendAbove(MAX_WRITES);
    }
  }

  /** Returns when all keys are committed. Indexes come last, as in any restore. */
  void finish() throws IOException {
    endCollection();
    sendAbove(0);
    indexes.values().forEach(definition -> addIndex(StoredIndex.decode(definition)));
    sendAbove(0);
  }

  /** An alias that is in use stays with its index. */
  private void addIndex(StoredIndex index) {
    Key key = StoredIndex.firstKey(index.name());
    var create = arguments(IndexCommand.CREATE.word(), index.name(), index.arguments());
    send(
        List.of(),
        List.of(IndexCommand.step(create)),
        outcome -> {
          boolean exists =
              refusalIn(outcome).stream()
                  .anyMatch(it -> it.message().endsWith(IndexCommand.INDEX_EXISTS));
          if (!exists && end(key, outcome)) {
            index.aliases().stream()
                .map(alias -> arguments(IndexCommand.ALIASADD.word(), alias, index.name()))
                .forEach(add -> send(List.of(), List.of(IndexCommand.step(add)), _ -> {}));
          }
        });
  }

  /** The other hidden keys belong to one shard, which makes them again. */
  private static boolean isRestored(Key key) {
    return Database.of(key) != Database.SCRIPTS
        || key.equals(ScriptCommand.LIBRARIES)
        || key.equals(ScriptCommand.LOADED);
  }

  private boolean hasEnded(Optional<Duration> ttl) {
    return ttl.filter(it -> origin + it.toMillis() <= System.currentTimeMillis()).isPresent();
  }

  private void addString(Result.Entry string) {
    Key key = string.key();
    Consumer<Outcome> compare =
        found -> {
          if (resultsOf(found).stream()
              .noneMatch(
                  it -> it instanceof Result.Found there && there.value().equals(string.value()))) {
            listener.ended(key, Ending.KEPT, "it has another value");
          }
        };
    List<Step> set = List.of(new Step.Make(Operation.Set.of(key, string.value())));
    create(string, set, () -> {}, () -> send(List.of(), List.of(new Step.Look(key)), compare));
  }

  private void endCollection() {
    if (parts.isEmpty()) {
      return;
    }
    Result.Entry first = parts.getFirst();
    Key key = first.key();
    List<CollectionPart> all = parts.stream().map(it -> CollectionPart.of(it.value())).toList();
    parts.clear();
    CollectionType type = all.getFirst().type();
    List<List<Step>> pieces = Database.of(key) == Database.SCRIPTS ? List.of() : merges(key, all);
    if (!pieces.isEmpty()) {
      // The first piece creates the key with its TTL. No later one may create it without.
      create(
          first,
          pieces.getFirst(),
          () -> merge(key, pieces, 1, false),
          () -> merge(key, pieces, 0, true));
    } else if (type.needsCommands() || Database.of(key) == Database.SCRIPTS) {
      var steps = all.stream().<Step>map(it -> new Step.Alter(key, type, it.toEdit())).toList();
      create(
          first,
          steps,
          () -> {},
          () -> {
            if (Database.of(key) != Database.SCRIPTS) {
              listener.ended(
                  key, Ending.KEPT, "it exists, and a %s can't be merged".formatted(type.text()));
            }
          });
    }
  }

  /** The steps that add the absent elements, in pieces; none for a type that has no such steps. */
  private List<List<Step>> merges(Key key, List<CollectionPart> all) {
    Map<Bytes, Long> deadlines = new HashMap<>();
    all.stream()
        .flatMap(part -> HashConverter.ttls(part).stream())
        .forEach(ttl -> deadlines.put(ttl.name(), origin + HashConverter.millisLeft(ttl)));
    long now = System.currentTimeMillis();
    List<List<Step>> pieces = new ArrayList<>();
    for (CollectionPart part : all.stream().filter(it -> it.part() == 0).toList()) {
      part.elements().stream()
          .filter(element -> deadlines.getOrDefault(element.name(), Long.MAX_VALUE) > now)
          .gather(Gatherers.windowFixed(MAX_ELEMENTS))
          .map(elements -> merges(key, part.type(), elements, deadlines))
          .filter(steps -> !steps.isEmpty())
          .forEach(pieces::add);
    }
    return pieces;
  }

  private static List<Step> merges(
      Key key, CollectionType type, List<Element> elements, Map<Bytes, Long> deadlines) {
    List<Step> steps = new ArrayList<>();
    if (type == CollectionType.SORTED_SET) {
      var scored = elements.stream().map(it -> List.of(Scores.text(it.value()), it.name()));
      steps.add(DataCommands.stepOn(key, "ZADD", arguments("NX", scored.toList())));
    } else if (!type.needsCommands()) {
      List<Element> lasting = new ArrayList<>();
      for (Element it : elements) {
        Long deadline = deadlines.get(it.name());
        if (deadline == null) {
          lasting.add(it);
        } else {
          var field = arguments("FNX", "PXAT", deadline, "FIELDS", 1, it.name(), it.value());
          steps.add(DataCommands.stepOn(key, "HSETEX", field));
        }
      }
      if (!lasting.isEmpty()) {
        steps.add(new Step.Alter(key, type, new ElementEdit.Put(lasting, false)));
      }
    }
    return steps;
  }

  /** Writes an absent key, with the TTL of its entry. */
  private void create(
      Result.Entry entry, List<Step> steps, Runnable whenNew, Runnable whenPresent) {
    Key key = entry.key();
    List<Step> withTtl = new ArrayList<>(steps);
    Optional<Long> deadline = entry.ttl().map(ttl -> origin + ttl.toMillis());
    deadline.ifPresent(at -> withTtl.add(DataCommands.stepOn(key, "PEXPIREAT", arguments(at))));
    send(
        List.of(new Check(key, Condition.ABSENT)),
        withTtl,
        outcome -> {
          if (outcome instanceof Outcome.Refused(Refusal.ConditionFailed _)) {
            whenPresent.run();
          } else if (end(key, outcome)) {
            whenNew.run();
          }
        });
  }

  /** Sends the pieces from that one on, in turn. */
  private void merge(Key key, List<List<Step>> pieces, int next, boolean isUncounted) {
    if (next == pieces.size()) {
      return;
    }
    send(
        List.of(new Check(key, Condition.PRESENT)),
        pieces.get(next),
        outcome -> {
          Optional<Refusal> refusal = refusalIn(outcome);
          if (refusal.isEmpty()) {
            boolean counts = isUncounted && adds(outcome) && end(key, outcome);
            merge(key, pieces, next + 1, isUncounted && !counts);
          } else if (refusal.get() instanceof Refusal.ConditionFailed) {
            listener.ended(key, Ending.KEPT, "it was deleted, or has expired, during the restore");
          } else {
            boolean isOther = CommandException.line(refusal.get()).startsWith("WRONGTYPE");
            listener.ended(
                key,
                isOther ? Ending.KEPT : Ending.REFUSED,
                isOther ? "it has another type" : refusal.get().message());
          }
        });
  }

  private boolean end(Key key, Outcome outcome) {
    Optional<Refusal> refusal = refusalIn(outcome);
    listener.ended(
        key,
        refusal.isEmpty() ? Ending.ADDED : Ending.REFUSED,
        refusal.map(Refusal::message).orElse(""));
    return refusal.isEmpty();
  }

  private static boolean adds(Outcome outcome) {
    return resultsOf(outcome).stream()
        .anyMatch(it ->
            (it instanceof Result.Counted(long count) && count > 0)
                || (it instanceof Result.Replied(ReplyValue.Int(long number)) && number > 0));
  }

  private static Optional<Refusal> refusalIn(Outcome outcome) {
    return outcome instanceof Outcome.Refused(Refusal why)
        ? Optional.of(why)
        : resultsOf(outcome).stream()
            .flatMap(
                it -> it instanceof Result.Failed(Refusal why) ? Stream.of(why) : Stream.empty())
            .findFirst();
  }

  private static List<Result> resultsOf(Outcome outcome) {
    return outcome instanceof Outcome.Done(Result.Many(List<Result> all), _) ? all : List.of();
  }

  private void send(List<Check> checks, List<Step> steps, Consumer<Outcome> then) {
    waiting.add(new Write(new Operation.Steps(checks, steps), then));
    waitingBytes += OperationSize.of(waiting.getLast().steps);
  }

  private void sendAbove(int writes) throws IOException {
    while (waiting.size() > writes || waitingBytes > MAX_BYTES) {
      List<Write> batch = new ArrayList<>();
      for (long end = waitingBytes - MAX_BYTES;
          !waiting.isEmpty() && batch.size() < MAX_WRITES && waitingBytes > end; ) {
        batch.add(waiting.removeFirst());
        waitingBytes -= OperationSize.of(batch.getLast().steps);
      }
      var _ = retry.get(() -> execute(batch));
    }
  }

  /** A write that is too large for a request must not stop the others. */
  private List<Outcome> outcomesOf(List<Operation.Steps> writes) throws IOException {
    try {
      return target.execute(writes);
    } catch (NodeClient.RefusedException e) {
      if (!e.is("too-large")) {
        throw e;
      } else if (writes.size() == 1) {
        return List.of(new Outcome.Refused(RefusalKind.OTHER.with(String.valueOf(e.getMessage()))));
      }
      List<Outcome> all = new ArrayList<>(outcomesOf(writes.subList(0, writes.size() / 2)));
      all.addAll(outcomesOf(writes.subList(writes.size() / 2, writes.size())));
      return all;
    }
  }

  /** Removes the writes that have their final outcome, and throws if any are left. */
  private boolean execute(List<Write> batch) throws IOException {
    Iterator<Outcome> outcomes = outcomesOf(batch.stream().map(Write::steps).toList()).iterator();
    IOException failure = null;
    for (Iterator<Write> each = batch.iterator(); each.hasNext(); ) {
      Write write = each.next();
      switch (outcomes.next()) {
        case Outcome.Unknown(String why) -> failure = new IOException(why);
        case Outcome.Refused(Refusal.Unavailable why) -> failure = new IOException(why.message());
        case Outcome.Refused(Refusal.Busy why) when !why.isLackOfRoom() ->
            failure = new IOException(why.message());
        case Outcome.Refused(Refusal.Busy why) ->
            throw new NodeClient.RefusedException(507, false, why.message());
        case Outcome.Refused(Refusal.Invalid why) when STOPS.contains(why.kind()) ->
            throw new NodeClient.RefusedException(403, false, why.message());
        case Outcome last -> {
          each.remove();
          write.then.accept(last);
        }
      }
    }
    if (failure != null) {
      throw failure;
    }
    return true;
  }
}
