package dev.memdi.api.resharding;

import dev.memdi.api.ClientSession;
import java.util.Collections;
import java.util.NavigableSet;
import java.util.SortedMap;

/**
 * The writes of Java clients that a shard may have applied. A retired shard applies no others, so
 * its marks stay valid.
 *
 * @param open the highest sequence number of each open session
 * @param closed the last closed session of each series
 */
public record SessionMarks(SortedMap<Long, Long> open, NavigableSet<Long> closed) {
  public static final SessionMarks NONE =
      new SessionMarks(Collections.emptySortedMap(), Collections.emptyNavigableSet());

  /** Whether the shard may have applied that write. */
  public boolean covers(long session, long sequence) {
    Long mark = open.get(session);
    if (mark != null) {
      return sequence <= mark;
    }
    Long last = closed.ceiling(session);
    return last != null && ClientSession.firstOf(last) == ClientSession.firstOf(session);
  }
}
