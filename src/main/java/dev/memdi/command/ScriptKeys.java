package dev.memdi.command;

import dev.memdi.api.Bytes;
import dev.memdi.api.DrawnKey;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Step;
import dev.memdi.api.WriteBounds;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The keys of all shards, for one run of a script. A method may throw an exception that ends the
 * run, and the script must not catch it.
 */
public interface ScriptKeys {
  /** Runs a step on any keys, all or nothing. */
  Outcome run(Step step);

  /** Runs a step that needs no free memory. */
  Outcome runEvenIfFull(Step step);

  /** The script starts a command, which a {@link ScriptReport} may list. */
  void starts(int database, List<Bytes> arguments);

  /** A script begins that is not known to only read. */
  void mayWrite();

  /** Whether the script has changed a key so far. */
  boolean hasWritten();

  /** Why there is no capacity for more data. Empty once the script has written, as in Redis. */
  Optional<Refusal.Busy> lackOfRoom();

  /** The first keys with a prefix, in order, as {@link Operation.Names} finds them. */
  List<Key> names(Bytes prefix, Optional<Key> after, int limit);

  /** The number of these keys. */
  long count(Bytes prefix);

  /** Draws one of these keys. */
  DrawnKey draw(Bytes prefix, long seed);

  /**
   * The script's Unix time in microseconds. It stands still, and is later than that of each earlier
   * script on the same keys.
   */
  long epochMicros();

  /** Removes all keys with these prefixes, each within its database. */
  void flush(List<Bytes> prefixes);

  /** A count that grows with the work of commands and listings, in the units of {@link Keys}. */
  long work();

  /** The limits of the request, if all nodes have those on large data. */
  Optional<WriteBounds> bounds();

  /** The memory that commands keep until the commit; in a transaction, also its earlier ones. */
  long held();

  /** Adds to {@link #held}. */
  void hold(long bytes);

  /** The script has done another million steps or so. */
  void lapEnded();

  /** Notes the steps of Lua that a run has used. The scripts of one request share a limit. */
  void countSteps(long steps);

  /**
   * The steps that the script may use in a speculative run. If it is refused there, it runs again
   * without this limit.
   */
  OptionalLong stepsLeft();

  /** Whether the script must be refused rather than do work that its steps do not bound. */
  boolean isOnEventLoop();

  /** Registers an action to run just before the batch is committed. The commit may still fail. */
  void beforeCommit(Runnable action);

  /** Registers an action to run off the event loops if this run is committed. */
  void afterCommit(Runnable action);

  /** Like {@link #afterCommit}, for an action that only counts. The answer need not wait for it. */
  void countAfterCommit(Runnable count);
}
