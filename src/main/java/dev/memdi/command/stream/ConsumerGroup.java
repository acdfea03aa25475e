package dev.memdi.command.stream;

import dev.memdi.api.Bytes;
import dev.memdi.api.Cause;
import dev.memdi.api.Element;
import dev.memdi.command.Arguments;
import dev.memdi.command.CollectionView.Part;
import dev.memdi.command.CommandException;
import dev.memdi.command.Keys;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A consumer group of a stream. Groups and consumers have numbers, so that a pending entry is small
 * whatever their names are. The layout is a stored format, written with a {@link StreamEncoder}:
 *
 * <ul>
 *   <li>Part 2, by the group's name: its number, the last delivered ID, the read entries plus 1,
 *       and the numbers of pending entries, of consumers and of consumers ever created. A 1 follows
 *       if it may have a {@link DeliveryIndex}, so that other groups need not look for one.
 *   <li>Part 3, by group and a consumer's name: the consumer's number.
 *   <li>Part 4, by group and consumer: the number of its pending entries, the seen time, the active
 *       time plus 1, and its name.
 *   <li>Part 5, by group and ID: a pending entry's consumer, delivery time and delivery count.
 *   <li>Part 6, by group, consumer and ID: nothing. It is the index of a consumer's pending
 *       entries.
 * </ul>
 */
final class ConsumerGroup {
  /** The active time of a consumer that has never got an entry. */
  static final long NEVER = -1;

  static final int GROUPS = 2;
  private static final int CONSUMER_NAMES = 3;
  static final int CONSUMERS = 4;
  static final int PENDING = 5;
  static final int OWNED = 6;

  /** A consumer. Its group stores changes of the fields in {@link #changed}. */
  static final class Consumer {
    final long number;
    final Bytes name;
    long pending;
    long seenAt;
    long activeAt = NEVER;

    private Consumer(long number, Bytes name) {
      this.number = number;
      this.name = name;
    }

    Consumer(long number, StreamDecoder stored) {
      this.number = number;
      this.pending = stored.number();
      this.seenAt = stored.number();
      this.activeAt = stored.number() - 1;
      this.name = stored.rest();
    }
  }

  /** An entry that was delivered to the consumer with that number, and not acknowledged. */
  record Pending(EntryId id, long owner, long deliveredAt, long deliveries) {
    /** Not negative, although the clocks of nodes differ. */
    long idle(long now) {
      return Math.max(0, now - deliveredAt);
    }
  }

  private final StreamView stream;
  private final StreamHeader header;
  private final Bytes name;
  private final long number;
  private final Map<Long, Consumer> loaded = new LinkedHashMap<>();
  private final DeliveryIndex index = new DeliveryIndex(this);
  private EntryId lastDelivered = EntryId.MIN;
  private long read;
  private long pending;
  private long consumers;
  private long consumersCreated;
  private boolean isDirty;

  private ConsumerGroup(StreamView stream, Bytes name, long number) {
    this.stream = stream;
    this.header = stream.header;
    this.name = name;
    this.number = number;
  }

  /** The stream must have no group of that name. */
  static ConsumerGroup create(StreamView stream, Bytes name) {
    ConsumerGroup group = new ConsumerGroup(stream, name, stream.groupCreated());
    group.isDirty = true;
    return group;
  }

  static @Nullable ConsumerGroup find(StreamView stream, Bytes name) {
    Bytes stored = stream.part(GROUPS).get(name);
    return stored == null ? null : decode(stream, new Element(name, stored));
  }

  /** The group of a command whose first arguments are the key and the group. */
  static ConsumerGroup of(Arguments in, Keys keys) {
    ConsumerGroup group = find(new StreamView(keys, in.key(1)), in.argument(2));
    if (group == null) {
      throw new CommandException(
          "NOGROUP No such key '%s' or consumer group '%s'"
              .formatted(in.argument(1), in.argument(2)));
    }
    return group;
  }

