package dev.memdi.routing;

import dev.memdi.api.Ack;
import dev.memdi.api.Assurance;
import dev.memdi.api.Bytes;
import dev.memdi.api.Changes;
import dev.memdi.api.Consistency;
import dev.memdi.api.Copies;
import dev.memdi.api.Key;
import dev.memdi.api.Keyspace;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.OwnRefusals;
import dev.memdi.api.Refusal;
import dev.memdi.api.RefusalKind;
import dev.memdi.api.Request;
import dev.memdi.api.Result;
import dev.memdi.api.Revision;
import dev.memdi.api.SetRun;
import dev.memdi.api.SizeEstimate;
import dev.memdi.api.WriteBounds.Room;
import dev.memdi.api.codec.ChangeDetail;
import dev.memdi.api.codec.ControlRequest;
import dev.memdi.api.codec.Freeze;
import dev.memdi.api.codec.FreezeChange;
import dev.memdi.api.codec.KeyDraw;
import dev.memdi.api.jdk.Futures;
import dev.memdi.cluster.peer.Peers;
import dev.memdi.command.Popped;
import dev.memdi.command.registry.KeyUses;
import dev.memdi.raft.DirectReads;
import dev.memdi.raft.LogPage;
import dev.memdi.raft.core.log.LogPosition;
import dev.memdi.routing.BlockingCall.KeyShards;
import dev.memdi.routing.OutcomeCollector.Part;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/**
 * Sends each request of a keyspace to the {@link ShardSession} of its shard. A request for several
 * shards is split. A read that this node may answer from its own table skips the session.
 */
public final class ShardRouter extends OneGenerationRouter {
  /** Short, since the status must also work while a shard has no replica. */
  private static final Duration STATE_TIMEOUT = Duration.ofMillis(500);

  private final List<ActorRef<ShardSession.Command>> sessions;
  private final List<DirectReads> reads;
  private final AtomicLongArray reportedRevisions;
  private final Keyspace keyspace;
  private final long answerBytes;
  private final ClusterLimits limits;
  private final ExecRouting coordinators;
  private final ScriptKills kills;
  private final Optional<PartMemory> partMemory;
  private final OpenDownloads downloads = new OpenDownloads();

  /**
   * @param sessions one for each shard of the keyspace, in order
   * @param reads direct access to the tables on this node, in the same order
   * @param answerBytes the largest answer to a read
   */
  public ShardRouter(
      Keyspace keyspace,
      List<ActorRef<ShardSession.Command>> sessions,
      List<DirectReads> reads,
      long answerBytes,
      ClusterLimits limits,
      Peers peers,
      Optional<PartMemory> partMemory) {
    this.partMemory = partMemory;
    this.sessions = List.copyOf(sessions);
    this.reads = List.copyOf(reads);
    this.reportedRevisions = new AtomicLongArray(sessions.size());
    this.keyspace = keyspace;
    this.answerBytes = answerBytes;
    this.limits = limits;
    this.coordinators = new ExecRouting(sessions.size(), this::send);
    this.kills = new ScriptKills(peers, keyspace.name());
  }

  /** A router of a keyspace with one shard. */
  public static ShardRouter ofOneShard(
      Keyspace keyspace,
      ActorRef<ShardSession.Command> session,
      DirectReads reads,
      long answerBytes) {
    return new ShardRouter(
        keyspace,
        List.of(session),
        List.of(reads),
        answerBytes,
        ClusterLimits.none(),
        Peers.none(),
        Optional.empty());
  }

  @Override
  public void submit(Submission submission) {
    Operation operation = submission.operation();
    Optional<Refusal> refusal = FeatureCheck.ofKeyspace(keyspace, submission.request());
    if (refusal.isEmpty()) {
      refusal = limits.refuseWriter(keyspace, operation, submission.purpose());
    }
    if (refusal.isPresent()) {
      submission.refuse(refusal.get());
    } else if (submission.shard() != Submission.ANY_SHARD) {
      send(submission.shard(), withAck(submission));
    } else if (!needsCoordinator(operation)) {
      split(withAck(submission));
    } else if (ScriptKills.isKill(operation)) {
      kills.kill(submission.whenDone());
    } else if (DoubleRead.takes(operation, shards())) {
      inParts(
          submission,
          (whole, sender) ->
              new DoubleRead(new ExecRouting(shards(), sender), reads, reportedRevisions, whole)
                  .start());
    } else {
      coordinators.submit(withAck(submission));
    }
  }

