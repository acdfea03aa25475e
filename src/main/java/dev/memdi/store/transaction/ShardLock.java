package dev.memdi.store.transaction;

import dev.memdi.api.Bytes;
import dev.memdi.api.CommandCall;
import dev.memdi.api.Database;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Step;
import dev.memdi.command.registry.DataCommands;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** The keys of a shard that a batch has locked. Only its coordinator reads and changes them. */
public final class ShardLock {
  private final BatchId id;
  private final Set<Key> keys;
  private final Set<Bytes> names; // MOVE does not name its other database
  private final boolean whole;

  public ShardLock(BatchId id, Collection<Key> keys, boolean whole) {
    this.id = id;
    this.keys = Collections.unmodifiableSet(new LinkedHashSet<>(keys));
    this.whole = whole;
    this.names = HashSet.newHashSet(keys.size());
    keys.forEach(key -> names.add(Database.name(key)));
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

  /** Whether an operation must wait until this lock is gone. */
  public boolean blocks(Operation operation) {
    return switch (operation) {
      case Operation.Fetch _ -> false;
      case Operation.Coordination(Bytes message) ->
          TransactionCodec.homeOf(message) != id.home()
              && blocks(TransactionCodec.readMessage(message));
      case Operation.Scan scan -> holdsUnder(scan.prefix());
      case Operation.Names scan -> holdsUnder(scan.prefix());
      case Operation.Count count -> holdsUnder(count.prefix());
      case Operation.ReadEach each -> each.reads().stream().anyMatch(this::blocks);
      case Operation.Call(CommandCall call) -> holdsAny(call.keys()) || holdsPattern(call);
      case Operation.Steps all ->
          holdsAny(all.keys()) || all.steps().stream().anyMatch(this::holdsPattern);
      default -> holdsAny(operation.keys());
    };
  }

  private boolean blocks(CommitMessage ofOtherHome) {
    return switch (ofOtherHome) {
      case CommitMessage.Lock _ -> true;
      case CommitMessage.Commit commit -> commit.checks().keySet().stream().anyMatch(this::holds);
      case CommitMessage.Begin _, CommitMessage.Release _ -> false;
    };
  }

  private boolean holdsAny(List<Key> used) {
    for (Key key : used) {
      if (whole || names.contains(Database.name(key))) {
        return true;
      }
    }
    return false;
  }

  private boolean holdsUnder(Bytes prefix) {
    return whole || keys.stream().anyMatch(key -> key.bytes().startsWith(prefix));
  }

  private boolean holdsPattern(Step step) {
    return switch (step) {
      case Step.Call(CommandCall call, _) -> holdsPattern(call);
      case Step.AsOf outer -> holdsPattern(outer.step());
      case Step.OnStrings outer -> holdsPattern(outer.step());
      default -> false;
    };
  }

  private boolean holdsPattern(CommandCall call) {
    return DataCommands.prefixes(call).stream().anyMatch(prefix -> holdsUnder(prefix.bytes()));
  }
}
