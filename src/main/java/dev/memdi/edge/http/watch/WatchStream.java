package dev.memdi.edge.http.watch;

import dev.memdi.api.Bytes;
import dev.memdi.api.Changes;
import dev.memdi.edge.http.route.Rejection;
import dev.memdi.edge.http.route.ShutdownSignal;
import dev.memdi.routing.Router;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import org.apache.pekko.Done;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.Outlet;
import org.apache.pekko.stream.SourceShape;
import org.apache.pekko.stream.stage.AbstractOutHandler;
import org.apache.pekko.stream.stage.AsyncCallback;
import org.apache.pekko.stream.stage.GraphStage;
import org.apache.pekko.stream.stage.TimerGraphStageLogic;
import org.apache.pekko.util.ByteString;

/**
 * Streams the changes of all shards as server-sent events, until the client or the server ends, or
 * until the client's user may read more or fewer of the keys. It requests a shard's next page only
 * when the client takes bytes and no page of that shard is waiting. So a slow client holds at most
 * one page per shard in memory; the rest stays in the shards' histories.
 *
 * <p>A watch from the present first asks every shard for its current revision. Until then there is
 * no token to resume from, so no change is sent.
 */
final class WatchStream extends GraphStage<SourceShape<ByteString>> {
  private static final int FRAMES_CHARS = 16 * 1024;

  private final Outlet<ByteString> out = Outlet.create("WatchStream.out");
  private final SourceShape<ByteString> shape = SourceShape.of(out);
  private final Router router;
  private final Bytes prefix;
  private final String from;
  private final Duration heartbeat;
  private final IntConsumer watching;
  private final BooleanSupplier allowed;
  private final List<ShutdownSignal> endings;

  /**
   * Creates a watch from {@code from}: a resume token, {@code start}, or empty for the present. It
   * passes +1 to {@code watching} when it starts and -1 when it ends. It ends with the first of
   * {@code endings}, and before it sends anything that is no longer {@code allowed}.
   */
  WatchStream(
      Router router,
      Bytes prefix,
      String from,
      Duration heartbeat,
      IntConsumer watching,
      BooleanSupplier allowed,
      List<ShutdownSignal> endings) {
    this.router = router;
    this.prefix = prefix;
    this.from = from;
    this.heartbeat = heartbeat;
    this.watching = watching;
    this.allowed = allowed;
    this.endings = endings;
    begin(); // rejects an invalid token before the response starts
  }

  private WatchPositions begin() {
    int shards = router.shards();
    return switch (from) {
      case "" -> WatchPositions.present(shards);
      case "start" -> WatchPositions.start(shards);
      default ->
          WatchPositions.parse(from, shards)
              .orElseThrow(() ->
                  Rejection.invalid(
                      "'%s' is not a position to watch from: use 'start' or the ID of an event"
                              .formatted(from)
                          + " of this keyspace"));
    };
  }

  @Override
  public SourceShape<ByteString> shape() {
    return shape;
  }

  @Override
  public Logic createLogic(Attributes attributes) {
    return new Logic();
  }

  /** The stream of one watch; runs on one thread at a time. */
  final class Logic extends TimerGraphStageLogic {
    private final WatchPositions positions = begin();
    private final Deque<Integer> idle = new ArrayDeque<>();
    private final Deque<WatchPage> pages = new ArrayDeque<>();
    private final AsyncCallback<Changes> arrived = createAsyncCallback(this::arrived);
    private final AsyncCallback<Done> end = createAsyncCallback(done -> completeStage());
    private final List<Runnable> over = new ArrayList<>();
    private boolean opened;
    private boolean tokenSent;
    private boolean unsentPosition;

    Logic() {
      super(shape);
      setHandler(
          out,
          new AbstractOutHandler() {
            @Override
            public void onPull() {
              ask();
              send();
            }
          });
    }

