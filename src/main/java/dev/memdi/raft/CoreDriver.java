package dev.memdi.raft;

import dev.memdi.api.Keyspaces;
import dev.memdi.api.NodeId;
import dev.memdi.cluster.transport.MessageSender;
import dev.memdi.config.RaftSettings;
import dev.memdi.durable.DurableLog;
import dev.memdi.memory.MemoryAccount;
import dev.memdi.raft.core.Effect;
import dev.memdi.raft.core.Input;
import dev.memdi.raft.core.Message;
import dev.memdi.raft.core.Message.SaveClaim;
import dev.memdi.raft.core.Progress;
import dev.memdi.raft.core.RaftCore;
import dev.memdi.raft.core.Role;
import dev.memdi.raft.core.SaveTurns;
import dev.memdi.raft.core.StepResult;
import dev.memdi.raft.core.VoteRequest;
import dev.memdi.raft.core.log.Configuration;
import dev.memdi.raft.core.log.Entry;
import dev.memdi.raft.core.log.Log;
import dev.memdi.raft.core.log.Payload;
import dev.memdi.raft.core.log.Peer;
import dev.memdi.raft.environment.CacheBudget;
import dev.memdi.raft.environment.ReplicaBudget;
import dev.memdi.raft.environment.ReplicaEnvironment;
import dev.memdi.raft.maintenance.LogRetention;
import dev.memdi.raft.maintenance.TableReplacement;
import dev.memdi.raft.request.OfferedEntries;
import dev.memdi.raft.storage.InitialState;
import dev.memdi.raft.storage.LogWriter;
import dev.memdi.raft.storage.WriteAhead;
import dev.memdi.store.CommittedEntry;
import dev.memdi.store.PublishedTable;
import dev.memdi.store.ShardSnapshot;
import dev.memdi.store.Store;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.slf4j.Logger;

/**
 * Passes inputs to a replica's {@link RaftCore}, and executes the effects of each step. Some
 * effects are executed at once. The others wait in the {@link LogWriter} until the step's changes
 * are durable.
 */
final class CoreDriver {
  /** A window of chunks with large values would not fit into the heap. */
  private static final long MAX_CHUNK_BYTES = 32 << 20;

  private final ReplicatorContext shared;
  private final ReplicaEnvironment environment;
  private final int shard;
  private final ReplicaActors actors;
  private final AddressBook addresses;
  private final Optional<LogWriter> log;
  private final LeaderNotifier notifier;
  private final ReplayHoldback holdback;
  private final SnapshotTransfer snapshots;
  private final BackPressure pressure;
  private final LogRetention retention;
  private final Optional<DiskCatchUp> catchUp;
  private final Compaction compaction = new Compaction();
  private final LargeResends resends;
  private final TableReplacement replacement = new TableReplacement();
  private final LogReaders readers;
  private final TurnClaimant turns;
  private final Logger logger;
  private RaftCore core;
  private OfferedEntries offered = OfferedEntries.NONE;
  private long passedToStore;
  private long currentAt = RaftCore.NEVER; // when it last heard its leader and kept up with it
  private final ReplicaBudget budget;
  private final long recoveredBytes; // the heap of the table in the snapshot on disk
  private long historyBytes;
  private long erasesTo; // the end of an entry
  private long inTransitAfter = Long.MAX_VALUE; // large entries are on their way to a member
  private Optional<ShardSnapshot> installed = Optional.empty(); // by the current step
  private boolean established;
  private boolean reportedBusy;

