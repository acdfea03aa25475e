package dev.memdi.recovery.archive;

import dev.memdi.recovery.archive.store.ArchiveStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** The parts of a base that a listing has shown. */
final class StoredBase {
  private final String keyspace;
  private final BaseId id;
  private final List<ArchiveStore.Stored> parts = new ArrayList<>();
  private int count; // 0 until its last part is seen

  StoredBase(String keyspace, BaseId id) {
    this.keyspace = keyspace;
    this.id = id;
  }

  void add(ArchiveStore.Stored part, int number, boolean last) {
    parts.add(part);
    count = last ? number + 1 : count;
  }

  BaseId id() {
    return id;
  }

  /** The parts that exist, in order. */
  List<String> names() {
    return parts.stream().map(ArchiveStore.Stored::name).toList();
  }

  long bytes() {
    return parts.stream().mapToLong(ArchiveStore.Stored::bytes).sum();
  }

  boolean isComplete() {
    return count > 0 && parts.size() == count;
  }

  /** The first part that it lacks, if it was complete once. */
  Optional<String> lostPart() {
    List<String> names = names();
    return IntStream.range(0, count)
        .mapToObj(part -> ObjectNames.part(keyspace, id, part, part == count - 1))
        .filter(name -> !isComplete() && !names.contains(name))
        .findFirst();
  }
}
