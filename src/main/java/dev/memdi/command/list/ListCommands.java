package dev.memdi.command.list;

import dev.memdi.api.Bytes;
import dev.memdi.api.Cause;
import dev.memdi.api.ReplyValue;
import dev.memdi.command.DataCommand;
import dev.memdi.command.KeySpec;
import dev.memdi.command.Keys;
import dev.memdi.command.Words;
import java.util.List;

/** Commands on lists, such as {@code LPUSH}. */
public final class ListCommands {
  private ListCommands() {}

  public static List<DataCommand> rows() {
    return List.of(
        DataCommand.write(
                "lpush",
                -3,
                (in, keys) -> push(in, keys, true),
                "Adds elements at the head of a list")
            .denyOom()
            .fast(),
        DataCommand.write(
                "rpush",
                -3,
                (in, keys) -> push(in, keys, false),
                "Adds elements at the tail of a list")
            .denyOom()
            .fast(),
        DataCommand.read("llen", 2, ListCommands::length, "Counts the elements of a list").fast(),
        DataCommand.update(
                "blpop",
                -3,
                (in, keys) -> blockingPop(in, keys, true),
                "Takes the first element of a list, and waits if there is none")
            .keys(KeySpec.range(1, -2, 1, KeySpec.Access.READ_WRITE))
            .blocking(),
        DataCommand.update(
                "brpop",
                -3,
                (in, keys) -> blockingPop(in, keys, false),
                "Takes the last element of a list, and waits if there is none")
            .keys(KeySpec.range(1, -2, 1, KeySpec.Access.READ_WRITE))
            .blocking());
  }

  private static ReplyValue push(Words in, Keys keys, boolean left) {
    ListView list = new ListView(keys, in.key(1));
    for (int at = 2; at < in.size(); at++) {
      list.push(left, in.word(at));
    }
    list.changed(left ? Cause.LPUSH : Cause.RPUSH);
    return ReplyValue.integer(list.size());
  }

  private static ReplyValue length(Words in, Keys keys) {
    return ReplyValue.integer(new ListView(keys, in.key(1)).size());
  }

  private static ReplyValue blockingPop(Words in, Keys keys, boolean left) {
    long timeout = in.timeout(in.size() - 1);
    for (int at = 1; at < in.size() - 1; at++) {
      ListView list = new ListView(keys, in.key(at));
      Bytes value = list.pop(left);
      if (value != null) {
        list.changed(left ? Cause.LPOP : Cause.RPOP);
        return ReplyValue.array(ReplyValue.bulk(in.word(at)), ReplyValue.bulk(value));
      }
    }
    return keys.block(ReplyValue.NULL_ARRAY, timeout, in.all());
  }
}
