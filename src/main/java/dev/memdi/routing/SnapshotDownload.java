package dev.memdi.routing;

import dev.memdi.api.Refusal;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Result;
import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.api.codec.ControlRequest;
import dev.memdi.cluster.actor.TimedActor;
import dev.memdi.cluster.transport.Transfers;
import dev.memdi.raft.RejectedBurst;
import dev.memdi.raft.ReplicaRefs;
import dev.memdi.raft.Replicator;
import dev.memdi.raft.SnapshotExporter;
import dev.memdi.raft.core.log.Peer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.jspecify.annotations.Nullable;

/**
 * Downloads one snapshot of a shard. It finds the leader, opens the snapshot there, and fetches
 * pages on demand. It stops when the snapshot is closed, or after {@link #IDLE} without demand. The
 * snapshots of a keyspace are read in turn, so demand for one of them keeps all of them open.
 */
final class SnapshotDownload extends TimedActor<SnapshotDownload.Command> {
  /** Interval between retries of an unanswered request. */
  static final Duration RETRY = Duration.ofMillis(500);

  /** Delay before asking a leader that a rejection has just named. */
  static final Duration REDIRECT_DELAY = Duration.ofMillis(50);

  /** Gives up after this number of attempts. */
  static final int MAX_ATTEMPTS = 20;

  /** An edge without demand for this long counts as gone. */
  static final Duration IDLE = Duration.ofSeconds(30);

  /** How often an idle download keeps its exporter from releasing the snapshot. */
  private static final Duration KEEP_ALIVE = Duration.ofSeconds(5);

  sealed interface Command {}

  private record Reply(SnapshotExporter.Reply told) implements Command {}

  private record Rejected(RejectedBurst rejected) implements Command {}

  /** Requests that chunk, or else the next page. */
  private record NextPage(OptionalInt chunk) implements Command {}

  private record Close() implements Command {}

  private record Retry() implements Command {}

  private record FollowRedirect() implements Command {}

  private record Idle() implements Command {}

  private record KeepAlive() implements Command {}

  private record Transferred() implements Command {}

  /** The edge's request for a page. It is shared, since the edge may ask after the actor's end. */
  private static final class Demand {
    private final AtomicReference<@Nullable Consumer<ShardCopy.Piece>> waiting =
        new AtomicReference<>();
    private volatile ShardCopy.Next.@Nullable Lost lost;

    void set(Consumer<ShardCopy.Piece> whenDone) {
      waiting.set(whenDone);
      ShardCopy.Next.Lost end = lost;
      if (end != null) {
        answer(end);
      }
    }

    boolean isSet() {
      return waiting.get() != null;
    }

    void answer(ShardCopy.Piece next) {
      Consumer<ShardCopy.Piece> whenDone = waiting.getAndSet(null);
      if (whenDone != null) {
        whenDone.accept(next);
      }
    }

    /** Fails the present request and all later ones. */
    void end(String why) {
      ShardCopy.Next.Lost end = new ShardCopy.Next.Lost(why);
      lost = end;
      answer(end);
    }
  }

  private final int shard;
  private final ReplicaRefs refs;
  private final Deque<Peer> candidates = new ArrayDeque<>();
  private final ActorRef<SnapshotExporter.Reply> repliesTo;
  private final ActorRef<RejectedBurst> rejectionsTo;
  private final Demand demand;
  private final AtomicLong progress; // grows as this snapshot, or another of its keyspace, is read
  private long progressAtRest;
  private boolean transferred;
  private Optional<Consumer<ShardCopy.Opening>> opening = Optional.empty();
  private Optional<ActorRef<SnapshotExporter.Command>> reader = Optional.empty();
  private long from;
  private OptionalInt chunk = OptionalInt.empty(); // if that is requested in place of a page
  private int attempts;

  private SnapshotDownload(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      int shard,
      ReplicaRefs refs,
      Demand demand,
      AtomicLong progress) {
    super(context, timers);
    this.shard = shard;
    this.refs = refs;
    this.demand = demand;
    this.progress = progress;
    this.repliesTo = context.messageAdapter(SnapshotExporter.Reply.class, Reply::new);
    this.rejectionsTo = context.messageAdapter(RejectedBurst.class, Rejected::new);
  }

