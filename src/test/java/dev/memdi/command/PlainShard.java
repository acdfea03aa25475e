package dev.memdi.command;

import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Element;
import dev.memdi.api.ElementEdit;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Result;
import dev.memdi.api.Step;
import dev.memdi.api.WriteBounds;
import dev.memdi.api.codec.BurstEncoder;
import dev.memdi.command.registry.DataCommands;
import dev.memdi.store.StateMachine;
import dev.memdi.store.StoreRules;
import dev.memdi.table.MemoryTable;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Runs commands on a state machine, and shows their replies as text. */
public final class PlainShard {
  /** The start of the error for a command that needs more than {@link #MEMORY}. */
  public static final String TOO_MUCH = "ERR the command's memory";

  private static final long MEMORY = 24 << 20;

  private static final WriteBounds BOUNDS =
      new WriteBounds(16 << 20, 32 << 20, MEMORY, WriteBounds.Room.FREE);

  private final StateMachine state =
      new StateMachine(0, 1 << 16, StoreRules.SOUND, new MemoryTable());
  private WriteBounds bounds = BOUNDS;
  private long time;
  private int loggedBytes;

  public PlainShard() {
    state.limitMemory(MEMORY);
  }

  /** Later writes have the limits of memdi 0.2. */
  public void useOldLimits() {
    bounds = new WriteBounds(16 << 20, 32 << 20);
  }

  /** Moves the shard time. Expired keys stay in the table. */
  public void advance(long millis) {
    time += millis;
  }

  /** Whether a linearizable read would wait for an entry with the present time. */
  public boolean waitsForStamp(String line) {
    return state.touchesDue((Operation.Read) operation(line), time);
  }

  /** The estimate of its heap. */
  public long footprint() {
    return state.footprint();
  }

  /** The size of the last write in the log. */
  public int loggedBytes() {
    return loggedBytes;
  }

  /** Adds the numbers from 0 on to a list or set. */
  public void fill(String start, int count) {
    for (int from = 0; from < count; from += 10_000) {
      run(
          IntStream.range(from, Math.min(count, from + 10_000))
              .mapToObj(Integer::toString)
              .collect(Collectors.joining(" ", start + " ", "")));
    }
  }

  /** Runs a command whose arguments are separated by spaces. */
  public String run(String line) {
    return run(operation(line));
  }

  public String run(Operation operation) {
    return text(result(operation));
  }

  /** Writes elements as a batch of a backup does. Returns {@code OK} or the error. */
  public String restore(String key, CollectionType type, boolean first, List<Element> elements) {
    Step step = new Step.Alter(Key.utf8(key), type, new ElementEdit.Restore(0, first, elements));
    Result.Many all = (Result.Many) result(new Operation.Steps(List.of(), List.of(step)));
    return all.results().getFirst() instanceof Result.Failed failed ? text(failed) : "OK";
  }

  public Result result(Operation operation) {
    if (operation instanceof Operation.Read read) {
      return state.read(read, time);
    }
    long index = state.appliedIndex() + 1;
    BurstEncoder encoder = new BurstEncoder(1, bounds);
    encoder.add(index, (Operation.Write) operation);
    var burst = encoder.build(index);
    loggedBytes = burst.bytes().length();
    List<Outcome> outcomes = new ArrayList<>();
    state.apply(
        index,
        time,
        List.of(burst),
        new StateMachine.OutcomeListener() {
          @Override
          public void answered(int burst, long sequence, Outcome outcome) {
            outcomes.add(outcome);
          }

          @Override
          public void expired(long untilMillis) {}
        });
    return ((Outcome.Done) outcomes.getFirst()).result();
  }

  public static Operation operation(String line) {
    return DataCommands.operation(
        DataCommands.step(Stream.of(line.split(" ")).map(Bytes::utf8).toList(), 0, 0, 7));
  }

  private static String text(Result result) {
    return switch (result) {
      case Result.Many many -> text(many.results().getFirst());
      case Result.Failed failed -> CommandException.line(failed.refusal());
      default -> text(((Result.Replied) result).value());
    };
  }

  public static String text(ReplyValue value) {
    return switch (value) {
      case ReplyValue.Bulk bulk -> bulk.bytes().utf8();
      case ReplyValue.Int number -> Long.toString(number.value());
      case ReplyValue.Simple simple -> simple.line();
      case ReplyValue.Null _ -> "nil";
      case ReplyValue.Aggregate all ->
          all.items().stream().map(PlainShard::text).toList().toString();
      default -> value.toString();
    };
  }
}