  /** The group of a subcommand whose first arguments are the stream's key and the group. */
  static ConsumerGroup ofSubcommand(Arguments in, StreamView stream) {
    ConsumerGroup group = find(stream, in.argument(3));
    if (group == null) {
      throw new CommandException(
          "NOGROUP No such consumer group '%s' for key name '%s'"
              .formatted(in.argument(3), in.argument(2)));
    }
    return group;
  }

  /** In the order of their names. */
  static List<ConsumerGroup> all(StreamView stream) {
    return stream.elements(GROUPS, null, null).stream().map(it -> decode(stream, it)).toList();
  }

  /** Visits the elements of each group, with the numbers of their parts. Consumers come by name. */
  static void visitAll(StreamView stream, BiConsumer<Integer, Element> visitor) {
    for (Element stored : stream.elements(GROUPS, null, null)) {
      visitor.accept(GROUPS, stored);
      decode(stream, stored).visit(visitor);
    }
  }

  private void visit(BiConsumer<Integer, Element> visitor) {
    stream.elements(PENDING, prefix().done(), end()).forEach(it -> visitor.accept(PENDING, it));
    List<Long> numbers = consumerNumbers();
    numbers.forEach(it -> visitor.accept(CONSUMERS, stored(it)));
    for (long each : numbers) {
      List<Element> owned = stream.elements(OWNED, prefix(each).done(), prefix(each + 1).done());
      owned.forEach(it -> visitor.accept(OWNED, it));
    }
  }

  private static ConsumerGroup decode(StreamView stream, Element stored) {
    StreamDecoder in = new StreamDecoder(stored.value());
    ConsumerGroup group = new ConsumerGroup(stream, stored.name(), in.number());
    group.lastDelivered = in.id();
    group.read = in.number() - 1;
    group.pending = in.number();
    group.consumers = in.number();
    group.consumersCreated = in.number();
    if (in.hasMore()) {
      group.index.load();
    }
    return group;
  }

  void changed(Cause cause) {
    store();
    stream.changed(cause);
  }

  /** Stores the group and the consumers that this command has used. */
  void store() {
    if (isDirty) {
      StreamEncoder out = prefix().id(lastDelivered).number(read + 1).number(pending);
      out.number(consumers).number(consumersCreated);
      stream.part(GROUPS).put(name, (index.exists() ? out.number(1) : out).done());
      isDirty = false;
    }
    for (Consumer each : loaded.values()) {
      StreamEncoder out =
          new StreamEncoder().number(each.pending).number(each.seenAt).number(each.activeAt + 1);
      stream.part(CONSUMERS).put(prefix(each.number).done(), out.rest(each.name).done());
    }
  }

  /** Removes a group of any size. */
  void destroy() {
    for (int part = CONSUMER_NAMES; part <= OWNED; part++) {
      stream.part(part).removeRange(prefix().done(), end());
    }
    index.drop();
    stream.part(GROUPS).remove(name);
    stream.groupDestroyed();
    stream.changed(Cause.XGROUP_DESTROY);
  }

  StreamView stream() {
    return stream;
  }

  /** Returns the index after at most {@code max} entries were added to it. */
  DeliveryIndex extendedIndex(long max) {
    isDirty |= max > 0 && !index.exists();
    index.extend(max);
    return index;
  }

  Bytes name() {
    return name;
  }

  EntryId lastDelivered() {
    return lastDelivered;
  }

  /** The position of the last delivered entry among all that were ever added, or unknown. */
  long read() {
    return read;
  }

  long pendingCount() {
    return pending;
  }

  long consumerCount() {
    return consumers;
  }

  void moveTo(EntryId id, long entriesRead) {
    lastDelivered = id;
    read = entriesRead;
    isDirty = true;
  }

  /** The group delivers its next entry. */
  void advanceTo(EntryId id) {
    moveTo(id, canCountOn() ? read + 1 : header.addedUpTo(id));
  }

