package dev.memdi.routing.watch;

import dev.memdi.api.Bytes;
import dev.memdi.api.Changes;
import dev.memdi.routing.Router;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Polls all shards of a keyspace for one watch, and hands out their changes with resume tokens. It
 * asks for a shard's next page only when its owner calls {@link #ask} and no page of that shard is
 * waiting. So a slow client holds at most one page per shard in memory; the rest stays in the
 * shards' histories. Not thread-safe.
 *
 * <p>A watch from the present first asks every shard for its current revision. Until then there is
 * no token to resume from, so there are no changes.
 */
public final class ChangeFeed {
  /** The next thing to send. A resume from its token continues exactly after it. */
  public sealed interface Item {}

  /**
   * All changes of one revision, so that a client sees a batch as a whole.
   *
   * @param shard the number of the shard in the cluster
   */
  public record Changed(int shard, long revision, List<Changes.Event> events, String token)
      implements Item {}

  /** The history lacks changes. */
  public record Missed(Changes.Gap gap, String token) implements Item {}

  private final Router router;
  private final Bytes prefix;
  private final WatchPositions positions;
  private final Deque<Integer> idle = new ArrayDeque<>();
  private final Deque<Changes> pages = new ArrayDeque<>();
  private boolean gapTaken; // of the first page
  private int eventsTaken; // of the first page
  private boolean tokenTaken;
  private boolean hasMoved = true; // since the last token

  private ChangeFeed(Router router, Bytes prefix, WatchPositions positions) {
    this.router = router;
    this.prefix = prefix;
    this.positions = positions;
    for (int shard = 0; shard < positions.shards(); shard++) {
      idle.add(shard);
    }
  }

  /**
   * Creates a feed; empty if {@code from} is not valid for the keyspace.
   *
   * @param from a resume token, {@code start}, or empty for the present
   */
  public static Optional<ChangeFeed> of(Router router, Bytes prefix, String from) {
    int shards = router.shards();
    Optional<WatchPositions> positions =
        switch (from) {
          case "" -> Optional.of(WatchPositions.present(shards));
          case "start" -> Optional.of(WatchPositions.start(shards));
          default -> WatchPositions.parse(from, shards);
        };
    return positions.map(valid -> new ChangeFeed(router, prefix, valid));
  }

  /**
   * Requests changes from the shards that have no open request and no waiting page.
   *
   * @param whenDone gets each page on any thread, and must pass it to {@link #arrived} later
   */
  public void ask(Consumer<Changes> whenDone) {
    for (int left = idle.size(); left > 0; left--) {
      int shard = idle.remove();
      if (positions.known() || positions.of(shard) == 0) {
        router.changes(
            shard, prefix, positions.of(shard), changes -> whenDone.accept(changes.ofValues()));
      } else {
        idle.add(shard); // its changes would have no resume token yet
      }
    }
  }

  public void arrived(Changes page) {
    if (positions.of(page.shard()) == 0 || (!page.gap() && page.events().isEmpty())) {
      finish(page);
    } else {
      pages.add(page);
    }
  }

  private void finish(Changes page) {
    hasMoved |= positions.advance(page.shard(), page.next());
    idle.add(page.shard());
  }

  public boolean hasNext() {
    return !pages.isEmpty();
  }

  /** Takes the next item; there must be one. */
  public Item next() {
    Changes page = pages.element();
    Item item = page.gap() && !gapTaken ? gap(page) : revision(page);
    tokenTaken = true;
    hasMoved = false;
    if (eventsTaken == page.events().size()) {
      gapTaken = false;
      eventsTaken = 0;
      finish(pages.remove());
    }
    return item;
  }

  private Item gap(Changes page) {
    gapTaken = true;
    long asked = positions.of(page.shard());
    positions.move(page.shard(), page.from());
    return new Missed(new Changes.Gap(number(page), asked, page.from()), positions.token());
  }

  private Item revision(Changes page) {
    List<Changes.Event> events = page.events();
    int first = eventsTaken;
    long revision = events.get(first).revision().index();
    while (eventsTaken < events.size() && events.get(eventsTaken).revision().index() == revision) {
      eventsTaken++;
    }
    positions.advance(page.shard(), eventsTaken == events.size() ? page.next() : revision + 1);
    return new Changed(
        number(page), revision, events.subList(first, eventsTaken), positions.token());
  }

  private int number(Changes page) {
    return router.keyspace().first() + page.shard();
  }

  /** Whether there is a token, and the client has none yet. It needs one to resume. */
  public boolean isFirstTokenDue() {
    return !tokenTaken && positions.known();
  }

  /** Takes the present token, unless an item or an earlier call has returned it. */
  public Optional<String> newToken() {
    if (!hasMoved || !positions.known()) {
      return Optional.empty();
    }
    tokenTaken = true;
    hasMoved = false;
    return Optional.of(positions.token());
  }
}
