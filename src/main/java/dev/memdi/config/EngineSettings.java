package dev.memdi.config;

import dev.memdi.api.EngineNames;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The settings of storage engines.
 *
 * @param memoryBytes the memory for the caches and buffers of each engine
 * @param diskReserve the part of the disk that writes must leave free
 * @param ofKeyspaces the engine of each keyspace in {@code memdi.keyspaces}, unless it is memory
 */
public record EngineSettings(
    long memoryBytes, SizeOrShare diskReserve, SortedMap<String, String> ofKeyspaces) {

  public EngineSettings {
    ofKeyspaces = Collections.unmodifiableSortedMap(new TreeMap<>(ofKeyspaces));
  }

  /** The engine of a keyspace in {@code memdi.keyspaces}; memory for any other name. */
  public String of(String keyspace) {
    return ofKeyspaces.getOrDefault(keyspace, EngineNames.MEMORY);
  }

  static EngineSettings read(ConfigReader reader, KeyspaceEntries.All keyspaces) {
    return new EngineSettings(
        reader.bytes("memdi.engine.memory", SettingRange.atLeast(8L << 20, "8MiB")),
        reader.bytesOrShare("memdi.engine.disk-reserve", "the disk"),
        keyspaces.engines());
  }

  void check(Problems problems, NodeSettings node) {
    NodeSettings.Storage storage = node.storage();
    problems.expect( // the embedded plugins report a missing directory too
        ofKeyspaces.isEmpty()
            || !node.holdsData()
            || storage.isEmbedded()
            || !storage.data().isBlank(),
        "memdi.node.data",
        "must be the directory for the files of the storage engine, also with another journal");
  }
}
