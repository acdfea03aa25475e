package dev.memdi.command.stream;

import dev.memdi.api.Bytes;
import dev.memdi.api.Cause;
import dev.memdi.api.Element;
import dev.memdi.api.Key;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.feature.Feature;
import dev.memdi.command.Arguments;
import dev.memdi.command.CommandException;
import dev.memdi.command.DataCommand;
import dev.memdi.command.KeySpec;
import dev.memdi.command.Keys;
import dev.memdi.command.Numbers;
import dev.memdi.command.WaitRule;
import dev.memdi.command.stream.ConsumerGroup.Consumer;
import dev.memdi.command.stream.ConsumerGroup.Pending;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** One run of {@code XREAD} or {@code XREADGROUP}. */
final class StreamRead {
  private static final long NO_BLOCK = -1;
  private static final long NO_CLAIM = -1;
  private static final int BYTES_PER_CLAIM = 96;

  /** One command adds at most so many entries to an index. Replay depends on both numbers. */
  private static final int MAX_INDEXED = 20_000;

  /** About twice the memory that adding an entry takes, so that the delivery has the rest. */
  private static final int BYTES_PER_INDEXED = 1024;

  private static final Comparator<Pending> BY_DELIVERY =
      Comparator.comparingLong(Pending::deliveredAt)
          .thenComparing(Pending::id, (a, b) -> a.isAfter(b) ? 1 : b.isAfter(a) ? -1 : 0);

  private final Arguments in;
  private final Keys keys;
  private final boolean isOfGroup;
  private final List<ReplyValue> found = new ArrayList<>(); // keys and their entries in turn
  private long count = Long.MAX_VALUE;
  private long timeout = NO_BLOCK;
  private long minIdle = NO_CLAIM;
  private long untilIdle = Long.MAX_VALUE; // milliseconds until an entry can be claimed
  private boolean needsAck = true;
  private int groupAt; // the consumer follows the group
  private int keysAt;
  private int streams;

  private StreamRead(Arguments in, Keys keys, boolean isOfGroup) {
    this.in = in;
    this.keys = keys;
    this.isOfGroup = isOfGroup;
    readOptions();
  }

  static List<DataCommand> rows() {
    return List.of(
        DataCommand.read(
                "xread",
                -4,
                (in, keys) -> new StreamRead(in, keys, false).read(),
                "Returns the entries of streams after given IDs; COUNT, BLOCK")
            .keys(KeySpec.movable(arguments -> findKeys(arguments, KeySpec.Access.READ)))
            .blocking(new StreamWait(false)),
        DataCommand.update(
                "xreadgroup",
                -7,
                (in, keys) -> new StreamRead(in, keys, true).readInGroup(),
                "Delivers new or pending entries to a consumer of a group; COUNT, BLOCK, CLAIM, NOACK")
            .keys(KeySpec.movable(arguments -> findKeys(arguments, KeySpec.Access.READ_WRITE)))
            .blocking(new StreamWait(true)));
  }

  private record StreamWait(boolean isOfGroup) implements WaitRule {

    @Override
    public Object kind(List<Bytes> arguments) {
      // without a group, each reader has its own position
      return isOfGroup
          ? List.of(argumentsAfter("group", arguments), argumentsAfter("claim", arguments))
          : ALONE.kind(arguments);
    }

    @Override
    public long retryMillis(List<Bytes> arguments) {
      return argumentsAfter("claim", isOfGroup ? arguments : List.of()).stream()
          .flatMap(idle -> Numbers.integer(idle).stream())
          .mapToLong(StreamRead::pause)
          .min()
          .orElse(0);
    }

    @Override
    public boolean mayWait(List<Bytes> arguments) {
      return !argumentsAfter("block", arguments).isEmpty();
    }

    @Override
    public boolean needsKey() {
      return isOfGroup;
    }

    private static List<Bytes> argumentsAfter(String option, List<Bytes> arguments) {
      List<Bytes> found = new ArrayList<>();
      for (int at = 2; at < arguments.size(); at++) {
        if (Arguments.is(arguments.get(at - 1), option)) {
          found.add(arguments.get(at));
        }
      }
      return found;
    }
  }

  /** The longest pause of a blocked claim. A delivery or an {@code XCLAIM … IDLE} wakes nobody. */
  private static long pause(long minIdle) {
    return Math.clamp(minIdle, 100, 1000);
  }

  private boolean mayIndex() {
    return Feature.DELIVERY_INDEX.isIn(in.context().level());
  }

  /** Steps over the options with their arguments, since a name may be {@code streams} too. */
  private static List<KeySpec.Use> findKeys(List<Bytes> arguments, KeySpec.Access access) {
    for (int at = 1; at < arguments.size(); at++) {
      switch (Arguments.latin1(arguments.get(at)).toUpperCase(Locale.ROOT)) {
        case "COUNT", "BLOCK" -> at++;
        case "GROUP" -> at += 2;
        case "STREAMS" -> {
          int rest = arguments.size() - at - 1;
          return rest % 2 == 0 ? KeySpec.uses(at + 1, at + rest / 2, 1, access) : List.of();
        }
        default -> {}
      }
    }
    return List.of();
  }