  CoreDriver(ReplicatorContext shared, InitialState initialState, Logger logger) {
    this.shared = shared;
    this.environment = shared.environment;
    this.shard = shared.shard;
    this.core = initialState.core();
    this.actors = shared.actors;
    this.addresses = new AddressBook(shared.initialVoters);
    this.log = shared.log;
    this.notifier = new LeaderNotifier(shared);
    this.holdback = new ReplayHoldback(actors.publishedTable(), core);
    this.snapshots =
        new SnapshotTransfer(
            shard, environment, actors.transfers(), shared::run, shared.actor.getSystem());
    this.resends = new LargeResends(environment.caches().account().rules().heap());
    this.pressure = new BackPressure(shared);
    this.retention =
        new LogRetention(shard, environment.caches(), log, environment.memory()::isDiskTight);
    Runnable unreadable =
        () ->
            logger.warn("{}: can't read the log for a replica that lags", Keyspaces.nameOf(shard));
    this.catchUp =
        log.map(writer ->
            new DiskCatchUp(writer.written(), shared::run, retention.lags()::isSick, unreadable));
    this.readers = new LogReaders(shared.lineage);
    this.turns = new TurnClaimant(shared, this::send, this::compact);
    this.logger = logger;
    this.historyBytes = environment.caches().historyBytes();
    this.budget =
        new ReplicaBudget(
            environment.caches(), shard, environment.keyspace().shards(), log.isPresent());
    this.recoveredBytes = initialState.snapshot().map(ShardSnapshot::footprint).orElse(0L);
    if (log.isPresent()) {
      environment.listener().persisted(shard, core.log().lastIndex());
    }
  }

  /** The current state of the replica. */
  RaftCore core() {
    return core;
  }

  OfferedEntries offered() {
    return offered;
  }

  AddressBook addresses() {
    return addresses;
  }

  BackPressure pressure() {
    return pressure;
  }

  LogRetention retention() {
    return retention;
  }

  /** When this replica last heard from its leader, or {@link RaftCore#NEVER}. */
  long leaderHeardAt() {
    return notifier.heardAt();
  }

  /** The index up to which the store has received the committed entries. */
  long passedToStore() {
    return passedToStore;
  }

  DirectReads.Permit readPermit() {
    return DirectReads.Permit.of(core, offered, currentAt, environment.clock().nanos());
  }

  /** Called when the replica has ended: its log and its history take no memory any more. */
  void ended() {
    environment.caches().stopped(shard);
    environment.listener().saving(shard, false);
    releaseMemory();
    environment.revisions().ifPresent(clock -> clock.replicaEnded(core.log().lastIndex()));
  }

  void releaseMemory() {
    pressure.memory.close();
    snapshots.close();
  }

  // ---- steps ------------------------------------------------------------------------------------

  /** Passes a peer's message to the core. A chunk of a snapshot is written before that. */
  void receive(Input.Received received) {
    if (received.message() instanceof Message.FromLeader message && !mayReceive(message)) {
      return;
    }
    if (received.message() instanceof SaveClaim claim) {
      turns.heard(received.from(), claim);
      if (claim.state() == SaveClaim.State.SAVING) {
        retention.lags().saves(core, received.from(), environment.clock().nanos());
      }
    } else if (received.message() instanceof Message.SnapshotChunk chunk) {
      snapshots.receive(
          new SnapshotTransfer.Arrival(chunk, () -> wouldKeep(received), () -> step(received)));
    } else {
      step(pressure.admit(received, core, unwritten()));
      pressure.takeReminder(unwritten()).ifPresent(this::step);
      sendFromDisk();
    }
  }

  private void sendFromDisk() {
    if (catchUp.isPresent()) {
      catchUp.get().send(core, environment.clock().nanos(), this::step);
    }
  }

  private boolean mayReceive(Message.FromLeader message) {
    if (message instanceof Message.SnapshotChunk && log.isPresent() && log.get().isStalled()) {
      return false; // one snapshot after the other would wait in the heap for a disk that hangs
    }
    long arriving = snapshots.arrivingBytes();
    MemoryAccount account = environment.caches().account();
    boolean lacksMemory =
        arriving > 0
            && message.term() == core.term()
            && tableBytes() > Math.max(arriving / 2, account.rules().data() / 32)
            && account.lacksMemoryForTable(snapshots.missingBytes());
    if (lacksMemory) {
      account.recallLoan(); // a cancelled copy may free enough while this replica is silent
    }
    if (lacksMemory
        && account.tableBytes() + arriving + snapshots.missingBytes() > account.rules().total()) {
      replacement.exceedsHeap();
    }
    var action = replacement.on(message, lacksMemory, core.parameters().quorumNanos());
    if (action == TableReplacement.Action.DELETE_REPLICA) {
      logger.warn(
          "{}: the heap can't hold a snapshot beside the outdated table, so this replica starts"
              + " again empty. A larger heap (-Xmx) avoids that",
          Keyspaces.nameOf(shard));
      actors.discard().run();
    }
    return action == TableReplacement.Action.RECEIVE;
  }

