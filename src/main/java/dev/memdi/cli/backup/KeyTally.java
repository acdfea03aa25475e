package dev.memdi.cli.backup;

import dev.memdi.api.Element;
import dev.memdi.api.Footprint;
import dev.memdi.api.Result;
import dev.memdi.api.codec.CollectionPart;
import java.util.List;

/** Counts keys of a backup, and the space that they will take at least. Not thread-safe. */
final class KeyTally {
  long keys;
  long expired;
  long bytes; // as a quota counts them
  long heap;

  /**
   * @param age of the entry's TTL, in milliseconds
   */
  void add(Result.Entry entry, boolean isCollection, long age) {
    CollectionPart part = isCollection ? CollectionPart.of(entry.value()) : null;
    boolean begins = part == null || part.first();
    keys += begins ? 1 : 0;
    if (entry.ttl().filter(ttl -> ttl.toMillis() <= age).isPresent()) {
      expired += begins ? 1 : 0;
      return;
    }
    int name = entry.key().bytes().length();
    int value = part == null ? entry.value().length() : Footprint.COLLECTION;
    if (begins) {
      bytes += name + (part == null ? value : 0L);
      heap += Footprint.of(name, value, entry.ttl().isPresent());
    }
    for (Element element : part == null ? List.<Element>of() : part.elements()) {
      long size = element.name().length() + (long) element.value().length();
      bytes += size;
      heap += size + Integer.BYTES;
    }
  }
}
