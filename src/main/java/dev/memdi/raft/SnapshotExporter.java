package dev.memdi.raft;

import dev.memdi.api.Bytes;
import dev.memdi.api.Result;
import dev.memdi.api.SizeEstimate;
import dev.memdi.cluster.actor.Actor;
import dev.memdi.cluster.actor.TimedActor;
import dev.memdi.cluster.transport.MessageSender;
import dev.memdi.durable.journal.Pace;
import dev.memdi.engine.EngineException;
import dev.memdi.raft.core.log.LogPosition;
import dev.memdi.store.ShardSnapshot;
import dev.memdi.store.Store;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * Holds one snapshot of a shard's state and sends it to one edge, page by page. What the snapshot
 * shares with the table takes no extra memory, but everything that changes in the meantime is held
 * twice. So the snapshot is released when the edge closes it, when there was no request for {@link
 * #IDLE}, and after {@link #MAX_AGE} in any case.
 *
 * <pre>
 *   edge                    Replicator                       SnapshotExporter       Store
 *     ── OpenSnapshot ────────► linearizable read allowed ──► starts ── Capture ──►
 *     ◄─ Opened(revision) ───────────────────────────────────    ◄───── snapshot ──
 *     ── Pull(from) ─────────────────────────────────────────►
 *     ◄─ Page(from, next) ───────────────────────────────────
 * </pre>
 */
public final class SnapshotExporter extends Actor<SnapshotExporter.Command> {
  /** An edge that has requested nothing for this long is gone. */
  static final Duration IDLE = Duration.ofSeconds(30);

  /** The longest time that an export may take. */
  static final Duration MAX_AGE = Duration.ofHours(1);

  /** With a storage engine a shard may be far larger, and its snapshot takes disk, not heap. */
  static final Duration MAX_AGE_WITH_ENGINE = Duration.ofHours(24);

  /** The page at this position is empty. Asking for it only keeps the snapshot open. */
  public static final long BEHIND_ALL_KEYS = Long.MAX_VALUE;

  /** Asks only for a snapshot's position and time. */
  public static final int NO_CHUNK = -1;

  /**
   * The leader that has opened a snapshot.
   *
   * @param readAtMillis its shard time; keys that have expired by then are left out
   */
  record Origin(long lineage, long term, long readAtMillis) {}

  public sealed interface Command {}

  /** Requests the keys at a position: 0, or where the last page ended. */
  public record Pull(long from, ActorRef<Reply> replyTo) implements Command, RemoteMessage {
    public Pull {
      if (from < 0) {
        throw new IllegalArgumentException("from is negative: " + from);
      }
    }
  }

  /** Requests a chunk of the whole state, counted from 0, or {@link #NO_CHUNK}. */
  public record PullChunk(int number, ActorRef<Reply> replyTo) implements Command, RemoteMessage {}

  /** Releases the snapshot. */
  public record Close() implements Command, RemoteMessage {}

  private record Resume(Runnable answer) implements Command {}

  private record Captured(ShardSnapshot snapshot) implements Command {}

  record Over(String why) implements Command {}

  /** Messages to the edge. */
  public sealed interface Reply extends RemoteMessage permits Opened, Page, Chunk {}

  /** The snapshot is ready: it has the state at that revision. */
  public record Opened(long revision, ActorRef<Command> reader) implements Reply {}

  /**
   * A page of keys in order. It is empty if all its keys have expired.
   *
   * @param from the position that was requested
   * @param next the position to request next
   * @param last whether this was the last page
   * @param collections see {@link ShardSnapshot.Page}
   */
  public record Page(
      long from, long next, boolean last, boolean collections, List<Result.Entry> entries)
      implements Reply {
    public Page {
      entries = List.copyOf(entries);
    }
  }

  /**
   * A chunk, as {@link ShardSnapshot} encodes it.
   *
   * @param position has the term of the leader that opened the snapshot. If the log has another one
   *     at that index, the leader has changed meanwhile
   * @param shardTime from which TTLs count
   * @param count of all chunks; 0 for {@link #NO_CHUNK}
   * @param wholeBytes the approximate size of all chunks
   */
  public record Chunk(
      LogPosition position, long shardTime, int number, int count, long wholeBytes, Bytes bytes)
      implements Reply {}

  private final MessageSender sender;
  private final int pageBytes;
  private final Origin origin;
  private final ActorRef<Store.Command> store;
  private final ActorRef<Reply> openedTo;
  private Optional<ShardSnapshot> snapshot = Optional.empty();
  private final Pace pace;
  private boolean isPaused;
  private long lastPosition = Long.MIN_VALUE;

  private SnapshotExporter(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      MessageSender sender,
      int pageBytes,
      Origin origin,
      Duration longest,
      ActorRef<Store.Command> store,
      ActorRef<Reply> openedTo) {
    super(context);
    this.pace = Pace.of(context.getSystem().classicSystem());
    this.sender = sender;
    this.pageBytes = pageBytes;
    this.origin = origin;
    this.openedTo = openedTo;
    this.store = store;
    context.watchWith(store, new Over("the replica has stopped"));
    timers.startSingleTimer(new Over("open for " + longest), longest);
    store.tell(new Store.Capture(context.messageAdapter(ShardSnapshot.class, Captured::new), true));
  }

  /**
   * Exports the state that {@code store} has when this actor starts.
   *
   * @param longest how long the export may take
   */
  static Behavior<Command> create(
      MessageSender sender,
      int pageBytes,
      Origin origin,
      Duration longest,
      ActorRef<Store.Command> store,
      ActorRef<Reply> openedTo) {
    return TimedActor.setup((context, timers) ->
        new SnapshotExporter(context, timers, sender, pageBytes, origin, longest, store, openedTo));
  }

  @Override
  protected void onStop() {
    snapshot.ifPresent(ShardSnapshot::release);
  }

  @Override
  protected Behavior<Command> on(Command command) {
    switch (command) {
      case Captured(ShardSnapshot captured) -> {
        snapshot = Optional.of(captured); // only now may it end, or nobody would release this
        if (captured.delta().isEmpty()) {
          context.unwatch(store); // a snapshot in the heap outlives its replica
        }
        context.setReceiveTimeout(IDLE, new Over("no request for " + IDLE));
        openedTo.tell(new Opened(captured.index(), context.getSelf()));
      }
      case Pull pull -> {
        return answer(pull.from(), pull.replyTo(), held -> tell(pull, held));
      }
      case PullChunk pull -> {
        return answer(pull.number(), pull.replyTo(), held -> tell(pull, held));
      }
      case Resume(Runnable answer) -> {
        isPaused = false;
        answer.run();
      }
      case Close() -> {
        return Behaviors.stopped();
      }
      case Over(String why) -> {
        context.getLog().info("released the snapshot for a backup: {}", why);
        return Behaviors.stopped();
      }
    }
    return this;
  }

  /** Answers a request for a position or a chunk's number, unless the same answer is in flight. */
  private Behavior<Command> answer(
      long position, ActorRef<Reply> replyTo, Consumer<ShardSnapshot> reader) {
    if (position == lastPosition && (isPaused || sender.bytesInFlight(replyTo) > 0)) {
      return this;
    }
    lastPosition = position == BEHIND_ALL_KEYS ? lastPosition : position;
    try {
      snapshot.ifPresent(reader);
      return this;
    } catch (EngineException e) {
      if (e.isDamage()) {
        store.tell(new Store.Damaged(e));
      }
      return on(new Over(String.valueOf(e.getMessage())));
    }
  }

  private long shardTime(ShardSnapshot held) {
    return Math.max(origin.readAtMillis(), held.stampMillis());
  }

  private void tell(PullChunk pull, ShardSnapshot held) {
    int number = pull.number();
    int count = number == NO_CHUNK ? 0 : held.chunkCount();
    Bytes bytes = number >= 0 && number < count ? held.chunk(number) : Bytes.EMPTY;
    var position = new LogPosition(origin.lineage(), held.index(), origin.term());
    send(
        pull.replyTo(),
        new Chunk(position, shardTime(held), number, count, (long) count * pageBytes, bytes),
        64 + bytes.length());
  }

  private void tell(Pull pull, ShardSnapshot held) {
    ShardSnapshot.Page keys = held.page(pull.from(), pageBytes, shardTime(held));
    Page page = new Page(pull.from(), keys.next(), keys.last(), keys.collections(), keys.entries());
    send(pull.replyTo(), page, sizeEstimate(page));
  }

  /** The edge asks for one answer at a time, so a delayed answer pauses the whole export. */
  private void send(ActorRef<Reply> to, Reply answer, int bytes) {
    if (pace.pausesAfter(bytes)) {
      isPaused = true;
      pace.pause().thenRun(() -> tellSelf(new Resume(() -> sender.send(to, answer, bytes))));
    } else {
      sender.send(to, answer, bytes);
    }
  }

  private static int sizeEstimate(Page page) {
    return (int)
        Math.min(Integer.MAX_VALUE, 64 + page.entries().stream().mapToLong(SizeEstimate::of).sum());
  }
}
