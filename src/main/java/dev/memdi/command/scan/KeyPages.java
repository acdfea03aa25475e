package dev.memdi.command.scan;

import dev.memdi.api.Bytes;
import dev.memdi.api.DrawnKey;
import dev.memdi.api.Key;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Result;
import dev.memdi.api.Step;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * The keys that the user of one {@linkplain ScanCommands scan or flush} may read, page by page. A
 * source that fails ends the command with the error, and does not call {@code next}.
 */
public interface KeyPages {
  /** Receives a page of keys, and runs {@code next} to get the following page. */
  interface Visitor {
    void visit(List<Key> keys, Runnable next);
  }

  /** Passes each page of keys to a visitor, and then runs {@code end}. */
  interface Walk {
    void run(Visitor visitor, Runnable end);
  }

  Cursors cursors();

  /** The reply has a new cursor. It must wait until the other nodes know that. */
  void awaitCursor();

  /** The number of keys or elements to read at once, until a scan has become long. */
  int largestPage();

  /** The maximum number of bytes of a list of keys. */
  long replyBytes();

  /** The bytes of a list of keys that are paid for. */
  default long reservedBytes() {
    return Long.MAX_VALUE;
  }

  /** Runs {@code next} when a list of that size is paid for. The caller holds none meanwhile. */
  void reserve(long bytes, Runnable next);

  /** The first keys of a database whose names have a prefix, in order. */
  void names(
      int database, Bytes prefix, Optional<Key> after, int limit, Consumer<Result.Page> next);

  /** Runs the step that reads a page of a collection. */
  void elements(Step page, Consumer<Result.Elements> next);

  void count(int database, LongConsumer next);

  /** Whether all nodes know {@link #draw}. */
  boolean canDraw();

  void draw(int database, long seed, Consumer<DrawnKey> next);

  /** The type of a key in a page, as {@code TYPE} names it. */
  String typeOf(Result.Entry entry);

  /** A source whose work is bounded counts the comparisons, and the bytes of a match. */
  default boolean matches(Glob glob, Bytes name, Bytes value) {
    return glob.matches(name);
  }

  /** Whether {@link #matches} need not be asked: all names match, and it counts nothing. */
  default boolean takesAll(Glob glob) {
    return glob.matchesAll();
  }

  /** Whether the keyspace has more databases than 0. */
  default boolean hasDatabases() {
    return true;
  }

  /** The prefixes of the names that the user may read and write. Throws if there are none. */
  List<Bytes> beginFlush();

  /**
   * Removes all stored keys with these prefixes, and replies with OK.
   *
   * @param walk lists these keys, for a source that can't remove them in one step
   */
  void flush(List<Bytes> prefixes, Walk walk);

  /** Ends the command. */
  void reply(ReplyValue reply);
}