  /** The number of entries that the group has yet to deliver; null if the counters do not tell. */
  @Nullable Long lag() {
    if (header.length == 0
        || (header.first.isAfter(lastDelivered) && !header.hasGapFrom(header.first))) {
      return header.length;
    }
    long position =
        read != StreamHeader.UNKNOWN && !header.hasGapFrom(lastDelivered)
            ? read
            : header.addedUpTo(lastDelivered);
    return position == StreamHeader.UNKNOWN ? null : header.added - position;
  }

  private boolean canCountOn() {
    return read != StreamHeader.UNKNOWN
        && !header.first.isAfter(lastDelivered)
        && !header.hasGapFrom(lastDelivered);
  }

  @Nullable Consumer consumer(Bytes consumerName) {
    Bytes found = stream.part(CONSUMER_NAMES).get(prefix().rest(consumerName).done());
    return found == null ? null : consumer(new StreamDecoder(found).number());
  }

  Consumer consumer(long consumerNumber) {
    return loaded.computeIfAbsent(
        consumerNumber, it -> new Consumer(it, new StreamDecoder(stored(it).value())));
  }

  private Element stored(long consumerNumber) {
    Bytes at = prefix(consumerNumber).done();
    return new Element(at, Objects.requireNonNull(stream.part(CONSUMERS).get(at)));
  }

  /** In the order of their names. */
  List<Consumer> consumers() {
    return consumerNumbers().stream().map(this::consumer).toList();
  }

  /** The consumers that have pending entries, in the order of their names. It reads no others. */
  List<Consumer> owners() {
    List<Consumer> owners = new ArrayList<>();
    Element found = stream.part(OWNED).first(prefix().done(), end(), false);
    while (found != null) {
      long owner = new StreamDecoder(found.name(), prefix().done().length()).number();
      owners.add(consumer(owner));
      found = stream.part(OWNED).first(prefix(owner + 1).done(), end(), false);
    }
    owners.sort(Comparator.comparing(owner -> owner.name));
    return owners;
  }

  private List<Long> consumerNumbers() {
    return stream.elements(CONSUMER_NAMES, prefix().done(), end()).stream()
        .map(it -> new StreamDecoder(it.value()).number())
        .toList();
  }

  /** Notes that a consumer was seen. A new one is created, with its event. */
  Consumer seen(Bytes consumerName, long now) {
    long before = consumers;
    Consumer consumer = obtain(consumerName);
    consumer.seenAt = now;
    if (consumers > before) {
      changed(Cause.XGROUP_CREATECONSUMER);
    }
    return consumer;
  }

  /** Finds or creates a consumer. */
  Consumer obtain(Bytes consumerName) {
    Consumer known = consumer(consumerName);
    if (known != null) {
      return known;
    }
    Consumer created = new Consumer(consumersCreated++, consumerName);
    loaded.put(created.number, created);
    stream
        .part(CONSUMER_NAMES)
        .put(prefix().rest(consumerName).done(), new StreamEncoder().number(created.number).done());
    consumers++;
    isDirty = true;
    return created;
  }

  /**
   * Removes a consumer with its pending entries. If they must be removed one by one and are more
   * than {@code max}, it only removes the oldest of them, and returns false.
   */
  boolean remove(Consumer consumer, int max) {
    Bytes from = prefix(consumer.number).done();
    Bytes to = prefix(consumer.number + 1).done();
    if (consumer.pending == pending) {
      stream.part(PENDING).removeRange(prefix().done(), end());
      index.drop();
    } else {
      List<EntryId> ids = owned(consumer, EntryId.MIN, max);
      for (EntryId id : ids) {
        var _ = removePending(id);
      }
      if (ids.size() < consumer.pending) {
        to = Part.after(prefix(consumer.number).id(ids.getLast()).done());
      }
    }
    count(consumer, -stream.part(OWNED).removeRange(from, to));
    if (consumer.pending > 0) {
      return false;
    }
    stream.part(CONSUMER_NAMES).remove(prefix().rest(consumer.name).done());
    stream.part(CONSUMERS).remove(from);
    loaded.remove(consumer.number);
    consumers--;
    return true;
  }