  /** The store or a worker has done some work, so what waited for that may proceed. */
  void resume() {
    reviewMemory();
    sendFromDisk();
    if (pressure.isDeltaFull()) {
      compact();
    }
  }

  /** A follower that has ignored entries asks for them as soon as it has memory. */
  private void reviewMemory() {
    countMemory();
    pressure.takeReminder(unwritten()).ifPresent(this::step);
  }

  /** Tells the core of the large messages that are in flight. Returns whether there are any. */
  boolean noteTransfers() {
    boolean any = false;
    if (core.role() instanceof Role.Leader leader) {
      for (NodeId peer : leader.peers().keySet()) {
        if (bytesInFlight(peer) > 0) {
          any = true;
          step(new Input.InTransit(peer));
        }
      }
    }
    return any;
  }

  private long bytesInFlight(NodeId to) {
    return addresses
        .peer(to)
        .map(peer -> environment.sender().bytesInFlight(shared.refs.replicator(peer)))
        .orElse(0L);
  }

  /** A step changes nothing by itself, so it can be tried. */
  private boolean wouldKeep(Input.Received chunk) {
    return core.step(environment.clock().nanos(), chunk).now().stream()
        .anyMatch(Effect.KeepChunk.class::isInstance);
  }

  /** Runs one step of the core, writes its changes and executes its effects. */
  void step(Input input) {
    if (input instanceof Input.Propose || input instanceof Input.Read) {
      busy();
    }
    if (input instanceof Input.BecomeLeader) {
      core = core.with(environment.parameters()); // whether it may accept a loss can change
    }
    RaftCore before = core;
    long now = environment.clock().nanos();
    StepResult step = core.step(now, input);
    core = step.next();
    offered = offered.after(core);
    environment.listener().stepped(shard, before, input, step);
    // before any effect: see DirectReads
    actors.reads().permit(DirectReads.Permit.of(core, offered, currentAt, now));
    shared.writes.appended(step.persist());
    step.now().forEach(this::execute);
    Optional<ShardSnapshot> toSave = installed;
    installed = Optional.empty();
    if (log.isPresent()) {
      if (log.get().write(step, toSave)) {
        onDurable(step.afterPersist(), step.next());
      }
      writeNext(log.get());
    } else {
      // without a log, changes count as durable at once
      onDurable(step.afterPersist(), core);
    }
    notifier.tell(core, addresses);
    reviewLog(now, input instanceof Input.Heartbeat);
  }

  private void reviewLog(long now, boolean heartbeat) {
    if (!retention.review(core, now, heartbeat, applied())) {
      logger.debug(
          "{}: gives up a snapshot, since the log after it is too long", Keyspaces.nameOf(shard));
      step(new Input.GiveUpSnapshot());
    }
    if (log.isPresent()
        && core.role() instanceof Role.Leader leader
        && leader.onDiskAfter() != log.get().written().after()) {
      step(new Input.OnDisk(log.get().written().after()));
    }
    compact();
  }

  /** Executes the effects at once: all changes in {@code held} count as durable. */
  private void onDurable(List<Effect> effects, RaftCore held) {
    executeAfterPersist(effects);
    Log all = held.log();
    if ((core.isLeader() || core.offered() > core.commit()) && core.countsOn(all.lastIndex())) {
      step(new Input.Persisted(all.lastIndex(), all.lastTerm(), held.term()));
    }
  }

  /** Executes the effects that waited for this batch, which is durable. */
  private void onDurable(WriteAhead.Batch batch) {
    environment.listener().persisted(shard, batch.lastIndex());
    executeAfterPersist(batch.effects());
    if (core.countsOn(batch.lastIndex())) {
      step(new Input.Persisted(batch.lastIndex(), batch.lastTerm(), batch.term()));
    }
  }