  private void readOptions() {
    for (int at = 1; keysAt == 0; ) {
      switch (in.option(at++)) {
        case "COUNT" -> {
          long given = in.integer(at++);
          count = given > 0 ? given : Long.MAX_VALUE;
        }
        case "BLOCK" -> timeout = in.timeoutInMillis(at++);
        case "GROUP" -> {
          var _ = in.argument(at + 1);
          checkIsOfGroup("GROUP");
          groupAt = at;
          at += 2;
        }
        case "CLAIM" -> minIdle = minIdle(at++);
        case "NOACK" -> {
          checkIsOfGroup("NOACK");
          needsAck = false;
        }
        case "STREAMS" -> {
          var _ = in.argument(at);
          keysAt = at;
        }
        default -> throw CommandException.syntax();
      }
    }
    streams = (in.size() - keysAt) / 2;
    if ((in.size() - keysAt) % 2 != 0) {
      throw new CommandException(
          "ERR Unbalanced '%s' list of streams: for each stream key an ID or '%s' must be specified."
              .formatted(in.command(), isOfGroup ? ">" : "$"));
    }
  }

  private long minIdle(int at) {
    if (isOfGroup && !in.hasNewOptions()) {
      throw CommandException.syntax();
    }
    checkIsOfGroup("CLAIM");
    String error = "ERR min-idle-time is not an integer or out of range";
    long millis = in.integer(at, Long.MIN_VALUE, Long.MAX_VALUE, error);
    if (millis < 0) {
      throw new CommandException("ERR min-idle-time must be a positive integer");
    }
    return millis;
  }

  private void checkIsOfGroup(String option) {
    if (!isOfGroup) {
      throw new CommandException(
          "ERR The %s option is only supported by XREADGROUP. You called XREAD instead."
              .formatted(option));
    }
  }

  private ReplyValue read() {
    List<Bytes> retry = new ArrayList<>(in.all());
    for (int at = keysAt; at < keysAt + streams; at++) {
      StreamView stream = new StreamView(keys, in.key(at));
      Bytes argument = in.argument(at + streams);
      if (EntryId.is(argument, '>')) {
        throw new CommandException(
            "ERR The > ID can be specified only when calling XREADGROUP using the GROUP <group> <consumer> option.");
      }
      if (EntryId.is(argument, '$')) {
        retry.set(at + streams, stream.header.last.word());
        continue;
      }
      EntryBatch batch = new EntryBatch(keys, count, streams);
      if (EntryId.is(argument, '+')) {
        // The entry with the stream's last ID may have been deleted.
        stream.range(EntryId.MIN, EntryId.MAX, true, 1).forEach(batch::add);
      } else {
        var _ = collect(stream, EntryId.of(argument), batch);
      }
      if (!batch.isEmpty()) {
        answer(at, batch);
      }
    }
    return reply(retry);
  }

  /** An error at a later stream undoes the deliveries of earlier ones. */
  private ReplyValue readInGroup() {
    if (groupAt == 0) {
      throw new CommandException("ERR Missing GROUP option for XREADGROUP");
    }
    Map<Key, ConsumerGroup> groups = new LinkedHashMap<>(); // a key may be named twice
    for (int at = keysAt; at < keysAt + streams; at++) {
      int keyAt = at;
      ConsumerGroup group = groups.computeIfAbsent(in.key(at), _ -> group(keyAt));
      EntryId after = historyStart(in.argument(at + streams));
      Consumer consumer = group.seen(in.argument(groupAt + 1), in.epochMillis());
      EntryBatch batch = new EntryBatch(keys, count, streams);
      if (after == null) {
        claimIdle(group, consumer, batch);
        deliverNew(group, consumer, batch);
      } else if (!after.equals(EntryId.MAX)) {
        deliverAgain(group, consumer, after.next(), batch);
      }
      group.changed(Cause.XGROUP_PROGRESS);
      if (after != null || !batch.isEmpty()) {
        answer(at, batch);
      }
    }
    return reply(in.all());
  }

  private ConsumerGroup group(int keyAt) {
    ConsumerGroup group =
        ConsumerGroup.find(new StreamView(keys, in.key(keyAt)), in.argument(groupAt));
    if (group == null) {
      throw new CommandException(
          "NOGROUP No such key '%s' or consumer group '%s' in XREADGROUP with GROUP option"
              .formatted(in.argument(keyAt), in.argument(groupAt)));
    }
    return group;
  }

  /** The ID after which pending entries are wanted; null if new entries are. */
  private static @Nullable EntryId historyStart(Bytes argument) {
    if (EntryId.is(argument, '$') || EntryId.is(argument, '+')) {
      throw new CommandException(
          ("ERR The %1$s ID is meaningless in the context of XREADGROUP: you want to read the"
                  + " history of this consumer by specifying a proper ID, or use the > ID to get"
                  + " new messages. The %1$s ID would just return an empty result set.")
              .formatted(argument.utf8()));
    }
    return EntryId.is(argument, '>') ? null : EntryId.of(argument);
  }

