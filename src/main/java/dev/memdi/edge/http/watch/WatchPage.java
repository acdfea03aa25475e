package dev.memdi.edge.http.watch;

import dev.memdi.api.Changes;
import java.util.ArrayList;
import java.util.List;

/**
 * Writes a page of one shard's history as events, one for each revision. All changes of a revision
 * (a batch) are in the same event, so a client sees them together, and a resume never divides them.
 */
final class WatchPage {
  private final Changes changes;
  private final int number;
  private boolean gapTold;
  private int sent;

  /** {@code number} is the shard's number in the cluster. */
  WatchPage(Changes changes, int number) {
    this.changes = changes;
    this.number = number;
    this.gapTold = !changes.gap();
  }

  int shard() {
    return changes.shard();
  }

  /** The revision after this page. */
  long end() {
    return changes.next();
  }

  boolean isDone() {
    return gapTold && sent == changes.events().size();
  }

  /**
   * Writes the next event and advances {@code positions}. A resume from the event's token continues
   * exactly after it.
   */
  void writeNext(WatchPositions positions, StringBuilder out) {
    if (!gapTold) {
      gapTold = true;
      long asked = positions.of(changes.shard());
      positions.move(changes.shard(), changes.from());
      EventStream.gap(out, positions.token(), number, asked, changes.from());
      return;
    }
    long revision = changes.events().get(sent).revision().index();
    List<Changes.Event> together = new ArrayList<>(1);
    while (sent < changes.events().size()
        && changes.events().get(sent).revision().index() == revision) {
      together.add(changes.events().get(sent++));
    }
    positions.advance(changes.shard(), isDone() ? changes.next() : revision + 1);
    EventStream.change(out, positions.token(), number, revision, together);
  }
}