    @Override
    public void preStart() {
      watching.accept(1);
      unsentPosition = positions.known();
      for (int shard = 0; shard < positions.shards(); shard++) {
        idle.add(shard);
      }
      scheduleWithFixedDelay("beat", heartbeat, heartbeat);
      for (ShutdownSignal ending : endings) {
        over.add(ending.whenTriggered(() -> end.invoke(Done.getInstance())));
      }
    }

    @Override
    public void postStop() {
      over.forEach(Runnable::run);
      watching.accept(-1);
    }

    @Override
    public void onTimer(Object key) {
      if (!allowed.getAsBoolean()) {
        completeStage();
      } else if (isAvailable(out)) {
        StringBuilder frames = new StringBuilder();
        EventStream.heartbeat(frames);
        push(frames);
      }
    }

    /** Requests changes from the shards that have no open request and no waiting page. */
    private void ask() {
      for (int left = idle.size(); left > 0; left--) {
        int shard = idle.remove();
        if (positions.known() || positions.of(shard) == 0) {
          router.changes(
              shard, prefix, positions.of(shard), changes -> arrived.invoke(changes.ofValues()));
        } else {
          idle.add(shard); // its changes would have no resume token yet
        }
      }
    }

    private void arrived(Changes changes) {
      int shard = changes.shard();
      WatchPage page = new WatchPage(changes, router.keyspace().first() + shard);
      if (positions.of(shard) == 0 || page.isDone()) {
        unsentPosition |= positions.advance(shard, page.end());
        idle.add(shard);
      } else {
        pages.add(page);
      }
      if (isAvailable(out)) {
        ask();
        send();
      }
    }

    /** Sends the waiting changes, as many as fit into one chunk. */
    private void send() {
      if (!allowed.getAsBoolean()) {
        completeStage();
        return;
      }
      boolean tokenDue = !tokenSent && positions.known(); // a resume needs one
      if (opened && pages.isEmpty() && !tokenDue) {
        return;
      }
      StringBuilder frames = new StringBuilder();
      while (!pages.isEmpty() && frames.length() < FRAMES_CHARS) {
        WatchPage page = pages.element();
        page.writeNext(positions, frames);
        unsentPosition = false;
        tokenSent = true;
        if (page.isDone()) {
          unsentPosition |= positions.advance(page.shard(), page.end());
          idle.add(pages.remove().shard());
        }
      }
      push(frames);
    }

    /**
     * Sends {@code frames}, with the opening frame before the first ones, and with the position
     * after them if no event has contained it.
     */
    private void push(StringBuilder frames) {
      StringBuilder whole = new StringBuilder();
      if (!opened) {
        opened = true;
        EventStream.opening(whole);
      }
      whole.append(frames);
      if (unsentPosition && positions.known()) {
        unsentPosition = false;
        tokenSent = true;
        EventStream.position(whole, positions.token());
      }
      if (!whole.isEmpty()) {
        push(out, ByteString.fromString(whole.toString()));
      }
    }
  }

  /**
   * Writes a page of one shard's history as events, one for each revision. All changes of a
   * revision (a batch) are in the same event, so a client sees them together, and a resume never
   * divides them.
   */
  private static final class WatchPage {
    private final Changes changes;
    private final int number;
    private boolean gapSent;
    private int sent;

    /** {@code number} is the shard's number in the cluster. */
    WatchPage(Changes changes, int number) {
      this.changes = changes;
      this.number = number;
      this.gapSent = !changes.gap();
    }

    int shard() {
      return changes.shard();
    }

    /** The revision after this page. */
    long end() {
      return changes.next();
    }

    boolean isDone() {
      return gapSent && sent == changes.events().size();
    }

    /**
     * Writes the next event and advances {@code positions}. A resume from the event's token
     * continues exactly after it.
     */
    void writeNext(WatchPositions positions, StringBuilder out) {
      if (!gapSent) {
        gapSent = true;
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
}
