package dev.memdi.command;

import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Result;
import dev.memdi.api.Revision;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What a script has done, for {@code CLIENT TRACKING} and {@code MONITOR} at the node that received
 * the request. It travels in the script's result: the reply, the keys read, the commands, and then
 * each change.
 *
 * @param reads empty if they are too many
 * @param changes only the first ones, if they are too many
 */
public record ScriptReport(
    Optional<List<Key>> reads, List<Command> commands, List<Change> changes) {
  /** For each of the three parts of a report. */
  public static final int MAX_BYTES = 64 << 10;

  /** What a key or an argument counts beside its bytes. */
  public static final int ITEM_BYTES = 32;

  public record Command(int database, List<Bytes> words) {
    /** The note that stands for further commands. */
    public static Command omitted(int database, long count) {
      return new Command(database, List.of(Bytes.utf8("... (" + count + " more commands)")));
    }
  }

  /** The script has added that many causes to the key's event of that revision. */
  public record Change(Key key, Revision revision, int causes) {}

  /** What a report contains. Each includes the ones before it. */
  public enum Detail {
    READS,
    CHANGES,
    COMMANDS
  }

  public boolean mayLackChanges() {
    return changes.stream().mapToLong(it -> ITEM_BYTES + it.key.bytes().length()).sum()
        >= MAX_BYTES;
  }

  public Result attachTo(Result reply, Detail detail) {
    List<Result> parts = new ArrayList<>(List.of(reply));
    parts.add(
        new Result.Replied(
            reads.map(keys -> array(keys.stream().map(Key::bytes))).orElse(ReplyValue.NULL)));
    if (detail != Detail.READS) {
      parts.add(
          new Result.Replied(
              ReplyValue.array(commands.stream().map(ScriptReport::encode).toList())));
      changes.forEach(change -> parts.add(encode(change)));
    }
    return new Result.Many(parts);
  }

  private static ReplyValue encode(Command command) {
    return ReplyValue.array(ReplyValue.integer(command.database), array(command.words.stream()));
  }

  private static Result encode(Change change) {
    return new Result.Many(
        List.of(
            new Result.Replied(ReplyValue.bulk(change.key.bytes())),
            new Result.Written(change.revision, false),
            new Result.Counted(change.causes)));
  }

  private static ReplyValue array(Stream<Bytes> words) {
    return ReplyValue.array(words.map(ReplyValue::bulk).toList());
  }

  /** The reply in a script's result, with or without a report. */
  public static ReplyValue replyOf(Result result) {
    return value(result instanceof Result.Many(List<Result> parts) ? parts.getFirst() : result);
  }

  /** The report in the result of a script that has requested one. */
  public static ScriptReport of(Result result) {
    List<Result> parts = ((Result.Many) result).results();
    return new ScriptReport(
        value(parts.get(1)) instanceof ReplyValue.Aggregate keys
            ? Optional.of(words(keys).stream().map(Key::new).toList())
            : Optional.empty(),
        parts.size() == 2
            ? List.of()
            : items(value(parts.get(2))).stream().map(ScriptReport::decodeCommand).toList(),
        parts.stream().skip(3).map(ScriptReport::decodeChange).toList());
  }

  private static Command decodeCommand(ReplyValue command) {
    List<ReplyValue> both = items(command);
    return new Command((int) ((ReplyValue.Int) both.getFirst()).value(), words(both.getLast()));
  }

  private static Change decodeChange(Result change) {
    List<Result> parts = ((Result.Many) change).results();
    return new Change(
        new Key(((ReplyValue.Bulk) value(parts.get(0))).bytes()),
        ((Result.Written) parts.get(1)).revision(),
        (int) ((Result.Counted) parts.get(2)).keys());
  }

  private static ReplyValue value(Result part) {
    return ((Result.Replied) part).value();
  }

  private static List<ReplyValue> items(ReplyValue array) {
    return ((ReplyValue.Aggregate) array).items();
  }

  private static List<Bytes> words(ReplyValue array) {
    return items(array).stream().map(word -> ((ReplyValue.Bulk) word).bytes()).toList();
  }
}
