package dev.memdi.command.stream;

import dev.memdi.api.Bytes;
import dev.memdi.api.Cause;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Key;
import dev.memdi.api.ReplyValue;
import dev.memdi.command.Arguments;
import dev.memdi.command.CollectionView;
import dev.memdi.command.CommandException;
import dev.memdi.command.DataCommand;
import dev.memdi.command.Keys;
import dev.memdi.command.stream.ConsumerGroup.Consumer;
import dev.memdi.command.stream.ConsumerGroup.Pending;
import dev.memdi.rdb.Piece;
import dev.memdi.rdb.StreamId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongUnaryOperator;

/** Builds a stream from pieces of the RDB format, for {@code RESTORE} and imports. */
public final class StreamPieces {
  /**
   * The format names the consumers after the pending entries, so this one has them until then. It
   * keeps those that Redis' {@code XNACK} has taken from their consumer.
   */
  public static final Bytes UNOWNED = Bytes.utf8("memdi:unowned");

  private final Keys keys;
  private final StreamView stream;

  public StreamPieces(Keys keys, Key key, CollectionView collection) {
    this.keys = keys;
    this.stream = new StreamView(keys, key, collection);
  }

  /** The command for the pieces that Redis has no command for. */
  public static DataCommand row() {
    return DataCommand.write(
            "xrestore",
            -5,
            StreamPieces::restore,
            "Restores the COUNTERS, PENDING entries, a CONSUMER or a NACK of a stream, for memdi import")
        .denyOom();
  }

  /** Entries must come in the order of their IDs. {@link #changed} must follow the last piece. */
  public void add(Piece piece) {
    switch (piece) {
      case Piece.Entry(var id, var fields) -> {
        // Entries share their names, so the bytes that are stored do not bound this work.
        long bytes = 0;
        for (Bytes field : fields) {
          bytes += 32L + field.length();
        }
        keys.spend(bytes / 256);
        stream.add(inner(id), fields);
      }
      case Piece.Counters(var last, long added, var highestDeleted) -> {
        boolean isBehind =
            stream.header.length > 0 && StreamView.idOf(stream.top()).isAfter(inner(last));
        check(!isBehind && added >= stream.header.length, "the counters do not fit the entries");
        stream.setCounters(inner(last), added, inner(highestDeleted));
      }
      case Piece.Group(var name, var lastDelivered, long read) -> {
        check(ConsumerGroup.find(stream, name) == null, "a stream has a group twice");
        ConsumerGroup group = ConsumerGroup.create(stream, name);
        group.moveTo(inner(lastDelivered), read);
        group.store();
      }
      case Piece.Pending(var name, var deliveries) -> {
        ConsumerGroup group = group(stream, name);
        for (Piece.Delivery each : deliveries) {
          check(group.pending(inner(each.id())) == null, "an entry is pending twice");
          group.assign(inner(each.id()), group.obtain(UNOWNED), each.time(), each.count());
        }
        group.store();
      }
      case Piece.Consumer consumer -> addConsumer(consumer);
      default -> throw new IllegalArgumentException("not a piece of a stream");
    }
  }

  public void changed() {
    stream.changed(Cause.RESTORE);
  }

  private void addConsumer(Piece.Consumer piece) {
    ConsumerGroup group = group(stream, piece.group());
    Consumer unowned = group.consumer(UNOWNED);
    Consumer consumer = group.obtain(piece.name());
    consumer.seenAt = piece.seenAt();
    consumer.activeAt = piece.activeAt();
    for (StreamId id : piece.owned()) {
      Pending pending = group.pending(inner(id));
      if (pending == null || unowned == null || pending.owner() != unowned.number) {
        throw CommandException.badData(
            "a consumer has an entry that is not pending, or that another one has");
      }
      group.assign(pending.id(), consumer, pending.deliveredAt(), pending.deliveries());
    }
    if (unowned != null && unowned.pending == 0) {
      var _ = group.remove(unowned, 1);
    }
    group.store();
  }

  private static ConsumerGroup group(StreamView stream, Bytes name) {
    ConsumerGroup group = ConsumerGroup.find(stream, name);
    if (group == null) {
      throw new CommandException("NOGROUP No such consumer group '%s'".formatted(name));
    }
    return group;
  }

  private static ReplyValue restore(Arguments in, Keys keys) {
    if (in.option(2).equals("NACK") && in.hasNewOptions()) {
      return release(in, keys);
    }
    Piece piece =
        switch (in.option(2)) {
          case "COUNTERS" -> new Piece.Counters(id(in, 3), in.count(4), id(in, 5));
          case "PENDING" -> {
            List<Piece.Delivery> all = new ArrayList<>();
            for (int at = 4; at < in.size(); at += 3) {
              all.add(new Piece.Delivery(id(in, at), in.count(at + 1), in.count(at + 2)));
            }
            yield new Piece.Pending(in.argument(3), all);
          }
          case "CONSUMER" ->
              new Piece.Consumer(
                  in.argument(3),
                  in.argument(4),
                  in.count(5),
                  Math.max(ConsumerGroup.NEVER, in.integer(6)),
                  EntryId.allOf(in, 7).stream().map(EntryId::toRdb).toList());
          default -> throw CommandException.syntax();
        };
    Key key = in.key(1);
    StreamPieces pieces = new StreamPieces(keys, key, keys.collection(key, CollectionType.STREAM));
    if (piece instanceof Piece.Counters counters) {
      DeliveryIndex.beforeLastIdBecomes(
          inner(counters.last()), pieces.stream, in.context().level());
    }
    pieces.add(piece);
    pieces.stream.changed(piece instanceof Piece.Counters ? Cause.XSETID : Cause.XGROUP_PROGRESS);
    return ReplyValue.OK;
  }

  /** Replays {@code XNACK}, whose arguments follow: the entries get no owner, and become idle. */
  private static ReplyValue release(Arguments in, Keys keys) {
    LongUnaryOperator count =
        switch (in.option(4)) {
          case "SILENT" -> before -> Math.max(0, before - 1);
          case "FAIL" -> before -> before;
          case "FATAL" -> _ -> Long.MAX_VALUE;
          default -> throw CommandException.syntax();
        };
    List<EntryId> ids = new ArrayList<>();
    boolean isForced = false;
    for (int at = 5; at < in.size(); ) {
      switch (in.option(at++)) {
        case "FORCE" -> isForced = true;
        case "RETRYCOUNT" -> {
          long given = in.count(at++);
          count = _ -> given;
        }
        case "IDS" -> {
          for (long left = in.count(at++); left > 0; left--) {
            ids.add(EntryId.of(in.argument(at++)));
          }
        }
        default -> throw CommandException.syntax();
      }
    }
    ConsumerGroup group = group(new StreamView(keys, in.key(1)), in.argument(3));
    for (EntryId id : ids) {
      Pending pending = group.pending(id);
      if (pending != null || (isForced && group.stream().get(id) != null)) {
        long before = pending == null ? 0 : pending.deliveries();
        group.assign(id, group.obtain(UNOWNED), 0, count.applyAsLong(before));
      }
    }
    group.changed(Cause.XGROUP_PROGRESS);
    return ReplyValue.OK;
  }

  private static void check(boolean holds, String otherwise) {
    if (!holds) {
      throw CommandException.badData(otherwise);
    }
  }

  private static StreamId id(Arguments in, int at) {
    return EntryId.of(in.argument(at)).toRdb();
  }

  private static EntryId inner(StreamId id) {
    return new EntryId(id.millis(), id.sequence());
  }
}
