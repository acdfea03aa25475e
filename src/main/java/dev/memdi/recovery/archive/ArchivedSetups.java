package dev.memdi.recovery.archive;

import dev.memdi.api.Bytes;
import dev.memdi.recovery.archive.store.ArchiveStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.NavigableMap;
import java.util.TreeMap;

/** The settings, quotas and users of an archive's cluster. Each change adds an object. */
public record ArchivedSetups(ArchiveStore store) {
  public void add(long millis, String text) throws IOException {
    Bytes object = ArchiveObject.encode(ArchiveObject.Kind.SETUP, Bytes.utf8(text), List.of());
    store.create(String.format(Locale.ROOT, "%s%014d", ObjectNames.SETUPS, millis), object);
  }

  /** The text that held at a time, or else the first one; empty if the archive has none. */
  public String at(long millis) throws IOException {
    NavigableMap<Long, String> all = list();
    var found = all.floorKey(millis) == null ? all.firstEntry() : all.floorEntry(millis);
    if (found == null) {
      return "";
    }
    try (var object = ArchiveObject.open(store, found.getValue(), ArchiveObject.Kind.SETUP)) {
      return object.head().utf8();
    }
  }

  /** What is wrong with each damaged one. */
  public List<String> faults() throws IOException {
    List<String> faults = new ArrayList<>();
    for (long millis : list().keySet()) {
      try {
        var _ = at(millis);
      } catch (DamagedObjectException e) {
        faults.add(String.valueOf(e.getMessage()));
      }
    }
    return faults;
  }

  /** The time of the last one; 0 if there is none. */
  public long lastMillis() throws IOException {
    NavigableMap<Long, String> all = list();
    return all.isEmpty() ? 0 : all.lastKey();
  }

  /** The objects that no time from that one on needs. */
  public List<String> expired(long millis) throws IOException {
    NavigableMap<Long, String> all = list();
    Long kept = all.floorKey(millis);
    return kept == null ? List.of() : List.copyOf(all.headMap(kept).values());
  }

  private NavigableMap<Long, String> list() throws IOException {
    NavigableMap<Long, String> all = new TreeMap<>();
    for (ArchiveStore.Stored object : store.list(ObjectNames.SETUPS)) {
      String millis = object.name().substring(ObjectNames.SETUPS.length());
      if (millis.matches("\\d{14}")) {
        all.put(Long.valueOf(millis), object.name());
      }
    }
    return all;
  }
}
