package dev.memdi.command.stream;

import dev.memdi.api.Bytes;
import dev.memdi.api.feature.Feature;
import dev.memdi.command.CollectionView;
import dev.memdi.command.CollectionView.Part;
import dev.memdi.command.stream.ConsumerGroup.Pending;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The pending entries of a group in the order of their delivery. Only {@code XREADGROUP … CLAIM}
 * builds it. Once it exists, commands of every feature level maintain it. It is part 7 of the
 * stream, which backups leave out:
 *
 * <ul>
 *   <li>By group: the ID from which pending entries may be missing, or nothing if none is.
 *   <li>By group, delivery time and ID: nothing.
 * </ul>
 */
final class DeliveryIndex {
  private final ConsumerGroup group;
  private @Nullable Bytes missingFrom; // null if the group has no index

  DeliveryIndex(ConsumerGroup group) {
    this.group = group;
  }

  /** A lower last ID lets removed entries return, which {@link #scan} has taken out of indexes. */
  static void beforeLastIdBecomes(EntryId id, StreamView stream, int level) {
    if (stream.header.last.isAfter(id) && Feature.DELIVERY_INDEX.isIn(level)) {
      stream.part(CollectionView.STREAM_INDEX).removeRange(null, null);
    }
  }

  void load() {
    missingFrom = part().get(group.prefix().done());
  }

  boolean exists() {
    return missingFrom != null;
  }

  boolean isComplete() {
    return missingFrom != null && missingFrom.length() == 0;
  }

  /** Adds at most {@code max} missing entries, so that a large group takes several commands. */
  void extend(long max) {
    if (isComplete() || max == 0) {
      return;
    }
    EntryId start = missingFrom == null ? EntryId.MIN : new StreamDecoder(missingFrom).id();
    List<Pending> next = new ArrayList<>();
    group.scanPending(null, start, EntryId.MAX, it -> next.add(it) && next.size() <= max);
    missingFrom = next.size() > max ? next.removeLast().id().packed() : Bytes.EMPTY;
    part().put(group.prefix().done(), missingFrom);
    next.forEach(it -> replace(null, it));
  }

  /** Follows the change of a pending entry. Null means that it is not pending. */
  void replace(@Nullable Pending before, @Nullable Pending after) {
    if (exists() && before != null) {
      part().remove(name(before));
    }
    if (exists() && after != null) {
      part().put(name(after), Bytes.EMPTY);
    }
  }

  void drop() {
    if (exists()) {
      part().removeRange(group.prefix().done(), group.end());
      missingFrom = null;
    }
  }

  /**
   * Visits the entries that the stream still has, the longest idle first. Nobody can claim the
   * others, so up to {@code maxRemovals} of them leave the index, and cost later scans nothing.
   */
  void scan(long maxRemovals, Predicate<Pending> visitor) {
    Bytes prefix = group.prefix().done();
    List<Bytes> deleted = new ArrayList<>();
    part()
        .scan(
            Part.after(prefix),
            group.end(),
            false,
            at -> {
              StreamDecoder name = new StreamDecoder(at.name(), prefix.length());
              var _ = name.number();
              EntryId id = name.id();
              if (group.stream().get(id) != null) {
                return visitor.test(Objects.requireNonNull(group.pending(id)));
              }
              boolean mayReturn = id.isAfter(group.stream().header.last); // after XSETID
              return mayReturn || deleted.size() >= maxRemovals || deleted.add(at.name());
            });
    deleted.forEach(part()::remove);
  }

  private Bytes name(Pending entry) {
    return group.prefix().number(Math.max(0, entry.deliveredAt())).id(entry.id()).done();
  }

  private Part part() {
    return group.stream().part(CollectionView.STREAM_INDEX);
  }
}
