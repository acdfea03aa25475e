package dev.memdi.command.stream;

import dev.memdi.api.Bytes;
import dev.memdi.api.Cause;
import dev.memdi.api.ReplyValue;
import dev.memdi.command.Arguments;
import dev.memdi.command.CommandException;
import dev.memdi.command.DataCommand;
import dev.memdi.command.Keys;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** {@code XDELEX} and {@code XACKDEL}, which delete entries with regard to consumer groups. */
final class EntryDeletion {
  static final List<String> POLICIES = List.of("KEEPREF", "DELREF", "ACKED");

  // The replies for one ID.
  private static final int NOT_FOUND = -1;
  private static final int DELETED = 1;
  private static final int STILL_NEEDED = 2;

  private final StreamView stream;
  private String policy = "";
  private List<Bytes> ids = List.of();

  static List<DataCommand> rows() {
    String options = "; KEEPREF, DELREF, ACKED";
    return Stream.of(
            DataCommand.write(
                "xdelex",
                -5,
                (in, keys) -> new EntryDeletion(in, keys, 2).run(keys, null),
                "Deletes entries of a stream" + options),
            DataCommand.write(
                "xackdel",
                -6,
                (in, keys) -> new EntryDeletion(in, keys, 3).run(keys, in.argument(2)),
                "Acknowledges pending entries of a group and deletes them" + options))
        .map(DataCommand::fast)
        .toList();
  }

  private EntryDeletion(Arguments in, Keys keys, int from) {
    stream = new StreamView(keys, in.key(1));
    for (int at = from; at < in.size(); ) {
      String option = in.option(at++);
      if (policy.isEmpty() && POLICIES.contains(option)) {
        policy = option;
      } else if (option.equals("IDS") && at < in.size()) {
        long count =
            in.integer(at++, 1, Long.MAX_VALUE, "ERR Number of IDs must be a positive integer");
        if (count > in.size() - at) {
          throw new CommandException(
              "ERR The `numids` parameter must match the number of arguments");
        }
        ids = in.all().subList(at, at + (int) count);
        at += ids.size();
      } else {
        throw CommandException.syntax();
      }
    }
    if (ids.isEmpty()) {
      throw new CommandException("ERR IDS option is required");
    }
  }

  /** With a group's name, it acknowledges the entries, and deletes only those that were pending. */
  private ReplyValue run(Keys keys, @Nullable Bytes groupName) {
    ConsumerGroup own = groupName == null ? null : ConsumerGroup.find(stream, groupName);
    if (!stream.exists() || (groupName != null && own == null)) {
      return ReplyValue.array(Collections.nCopies(ids.size(), ReplyValue.integer(NOT_FOUND)));
    }
    List<ConsumerGroup> groups = groups(own);
    long length = stream.header.length;
    long pending = pending(groups);
    List<ReplyValue> replies = new ArrayList<>();
    for (EntryId id : ids.stream().map(EntryId::of).toList()) {
      keys.spend(groups.size());
      if (own != null && !own.acknowledge(id)) {
        replies.add(ReplyValue.integer(NOT_FOUND));
      } else if (policy.equals("ACKED") && groups.stream().anyMatch(it -> needs(it, id))) {
        replies.add(ReplyValue.integer(STILL_NEEDED));
      } else {
        if (policy.equals("DELREF")) {
          groups.forEach(group -> group.acknowledge(id));
        }
        replies.add(ReplyValue.integer(stream.delete(id) || own != null ? DELETED : NOT_FOUND));
      }
    }
    if (stream.header.length < length || pending(groups) < pending) {
      groups.forEach(ConsumerGroup::store);
      stream.changed(stream.header.length < length ? Cause.XDEL : Cause.XGROUP_PROGRESS);
    }
    return ReplyValue.array(replies);
  }

  /** The groups that matter. Each has one object, since that holds its counters. */
  private List<ConsumerGroup> groups(@Nullable ConsumerGroup own) {
    if (policy.isEmpty() || policy.equals("KEEPREF")) {
      return own == null ? List.of() : List.of(own);
    }
    return ConsumerGroup.all(stream).stream()
        .map(group -> own != null && own.name().equals(group.name()) ? own : group)
        .toList();
  }

  private static boolean needs(ConsumerGroup group, EntryId id) {
    return id.isAfter(group.lastDelivered()) || group.pending(id) != null;
  }

  private static long pending(List<ConsumerGroup> groups) {
    return groups.stream().mapToLong(ConsumerGroup::pendingCount).sum();
  }
}
