package dev.memdi.edge.resp.dispatch;

import dev.memdi.api.Bytes;
import dev.memdi.api.Refusal;
import dev.memdi.edge.resp.protocol.WireRequest;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The commands between {@code MULTI} and {@code EXEC}. */
public final class Transaction {
  private final List<Call> calls = new ArrayList<>();
  private boolean broken;
  private boolean writes;
  private @Nullable Command readAfterWrites; // of all keys
  private volatile int size;
  private volatile long weight;

  /**
   * Adds a command; throws {@link CommandException} if the transaction exceeds the limit for a
   * write.
   */
  void queue(Call call) {
    long most = call.backend().settings().limits().sessionPendingBytes();
    long heavier = weight + new WireRequest(call.words()).weight();
    weight = heavier;
    if (heavier > most) {
      throw Errors.of(new Refusal.TooLarge("the transaction", heavier, most));
    }
    keepWritesTogether(call.command());
    calls.add(call);
    size = calls.size();
  }

  /** All writes are one log entry, so a read of other shards can't come between them. */
  private void keepWritesTogether(Command command) {
    if (command.writes() && readAfterWrites != null) {
      throw new CommandException(
          "ERR '%s' can't stand between two writes of a transaction: put it before or after them"
              .formatted(readAfterWrites.name()));
    }
    writes |= command.writes();
    if (writes && command.readsAllKeys()) {
      readAfterWrites = command;
    }
  }

  /** The number of queued commands. Thread-safe. */
  public int size() {
    return size;
  }

  /** The approximate memory of the queued commands. Thread-safe. */
  public long weight() {
    return weight;
  }

  /** Makes {@code EXEC} fail, since a command was rejected instead of queued. */
  void breakUp() {
    broken = true;
  }

  public boolean isBroken() {
    return broken;
  }

  /** Whether a queued command may add data although the data memory is full. */
  public boolean lacksRoom() {
    return calls.stream().anyMatch(Call::lacksRoom);
  }

  /** The keys of all queued commands. */
  public List<Bytes> keys() {
    return calls.stream().flatMap(call -> call.keys().stream()).toList();
  }

  /** Executes the commands, if no watched key has changed. */
  public Plan execute(WatchedKeys watched, Call exec) {
    return new TransactionRun(calls, watched, exec.client()).plan();
  }
}
