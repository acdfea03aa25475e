package dev.memdi.routing;

import dev.memdi.api.Changes;
import dev.memdi.api.Key;
import dev.memdi.raft.ReplicaRefs;
import dev.memdi.raft.ShardReplica;
import dev.memdi.raft.core.log.Peer;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/**
 * The keys whose next change a {@link ShardSession} waits for, each with the first revision that
 * counts. The leader is asked, since a follower may learn of a commit a heartbeat later.
 */
final class KeyPolls {
  private static final int MESSAGE_BYTES = 32 << 10;

  private final Map<Key, Long> keys = new LinkedHashMap<>();
  private final Set<Key> unsent = new LinkedHashSet<>();
  private Optional<Peer> asked = Optional.empty();
  private @Nullable ActorRef<Changes> replyTo; // the same for all polls

  void add(Key key, long from, ActorRef<Changes> answersTo) {
    replyTo = answersTo;
    if (from < keys.getOrDefault(key, Long.MAX_VALUE)) {
      keys.put(key, from);
      unsent.add(key);
    }
  }

  void remove(Key key) {
    keys.remove(key);
    unsent.remove(key);
  }

  /** One of the keys; empty if there is none. */
  Optional<Key> any() {
    return keys.isEmpty() ? Optional.empty() : Optional.of(keys.keySet().iterator().next());
  }

  /** Marks all polls for resending, since a poll or its answer may have been lost. */
  void resend() {
    asked = Optional.empty();
  }

  /** Sends the polls that this leader does not have yet. */
  void send(Peer leader, ReplicaRefs refs) {
    if (!keys.isEmpty() && asked.filter(leader::equals).isEmpty()) {
      asked = Optional.of(leader);
      unsent.addAll(keys.keySet());
    }
    while (replyTo != null && !unsent.isEmpty()) {
      Map<Key, Long> some = new LinkedHashMap<>();
      int bytes = 0;
      for (var each = unsent.iterator(); each.hasNext() && bytes < MESSAGE_BYTES; each.remove()) {
        Key key = each.next();
        some.put(key, keys.getOrDefault(key, 1L));
        bytes += key.bytes().length() + Long.BYTES;
      }
      refs.replica(leader).tell(new ShardReplica.AwaitKeys(some, replyTo));
    }
  }
}
