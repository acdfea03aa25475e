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
        reader.bytes("memdi.store.history-bytes", SettingRange.NOT_NEGATIVE),
        reader.integer("memdi.store.loop-work", SettingRange.COUNT),
        keyspaces.evictions(),
        keyspaces.redelivering());
  }
}