  private void split(Submission submission) {
    Operation operation = submission.operation();
    Optional<Refusal> refusal = refuseAcrossShards(operation);
    if (refusal.isPresent()) {
      submission.refuse(refusal.get());
      return;
    }
    List<Part> parts = new OperationSplit(shards()).parts(operation);
    if (parts.size() == 1) {
      Part part = parts.getFirst();
      send(part.shard(), submission.with(part.operation()));
      return;
    }
    if (operation instanceof Operation.GetMany(List<Key> keys)
        && submission.request().consistency() == Consistency.LINEARIZABLE
        && hasLeaders()) {
      var each = keys.stream().<Operation.Read>map(Operation.Get::new).toList();
      submit(submission.with(new Operation.ReadEach(each)).mapOutcome(this::withinAnswerLimit));
      return;
    }
    Optional<Refusal.Busy> lack =
        operation instanceof Operation.Write && isMemoryFull()
            ? lackOfRoom(parts.stream().mapToInt(Part::shard))
            : Optional.empty();
    if (lack.isPresent()) {
      // otherwise the shards that are not full would apply a partial write
      submission.refuse(lack.get());
    } else {
      inParts(
          submission,
          (whole, sender) ->
              new OutcomeCollector(operation, parts, answerBytes, whole.whenDone())
                  .start((part, whenPartDone) ->
                      sender.send(part.shard(), whole.part(part.operation(), whenPartDone))));
    }
  }

  private Outcome withinAnswerLimit(Outcome outcome) {
    long size = outcome instanceof Outcome.Done(Result all, _) ? SizeEstimate.of(all) : 0;
    return size <= answerBytes
        ? outcome
        : new Outcome.Refused(new Refusal.TooLarge("the answer", size, answerBytes));
  }

  private void inParts(Submission whole, BiConsumer<Submission, ExecRouting.Sender> start) {
    if (partMemory.isPresent() && whole.operation() instanceof Operation.Read) {
      partMemory.get().run(whole, this::send, start);
    } else {
      start.accept(whole, this::send);
    }
  }

  @Override
  public void block(BlockingCall call) {
    Request request = call.request();
    boolean spans = needsCoordinator(request.operation());
    call.guard(() -> limits.refuseWriter(keyspace, request.operation(), Submission.Purpose.CLIENT));
    if (keyspace.isLeaderless()
        || FeatureCheck.ofKeyspace(keyspace, request).isPresent()
        || limits.refuseWriter(keyspace, request.operation(), Submission.Purpose.CLIENT).isPresent()
        || (!spans && refuseAcrossShards(request.operation()).isPresent())) {
      submit(request, call::complete); // which refuses it
      return;
    }
    int home = spans ? 0 : shardOf(request.operation().keys().getFirst());
    var session = sessions.get(home);
    call.setHomeRevision(() -> reads.get(home).appliedIndex());
    call.span(spans ? new KeyShards(sessions, reads) : null);
    if (spans && request.operation() instanceof Operation.Read) {
      call.observe(whenDone -> outcome -> whenDone.accept(ExecRouting.ofRead(outcome)));
    }
    if (request.ack() == Ack.DISK) {
      call.observe(whenDone -> outcome -> whenDone.accept(onDisk(outcome)));
    }
    call.whenEnding(() -> session.tell(new BlockedClients.EndWait(call)));
    session.tell(new BlockedClients.Block(call));
  }

  @Override
  public void report(List<Popped> pops, Delivery delivery) {
    BlockedClients.report(sessions, pops, delivery);
  }

  @Override
  public void readOwnReplica(
      int shard, Operation.Read read, Duration timeout, Consumer<Outcome> whenDone) {
    Optional<Refusal> refusal =
        FeatureCheck.ofKeyspace(
            keyspace, new Request(read, keyspace.ack(), Consistency.LOCAL, timeout));
    Outcome direct =
        refusal.isPresent()
            ? new Outcome.Refused(refusal.get())
            : reads.get(shard).read(read, Consistency.LOCAL);
    if (direct != null) {
      whenDone.accept(direct);
    } else {
      sessions.get(shard).tell(new ShardSession.ReadOwnReplica(read, timeout, whenDone));
    }
  }