  private void executeAfterPersist(List<Effect> waited) {
    environment.listener().settled(shard, core.self(), waited);
    waited.forEach(this::execute);
  }

  private void writeNext(LogWriter writer) {
    for (var batch = writer.writeNext(); batch.isPresent(); batch = writer.writeNext()) {
      onDurable(batch.get());
    }
  }

  /**
   * Handles a reply of the log.
   *
   * @throws SnapshotNotSavedException if the log could not store a snapshot that effects wait for
   */
  void logged(DurableLog.Reply reply) {
    log.ifPresent(writer -> {
      writer.durable(reply).ifPresent(this::onDurable);
      writeNext(writer);
    });
    reviewMemory();
  }

  /** Passes a snapshot of the applied state to the followers that lack it, or to the log. */
  void captured(ShardSnapshot snapshot) {
    if (!Compaction.isOfThisRun(snapshot, core.log())) {
      release(snapshot);
      return;
    }
    log.ifPresent(writer -> {
      writer.captured(snapshot, core);
      writeNext(writer);
    });
    if (core.role() instanceof Role.Leader leader
        && leader.snapshot() instanceof Role.SnapshotState.Capturing) {
      capturedForFollowers(snapshot);
    } else {
      release(snapshot);
    }
  }

  private void capturedForFollowers(ShardSnapshot snapshot) {
    if (snapshot.index() < core.log().baseIndex()) {
      logger.debug("{}: snapshot at {} is too old", Keyspaces.nameOf(shard), snapshot.index());
      release(snapshot);
      execute(new Effect.TakeSnapshot());
      return;
    }
    Log.Base base = core.log().baseAt(snapshot.index());
    snapshots.offer(base, snapshot);
    int windows = budget.snapshotWindows(snapshot.chunkCount(), snapshot.maxChunkBytes());
    step(new Input.SnapshotTaken(base, snapshot.chunkCount(), windows));
  }

  /** Not by the worker for transfers: no back pressure bounds the deltas in its mailbox. */
  private void release(ShardSnapshot unused) {
    unused.delta().ifPresent(_ -> actors.store().tell(new Store.Release(unused)));
  }

  /** Compacts the log in memory and on disk when it is large, and the history too. */
  private void compact() {
    snapshots.releaseUnless(core);
    snapshots.readNext();
    compaction.observe(core.role());
    countMemory();
    CacheBudget.Share usual = budget.share(tableBytes());
    CacheBudget.Share share =
        pressure.memory.cachesTooMuch() ? usual.yielding(environment.raft().windowBytes()) : usual;

    if (share.historyBytes() != historyBytes) {
      historyBytes = share.historyBytes();
      actors.store().tell(new Store.LimitHistory(historyBytes));
    }
    log.ifPresent(writer -> compactOnDisk(writer, share));
    if (log.isEmpty() || !log.get().pinsEntries()) {
      long now = environment.clock().nanos();
      long forLarge =
          compaction.neededAfter(core, now, () -> environment.caches().retainedBytes() / 4);
      inTransitAfter = forLarge;
      long forReaders = readers.neededAfter(core.log(), now, share.readerBytes());
      long unneeded =
          Math.min(Math.min(applied(), forLarge), Math.min(forReaders, retention.needsAfter()));
      compaction
          .due(core.log(), unneeded, Compaction.limits(core.log(), core.role(), share.log()))
          .ifPresent(due -> step(new Input.Compact(due.index(), retention.keepsOnDisk(core))));
    }
  }

  /** A store with an engine may pause, and its snapshot needs the entries that follow it. */
  private long applied() {
    return environment.stores().isEmpty() ? passedToStore : actors.publishedTable().appliedIndex();
  }

