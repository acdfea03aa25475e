package dev.memdi.store.transaction;

import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.resharding.ReshardingCodec;
import dev.memdi.command.registry.KeyUses;
import dev.memdi.command.registry.KeyUses.Use;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The keys of a shard that a batch has locked. Only its coordinator reads and changes them. */
public final class ShardLock {
  private static final int MANY_KEYS = 20_000;

  private final BatchId id;
  private final List<Key> keys;
  private final boolean whole;
  private final KeyUses.Match held = this::holds; // so that no read allocates it
  private @Nullable Index index; // any thread may build it, since its fields are final

  /** Is built on demand, since most locks end before anything meets them. */
  private record Index(Set<Key> keys, Set<Bytes> names) {}

  public ShardLock(BatchId id, Collection<Key> keys, boolean whole) {
    this.id = id;
    this.keys = List.copyOf(keys);
    this.whole = whole;
  }

  private Index index() {
    Index built = index;
    if (built == null) {
      Set<Bytes> names = HashSet.newHashSet(keys.size());
      keys.forEach(key -> names.add(KeyUses.nameOf(key)));
      built = new Index(Collections.unmodifiableSet(new LinkedHashSet<>(keys)), names);
      index = built;
    }
    return built;
  }

  public BatchId id() {
    return id;
  }

  /** The keys that were named. */
  public Set<Key> keys() {
    return index().keys;
  }

  public boolean isWhole() {
    return whole;
  }

  public boolean holds(Key key) {
    return whole || keys().contains(key);
  }

  /** This lock, and what a further message of its batch adds. */
  public ShardLock and(CommitMessage.Lock more) {
    if (more.keys().isEmpty() && (whole || !more.whole())) {
      return this;
    }
    List<Key> all =
        keys.isEmpty() ? more.keys() : Stream.concat(keys.stream(), more.keys().stream()).toList();
    ShardLock joined = new ShardLock(id, all, whole || more.whole());
    if (all.size() > MANY_KEYS && !more.blind()) {
      var _ = joined.index(); // or a read would build it on an event loop
    }
    return joined;
  }

  /** Whether an operation must wait until this lock is gone. Replay depends on each answer. */
  public boolean blocks(Operation operation) {
    return switch (operation) {
      case Operation.Coordination(Bytes message) ->
          !ReshardingCodec.isMessage(message)
              && TransactionCodec.homeOf(message) != id.home()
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
      case READ, WRITE, CHECK, MARK, HISTORY ->
          whole || index().names.contains(KeyUses.nameOf(key));
      case SCAN, PATTERN ->
          whole || keys.stream().anyMatch(it -> it.bytes().startsWith(key.bytes()));
      case UNKNOWN -> false;
    };
  }
}