  /**
   * Opens a snapshot at the first of {@code candidates} that leads, or at the leader that one of
   * them names. There is at least one candidate.
   */
  static Behavior<Command> create(
      int shard, ReplicaRefs refs, List<Peer> candidates, Consumer<ShardCopy.Opening> whenDone) {
    return TimedActor.setup((context, timers) ->
        new SnapshotDownload(context, timers, shard, refs, new Demand(), new AtomicLong())
            .open(candidates, whenDone));
  }

  private Behavior<Command> open(List<Peer> leaders, Consumer<ShardCopy.Opening> whenDone) {
    candidates.addAll(leaders);
    opening = Optional.of(whenDone);
    timers.startTimerWithFixedDelay(Retry.class, new Retry(), RETRY, RETRY);
    return ask();
  }

  /** Starts a download for each snapshot in the result of {@link ControlRequest.OpenSnapshots}. */
  static List<ShardCopy> resumeAll(
      ActorContext<?> parent, int firstShard, ReplicaRefs refs, Result opened) {
    List<ShardCopy> copies = new ArrayList<>();
    AtomicLong progress = new AtomicLong();
    for (ReplyValue one : ((ReplyValue.Aggregate) ((Result.Replied) opened).value()).items()) {
      ByteReader in = new ByteReader(((ReplyValue.Bulk) one).bytes());
      long revision = in.takeVarint();
      String exporter = in.takeText();
      int shard = firstShard + copies.size();
      Demand demand = new Demand();
      Behavior<Command> download =
          TimedActor.setup((context, timers) ->
              new SnapshotDownload(context, timers, shard, refs, demand, progress)
                  .resume(exporter));
      copies.add(new Handle(revision, exporter, demand, parent.spawnAnonymous(download)));
    }
    return copies;
  }

  /** Whether a snapshot was closed, abandoned or lost. Thread-safe. */
  static boolean hasEnded(ShardCopy copy) {
    return !(copy instanceof Handle handle) || handle.demand.lost != null;
  }

  private Behavior<Command> resume(String exporter) {
    reader = Optional.of(resolver().resolveActorRef(exporter));
    timers.startTimerWithFixedDelay(KeepAlive.class, new KeepAlive(), KEEP_ALIVE, KEEP_ALIVE);
    return awaitDemand();
  }

  private ActorRefResolver resolver() {
    return ActorRefResolver.get(context.getSystem());
  }

  @Override
  protected Behavior<Command> on(Command command) {
    return switch (command) {
      case Reply(SnapshotExporter.Opened opened) -> opened(opened);
      case Reply(SnapshotExporter.Page piece) -> arrived(piece);
      case Reply(SnapshotExporter.Chunk piece) -> arrived(piece);
      case Rejected(RejectedBurst rejected) -> rejected(rejected);
      case NextPage(OptionalInt wanted) -> {
        chunk = wanted;
        progress.incrementAndGet();
        timers.cancel(Idle.class);
        timers.startTimerWithFixedDelay(Retry.class, new Retry(), RETRY, RETRY);
        attempts = 0;
        yield ask();
      }
      case Retry() -> {
        if (Transfers.of(context.getSystem()).bytesInFlight(repliesTo) > 0) {
          attempts = 0; // a large page is in transit
        }
        yield ++attempts >= MAX_ATTEMPTS ? giveUp() : ask();
      }
      case FollowRedirect() -> opening.isPresent() ? ask() : this;
      case Close() -> close("the snapshot was closed");
      case KeepAlive() -> {
        reader.ifPresent(open ->
            open.tell(new SnapshotExporter.Pull(SnapshotExporter.BEHIND_ALL_KEYS, repliesTo)));
        yield this;
      }
      case Transferred() -> {
        transferred = true;
        yield this;
      }
      case Idle() when transferred -> {
        demand.end("another node reads the snapshot");
        yield Behaviors.stopped();
      }
      case Idle() when progress.get() != progressAtRest -> awaitDemand();
      case Idle() ->
          close(
              "the snapshot was released, since it was not read for %d seconds"
                  .formatted(IDLE.toSeconds()));
    };
  }

  private Behavior<Command> close(String why) {
    demand.end(why);
    reader.ifPresent(open -> open.tell(new SnapshotExporter.Close()));
    return Behaviors.stopped();
  }