  void countMemory() {
    pressure.memory.count(
        core.log(),
        core.log().bytesAfter(Math.clamp(inTransitAfter, core.log().baseIndex(), core.commit())),
        shared.writes.bytes() + Math.max(pressure.entries.allBytes(), unwritten()),
        actors.publishedTable().keptBytes());
    boolean saves = log.isPresent() && log.get().holdsView();
    pressure.memory.countSnapshotHead(saves ? log.get().headCopiesBytes() : 0);
    pressure.memory.countViews(saves, snapshots.isOffering(), tableBytes());
  }

  private long unwritten() {
    return log.isPresent() ? log.get().unwrittenBytes() : 0;
  }

  /** The size of what a snapshot rewrites. With an engine, that does not grow with the data. */
  long tableBytes() {
    if (environment.stores().isPresent()) {
      return 0;
    }
    PublishedTable table = actors.publishedTable();
    return table.appliedIndex() == 0 ? recoveredBytes : table.footprint();
  }

  private void compactOnDisk(LogWriter writer, CacheBudget.Share share) {
    RaftSettings.Snapshot limits =
        environment.stores().isPresent() ? share.engineLog() : share.log();
    boolean takesTurns = SaveTurns.areTakenBy(core, tableBytes());
    if (writer.rewritesOld(limits)) {
      writeNext(writer);
    } else if ((!takesTurns || turns.hasTurn(core) || writer.isOverdue(limits))
        && writer.wantsSnapshot(limits, passedToStore)) {
      execute(new Effect.TakeSnapshot());
    }
    turns.claim(core, takesTurns ? writer.claim(limits) : SaveClaim.State.IDLE);
  }

  /** The log in memory must lose the entries too, or a new member would store them again. */
  void erase(ShardReplica.Erase erase) {
    if (erasesTo < erase.index() && applied() >= erase.index()) {
      erasesTo = applied();
      environment.stores().ifPresent(_ -> actors.store().tell(new Store.RenewIndexes()));
    }
    boolean isSaved = erasesTo >= erase.index() && log.isPresent() && log.get().saveUpTo(erasesTo);
    compaction.dropsUpTo = isSaved ? erasesTo : 0;
    compact();
    if (log.isEmpty() || (isSaved && core.log().baseIndex() >= erase.index())) {
      erase.whenDone().accept(environment.stores());
    }
  }

  // ---- effects ----------------------------------------------------------------------------------

  private void execute(Effect effect) {
    switch (effect) {
      case Effect.Send(NodeId to, Message.SnapshotChunk _)
          when retention.withholdsChunks() || bytesInFlight(to) > MAX_CHUNK_BYTES -> {}
      case Effect.Send(NodeId to, Message.SnapshotChunk chunk) ->
          snapshots.send(to, chunk, isPaced(to), whole -> sendChunk(to, chunk.chunk(), whole));
      case Effect.Send send when holdback.drops(send.message(), core) -> {}
      case Effect.Send send -> send(send.to(), send.message());
      case Effect.Commit commit -> {
        apply(commit.index());
        noteIfEstablished();
      }
      case Effect.ServeReads serve ->
          shared.reads.serve(
              serve.tokens(), actors.store(), core.shardTime(environment.clock().nanos()));
      case Effect.DropReads drop -> shared.reads.drop(drop.tokens(), this::rejection);
      case Effect.BecameLeader elected -> becameLeader(elected);
      case Effect.SteppedDown(long term, var cause) -> {
        if (cause != Effect.SteppedDown.Cause.TRANSFER) { // that has logged its reason
          logger.info(
              "{}: stepped down as leader (term {}), because {}",
              Keyspaces.nameOf(shard),
              term,
              cause.text());
        }
        actors.store().tell(new Store.Follow());
        actors.heartbeats().tell(new HeartbeatMonitor.Follow());
        shared.writes.dropRequesters();
      }
      case Effect.HeardLeader heard -> {
        notifier.heard(heard.leader(), environment.clock().nanos());
        currentAt = pressure.isBehind(core) ? currentAt : notifier.heardAt();
      }
      case Effect.Answer answer -> answer(answer);
      case Effect.TermBegun begun ->
          actors
              .elections()
              .tell(
                  new ElectionCoordinator.TermBegun(
                      begun.voteRequest(),
                      core.logComplete(),
                      addresses.locate(core.configuration())));
      case Effect.Campaign campaign ->
          actors.elections().tell(new ElectionCoordinator.CampaignNow(campaign.term()));
      case Effect.TakeSnapshot capture ->
          actors.store().tell(new Store.Capture(shared.capturedTo, false));
      case Effect.KeepChunk keep -> {} // was written before the step
      case Effect.InstallSnapshot install -> {
        ShardSnapshot snapshot = snapshots.assembled();
        install(snapshot);
        installed = Optional.of(snapshot);
        replacement.installed();
      }
      case Effect.Reconfigured changed -> {
        changed.configuration().members().forEach(member -> addresses.introduce(member.peer()));
        logger.info("{}: members {}", Keyspaces.nameOf(shard), changed.configuration().members());
      }
      case Effect.Departed departed ->
          logger.info("{}: this replica was removed from the members", Keyspaces.nameOf(shard));
    }
  }

