package dev.memdi.command.stream;

import dev.memdi.api.PackedList;
import dev.memdi.api.ReplyValue;
import dev.memdi.command.Arguments;
import dev.memdi.command.CommandException;
import dev.memdi.command.DataCommand;
import dev.memdi.command.KeySpec;
import dev.memdi.command.Keys;
import dev.memdi.command.stream.ConsumerGroup.Consumer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The subcommands of {@code XINFO}. */
final class StreamInfoCommands {
  private static final int DEFAULT_COUNT = 10;

  /** The work of describing a group or a consumer, beside reading it. */
  private static final int WORK_PER_DESCRIPTION = 4;

  /** A map in the order of its calls. */
  private static final class Facts {
    private final List<ReplyValue> items = new ArrayList<>();

    Facts with(String name, ReplyValue value) {
      items.add(ReplyValue.text(name));
      items.add(value);
      return this;
    }

    Facts with(String name, @Nullable Long value) {
      return with(name, value == null ? ReplyValue.NULL : ReplyValue.integer(value));
    }

    ReplyValue reply() {
      return ReplyValue.map(items);
    }
  }

  private StreamInfoCommands() {}

  static List<DataCommand> rows() {
    return List.of(
        row("stream", -3, StreamInfoCommands::describe, "Describes a stream; FULL, COUNT"),
        row("groups", 3, StreamInfoCommands::groups, "Lists the consumer groups of a stream"),
        row("consumers", 4, StreamInfoCommands::consumers, "Lists the consumers of a group"));
  }

  private static DataCommand row(
      String name, int arity, DataCommand.Action action, String summary) {
    return DataCommand.read("xinfo|" + name, arity, action, summary)
        .keys(KeySpec.at(2, KeySpec.Access.READ));
  }

  private static ReplyValue describe(Arguments in, Keys keys) {
    StreamView stream = StreamView.existing(keys, in.key(2));
    // There is no radix tree. Clients expect its fields, so they count the blocks of trimming.
    long blocks = Math.ceilDiv(stream.header.length, Trimming.BLOCK);
    Facts facts =
        new Facts()
            .with("length", stream.header.length)
            .with("radix-tree-keys", blocks)
            .with("radix-tree-nodes", blocks + 1)
            .with("last-generated-id", stream.header.last.reply())
            .with("max-deleted-entry-id", stream.header.highestDeleted.reply())
            .with("entries-added", stream.header.added)
            .with("recorded-first-entry-id", stream.header.first.reply());
    if (in.size() == 3) {
      return facts
          .with("groups", stream.header.groups)
          .with("first-entry", edge(stream, false))
          .with("last-entry", edge(stream, true))
          .reply();
    }
    long count = fullCount(in);
    List<ReplyValue> groups = new ArrayList<>();
    for (ConsumerGroup group : ConsumerGroup.all(stream)) {
      keys.spend(WORK_PER_DESCRIPTION * (1 + group.consumerCount()));
      groups.add(inFull(group, count));
    }
    return facts
        .with("entries", ReplyValue.array(stream.range(EntryId.MIN, EntryId.MAX, false, count)))
        .with("groups", ReplyValue.array(groups))
        .reply();
  }

  private static ReplyValue edge(StreamView stream, boolean isLast) {
    List<ReplyValue> found = stream.range(EntryId.MIN, EntryId.MAX, isLast, 1);
    return found.isEmpty() ? ReplyValue.NULL : found.getFirst();
  }

  /** Parses {@code FULL [COUNT n]}. */
  private static long fullCount(Arguments in) {
    boolean hasCount = in.size() == 6 && in.option(4).equals("COUNT");
    if (!in.option(3).equals("FULL") || !(hasCount || in.size() == 4)) {
      throw CommandException.badSubcommand(in);
    }
    long count = hasCount ? in.integer(5) : DEFAULT_COUNT;
    return count < 0 ? DEFAULT_COUNT : count == 0 ? Long.MAX_VALUE : count;
  }

  private static ReplyValue inFull(ConsumerGroup group, long count) {
    List<ReplyValue> consumers = new ArrayList<>();
    for (Consumer consumer : group.consumers()) {
      consumers.add(
          new Facts()
              .with("name", ReplyValue.bulk(consumer.name))
              .with("seen-time", consumer.seenAt)
              .with("active-time", consumer.activeAt)
              .with("pel-count", consumer.pending)
              .with("pending", pending(group, consumer, count))
              .reply());
    }
    return withProgress(new Facts().with("name", ReplyValue.bulk(group.name())), group)
        .with("pel-count", group.pendingCount())
        .with("pending", pending(group, null, count))
        .with("consumers", ReplyValue.array(consumers))
        .reply();
  }

  private static ReplyValue pending(ConsumerGroup group, @Nullable Consumer consumer, long count) {
    List<ReplyValue> found = new PackedList<>();
    group.scanPending(
        consumer,
        EntryId.MIN,
        EntryId.MAX,
        entry -> {
          List<ReplyValue> items = new ArrayList<>();
          items.add(entry.id().reply());
          if (consumer == null) {
            items.add(ReplyValue.bulk(group.consumer(entry.owner()).name));
          }
          items.add(ReplyValue.integer(entry.deliveredAt()));
          items.add(ReplyValue.integer(entry.deliveries()));
          found.add(ReplyValue.array(items));
          return found.size() < count;
        });
    return ReplyValue.array(found);
  }

  private static ReplyValue groups(Arguments in, Keys keys) {
    StreamView stream = StreamView.existing(keys, in.key(2));
    keys.spend(WORK_PER_DESCRIPTION * stream.header.groups);
    List<ReplyValue> groups = new ArrayList<>();
    for (ConsumerGroup group : ConsumerGroup.all(stream)) {
      Facts facts =
          new Facts()
              .with("name", ReplyValue.bulk(group.name()))
              .with("consumers", group.consumerCount())
              .with("pending", group.pendingCount());
      groups.add(withProgress(facts, group).reply());
    }
    return ReplyValue.array(groups);
  }

  private static Facts withProgress(Facts facts, ConsumerGroup group) {
    return facts
        .with("last-delivered-id", group.lastDelivered().reply())
        .with(
            "entries-read",
            group.read() == StreamHeader.UNKNOWN ? null : Long.valueOf(group.read()))
        .with("lag", group.lag());
  }

  private static ReplyValue consumers(Arguments in, Keys keys) {
    ConsumerGroup group = ConsumerGroup.ofSubcommand(in, StreamView.existing(keys, in.key(2)));
    keys.spend(WORK_PER_DESCRIPTION * group.consumerCount());
    long now = in.epochMillis();
    List<ReplyValue> consumers = new ArrayList<>();
    for (Consumer consumer : group.consumers()) {
      boolean wasActive = consumer.activeAt != ConsumerGroup.NEVER;
      consumers.add(
          new Facts()
              .with("name", ReplyValue.bulk(consumer.name))
              .with("pending", consumer.pending)
              .with("idle", Math.max(0, now - consumer.seenAt))
              .with("inactive", wasActive ? Math.max(0, now - consumer.activeAt) : -1)
              .reply());
    }
    return ReplyValue.array(consumers);
  }
}