  private Behavior<Command> ask() {
    if (reader.isEmpty()) {
      Peer next = candidates.removeFirst();
      candidates.addLast(next);
      refs.replicator(next).tell(new Replicator.OpenSnapshot(attempts, repliesTo, rejectionsTo));
    } else if (chunk.isPresent()) {
      reader.get().tell(new SnapshotExporter.PullChunk(chunk.getAsInt(), repliesTo));
    } else {
      reader.get().tell(new SnapshotExporter.Pull(from, repliesTo));
    }
    return this;
  }

  private Behavior<Command> opened(SnapshotExporter.Opened opened) {
    if (reader.isPresent() || opening.isEmpty()) {
      if (!reader.equals(Optional.of(opened.reader()))) {
        opened.reader().tell(new SnapshotExporter.Close()); // the second answer to a retry
      }
      return this;
    }
    reader = Optional.of(opened.reader());
    awaitDemand();
    String exporter = resolver().toSerializationFormat(opened.reader());
    Handle handle = new Handle(opened.revision(), exporter, demand, context.getSelf());
    opening.get().accept(new ShardCopy.Opening.Opened(handle));
    opening = Optional.empty();
    return this;
  }

  /** The exporter's path has its uid, so it never means a later actor of the same name. */
  private record Handle(long revision, String exporter, Demand demand, ActorRef<Command> download)
      implements ShardCopy.Transferable {
    @Override
    public void next(Consumer<ShardCopy.Next> whenDone) {
      demand.set(piece -> whenDone.accept((ShardCopy.Next) piece));
      download.tell(new NextPage(OptionalInt.empty()));
    }

    @Override
    public void chunk(int number, Consumer<ShardCopy.Piece> whenDone) {
      demand.set(whenDone);
      download.tell(new NextPage(OptionalInt.of(number)));
    }

    @Override
    public void close() {
      download.tell(new Close());
    }

    @Override
    public ReplyValue transfer() {
      download.tell(new Transferred());
      ByteWriter out = new ByteWriter();
      out.putVarint(revision);
      out.putText(exporter);
      return ReplyValue.bulk(out.toBytes());
    }
  }

  private Behavior<Command> rejected(RejectedBurst rejected) {
    if (opening.isEmpty()) {
      return this;
    }
    switch (rejected.reason()) {
      case RejectedBurst.Reason.Busy _ when rejected.burst() > 0 -> {} // perhaps by our retries
      case RejectedBurst.Reason.Busy _,
          RejectedBurst.Reason.OverRate _,
          RejectedBurst.Reason.LogFull _ -> {
        refuse(new Refusal.Busy("the list of open snapshots of shard " + shard));
        return Behaviors.stopped();
      }
      case RejectedBurst.Reason.NotLeader(Optional<Peer> leader) ->
          leader.ifPresent(peer -> {
            candidates.remove(peer);
            candidates.addFirst(peer);
            timers.startSingleTimer(FollowRedirect.class, new FollowRedirect(), REDIRECT_DELAY);
          });
    }
    return this;
  }

  private Behavior<Command> arrived(SnapshotExporter.Page piece) {
    if (piece.from() != from || !demand.isSet()) {
      return this; // the answer to a retry
    }
    from = piece.next();
    return answer(new ShardCopy.Next.Page(piece.entries(), piece.collections(), piece.last()));
  }

  private Behavior<Command> arrived(SnapshotExporter.Chunk piece) {
    if (!chunk.equals(OptionalInt.of(piece.number()))) {
      return this; // the answer to a retry
    }
    chunk = OptionalInt.empty();
    return answer(new ShardCopy.OfState(piece));
  }

  private Behavior<Command> answer(ShardCopy.Piece next) {
    progress.incrementAndGet();
    awaitDemand();
    demand.answer(next);
    return this;
  }

  /** Stops retrying until the edge requests the next page. */
  private Behavior<Command> awaitDemand() {
    progressAtRest = progress.get();
    timers.cancel(Retry.class);
    timers.startSingleTimer(Idle.class, new Idle(), IDLE);
    return this;
  }

  private void refuse(Refusal refusal) {
    opening.ifPresent(whenDone -> whenDone.accept(new ShardCopy.Opening.Refused(refusal)));
  }

  private Behavior<Command> giveUp() {
    refuse(
        new Refusal.Unavailable(
            "no leader of shard %d answered within %d seconds"
                .formatted(shard, RETRY.multipliedBy(MAX_ATTEMPTS).toSeconds())));
    demand.end("the replica of shard %d that held the snapshot does not answer".formatted(shard));
    return Behaviors.stopped();
  }
}
