package dev.memdi.edge.resp.client;

import dev.memdi.api.Bytes;
import dev.memdi.api.Refusal;
import dev.memdi.command.CommandException;
import dev.memdi.edge.resp.plan.Errors;
import dev.memdi.edge.resp.protocol.WireRequest;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The commands between {@code MULTI} and {@code EXEC}. */
public final class Transaction {
  /**
   * A queued command.
   *
   * @param readsAllKeys whether it reads keys that it does not name, such as {@code DBSIZE}
   */
  public record Queued(String name, List<Bytes> words, boolean writes, boolean readsAllKeys) {}

  private final List<Queued> commands = new ArrayList<>();
  private boolean aborted;
  private boolean writes;
  private @Nullable Queued readAfterWrites; // of all keys
  private volatile int size;
  private volatile long weight;

  /** Adds a command; throws {@link CommandException} if all would exceed {@code limit} bytes. */
  public void queue(Queued command, long limit) {
    long heavier = weight + new WireRequest(command.words()).weight();
    weight = heavier;
    if (heavier > limit) {
      throw Errors.of(new Refusal.TooLarge("the transaction", heavier, limit));
    }
    keepWritesTogether(command);
    commands.add(command);
    size = commands.size();
  }

  public List<Queued> commands() {
    return commands;
  }

  /** All writes are one log entry, so a read of other shards can't come between them. */
  private void keepWritesTogether(Queued command) {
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
  public void abort() {
    aborted = true;
  }

  public boolean isAborted() {
    return aborted;
  }
}
