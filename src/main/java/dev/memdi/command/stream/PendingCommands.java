package dev.memdi.command.stream;

import dev.memdi.api.Cause;
import dev.memdi.api.Element;
import dev.memdi.api.PackedList;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.feature.Feature;
import dev.memdi.command.ArgumentTrial;
import dev.memdi.command.Arguments;
import dev.memdi.command.CommandException;
import dev.memdi.command.DataCommand;
import dev.memdi.command.Keys;
import dev.memdi.command.stream.ConsumerGroup.Consumer;
import dev.memdi.command.stream.ConsumerGroup.Pending;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Commands on the pending entries of a consumer group, such as {@code XACK}. */
final class PendingCommands {
  private static final int DEFAULT_CLAIMS = 100;
  private static final int LOOKS_PER_CLAIM = 10;

  /** The pending entries that {@code XAUTOCLAIM} looks at under the limits of memdi 0.2. */
  private static final int OLD_LOOKS = 50_000;

  /**
   * How entries change their consumer.
   *
   * @param deliveries their new delivery count; if negative, it counts on
   */
  private record Claim(boolean onlyIds, long deliveredAt, long deliveries) {
    ReplyValue take(ConsumerGroup group, Consumer consumer, Element entry, long before) {
      EntryId id = StreamView.idOf(entry);
      long count = deliveries >= 0 ? deliveries : before + (onlyIds ? 0 : 1);
      group.assign(id, consumer, deliveredAt, count);
      consumer.activeAt = consumer.seenAt;
      return onlyIds ? id.reply() : group.stream().reply(entry);
    }
  }

  private record ClaimOptions(Claim claim, boolean isForced, EntryId lastDelivered) {}

  private PendingCommands() {}

  static List<DataCommand> rows() {
    return List.of(
        DataCommand.write(
                "xack", -4, PendingCommands::acknowledge, "Acknowledges pending entries of a group")
            .fast(),
        DataCommand.read(
            "xpending",
            -3,
            PendingCommands::summaryOrList,
            "Sums up or lists the pending entries of a group; IDLE"),
        DataCommand.update(
                "xclaim",
                -6,
                PendingCommands::claim,
                "Gives pending entries to a consumer; IDLE, TIME, RETRYCOUNT, FORCE, JUSTID, LASTID")
            .fast(),
        DataCommand.update(
                "xautoclaim",
                -6,
                PendingCommands::autoClaim,
                "Finds idle pending entries and gives them to a consumer; COUNT, JUSTID")
            .fast());
  }

  private static ReplyValue acknowledge(Arguments in, Keys keys) {
    ConsumerGroup group = ConsumerGroup.find(new StreamView(keys, in.key(1)), in.argument(2));
    long count = 0;
    if (group != null) {
      for (EntryId id : EntryId.allOf(in, 3)) {
        count += group.acknowledge(id) ? 1 : 0;
      }
      if (count > 0) {
        group.changed(Cause.XGROUP_PROGRESS);
      }
    }
    return ReplyValue.integer(count);
  }

  private static ReplyValue pending(Arguments in, Keys keys) {
    if (in.size() < 6 || in.size() > 9) {
      throw CommandException.syntax();
    }
    int at = in.option(3).equals("IDLE") ? 5 : 3;
    long minIdle = at == 5 ? in.integer(4) : 0;
    long count = in.integer(at + 2);
    EntryId start = EntryId.start(in.argument(at));
    EntryId end = EntryId.end(in.argument(at + 1));
    ConsumerGroup group = ConsumerGroup.of(in, keys);
    boolean isOfAll = at + 3 == in.size();
    Consumer consumer = isOfAll ? null : group.consumer(in.argument(at + 3));
    List<ReplyValue> found = new PackedList<>();
    if (count > 0 && (isOfAll || consumer != null)) {
      group.scanPending(
          consumer,
          start,
          end,
          entry -> {
            long idle = entry.idle(in.epochMillis());
            if (idle >= minIdle) {
              found.add(
                  ReplyValue.array(
                      entry.id().reply(),
                      ReplyValue.bulk(group.consumer(entry.owner()).name),
                      ReplyValue.integer(idle),
                      ReplyValue.integer(entry.deliveries())));
            }
            return found.size() < count;
          });
    }
    return ReplyValue.array(found);
  }

  /** The reads of a summary count towards limits, so an older log entry must repeat them all. */
  private static ReplyValue summaryOrList(Arguments in, Keys keys) {
    return in.size() == 3
        ? summary(ConsumerGroup.of(in, keys), Feature.PENDING_OWNERS.isIn(in.context().level()))
        : pending(in, keys);
  }

  private static ReplyValue summary(ConsumerGroup group, boolean readsOnlyOwners) {
    ReplyValue count = ReplyValue.integer(group.pendingCount());
    if (group.pendingCount() == 0) {
      return ReplyValue.array(count, ReplyValue.NULL, ReplyValue.NULL, ReplyValue.NULL_ARRAY);
    }
    List<ReplyValue> owners = new ArrayList<>();
    for (Consumer consumer : readsOnlyOwners ? group.owners() : group.consumers()) {
      if (consumer.pending > 0) {
        owners.add(
            ReplyValue.array(
                ReplyValue.bulk(consumer.name), ReplyValue.text(Long.toString(consumer.pending))));
      }
    }
    return ReplyValue.array(
        count,
        Objects.requireNonNull(group.firstPending(EntryId.MIN, false)).id().reply(),
        Objects.requireNonNull(group.firstPending(EntryId.MIN, true)).id().reply(),
        ReplyValue.array(owners));
  }

