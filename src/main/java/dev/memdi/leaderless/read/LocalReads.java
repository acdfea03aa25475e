package dev.memdi.leaderless.read;

import dev.memdi.api.Assurance;
import dev.memdi.api.Bytes;
import dev.memdi.api.Clock;
import dev.memdi.api.Consistency;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Result;
import dev.memdi.api.Revision;
import dev.memdi.api.SizeEstimate;
import dev.memdi.leaderless.core.StateHash;
import dev.memdi.leaderless.core.replication.ReadQuorum;
import dev.memdi.leaderless.core.version.KeyTable;
import dev.memdi.leaderless.core.version.TableKeys;
import dev.memdi.leaderless.core.version.Version;
import dev.memdi.leaderless.data.KeyReader;
import dev.memdi.leaderless.data.PublishedKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reads single keys of a partition on the caller's thread, without a message to its actor.
 *
 * @param showsSiblings whether reads return all concurrent values
 */
public record LocalReads(PublishedKeys keys, Clock clock, boolean showsSiblings) {
  /** The partition reads more than this, and stops at the limit for answers. */
  private static final int MAX_DRAFT = 4 << 20;

  /**
   * The result of a quorum read, if enough other replicas have the same digest.
   *
   * @param quorum as this replica knew it when it read the keys
   * @param digest see {@link DigestMessage.Digest}
   */
  record Draft(Result result, ReadQuorum quorum, List<Key> keys, long digest) {}

  /**
   * Reads what this replica has at the moment. A read whose answer is null has to go to the
   * partition; so do all if there is nothing to read.
   */
  public Optional<Function<Operation.Read, @Nullable Outcome>> glance(Consistency consistency) {
    return consistency == Consistency.ONE
        ? Optional.ofNullable(keys.current()).map(replica -> read -> read(replica.table(), read))
        : Optional.empty();
  }

  private @Nullable Outcome read(KeyTable.View table, Operation.Read read) {
    Result result =
        switch (read) {
          case Operation.Get(Key key) -> read(table, key, versions(table, key), true);
          case Operation.Contains(Key key) -> read(table, key, versions(table, key), false);
          default -> null;
        };
    return result == null ? null : new Outcome.Done(result, Assurance.Stale.WITHOUT_LEADER);
  }

  private static List<Version> versions(KeyTable.View table, Key key) {
    return table.get(TableKeys.of(key));
  }

  private @Nullable Result read(
      KeyTable.View table, Key key, List<Version> versions, boolean withValue) {
    long now = clock.epochMillis();
    List<Version> visible = KeyReader.visible(table, key, versions, now, showsSiblings);
    if (visible.isEmpty()) {
      boolean mayLackElements = versions.stream().anyMatch(Version::isHeader);
      return mayLackElements ? null : new Result.Missing();
    }
    Version shown = visible.getFirst();
    return visible.size() > 1 || shown.isHeader()
        ? null
        : new Result.Found(
            withValue ? shown.value() : Bytes.EMPTY,
            new Revision(shown.stamp()),
            KeyReader.ttl(shown, now));
  }

  /** Null if the partition has to be asked. */
  @Nullable Draft draft(Operation.Read read) {
    PublishedKeys.Replica replica = keys.current();
    if (replica == null) {
      return null;
    }
    return switch (read) {
      case Operation.Get(Key key) -> draft(replica, List.of(key), true, List::getFirst);
      case Operation.Contains(Key key) -> draft(replica, List.of(key), false, List::getFirst);
      case Operation.GetMany(List<Key> many) -> draft(replica, many, true, Result.Many::new);
      default -> null;
    };
  }

  private @Nullable Draft draft(
      PublishedKeys.Replica replica,
      List<Key> of,
      boolean withValues,
      Function<List<Result>, Result> join) {
    List<Result> results = new ArrayList<>(of.size());
    long digest = 0;
    long bytes = 0;
    for (Key key : of) {
      List<Version> versions = versions(replica.table(), key);
      Result result = read(replica.table(), key, versions, withValues);
      if (result == null || bytes > MAX_DRAFT) {
        return null;
      }
      bytes += SizeEstimate.of(result);
      results.add(result);
      digest = StateHash.join(digest, StateHash.of(key, versions));
    }
    return new Draft(join.apply(results), replica.quorum(), of, digest);
  }

  /** Whether this replica counts in the quorum of another one, and has the same. */
  boolean hasSame(DigestMessage.Digest theirs) {
    PublishedKeys.Replica replica = keys.current();
    if (replica == null
        || replica.quorum().epoch() > theirs.epoch()
        || replica.quorum().replicaCount() > theirs.replicaCount()) {
      return false;
    }
    long digest = 0;
    for (Key key : theirs.keys()) {
      digest = StateHash.join(digest, StateHash.of(key, versions(replica.table(), key)));
    }
    return digest == theirs.digest();
  }
}
