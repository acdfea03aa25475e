package dev.memdi.command.document;

import dev.memdi.api.Key;
import dev.memdi.command.CommandException;
import dev.memdi.command.Keys;
import dev.memdi.document.DocumentBudget;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Charges the work on documents to a command. It also limits that work to a multiple of the data: a
 * short path with nested filters or several {@code ..} could occupy a shard for years without using
 * memory. The limit decides results, so it never changes.
 */
final class CommandBudget implements DocumentBudget {
  private static final int STEPS_PER_UNIT = 128;
  private static final long FREE_STEPS = 32 << 20;
  private static final long STEPS_PER_BYTE = 256;
  private static final long STEPS_PER_COPIED_BYTE = 3;
  private static final long MAX_TEXT = 1 << 30;

  private final Keys keys;
  private long stepsLeft = FREE_STEPS;
  private long unspent;
  private @Nullable Key firstKey; // most commands have one key, and need no set
  private @Nullable Set<Key> furtherKeys;

  CommandBudget(Keys keys) {
    this.keys = keys;
  }

  /** Allows the work for a document. Naming a key again must not multiply the limit. */
  void allowFor(Key key, long bytes) {
    if (firstKey == null) {
      firstKey = key;
      allowFor(bytes);
      return;
    }
    furtherKeys = furtherKeys == null ? new LinkedHashSet<>() : furtherKeys;
    if (!key.equals(firstKey) && furtherKeys.add(key)) {
      allowFor(bytes);
    }
  }

  /** Allows the few passes that reading or storing a text takes. */
  void allowCopyOf(long bytes) {
    stepsLeft += STEPS_PER_COPIED_BYTE * bytes;
  }

  /** Allows the work for an argument of that length. */
  void allowFor(long bytes) {
    stepsLeft += STEPS_PER_BYTE * bytes;
  }

  @Override
  public void work(long steps) {
    unspent += steps;
    if (unspent < STEPS_PER_UNIT) {
      return;
    }
    long units = unspent / STEPS_PER_UNIT;
    unspent %= STEPS_PER_UNIT;
    stepsLeft -= units * STEPS_PER_UNIT;
    if (stepsLeft < 0) {
      throw CommandException.own(
          "this command needs too much work for the size of its document, and changed nothing:"
              + " use fewer paths, filters or '..'");
    }
    keys.spend(units);
  }

  @Override
  public void hold(long bytes) {
    keys.hold(1, bytes);
    if (bytes > MAX_TEXT) {
      throw CommandException.own("the JSON text would be longer than 1 GiB: ask for less at once");
    }
  }
}
