package dev.memdi.edge.resp.cluster;

import dev.memdi.api.Bytes;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * Turns changes in the list of replicas into Sentinel's events {@code +slave}, {@code +sdown} and
 * {@code -sdown}. Lettuce, node-redis and rueidis read that list again only after an event.
 * Thread-safe.
 */
public final class ReplicaEvents {
  private final List<String> names;
  private final BiConsumer<Bytes, Bytes> subscribers;
  private Optional<RedisNode> master = Optional.empty();
  private Map<RedisAddress, Sentinels.Other> announced = Map.of();

  /** {@code subscribers} takes a channel and a message, once for each name of the master. */
  public ReplicaEvents(List<String> names, BiConsumer<Bytes, Bytes> subscribers) {
    this.names = List.copyOf(names);
    this.subscribers = subscribers;
  }

  /** Announces what has changed since the last call. As in Redis, a new master has new replicas. */
  public synchronized void update(RedisNode primary, List<Sentinels.Other> replicas) {
    boolean switched = master.filter(primary::equals).isEmpty();
    Map<RedisAddress, Sentinels.Other> now = new LinkedHashMap<>();
    for (Sentinels.Other replica : replicas) {
      now.put(replica.address(), replica);
      Sentinels.Other before = switched ? null : announced.get(replica.address());
      if (before == null) {
        announce("+slave", replica, primary);
      }
      if (replica.isUp() != (before == null || before.isUp())) {
        announce(replica.isUp() ? "-sdown" : "+sdown", replica, primary);
      }
    }
    for (Sentinels.Other before : announced.values()) {
      boolean promoted = before.name().equals(primary.name());
      if (before.isUp() && !promoted && !now.containsKey(before.address())) {
        announce("+sdown", before, primary); // its node has left the cluster
      }
    }
    master = Optional.of(primary);
    announced = now;
  }

  private void announce(String event, Sentinels.Other replica, RedisNode primary) {
    RedisAddress address = replica.address();
    for (String name : names) {
      String message =
          "slave %s %s @ %s %s"
              .formatted(address, address.inEvent(), name, primary.address().inEvent());
      subscribers.accept(Bytes.utf8(event), Bytes.utf8(message));
    }
  }
}
