package dev.memdi.sim.invariant;

import dev.memdi.api.Burst;
import dev.memdi.api.Bytes;
import dev.memdi.api.Cause;
import dev.memdi.api.Database;
import dev.memdi.api.Key;
import dev.memdi.api.NodeId;
import dev.memdi.api.Operation;
import dev.memdi.api.Result;
import dev.memdi.api.codec.BurstDecoder;
import dev.memdi.api.codec.LoggedCommand;
import dev.memdi.store.StateMachine;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A key leaves a replica only by an eviction for which a leader has chosen that very revision of
 * it. For runs in which no client deletes a key, and no TTL ends.
 */
public final class KeysGoOnlyByEviction implements Invariant {
  /** A key at one revision. */
  public record Written(Key key, long revision) {}

  private record Before(long index, Map<Key, Long> revisions) {}

  private final Set<Written> chosen = new HashSet<>();
  private final Set<Written> evicted = new HashSet<>();
  private final Map<String, Before> before = new HashMap<>();

  public Set<Written> evicted() {
    return evicted;
  }

  @Override
  public void proposed(int shard, Burst burst) {
    if (new BurstDecoder(burst).next() instanceof LoggedCommand.Evict(var revisions)) {
      revisions.forEach((key, revision) -> chosen.add(new Written(key, revision)));
    }
  }

  @Override
  public void applying(int shard, NodeId replica, StateMachine state) {
    before.put(replica.name() + "/" + shard, new Before(state.appliedIndex(), revisions(state)));
  }

  @Override
  public void applied(int shard, String node, long index, StateMachine state) {
    Before last = before.remove(node + "/" + shard);
    if (last == null || !state.hasChanges(last.index + 1)) {
      return; // a snapshot was installed
    }
    Map<Key, Long> expected = last.revisions;
    state.visitChanges(
        last.index + 1,
        change -> {
          Key key = change.key();
          List<Cause> causes = change.causes();
          if (change.isRemoval()) {
            Written gone = new Written(key, expected.getOrDefault(key, 0L));
            Invariant.require(
                causes.equals(List.of(Cause.EVICTED)) && chosen.contains(gone),
                "shard %d: %s removes %s by %s, which no leader has chosen",
                shard,
                node,
                gone,
                causes);
            expected.remove(key);
            evicted.add(gone);
          } else {
            expected.put(key, change.revision());
          }
        });
    Set<Map.Entry<Key, Long>> present = revisions(state).entrySet();
    Invariant.require(
        expected.entrySet().equals(present),
        "shard %d: %s has lost %s silently, and gained %s",
        shard,
        node,
        expected.entrySet().stream().filter(it -> !present.contains(it)).toList(),
        present.stream().filter(it -> !expected.entrySet().contains(it)).toList());
  }

  /** A scan of all keys leaves out the hidden ones, such as a coordinator's skews of clocks. */
  private static Map<Key, Long> revisions(StateMachine state) {
    Map<Key, Long> revisions = new HashMap<>();
    for (Bytes prefix : List.of(Bytes.EMPTY, Database.prefix(Database.SCRIPTS))) {
      var all = new Operation.Names(prefix, Optional.empty(), Integer.MAX_VALUE);
      ((Result.Page) state.read(all, Long.MIN_VALUE / 2))
          .entries()
          .forEach(entry -> revisions.put(entry.key(), entry.revision().index()));
    }
    return revisions;
  }
}
