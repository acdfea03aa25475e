package dev.memdi.client.protocol;

import dev.memdi.api.Bytes;
import dev.memdi.api.Cause;
import dev.memdi.api.Changes;
import dev.memdi.api.Key;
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
 */
public record ChangesQuestion(int shard, int number, Bytes prefix, long from, boolean isOfKey) {
  public static final int UNKNOWN = -1;

  /** The poll of a watch. */
  public ChangesQuestion(int shard, int number, Bytes prefix, long from) {
    this(shard, number, prefix, from, false);
  }

  /** The poll of a blocking command. */
  public static ChangesQuestion ofKey(int shard, Key key, long from) {
    return new ChangesQuestion(shard, UNKNOWN, key.bytes(), from, true);
  }

  /**
   * The part of the changes that the client gets. A blocking command gets only the revision of its
   * key's last change. The attempts of other consumers don't count, or they would wake each other.
   */
  public Changes answer(Changes all, boolean knowsEvictions) {
    if (!isOfKey) {
      return all.ofValues(knowsEvictions);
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
