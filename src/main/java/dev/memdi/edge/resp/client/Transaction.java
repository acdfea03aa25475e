package dev.memdi.edge.resp.client;

import dev.memdi.api.Bytes;
import dev.memdi.api.Refusal;
import dev.memdi.command.CommandException;
import dev.memdi.edge.resp.protocol.WireRequest;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The commands between {@code MULTI} and {@code EXEC}. */
public final class Transaction {
  /**
   * A queued command.
   *
   * @param readsAllKeys whether it reads keys that it does not name, such as {@code DBSIZE}, and no
   *     coordinator can do that
   * @param searches whether it reads a search index
   */
  public record Queued(
      String name, List<Bytes> words, boolean writes, boolean readsAllKeys, boolean searches) {}

  private final List<Queued> commands = new ArrayList<>();

  private boolean aborted;
  private boolean dropped;
  private boolean writes;
  private boolean searches;
  private @Nullable Queued readAfterWrites; // of all keys
  private volatile int size;
  private volatile long weight;

  Transaction() {}

  /** Adds a command. Throws {@link CommandException} if all would exceed {@code limit} bytes. */
  public void queue(Queued command, long limit) {
    if (dropped) {
      return;
    }
    long heavier = weight + new WireRequest(command.words()).weight();
    if (heavier > limit) {
      throw drop(new Refusal.TooLarge("the transaction", heavier, limit));
    }
    weight = heavier;
    keepWritesTogether(command);
    commands.add(command);
    size = commands.size();
  }

  /** Aborts the transaction, and frees its memory at once. */
  private CommandException drop(Refusal why) {
    aborted = true;
    dropped = true;
    commands.clear();
    size = 0;
    weight = 0;
    return new CommandException(why);
  }

  public List<Queued> commands() {
    return commands;
  }

  /** Without a coordinator the writes are sent together, so such a read can't come between them. */
  private void keepWritesTogether(Queued command) {
    searches |= command.searches();
    if (searches && (writes || command.writes())) { // a search could not be atomic with them
      throw new CommandException(
          "ERR a transaction with a search can only read: send the writes apart, or use a plain pipeline");
    }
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