  /** Takes the entries that have been idle longest. Deleted ones stay pending, as in Redis. */
  private void claimIdle(ConsumerGroup group, Consumer consumer, EntryBatch batch) {
    if (minIdle == NO_CLAIM) {
      return;
    }
    long now = in.epochMillis();
    List<Pending> idle = longestIdle(group, batch.room());
    for (int at = 0; at < idle.size() && batch.room() > 0; at++) {
      Pending it = idle.get(at);
      Element entry = Objects.requireNonNull(group.stream().get(it.id()));
      batch.add(reply(group.stream(), entry, it.idle(now), it.deliveries()));
      group.assign(it.id(), consumer, now, Math.min(it.deliveries(), Long.MAX_VALUE - 1) + 1);
      consumer.activeAt = now;
    }
  }

  /** Keeps at most {@code max} entries in memory, however many are pending. */
  private List<Pending> longestIdle(ConsumerGroup group, long max) {
    long changes = mayIndex() ? Math.min(MAX_INDEXED, keys.spareMemory() / BYTES_PER_INDEXED) : 0;
    DeliveryIndex index = group.extendedIndex(changes);
    PriorityQueue<Pending> kept = new PriorityQueue<>(BY_DELIVERY.reversed());
    Predicate<Pending> offer =
        it -> {
          long idle = it.idle(in.epochMillis());
          if (idle < minIdle) {
            untilIdle = Math.min(untilIdle, minIdle - idle);
          } else if ((kept.size() < max || BY_DELIVERY.compare(it, kept.element()) < 0)
              && group.stream().get(it.id()) != null) {
            if (kept.size() < max) {
              keys.hold(1, BYTES_PER_CLAIM);
            } else {
              kept.remove();
            }
            kept.add(it);
          }
          return !index.isComplete() || (idle >= minIdle && kept.size() < max);
        };
    keys.skim(
        index.isComplete()
            ? () -> index.scan(changes, offer)
            : () -> group.scanPending(null, EntryId.MIN, EntryId.MAX, offer));
    return kept.stream().sorted(BY_DELIVERY).toList();
  }

  private void deliverNew(ConsumerGroup group, Consumer consumer, EntryBatch batch) {
    for (EntryId id : collect(group.stream(), group.lastDelivered(), batch)) {
      group.advanceTo(id);
      if (needsAck) {
        group.assign(id, consumer, in.epochMillis(), 1);
        consumer.activeAt = in.epochMillis();
      }
    }
  }

  private void deliverAgain(
      ConsumerGroup group, Consumer consumer, EntryId start, EntryBatch batch) {
    for (EntryId id : group.owned(consumer, start, batch.room())) {
      if (batch.room() == 0) {
        return;
      }
      Element entry = group.stream().get(id);
      if (entry == null) {
        batch.add(ReplyValue.array(id.reply(), ReplyValue.NULL_ARRAY));
      } else {
        batch.add(group.stream().reply(entry));
        long deliveries = Objects.requireNonNull(group.pending(id)).deliveries();
        group.assign(id, consumer, in.epochMillis(), deliveries + 1);
      }
    }
  }

  /** Fills a batch with the entries after an ID, and returns their IDs. */
  private List<EntryId> collect(StreamView stream, EntryId after, EntryBatch batch) {
    List<EntryId> ids = new ArrayList<>();
    if (stream.header.last.isAfter(after) && batch.room() > 0) {
      stream.scan(
          after.next(),
          EntryId.MAX,
          false,
          entry -> {
            ids.add(StreamView.idOf(entry));
            batch.add(minIdle == NO_CLAIM ? stream.reply(entry) : reply(stream, entry, 0, 0));
            return batch.room() > 0;
          });
    }
    return ids;
  }

  /** An entry in the form of {@code CLAIM}. */
  private static ReplyValue reply(StreamView stream, Element entry, long idle, long deliveries) {
    return ReplyValue.array(
        StreamView.idOf(entry).reply(),
        ReplyValue.array(stream.fields(entry)),
        ReplyValue.integer(idle),
        ReplyValue.integer(deliveries));
  }

  private void answer(int keyAt, EntryBatch batch) {
    found.add(ReplyValue.bulk(in.argument(keyAt)));
    found.add(batch.reply());
  }

  private ReplyValue reply(List<Bytes> retry) {
    if (!found.isEmpty()) {
      return new ReplyValue.Aggregate(ReplyValue.Shape.MAP_OF_PAIRS, found);
    }
    if (timeout == NO_BLOCK) {
      return ReplyValue.NULL_ARRAY;
    }
    boolean isTimed = minIdle != NO_CLAIM && mayIndex();
    return keys.block(timeout, retry).retryAfter(isTimed ? Math.min(untilIdle, pause(minIdle)) : 0);
  }
}