  /** Passes the entries up to {@code commit} to the store, each once and in order. */
  private void apply(long commit) {
    List<CommittedEntry> committed = new ArrayList<>();
    long bytes = 0;
    for (Entry entry : core.log().between(passedToStore, commit)) {
      bytes += entry.bytes();
      committed.add(toCommitted(entry));
      compaction.committed(entry, environment.caches().share().log().memoryLogBytes());
    }
    passedToStore = Math.max(passedToStore, commit);
    if (!committed.isEmpty()) {
      actors.store().tell(new Store.Apply(committed));
      pressure.entries.sent(bytes);
      pressure.memory.applied(bytes);
      snapshots.logGrew(log.isEmpty() ? bytes : 0);
    }
  }

  private CommittedEntry toCommitted(Entry entry) {
    return switch (entry.payload()) {
      case Payload.Commands commands ->
          shared.writes.takeRequesters(entry, entry.stamp(), commands.bursts(), core);
      case Payload.Skip _ -> CommittedEntry.skip(entry.first(), entry.last(), entry.stamp());
      case Payload.NoOp _, Payload.Reconfigure _ ->
          CommittedEntry.empty(entry.first(), entry.stamp());
    };
  }

  private void becameLeader(Effect.BecameLeader elected) {
    logger.info("{}: became leader (term {})", Keyspaces.nameOf(shard), elected.term());
    if (elected.lossy()) {
      logger.error(
          "{}: continues from the longest remaining log, up to index {}: acknowledged"
              + " writes after it are lost",
          Keyspaces.nameOf(shard),
          elected.lastIndex());
    }
    shared.writes.lead(elected.lastIndex());
    actors.store().tell(new Store.Lead(elected.clockOffsetMillis()));
    actors.heartbeats().tell(new HeartbeatMonitor.Lead());
    actors.elections().tell(new ElectionCoordinator.LeaderHeard());
  }

  /**
   * A voter whose membership is committed lacks nothing: its leader, elected by other voters, had
   * every committed entry, and promoted it once it had caught up.
   */
  private void noteIfEstablished() {
    if (!established
        && core.commit() >= core.log().configurationIndex()
        && core.configuration().isVoter(core.self())) {
      established = true;
      actors.established().run();
    }
  }

  /**
   * Replaces the store's state with this snapshot. The entries that are committed after it come
   * next.
   */
  void install(ShardSnapshot snapshot) {
    actors.store().tell(new Store.Install(snapshot));
    passedToStore = snapshot.index();
  }

  private void answer(Effect.Answer answer) {
    addresses
        .peer(answer.voteRequest().candidate())
        .map(candidate -> new ElectionCoordinator.VoteDecided(candidate, answer))
        .ifPresent(actors.elections()::tell);
  }

  /** Moves are paced for the sake of clients, so not if writes would wait for the move. */
  private boolean isPaced(NodeId to) {
    Configuration configuration = core.configuration();
    return !configuration.isVoter(to)
        && configuration.voterCount() >= environment.cluster().replicas()
        && retention.room() > environment.caches().share().log().memoryLogBytes() / 2;
  }

