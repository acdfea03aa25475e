package dev.memdi.store;

import dev.memdi.api.Bytes;
import dev.memdi.api.Database;
import dev.memdi.api.Operation;
import dev.memdi.command.Popped;
import java.util.List;

/**
 * The last mark that an erasure has put into a shard's log. A snapshot after the next mark has no
 * value that was deleted before this one, unless an expiry or a pop outlasts it.
 *
 * @param stamp its shard time
 * @param pops those that were not confirmed then
 */
public record ErasureMark(long stamp, List<Popped> pops) {
  /**
   * Its result counts the index of the mark, or 0 if the mark before is outlasted. It has the form
   * of a deletion that finds no key, so a replica of an earlier release keeps the same keys.
   */
  public static final Operation WRITE =
      Operation.Delete.of(Database.key(Database.SCRIPTS, Bytes.utf8("erasure")));

  static final ErasureMark NONE = new ErasureMark(0, List.of());

  boolean isOutlasted(long nextDeadline, List<Popped> unconfirmed) {
    return nextDeadline <= stamp || unconfirmed.stream().anyMatch(pops::contains);
  }
}
