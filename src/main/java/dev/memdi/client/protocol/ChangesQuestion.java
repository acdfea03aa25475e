package dev.memdi.client.protocol;

import dev.memdi.api.Bytes;
import dev.memdi.api.Cause;
import dev.memdi.api.Changes;
import dev.memdi.api.Key;
import dev.memdi.api.Keyspaces;
import dev.memdi.api.resharding.ShardGeneration;
import java.util.List;
import java.util.Optional;

/**
 * One poll for the changes of a shard, from a revision on; see {@link dev.memdi.api.Changes}.
 *
 * @param shard the number of the shard in its keyspace
 * @param number its number in the cluster, or {@link #UNKNOWN}. A keyspace that was dropped and
 *     created again has other numbers.
 * @param from 0 to get the current revision
 * @param isOfKey whether a blocking command asks, which waits for the key {@code prefix}
 * @param shards the number of shards that the watch reads; 0 for a blocking command
 */
public record ChangesQuestion(
    int shard, int number, Bytes prefix, long from, boolean isOfKey, int shards) {
  public static final int UNKNOWN = -1;

  /** The poll of a watch. */
  public ChangesQuestion(int shard, int number, Bytes prefix, long from, int shards) {
    this(shard, number, prefix, from, false, shards);
  }

  /** The poll of a blocking command. */
  public static ChangesQuestion ofKey(int shard, Key key, long from) {
    return new ChangesQuestion(shard, UNKNOWN, key.bytes(), from, true, 0);
  }

  /** The generation that the watch reads. A new watch assumes the keyspace's initial one. */
  public ShardGeneration generation(ShardGeneration initial) {
    return new ShardGeneration(first(initial), shards);
  }

  private int first(ShardGeneration initial) {
    return number == UNKNOWN ? initial.first() : number - shard;
  }

  /** Whether the shard may belong to the keyspace that began with this generation. */
  public boolean belongsTo(ShardGeneration initial) {
    int first = first(initial);
    boolean mayBeSuccessor =
        first >= Math.max(initial.first(), Keyspaces.FIRST_CREATED)
            && first < Keyspaces.FIRST_LEADERLESS;
    return isOfKey || (shard < shards && (first == initial.first() || mayBeSuccessor));
  }

  /**
   * The part of the changes that the client gets. A blocking command gets only the revision of its
   * key's last change. The attempts of other consumers don't count, or they would wake each other.
   */
  public Changes answer(Changes all) {
    if (!isOfKey) {
      return all.ofValues(/* evictions= */ true);
    }
    List<Changes.Event> last =
        all.events().reversed().stream()
            .filter(event -> event.key().bytes().equals(prefix))
            .filter(event -> !event.causes().equals(List.of(Cause.XGROUP_PROGRESS)))
            .limit(1)
            .map(it -> new Changes.Event(it.key(), it.revision(), Optional.empty(), List.of()))
            .toList();
    return new Changes(all.shard(), all.from(), all.next(), all.gap(), last);
  }
}
