package dev.memdi.coordination;

import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.WriteBounds;
import dev.memdi.store.PublishedTable;
import dev.memdi.store.transaction.CommitMessage;
import dev.memdi.store.transaction.CommitReply;
import dev.memdi.store.transaction.CommitRules;
import dev.memdi.table.MemoryTable;
import dev.memdi.table.StoredValue;
import dev.memdi.table.Table;
import dev.memdi.table.layered.FetchedRows;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One batch's view of a shard: its lock and its source of data. The source is this node's replica
 * if that is in the heap and has the locked revisions. Otherwise the batch fetches rows from the
 * shard's leader, until the replica has caught up.
 */
final class BatchShard {
  private static final int FIRST_READ_AHEAD_ROUND = 4;

  final int number;
  final ShardAnswers answers;
  private final CoordinatorHost host;
  private final CommitRules rules;
  private final FetchedRows.Waiter waiter;
  private final long maxBytes; // of fetched rows
  private final boolean asksRanks;
  private final Map<Key, Long> locked = new LinkedHashMap<>(); // with their revisions
  private OptionalLong shardTime = OptionalLong.empty(); // of the first lock
  private OptionalLong wholeAt = OptionalLong.empty(); // the index of a lock of all keys
  private WriteBounds.Room room = WriteBounds.Room.FREE;
  private @Nullable FetchedRows fetched;
  private PublishedTable.@Nullable View view;
  private int fetches;
  private boolean lacksView;
  private boolean askedReplica;

  BatchShard(
      int number, CoordinatorContext context, FetchedRows.Waiter waiter, WriteBounds bounds) {
    this.asksRanks = bounds.allowsLargeData();
    this.waiter = waiter;
    this.answers = new ShardAnswers(waiter);
    this.maxBytes = context.limits().fetchedBytes(bounds, context.shards());
    this.number = number;
    this.host = context.host();
    this.rules = context.rules();
  }

  boolean isWhole() {
    return wholeAt.isPresent();
  }

  WriteBounds.Room room() {
    return room;
  }

  /** The state of this node's replica at the last {@link #copy}. */
  PublishedTable.@Nullable View view() {
    return view;
  }

  List<Key> unlocked(Collection<Key> keys) {
    return keys.stream().filter(key -> !locked.containsKey(key)).toList();
  }

  void locked(CommitMessage.Lock lock, CommitReply.Locked reply) {
    for (int i = 0; i < lock.keys().size(); i++) {
      locked.put(lock.keys().get(i), reply.revisions().get(i));
      if (fetched != null) {
        fetched.forgetUnlessAt(lock.keys().get(i), reply.revisions().get(i));
      }
    }
    if (shardTime.isEmpty()) {
      shardTime = OptionalLong.of(reply.shardTime());
      room = reply.room();
    }
    if (lock.whole()) {
      wholeAt = OptionalLong.of(reply.index());
      answers.forgetCounts();
      fetched = null;
    }
  }

  /** The locked keys that a run has read at a revision other than the locked one. */
  List<Key> differences(Map<Key, Long> seen) {
    return seen.entrySet().stream()
        .filter(key -> !key.getValue().equals(locked.getOrDefault(key.getKey(), key.getValue())))
        .map(Map.Entry::getKey)
        .toList();
  }

  /** A snapshot for one run. The run is invalid if {@link #lacksData} is true afterwards. */
  Table copy() {
    Optional<PublishedTable> replica = host.replica(number);
    view = replica.map(PublishedTable::lookAgainSoon).orElse(null);
    if (view == null && replica.isPresent() && !askedReplica && fetched == null) {
      lacksView = true;
      return waiter.awaitRows(false) ? copy() : new MemoryTable();
    }
    Optional<Table> local =
        view == null || view.appliedIndex() < wholeAt.orElse(0) ? Optional.empty() : view.copy();
    if (local.isPresent() && (hasLockedRevisions(local.get()) || !rules.avoidsReplicasBehind())) {
      fetched = null;
      return local.get();
    }
    fetched = fetched == null ? new FetchedRows(waiter, maxBytes, asksRanks) : fetched;
    return fetched.table();
  }

  private boolean hasLockedRevisions(Table table) {
    for (Map.Entry<Key, Long> key : locked.entrySet()) {
      StoredValue stored = table.get(key.getKey());
      long revision =
          stored == null || stored.isDue(shardTime.orElseThrow()) ? 0 : stored.revision();
      if (revision != key.getValue()) {
        return false;
      }
    }
    return true;
  }

  /** The size of the fetched values that the last run has read. */
  long fetchedValueBytes() {
    return fetched == null ? 0 : fetched.valueBytes();
  }

  /** Whether the fetched rows have exceeded their heap limit. */
  boolean hasOverflowed() {
    return fetched != null && fetched.hasOverflowed();
  }

  boolean lacksData() {
    return lacksView || answers.hasMisses() || (fetched != null && fetched.hasMisses());
  }

  /**
   * The read-ahead. It starts after a few fetches and then doubles, for chains of dependent reads.
   */
  private int readAheadRows() {
    return ++fetches < FIRST_READ_AHEAD_ROUND
        ? 0
        : 32 << Math.min(fetches - FIRST_READ_AHEAD_ROUND, 10);
  }

  /** Fetches the missing data, and reports whether the shard answered in time. */
  void load(Duration timeout, boolean waits, Consumer<Boolean> whenDone) {
    FetchedRows rows = fetched;
    boolean asks = answers.hasMisses();
    if (!asks && rows == null) {
      lacksView = false;
      askedReplica = true;
      host.askReplica(number, () -> whenDone.accept(true));
      return;
    }
    Consumer<Bytes> add = rows == null || asks ? answers::add : rows::add;
    host.submit(
        number,
        new Operation.Fetch(
            rows == null || asks ? answers.takeQuery() : rows.takeQuery(readAheadRows())),
        timeout,
        waits,
        outcome -> {
          Optional<Bytes> answer = ShardMessenger.payload(outcome);
          answer.ifPresent(add);
          if (answer.isPresent() && lacksData()) {
            host.worksLong();
            load(timeout, waits, whenDone);
          } else {
            whenDone.accept(answer.isPresent());
          }
        });
  }
}