  private void send(int shard, Submission submission) {
    Outcome direct =
        submission.operation() instanceof Operation.Read read
            ? reads.get(shard).read(read, submission.request().consistency())
            : null;
    if (direct != null) {
      submission.complete(direct);
    } else {
      sessions.get(shard).tell(new ShardSession.Submit(submission));
    }
  }

  private void control(ControlRequest request, Duration timeout, Consumer<Outcome> whenDone) {
    send(0, Submission.of(request, Consistency.LINEARIZABLE, timeout).onOutcome(whenDone));
  }

  private static Submission withAck(Submission submission) {
    return submission.request().ack() == Ack.DISK
        ? submission.mapOutcome(ShardRouter::onDisk)
        : submission;
  }

  /** Reports {@code ack=disk}. A keyspace accepts that ack only if its commits wait for fsync. */
  private static Outcome onDisk(Outcome outcome) {
    return outcome instanceof Outcome.Done(Result result, Assurance.Acknowledged quorum)
        ? new Outcome.Done(result, new Assurance.Acknowledged(Ack.DISK))
        : outcome;
  }

  public void tellSessions(ShardSession.Command command) {
    sessions.forEach(session -> session.tell(command));
  }

  public boolean needsCoordinator(Operation operation) {
    return coordinators.isNeededFor(operation) && hasLeaders();
  }

  private Optional<Refusal> refuseAcrossShards(Operation operation) {
    return switch (operation) {
      case Operation.Batch _, Operation.Steps _, Operation.ReadEach _, Operation.Call _ ->
          refuseUnlessOfOneShard(operation);
      case Operation.Exec _ -> Optional.of(new Refusal.CrossShard());
      case Operation.Fetch draw when KeyDraw.isIn(draw) -> Optional.empty();
      case Operation.Coordination _, Operation.Fetch _ ->
          Optional.of(RefusalKind.OTHER.with("only a coordinator may send this"));
      case SetRun _ -> Optional.of(RefusalKind.OTHER.with("only the Redis server may send this"));
      case Operation.Read _, Operation.Change _, Operation.SetMany _ -> Optional.empty();
    };
  }

  private Optional<Refusal> refuseUnlessOfOneShard(Operation operation) {
    if (operation.keys().isEmpty()) {
      return Optional.of(RefusalKind.OTHER.with("a batch needs at least one key"));
    }
    return switch (KeyUses.find(operation, new KeyUses.BeyondShard(shards()))) {
      case null -> Optional.empty();
      case PATTERN -> Optional.of(Refusal.Invalid.ofCommand(OwnRefusals.PATTERN_LEAVES_SHARD));
      default -> Optional.of(new Refusal.CrossShard());
    };
  }

  @Override
  public Keyspace keyspace() {
    return keyspace;
  }

  @Override
  public boolean isMemoryFull() {
    return limits.lacksCapacity(keyspace.first(), keyspace.end());
  }

  @Override
  public Room room(int shard) {
    return limits.room(keyspace.first() + shard);
  }

  @Override
  public int level() {
    return limits.usableLevel();
  }

  @Override
  public boolean knowsCluster() {
    return limits.level() != ClusterLimits.UNKNOWN;
  }

  @Override
  public int shardOf(Key key) {
    return coordinators.shards() == 1 ? 0 : coordinators.shardOf(key);
  }

  @Override
  public void changes(int shard, Bytes prefix, long from, Consumer<Changes> whenDone) {
    poll(shard, prefix, from, ChangeDetail.VALUES, whenDone);
  }

  @Override
  public void changedKeys(int shard, long from, ChangeDetail detail, Consumer<Changes> whenDone) {
    poll(shard, Bytes.EMPTY, from, detail, whenDone);
  }

  @Override
  public long lastChange(int shard) {
    return reads.get(shard).lastChange();
  }

  private void poll(
      int shard, Bytes prefix, long from, ChangeDetail detail, Consumer<Changes> whenDone) {
    sessions
        .get(shard)
        .tell(
            new ShardSession.Poll(
                prefix, from, detail, changes -> whenDone.accept(changes.ofShard(shard))));
  }

  @Override
  public void copies(
      Key key, List<String> voters, int needed, Duration timeout, Consumer<Copies> whenDone) {
    sessions
        .get(shardOf(key))
        .tell(new ShardSession.ReadReplicas(key, voters, needed, timeout, whenDone));
  }