  @Nullable Pending pending(EntryId id) {
    return decodePending(id, stream.part(PENDING).get(prefix().id(id).done()));
  }

  /** The oldest pending entry from an ID on, or the newest if {@code backward}. */
  @Nullable Pending firstPending(EntryId start, boolean backward) {
    Element found = stream.part(PENDING).first(prefix().id(start).done(), end(), backward);
    return found == null ? null : decodePending(found);
  }

  /** Visits the pending entries of an interval: those of one consumer, or all if it is null. */
  void scanPending(
      @Nullable Consumer consumer, EntryId start, EntryId end, Predicate<Pending> visitor) {
    if (consumer == null) {
      Bytes to = Part.after(prefix().id(end).done());
      stream
          .part(PENDING)
          .scan(prefix().id(start).done(), to, false, at -> visitor.test(decodePending(at)));
    } else {
      scanOwned(consumer, start, end, id -> visitor.test(Objects.requireNonNull(pending(id))));
    }
  }

  /** The IDs of at most {@code max} pending entries of a consumer; that number is positive. */
  List<EntryId> owned(Consumer consumer, EntryId start, long max) {
    List<EntryId> ids = new ArrayList<>();
    scanOwned(consumer, start, EntryId.MAX, id -> ids.add(id) && ids.size() < max);
    return ids;
  }

  private void scanOwned(
      Consumer consumer, EntryId start, EntryId end, Predicate<EntryId> visitor) {
    Bytes prefix = prefix(consumer.number).done();
    stream
        .part(OWNED)
        .scan(
            prefix.concat(start.packed()),
            Part.after(prefix.concat(end.packed())),
            false,
            at -> visitor.test(new StreamDecoder(at.name(), prefix.length()).id()));
  }

  /** Makes an entry pending for a consumer. If another one has it, that one loses it. */
  void assign(EntryId id, Consumer consumer, long deliveredAt, long deliveries) {
    Bytes value =
        new StreamEncoder().number(consumer.number).number(deliveredAt).number(deliveries).done();
    Pending before = decodePending(id, stream.part(PENDING).put(prefix().id(id).done(), value));
    index.replace(before, new Pending(id, consumer.number, deliveredAt, deliveries));
    if (before != null) {
      if (before.owner == consumer.number) {
        return;
      }
      disown(before);
    }
    stream.part(OWNED).put(prefix(consumer.number).id(id).done(), Bytes.EMPTY);
    count(consumer, 1);
  }

  /** Returns whether the entry was pending. */
  boolean acknowledge(EntryId id) {
    Pending before = removePending(id);
    if (before != null) {
      disown(before);
    }
    return before != null;
  }

  private @Nullable Pending removePending(EntryId id) {
    Pending before = decodePending(id, stream.part(PENDING).remove(prefix().id(id).done()));
    index.replace(before, null);
    return before;
  }

  private void disown(Pending entry) {
    stream.part(OWNED).remove(prefix(entry.owner).id(entry.id).done());
    count(consumer(entry.owner), -1);
  }

  private void count(Consumer consumer, long more) {
    consumer.pending += more;
    pending += more;
    isDirty = true;
  }

  static Pending decodePending(Element stored) {
    StreamDecoder name = new StreamDecoder(stored.name());
    var _ = name.number();
    return Objects.requireNonNull(decodePending(name.id(), stored.value()));
  }

  private static @Nullable Pending decodePending(EntryId id, @Nullable Bytes stored) {
    if (stored == null) {
      return null;
    }
    StreamDecoder in = new StreamDecoder(stored);
    return new Pending(id, in.number(), in.number(), in.number());
  }

  StreamEncoder prefix() {
    return new StreamEncoder().number(number);
  }

  private StreamEncoder prefix(long consumerNumber) {
    return prefix().number(consumerNumber);
  }

  /** The first name after those of this group. */
  Bytes end() {
    return new StreamEncoder().number(number + 1).done();
  }
}
