package dev.memdi.command.stream;

import dev.memdi.api.Cause;
import dev.memdi.api.ReplyValue;
import dev.memdi.command.Arguments;
import dev.memdi.command.CommandException;
import dev.memdi.command.DataCommand;
import dev.memdi.command.KeySpec;
import dev.memdi.command.Keys;
import dev.memdi.command.stream.ConsumerGroup.Consumer;
import java.util.List;

/** The subcommands of {@code XGROUP}. */
final class ConsumerGroupCommands {
  /** The pending entries that one {@code DELCONSUMER} removes under the limits of memdi 0.2. */
  private static final int OLD_REMOVALS = 100_000;

  private record Options(boolean createsStream, long entriesRead) {}

  private ConsumerGroupCommands() {}

  static List<DataCommand> rows() {
    return List.of(
        row(
                "create",
                -5,
                ConsumerGroupCommands::create,
                "Creates a consumer group; MKSTREAM, ENTRIESREAD")
            .denyOom(),
        row(
            "setid",
            -5,
            ConsumerGroupCommands::setId,
            "Sets the last delivered ID of a group; ENTRIESREAD"),
        row("destroy", 4, ConsumerGroupCommands::destroy, "Deletes a consumer group"),
        row(
                "createconsumer",
                5,
                ConsumerGroupCommands::createConsumer,
                "Adds a consumer to a group")
            .denyOom(),
        row(
            "delconsumer",
            5,
            ConsumerGroupCommands::deleteConsumer,
            "Deletes a consumer and its pending entries"));
  }

  private static DataCommand row(
      String name, int arity, DataCommand.Action action, String summary) {
    return DataCommand.write("xgroup|" + name, arity, action, summary)
        .keys(KeySpec.at(2, KeySpec.Access.WRITE));
  }

  private static ReplyValue create(Arguments in, Keys keys) {
    Options options = options(in, true);
    StreamView stream = options.createsStream ? new StreamView(keys, in.key(2)) : stream(in, keys);
    if (in.size() > 8) {
      throw CommandException.badSubcommand(in);
    }
    EntryId id = EntryId.is(in.argument(4), '$') ? stream.header.last : EntryId.of(in.argument(4));
    if (ConsumerGroup.find(stream, in.argument(3)) != null) {
      throw new CommandException("BUSYGROUP Consumer Group name already exists");
    }
    ConsumerGroup group = ConsumerGroup.create(stream, in.argument(3));
    group.moveTo(id, options.entriesRead);
    group.changed(Cause.XGROUP_CREATE);
    return ReplyValue.OK;
  }

  private static ReplyValue setId(Arguments in, Keys keys) {
    Options options = options(in, false);
    StreamView stream = stream(in, keys);
    ConsumerGroup group = ConsumerGroup.ofSubcommand(in, stream);
    if (in.size() > 7) {
      throw CommandException.badSubcommand(in);
    }
    EntryId id =
        EntryId.is(in.argument(4), '$') ? stream.header.last : EntryId.orExtreme(in.argument(4), 0);
    group.moveTo(id, options.entriesRead);
    group.changed(Cause.XGROUP_SETID);
    return ReplyValue.OK;
  }

  private static Options options(Arguments in, boolean mayCreate) {
    boolean createsStream = false;
    long entriesRead = StreamHeader.UNKNOWN;
    for (int at = 5; at < in.size(); at++) {
      String option = in.option(at);
      if (mayCreate && option.equals("MKSTREAM")) {
        createsStream = true;
      } else if (option.equals("ENTRIESREAD") && at + 1 < in.size()) {
        String error = "ERR value for ENTRIESREAD must be positive or -1";
        entriesRead = in.atLeast(++at, StreamHeader.UNKNOWN, error);
      } else {
        throw CommandException.badSubcommand(in);
      }
    }
    return new Options(createsStream, entriesRead);
  }

  private static ReplyValue destroy(Arguments in, Keys keys) {
    ConsumerGroup group = ConsumerGroup.find(stream(in, keys), in.argument(3));
    if (group != null) {
      group.destroy();
    }
    return ReplyValue.flag(group != null);
  }

  private static ReplyValue createConsumer(Arguments in, Keys keys) {
    ConsumerGroup group = ConsumerGroup.ofSubcommand(in, stream(in, keys));
    boolean isNew = group.consumer(in.argument(4)) == null;
    if (isNew) {
      var _ = group.seen(in.argument(4), in.epochMillis());
    }
    return ReplyValue.flag(isNew);
  }

  private static ReplyValue deleteConsumer(Arguments in, Keys keys) {
    ConsumerGroup group = ConsumerGroup.ofSubcommand(in, stream(in, keys));
    Consumer consumer = group.consumer(in.argument(4));
    long before = group.pendingCount();
    if (consumer != null) {
      boolean isGone =
          group.remove(consumer, keys.allowsLargeData() ? Integer.MAX_VALUE : OLD_REMOVALS);
      group.changed(isGone ? Cause.XGROUP_DELCONSUMER : Cause.XGROUP_PROGRESS);
    }
    return ReplyValue.integer(before - group.pendingCount());
  }

  private static StreamView stream(Arguments in, Keys keys) {
    StreamView stream = new StreamView(keys, in.key(2));
    if (!stream.exists()) {
      throw CommandException.missingKey(
          "ERR The XGROUP subcommand requires the key to exist. Note that for CREATE you may want"
              + " to use the MKSTREAM option to create an empty stream automatically.");
    }
    return stream;
  }
}
