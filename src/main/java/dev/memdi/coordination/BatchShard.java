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
 * What one batch knows of a shard: its lock, and where the batch reads its data. That is this
 * node's replica if it is in the heap and agrees with the lock. Otherwise the rows are fetched from
 * the shard's leader, until the replica has caught up.
 */
final class BatchShard {
  private static final int FIRST_ROUND_AHEAD = 4;

  final int number;
  final ShardAnswers answers;
  private final CoordinatorHost host;
  private final CommitRules rules;
  private final FetchedRows.Waiter waiter;
  private final long mostBytes; // of fetched rows
  private final boolean asksRanks;
  private final Map<Key, Long> locked = new LinkedHashMap<>(); // with their revisions
  private OptionalLong shardTime = OptionalLong.empty(); // of the first lock
  private OptionalLong wholeAt = OptionalLong.empty(); // the index of a lock of all keys
  private WriteBounds.Room room = WriteBounds.Room.FREE;
  private @Nullable FetchedRows fetched;
  private int fetches;
  private boolean lacksView;
  private boolean askedReplica;

  BatchShard(
      int number,
      CoordinatorHost host,
      CommitRules rules,
      FetchedRows.Waiter waiter,
      long mostBytes,
      boolean asksRanks) {
    this.asksRanks = asksRanks;
    this.waiter = waiter;
    this.answers = new ShardAnswers(waiter);
    this.mostBytes = mostBytes;
    this.number = number;
    this.host = host;
    this.rules = rules;
  }

  boolean isWhole() {
    return wholeAt.isPresent();
  }

  WriteBounds.Room room() {
    return room;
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

  /** Whether a run has seen other revisions than the locked keys have. */
  boolean differsFrom(Map<Key, Long> seen) {
    return seen.entrySet().stream()
        .anyMatch(key -> !key.getValue().equals(locked.getOrDefault(key.getKey(), key.getValue())));
  }

  /** A table for one run. Its answers are worthless if the shard {@link #lacksData} afterwards. */
  Table copy() {
    Optional<PublishedTable> replica = host.replica(number);
    PublishedTable.View view = replica.map(PublishedTable::lookAgainSoon).orElse(null);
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
    fetched = fetched == null ? new FetchedRows(waiter, mostBytes, asksRanks) : fetched;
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

  /** The bytes of the values that the last run has got by fetches. */
  long fetchedValueBytes() {
    return fetched == null ? 0 : fetched.valueBytes();
  }

  /** Whether it has no room for all rows that the batch has needed. */
  boolean hasOverflowed() {
    return fetched != null && fetched.hasOverflowed();
  }

  boolean lacksData() {
    return lacksView || answers.hasMisses() || (fetched != null && fetched.hasMisses());
  }

  /** Most runs need few rounds. Those whose reads depend on each other get twice as much each. */
  private int rowsAhead() {
    return ++fetches < FIRST_ROUND_AHEAD ? 0 : 32 << Math.min(fetches - FIRST_ROUND_AHEAD, 10);
  }

  /** Gets the data that were lacking, and tells whether the shard has answered. */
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
            rows == null || asks ? answers.takeQuery() : rows.takeQuery(rowsAhead())),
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