  @Override
  public void raise(
      int shard, Revision floor, Duration timeout, Consumer<Optional<Refusal>> whenDone) {
    if (knowsCluster()) {
      sessions.get(shard).tell(new ShardSession.Raise(floor, timeout, whenDone));
    } else {
      whenDone.accept(Optional.of(ClusterLimits.NOT_JOINED));
    }
  }

  @Override
  public void copy(int shard, Consumer<ShardCopy.Opening> whenDone) {
    sessions
        .get(shard)
        .tell(new ShardSession.OpenSnapshot(opening -> whenDone.accept(downloads.add(opening))));
  }

  /** Whether this node is reading a snapshot of these shards. */
  public boolean hasOpenSnapshots() {
    return !downloads.isEmpty();
  }

  @Override
  public void readLog(
      int shard, long reader, LogPosition after, int maxBytes, Consumer<LogPage> whenDone) {
    sessions.get(shard).tell(new ShardSession.ReadLog(reader, after, maxBytes, whenDone));
  }

  @Override
  public void copyAll(
      Duration timeout, Consumer<List<ShardCopy>> whenOpen, Consumer<Refusal> whenRefused) {
    Consumer<Outcome> resume =
        outcome -> {
          switch (outcome) {
            case Outcome.Done done ->
                sessions
                    .getFirst()
                    .tell(
                        new ShardSession.ResumeSnapshots(
                            done.result(),
                            all -> whenOpen.accept(downloads.add(all)),
                            whenRefused));
            case Outcome.Refused(Refusal refusal) -> whenRefused.accept(refusal);
            case Outcome.Unknown(String why) -> whenRefused.accept(new Refusal.Unavailable(why));
          }
        };
    if (hasLeaders()) {
      control(new ControlRequest.OpenSnapshots(), timeout, resume);
    } else {
      whenRefused.accept(new Refusal.CrossShard());
    }
  }

  @Override
  public @Nullable Glance glance(int shard, Consistency consistency) {
    DirectReads.Glance glance = reads.get(shard).glance(consistency);
    return glance == null ? null : glance::read;
  }

  @Override
  public void freeze(FreezeChange change, Duration timeout, Consumer<Outcome> whenDone) {
    control(
        new ControlRequest.ChangeFreeze(change),
        timeout,
        outcome -> {
          boolean freezes = change.kind() == FreezeChange.Kind.FREEZE;
          if (outcome instanceof Outcome.Done
              && (freezes || change.kind() == FreezeChange.Kind.THAW)) {
            confirm(freezes, timeout, outcome, whenDone);
          } else {
            whenDone.accept(outcome);
          }
        });
  }

  /** Checks each shard: one that lost its data between lock and release has missed the change. */
  private void confirm(boolean frozen, Duration timeout, Outcome done, Consumer<Outcome> whenDone) {
    var _ =
        statesOfShards(Consistency.LINEARIZABLE, timeout)
            .thenAccept(states ->
                whenDone.accept(
                    states.size() == shards()
                            && states.stream().allMatch(it -> (it == Freeze.State.FROZEN) == frozen)
                        ? done
                        : new Outcome.Unknown("not all shards have confirmed it")));
  }

  @Override
  public CompletionStage<Optional<Freeze.State>> freezeState() {
    if (!knowsCluster() || !hasLeaders()) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
    return freezeState(Consistency.LOCAL)
        .thenCompose(state ->
            state.equals(Optional.of(Freeze.State.PARTLY_FROZEN)) // or a replica lags
                ? freezeState(Consistency.LINEARIZABLE).thenApply(exact -> exact.or(() -> state))
                : CompletableFuture.completedFuture(state));
  }

  private CompletionStage<Optional<Freeze.State>> freezeState(Consistency consistency) {
    return statesOfShards(consistency, STATE_TIMEOUT)
        .thenApply(states -> states.stream().reduce(Freeze.State::and));
  }

  /** The states of the shards that answer. */
  private CompletionStage<List<Freeze.State>> statesOfShards(
      Consistency consistency, Duration timeout) {
    Submission query = Submission.of(new ControlRequest.QueryFreeze(), consistency, timeout);
    return Futures.all(
            IntStream.range(0, shards())
                .mapToObj(n -> Futures.<Outcome>of(done -> send(n, query.onOutcome(done)))))
        .thenApply(all -> all.stream().flatMap(it -> Freeze.stateIn(it).stream()).toList());
  }
}
