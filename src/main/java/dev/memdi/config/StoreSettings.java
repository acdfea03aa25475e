package dev.memdi.config;

import dev.memdi.api.EvictionPolicy;
import java.util.Map;
import java.util.Set;

/**
 * The settings in {@code memdi.store}. {@code historyBytes} limits the changes that each shard
 * keeps for watches. {@code loopWork} is what a shard does at once on an event loop. {@code
 * evictions} has the policies of the keyspaces that evict, by name. {@code redelivering} has the
 * names of those with {@code redeliver}.
 */
public record StoreSettings(
    long historyBytes,
    long loopWork,
    Map<String, EvictionPolicy> evictions,
    Set<String> redelivering) {

  static StoreSettings read(ConfigReader reader, KeyspaceEntries.All keyspaces) {
    return new StoreSettings(
        reader.bytes("memdi.store.history-bytes"),
        reader.integer("memdi.store.loop-work"),
        keyspaces.evictions(),
        keyspaces.redelivering());
  }

  void check(Problems problems) {
    problems.expect(
        historyBytes >= 0, "memdi.store.history-bytes", historyBytes, "must not be negative");
    problems.expect(loopWork >= 1, "memdi.store.loop-work", loopWork, "must be at least 1");
  }
}