  private static ReplyValue claim(Arguments in, Keys keys) {
    // As in Redis, a missing group is the first error. In a dry run, it would hide all others.
    ConsumerGroup early = keys instanceof ArgumentTrial ? null : ConsumerGroup.of(in, keys);
    long minIdle = number(in, 4, "min-idle-time");
    List<EntryId> ids = new ArrayList<>();
    for (int at = 5; at < in.size(); at++) {
      EntryId id = EntryId.parse(in.argument(at), 0, in.argument(at).length(), 0);
      if (id == null) {
        break;
      }
      ids.add(id);
    }
    ClaimOptions options = claimOptions(in, 5 + ids.size());
    ConsumerGroup group = early == null ? ConsumerGroup.of(in, keys) : early;
    if (options.lastDelivered.isAfter(group.lastDelivered())) {
      group.moveTo(options.lastDelivered, group.read());
    }
    Consumer consumer = group.seen(in.argument(3), in.epochMillis());
    List<ReplyValue> claimed = new PackedList<>();
    for (EntryId id : ids) {
      Element entry = group.stream().get(id);
      Pending pending = group.pending(id);
      if (entry == null) {
        group.acknowledge(id);
      } else if (pending == null ? options.isForced : pending.idle(in.epochMillis()) >= minIdle) {
        long before = pending == null ? 1 : pending.deliveries();
        claimed.add(options.claim.take(group, consumer, entry, before));
      }
    }
    group.changed(Cause.XGROUP_PROGRESS);
    return ReplyValue.array(claimed);
  }

  private static ClaimOptions claimOptions(Arguments in, int from) {
    long now = in.epochMillis();
    long time = now;
    long deliveries = -1;
    boolean onlyIds = false;
    boolean isForced = false;
    EntryId last = EntryId.MIN;
    for (int at = from; at < in.size(); at++) {
      String option = in.option(at);
      boolean hasArgument = at + 1 < in.size();
      if (option.equals("FORCE")) {
        isForced = true;
      } else if (option.equals("JUSTID")) {
        onlyIds = true;
      } else if (hasArgument && option.equals("IDLE")) {
        time = now - number(in, ++at, "IDLE option");
      } else if (hasArgument && option.equals("TIME")) {
        time = number(in, ++at, "TIME option");
      } else if (hasArgument && option.equals("RETRYCOUNT")) {
        deliveries = number(in, ++at, "RETRYCOUNT option");
      } else if (hasArgument && option.equals("LASTID")) {
        last = EntryId.of(in.argument(++at));
      } else {
        throw new CommandException(
            "ERR Unrecognized XCLAIM option '%s'".formatted(in.argument(at)));
      }
    }
    // The client has another clock, so an impossible time is no error.
    long deliveredAt = time < 0 || time > now ? now : time;
    return new ClaimOptions(new Claim(onlyIds, deliveredAt, deliveries), isForced, last);
  }

  private static ReplyValue autoClaim(Arguments in, Keys keys) {
    long minIdle = number(in, 4, "min-idle-time");
    EntryId start = EntryId.start(in.argument(5));
    long count = DEFAULT_CLAIMS;
    boolean onlyIds = false;
    for (int at = 6; at < in.size(); at++) {
      switch (in.option(at)) {
        case "COUNT" -> count = in.integer(++at, 1, Long.MAX_VALUE / 16, "ERR COUNT must be > 0");
        case "JUSTID" -> onlyIds = true;
        default -> throw CommandException.syntax();
      }
    }
    ConsumerGroup group = ConsumerGroup.of(in, keys);
    Consumer consumer = group.seen(in.argument(3), in.epochMillis());
    Claim claim = new Claim(onlyIds, in.epochMillis(), -1);
    EntryBatch claimed = new EntryBatch(keys, count, 1);
    List<ReplyValue> deleted = new PackedList<>();
    long looks =
        Math.min(count * LOOKS_PER_CLAIM, keys.allowsLargeData() ? Long.MAX_VALUE : OLD_LOOKS);
    Pending next = group.firstPending(start, false);
    for (; next != null && looks > 0 && claimed.room() > 0; looks--) {
      EntryId id = next.id();
      Element entry = group.stream().get(id);
      if (entry == null) {
        group.acknowledge(id);
        deleted.add(id.reply());
        claimed.charge(1, 0);
      } else {
        boolean isIdle = next.idle(in.epochMillis()) >= minIdle;
        if (isIdle) {
          claimed.add(claim.take(group, consumer, entry, next.deliveries()));
        }
        claimed.charge(0, isIdle && !onlyIds ? 0 : entry.value().length());
      }
      next = id.equals(EntryId.MAX) ? null : group.firstPending(id.next(), false);
    }
    group.changed(Cause.XGROUP_PROGRESS);
    EntryId cursor = next == null ? EntryId.MIN : next.id();
    return ReplyValue.array(cursor.reply(), claimed.reply(), ReplyValue.array(deleted));
  }

  private static long number(Arguments in, int at, String what) {
    String error = "ERR Invalid " + what + " argument for " + in.option(0);
    return in.integer(at, Long.MIN_VALUE, Long.MAX_VALUE, error);
  }
}
