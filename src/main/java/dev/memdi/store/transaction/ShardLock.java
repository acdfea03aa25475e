package dev.memdi.store.transaction;

import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.command.registry.KeyUses;
import dev.memdi.command.registry.KeyUses.Use;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.stream.Stream;

/** The keys of a shard that a batch has locked. Only its coordinator reads and changes them. */
public final class ShardLock {
  private final BatchId id;
  private final Set<Key> keys;
  private final Set<Bytes> names;
  private final boolean whole;
  private final KeyUses.Match held = this::holds; // so that no read allocates it

  public ShardLock(BatchId id, Collection<Key> keys, boolean whole) {
    this.id = id;
    this.keys = Collections.unmodifiableSet(new LinkedHashSet<>(keys));
    this.whole = whole;
    this.names = HashSet.newHashSet(keys.size());
    keys.forEach(key -> names.add(KeyUses.nameOf(key)));
  }

  public BatchId id() {
    return id;
  }

  /** The keys that were named. */
  public Set<Key> keys() {
    return keys;
  }

  public boolean isWhole() {
    return whole;
  }

  public boolean holds(Key key) {
    return whole || keys.contains(key);
  }

  /** This lock, and what a further message of its batch adds. */
  public ShardLock and(CommitMessage.Lock more) {
    return new ShardLock(
        id, Stream.concat(keys.stream(), more.keys().stream()).toList(), whole || more.whole());
  }

  /** Whether an operation must wait until this lock is gone. Replay depends on each answer. */
  public boolean blocks(Operation operation) {
    return switch (operation) {
      case Operation.Coordination(Bytes message) ->
          TransactionCodec.homeOf(message) != id.home()
              && blocks(TransactionCodec.readMessage(message));
      case Operation.Exec exec -> // no shard executes it, so its patterns do not count
          exec.keys().stream().anyMatch(key -> holds(key, Use.READ));
      default -> KeyUses.anyMatch(operation, held);
    };
  }

  private boolean blocks(CommitMessage ofOtherHome) {
    return switch (ofOtherHome) {
      case CommitMessage.Lock _ -> true;
      case CommitMessage.Commit commit -> commit.checks().keySet().stream().anyMatch(this::holds);
      case CommitMessage.Begin _, CommitMessage.Release _ -> false;
    };
  }

  private boolean holds(Key key, Use use) {
    return switch (use) {
      case READ, WRITE, CHECK, MARK, HISTORY -> whole || names.contains(KeyUses.nameOf(key));
      case SCAN, PATTERN ->
          whole || keys.stream().anyMatch(it -> it.bytes().startsWith(key.bytes()));
      case UNKNOWN -> false;
    };
  }
}
