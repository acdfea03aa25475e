package dev.memdi.edge.http.watch;

import dev.memdi.api.Bytes;
import dev.memdi.api.Changes;
import dev.memdi.edge.http.route.Rejection;
import dev.memdi.edge.http.route.ShutdownSignal;
import dev.memdi.memory.MemoryAccount;
import dev.memdi.routing.Router;
import dev.memdi.routing.watch.ChangeFeed;
import java.time.Duration;
import java.util.ArrayList;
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
 * until the client's user may read more or fewer of the keys. It asks for changes only while the
 * client takes bytes.
 */
final class WatchStream extends GraphStage<SourceShape<ByteString>> {
  private static final int FRAMES_BYTES = 16 * 1024;

  private final Outlet<ByteString> out = Outlet.create("WatchStream.out");
  private final SourceShape<ByteString> shape = SourceShape.of(out);
  private final Router router;
  private final MemoryAccount account;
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
      MemoryAccount account,
      Bytes prefix,
      String from,
      Duration heartbeat,
      IntConsumer watching,
      BooleanSupplier allowed,
      List<ShutdownSignal> endings) {
    this.router = router;
    this.account = account;
    this.prefix = prefix;
    this.from = from;
    this.heartbeat = heartbeat;
    this.watching = watching;
    this.allowed = allowed;
    this.endings = endings;
    begin(); // rejects an invalid token before the response starts
  }

  private ChangeFeed begin() {
    return ChangeFeed.of(router, prefix, from)
        .orElseThrow(() ->
            Rejection.invalid(
                "'%s' is not a position to watch from: use 'start' or the ID of an event"
                        .formatted(from)
                    + " of this keyspace"));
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
    private final ChangeFeed feed = begin().paidBy(account);
    private final AsyncCallback<ChangeFeed.Answer> arrived = createAsyncCallback(this::arrived);
    private final AsyncCallback<Done> end = createAsyncCallback(done -> completeStage());
    private final List<Runnable> over = new ArrayList<>();
    private boolean opened;

    Logic() {
      super(shape);
      setHandler(
          out,
          new AbstractOutHandler() {
            @Override
            public void onPull() {
              feed.ask(arrived::invoke);
              send();
            }
          });
    }

    @Override
    public void preStart() {
      watching.accept(1);
      scheduleWithFixedDelay("beat", heartbeat, heartbeat);
      for (ShutdownSignal ending : endings) {
        over.add(ending.whenTriggered(() -> end.invoke(Done.getInstance())));
      }
    }

    @Override
    public void postStop() {
      over.forEach(Runnable::run);
      watching.accept(-1);
      feed.discard();
    }

    @Override
    public void onTimer(Object key) {
      if (!allowed.getAsBoolean()) {
        completeStage();
      } else if (isAvailable(out)) {
        EventStream frames = newFrames();
        frames.heartbeat();
        push(frames);
      }
    }

    private void arrived(ChangeFeed.Answer answer) {
      feed.arrived(answer);
      if (!allowed.getAsBoolean()) {
        completeStage();
      } else if (isAvailable(out)) {
        feed.ask(arrived::invoke);
        send();
      }
    }

    /** Sends the waiting changes, as many as fit into one chunk. */
    private void send() {
      if (!allowed.getAsBoolean()) {
        completeStage();
        return;
      }
      if (opened && !feed.hasNext() && !feed.isFirstTokenDue()) {
        return;
      }
      EventStream frames = newFrames();
      while (feed.hasNext() && frames.length() < FRAMES_BYTES) {
        switch (feed.next()) {
          case ChangeFeed.Changed(int shard, long revision, var events, String token) ->
              frames.change(token, shard, revision, events);
          case ChangeFeed.Missed(Changes.Gap gap, String token) ->
              frames.gap(token, gap.shard(), gap.from(), gap.to());
        }
      }
      push(frames);
    }

    /** The first frames begin with the opening one. */
    private EventStream newFrames() {
      EventStream frames = new EventStream();
      if (!opened) {
        opened = true;
        frames.opening();
      }
      return frames;
    }

    /** Sends {@code frames}, with the position after them if no event has contained it. */
    private void push(EventStream frames) {
      feed.newToken().ifPresent(frames::position);
      if (frames.length() > 0) {
        push(out, frames.bytes());
      }
    }
  }
}