  /** A member ignores a chunk while it lacks an earlier one, so a huge one waits for its turn. */
  private void sendChunk(NodeId to, int number, Message chunk) {
    Progress progress = core.role() instanceof Role.Leader leader ? leader.peers().get(to) : null;
    if (MessageSize.of(chunk) <= MAX_CHUNK_BYTES
        || (bytesInFlight(to) == 0
            && progress != null
            && progress.mode() instanceof Progress.Mode.Installing installing
            && installing.acknowledged() == number)) {
      send(to, chunk);
    }
  }

  private void send(NodeId to, Message message) {
    addresses
        .peer(to)
        .ifPresent(peer -> {
          var whole = new Replicator.FromPeer(shared.self, to, shared.lineage, message);
          MessageSender sender = environment.sender();
          int size = MessageSize.of(message);
          if (message instanceof Message.SnapshotChunk it
              && snapshots.isLarge(it.bytes().length())) {
            sender.sendCounted(shared.refs.replicator(peer), whole, size);
          } else if (sender.isLargeButWhole(size)) {
            switch (resends.route(to, message, size, bytesInFlight(to) > 0)) {
              case USUAL -> sender.send(shared.refs.replicator(peer), whole, size);
              case FRAGMENTS -> sender.sendInFragments(shared.refs.replicator(peer), whole, size);
              case DROPPED -> {}
            }
          } else {
            sender.send(shared.refs.replicator(peer), whole, size);
          }
        });
  }

  // ---- for the replicator's other parts ---------------------------------------------------------

  /**
   * Sends the vote request that this replica would use in an election. A leader ends the campaign
   * first: its coordinator hears of no other leader.
   */
  void describeCandidate() {
    if (core.role() instanceof Role.Leader) {
      actors.elections().tell(new ElectionCoordinator.LeaderHeard());
    }
    VoteRequest request =
        new VoteRequest(
            core.self(), core.term() + 1, core.log().lastTerm(), core.log().lastIndex(), false);
    actors
        .elections()
        .tell(
            new ElectionCoordinator.Candidate(
                request, core.logComplete(), addresses.locate(core.configuration())));
  }

  /**
   * Reports work to the heartbeat monitor, which then sends heartbeats often. Reports at most once
   * between two heartbeats.
   */
  void busy() {
    if (!reportedBusy) {
      reportedBusy = true;
      actors.heartbeats().tell(new HeartbeatMonitor.Busy());
    }
  }

  /** Another node sent a request here, perhaps because the leader does not answer. */
  void leaderAwaited() {
    actors.heartbeats().tell(new HeartbeatMonitor.LeaderAwaited());
  }

  /** After a heartbeat: work that remains, or recent reads, keep the leader busy. */
  void afterHeartbeat() {
    reportedBusy = false;
    sendFromDisk();
    boolean read = actors.reads().wereUsed();
    long now = environment.clock().nanos();
    if (core.isLeader() && (read || !core.isAtRest(now))) {
      busy();
    } else if (core.misses(HeartbeatSchedule.restInterval(environment.raft()), now)) {
      actors.heartbeats().tell(new HeartbeatMonitor.MemberMissing());
    }
  }

  /** A retried request gets no duplicate of a large page that is in flight. */
  void readLog(Replicator.ReadLog request) {
    if (core.isLeader() && environment.sender().bytesInFlight(request.replyTo()) == 0) {
      LogPage page = readers.read(request, core, environment.clock().nanos());
      int bytes = (int) Math.min(Integer.MAX_VALUE, page.bytes());
      environment.sender().send(request.replyTo(), page, bytes);
    }
  }

  RejectedBurst rejection(long number) {
    return new RejectedBurst(shard, number, new RejectedBurst.Reason.NotLeader(followed()));
  }

  /** The leader that this replica follows. */
  Optional<ActorRef<Replicator.Command>> otherLeader() {
    return followed().map(shared.refs::replicator);
  }

  private Optional<Peer> followed() {
    return core.leader().filter(id -> !id.equals(core.self())).flatMap(addresses::peer);
  }
}
