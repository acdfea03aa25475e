package dev.memdi.routing.guard;

import dev.memdi.access.AuditLog;
import dev.memdi.access.Caller;
import dev.memdi.access.Grants;
import dev.memdi.access.Prefixes;
import dev.memdi.access.User;
import dev.memdi.access.Verb;
import dev.memdi.api.Assurance;
import dev.memdi.api.Bytes;
import dev.memdi.api.Changes;
import dev.memdi.api.Consistency;
import dev.memdi.api.Copies;
import dev.memdi.api.Database;
import dev.memdi.api.Key;
import dev.memdi.api.Keyspace;
import dev.memdi.api.KeyspaceSize;
import dev.memdi.api.LeaderlessKeyspace;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Request;
import dev.memdi.api.Result;
import dev.memdi.api.Revision;
import dev.memdi.api.WriteBounds.Room;
import dev.memdi.api.codec.ChangeDetail;
import dev.memdi.api.codec.Freeze;
import dev.memdi.api.codec.FreezeChange;
import dev.memdi.api.resharding.Continuation;
import dev.memdi.api.resharding.ShardGeneration;
import dev.memdi.command.Popped;
import dev.memdi.config.Limits;
import dev.memdi.raft.LogPage;
import dev.memdi.raft.core.log.LogPosition;
import dev.memdi.routing.BlockingCall;
import dev.memdi.routing.Delivery;
import dev.memdi.routing.OutcomeCollector;
import dev.memdi.routing.OutcomeCollector.Part;
import dev.memdi.routing.Router;
import dev.memdi.routing.ShardCopy;
import dev.memdi.routing.SlowExecution;
import dev.memdi.routing.Submission;
import dev.memdi.routing.search.IndexReads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A router that passes on only what its {@link RequestChecks} allow. It narrows scans, counts and
 * watches to the keys that the caller may read, and has the outcomes of writes audited.
 *
 * <p>It does not extend {@link dev.memdi.routing.ForwardingRouter}: a new method of {@link Router}
 * must not reach the node unchecked.
 */
public final class GuardedRouter implements Router {
  private final Router router;
  private final Caller caller;
  private final AuditLog audit;
  private final Supplier<Limits> limits;
  private final boolean allDatabases;
  private final boolean checksCommands;
  private final RequestChecks checks;
  private final LongCommandLog log;
  private volatile @Nullable GuardedRouter lastPinned; // saves an allocation for each batch

  /** {@code limits} returns the limits in force; they can change while the node runs. */
  public GuardedRouter(Router router, Caller caller, AuditLog audit, Supplier<Limits> limits) {
    this(router, caller, audit, limits, false, true, _ -> {});
  }

  private GuardedRouter(
      Router router,
      Caller caller,
      AuditLog audit,
      Supplier<Limits> limits,
      boolean allDatabases,
      boolean checksCommands,
      Consumer<SlowExecution> whenSlow) {
    this.checksCommands = checksCommands;
    this.allDatabases = allDatabases;
    this.router = router;
    this.caller = caller;
    this.audit = audit;
    this.limits = limits;
    this.checks = new RequestChecks(router, caller, audit, limits, allDatabases, checksCommands);
    this.log = new LongCommandLog(caller, () -> router.keyspace().name(), whenSlow);
  }

  /** The checks of this guard, for an edge that must know their result before it submits. */
  public RequestChecks checks() {
    return checks;
  }

  public LongCommandLog longCommands() {
    return log;
  }

  /** Returns a guard of the same keyspace for another caller. */
  public GuardedRouter of(Caller other) {
    return new GuardedRouter(
        router, other, audit, limits, allDatabases, checksCommands, log.next());
  }

  /** Returns a guard that also accepts the stored keys of other databases than 0. */
  public GuardedRouter allDatabases() {
    return new GuardedRouter(router, caller, audit, limits, true, checksCommands, log.next());
  }

  /**
   * Returns a guard for the steps of Redis commands, whose names the edge has checked. A command
   * may use the steps of another: {@code SETEX} needs no permission for {@code SET}.
   */
  public GuardedRouter ofCheckedCommands() {
    return new GuardedRouter(router, caller, audit, limits, allDatabases, false, log.next());
  }

  /** Returns a guard that tells of the slow steps of its requests, on any thread. */
  public GuardedRouter reportingTo(Consumer<SlowExecution> whenSlow) {
    return new GuardedRouter(router, caller, audit, limits, allDatabases, checksCommands, whenSlow);
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // a generation has one view
  public GuardedRouter pinned() {
    Router view = router.pinned();
    GuardedRouter known = view == router ? this : lastPinned;
    if (known == null || known.router != view) {
      known = around(view);
      lastPinned = known;
    }
    return known;
  }

  @Override
  public Optional<Router> pinnedAt(int first) {
    return router.pinnedAt(first).map(this::around);
  }

  private GuardedRouter around(Router view) {
    return new GuardedRouter(view, caller, audit, limits, allDatabases, checksCommands, log.next());
  }

  @Override
  public ShardGeneration initial() {
    return router.initial();
  }

  @Override
  public NavigableSet<Integer> generations() {
    return router.generations();
  }

  @Override
  public void continueAfter(ShardGeneration ended, Consumer<Optional<Continuation>> whenDone) {
    router.continueAfter(ended, whenDone);
  }

  /**
   * The router behind this guard, if the caller may do all these sets and they need no audit
   * record. Otherwise null: {@link #submit} then refuses and records each by itself.
   */
  @Nullable Router unguardedFor(PlainSets sets) {
    return checks.allowsUnaudited(sets) ? router : null;
  }

  /**
   * Returns the reads of a search command, such as {@code ft.search}. Totals and scores depend on
   * all documents, so the caller must be allowed to read all keys that the index can have.
   */
  public IndexReads indexReads(String command, IndexReads.Options options) {
    checks.checkCommand(command);
    return new IndexReads(
        router, checks::checkReadsAll, !checks.permissions().read().isAll(), options);
  }

  @Override
  public void submit(Submission submission) {
    checkAndSend(submission, checked -> router.submit(checked.with(log)));
  }

  /**
   * The permissions are checked before each attempt, and the audit log gets only the last one. That
   * includes the command's own name, since the user's rules may change while it waits.
   */
  @Override
  public void block(BlockingCall call) {
    Operation operation = call.request().operation();
    Refusal refusal = checks.refusal(operation, checks.permissions(), limits.get(), true);
    if (refusal != null) {
      call.complete(new Outcome.Refused(refusal));
      return;
    }
    if (audit.includesWrites() && operation instanceof Operation.Write write) {
      call.observe(
          then -> new AuditedWrite(write, keyspace().name(), caller.asOfNow(), audit, then));
    }
    call.guard(() -> Optional.ofNullable(checks.denial(operation, checks.permissions(), true)));
    call.reportTo(log);
    router.block(call);
  }

  /** Needs no permission, since the pop itself was already authorized. */
  @Override
  public void report(List<Popped> pops, Delivery delivery) {
    router.report(pops, delivery);
  }

  @Override
  public void readOwnReplica(
      int shard, Operation.Read read, Duration timeout, Consumer<Outcome> whenDone) {
    checkAndSend(
        new Submission(new Request(read, keyspace().ack(), Consistency.LOCAL, timeout), whenDone),
        part ->
            router.readOwnReplica(
                shard, (Operation.Read) part.operation(), timeout, part.whenDone()));
  }

  private void checkAndSend(Submission asked, Consumer<Submission> execution) {
    PermittedKeys permissions = checks.permissions();
    boolean hasScript = ScriptGuard.hasScript(asked.operation());
    Submission checked =
        hasScript
            ? asked.with(ScriptGuard.withPermissions(asked.operation(), permissions.allowed()))
            : asked;
    Operation operation = checked.operation();
    Refusal refusal = checks.refusal(operation, permissions, limits.get(), false);
    if (refusal != null) {
      asked.refuse(refusal);
      return;
    }
    if ((hasScript || audit.includesWrites()) && operation instanceof Operation.Write write) {
      checked =
          checked.onOutcome(
              new AuditedWrite(
                  write, keyspace().name(), caller.asOfNow(), audit, asked.whenDone()));
    }
    List<Operation> narrowed =
        permissions.areUnlimited() ? List.of() : permissions.narrow(operation);
    if (narrowed.isEmpty()) {
      execution.accept(checked);
    } else {
      readAll(execution, checked, narrowed, permissions.read());
    }
  }

  /**
   * Reads the revision of each shard, with the options of {@code like}, and completes that. It
   * names no key of a client, so it needs no permission.
   */
  public void revisions(Submission like) {
    Router view = router.pinned();
    var any = new Operation.UnchangedSince(List.of(Key.utf8("0")), Revision.NONE);
    var read = new Operation.ReadEach(List.of(any));
    List<Part> parts =
        IntStream.range(0, view.shards()).mapToObj(n -> new Part(n, read, List.of(n))).toList();
    new OutcomeCollector(read, parts, Long.MAX_VALUE, like.whenDone())
        .start((part, whenRead) -> view.submit(like.part(read, whenRead).inShard(part.shard())));
  }

  /**
   * Counts or draws among the keys that a listing reads, even if the caller's patterns hide them.
   */
  public void readCandidates(Submission read) {
    List<Operation> narrowed = checks.permissions().narrow(read.operation());
    if (narrowed.isEmpty()) {
      read.complete(new Outcome.Done(new Result.Counted(0), new Assurance.Linearizable()));
    } else {
      readAll(router::submit, read, narrowed, Prefixes.ALL);
    }
  }

  /** Reads several prefixes, and answers as if there were no other keys. */
  private void readAll(
      Consumer<Submission> execution, Submission whole, List<Operation> reads, Prefixes readable) {
    List<Part> parts = reads.stream().map(read -> new Part(0, read, List.of())).toList();
    BiConsumer<Operation, Consumer<Outcome>> one =
        (read, whenRead) -> execution.accept(whole.part(read, whenRead));
    new OutcomeCollector(whole.operation(), parts, limits.get().message(), whole.whenDone())
        .start((part, whenPartDone) -> {
          if (readable.patterns().isEmpty()) {
            one.accept(part.operation(), whenPartDone);
          } else {
            new MatchingKeys(one, readable, part.operation(), whenPartDone).start();
          }
        });
  }

  @Override
  public @Nullable Glance glance(int shard, Consistency consistency) {
    Glance glance = router.glance(shard, consistency);
    if (glance == null) {
      return null;
    }
    PermittedKeys permissions = checks.permissions();
    Limits inForce = limits.get();
    return read -> {
      Refusal refusal = checks.refusal(read, permissions, inForce, false);
      if (refusal != null) {
        return new Outcome.Refused(refusal);
      }
      // only submit can narrow a scan
      return permissions.areUnlimited() || permissions.narrow(read).isEmpty()
          ? glance.read(read)
          : null;
    };
  }

  @Override
  public Keyspace keyspace() {
    return router.keyspace();
  }

  @Override
  public boolean isMemoryFull() {
    return router.isMemoryFull();
  }

  @Override
  public Room room(int shard) {
    return router.room(shard);
  }

  @Override
  public Optional<KeyspaceSize> size() {
    return router.size();
  }

  @Override
  public Optional<LeaderlessKeyspace> leaderless() {
    return router.leaderless();
  }

  @Override
  public boolean knowsCluster() {
    return router.knowsCluster();
  }

  @Override
  public int level() {
    return router.level();
  }

  @Override
  public int shardOf(Key key) {
    return router.shardOf(key);
  }

  /** Leaves out the changes of keys that the caller may not read. */
  @Override
  public void changes(int shard, Bytes prefix, long from, Consumer<Changes> whenDone) {
    router.changes(
        shard,
        prefix,
        from,
        changes -> {
          PermittedKeys permissions = checks.permissions();
          Prefixes readable = checks.seesValues(permissions) ? permissions.read() : Prefixes.NONE;
          whenDone.accept(readable.isAll() ? changes : narrowed(changes, readable));
        });
  }

  private static Changes narrowed(Changes changes, Prefixes readable) {
    return new Changes(
        changes.shard(),
        changes.from(),
        changes.next(),
        changes.gap(),
        changes.events().stream()
            .filter(event -> readable.contains(Database.name(event.key())))
            .toList());
  }

  @Override
  public void changedKeys(int shard, long from, ChangeDetail detail, Consumer<Changes> whenDone) {
    changes(shard, Bytes.EMPTY, from, whenDone);
  }

  @Override
  public long lastChange(int shard) {
    return router.lastChange(shard);
  }

  @Override
  public void freeze(FreezeChange change, Duration timeout, Consumer<Outcome> whenDone) {
    throw new UnsupportedOperationException("a client freezes a keyspace by an AdminCommand");
  }

  /**
   * Returns no replicas for a key that the caller may not read; ask {@link
   * RequestChecks#refuseRead} first.
   */
  @Override
  public void copies(
      Key key, List<String> voters, int needed, Duration timeout, Consumer<Copies> whenDone) {
    if (checks.reads(key) && checks.seesValues(checks.permissions())) {
      router.copies(key, voters, needed, timeout, whenDone);
    } else {
      whenDone.accept(new Copies(0, List.of()));
    }
  }

  /** A raise concerns every key of the shard, so the caller must be allowed to write them all. */
  @Override
  public void raise(
      int shard, Revision floor, Duration timeout, Consumer<Optional<Refusal>> whenDone) {
    Grants grants = caller.user().grants();
    boolean allowed = checks.permissions().write().isAll() && grants.commands().allow("restore");
    record("raise-revisions", shard, allowed);
    if (allowed) {
      router.raise(shard, floor, timeout, whenDone);
    } else {
      whenDone.accept(
          Optional.of(caller.user().denied(Verb.WRITE, "all keys of " + keyspace().name())));
    }
  }

  /** A snapshot holds all keys of the shard, so it needs {@link Verb#OPERATE}. */
  @Override
  public void copy(int shard, Consumer<ShardCopy.Opening> whenDone) {
    User user = caller.user();
    if (user.grants().allows(Verb.OPERATE)) {
      openAudited(shard, opening -> whenDone.accept(guarded(opening)));
    } else {
      record("copy-shard", shard, false);
      whenDone.accept(new ShardCopy.Opening.Refused(user.denied(Verb.OPERATE, "")));
    }
  }

  /**
   * Opens a snapshot for a Redis command whose name the edge has checked. The command must show no
   * values, and only the names that {@link RequestChecks#lists} accepts.
   */
  public void copyForNames(int shard, Consumer<ShardCopy.Opening> whenDone) {
    if (checksCommands) {
      copy(shard, whenDone);
    } else {
      openAudited(shard, whenDone);
    }
  }

  private void openAudited(int shard, Consumer<ShardCopy.Opening> whenDone) {
    Caller now = caller.asOfNow();
    router.copy(
        shard,
        opening -> {
          boolean isOpen = opening instanceof ShardCopy.Opening.Opened;
          AuditLog.Outcome outcome = isOpen ? AuditLog.Outcome.DONE : AuditLog.Outcome.FAILED;
          audit.record(now, "copy-shard", keyspace().name() + "/" + shard, outcome);
          whenDone.accept(opening);
        });
  }

  /** Each snapshot is audited when it is first read. Those of a restore point never are. */
  @Override
  public void copyAll(
      Duration timeout, Consumer<List<ShardCopy>> whenOpen, Consumer<Refusal> whenRefused) {
    User user = caller.user();
    if (!user.grants().allows(Verb.OPERATE)) {
      IntStream.range(0, shards()).forEach(shard -> record("copy-shard", shard, false));
      whenRefused.accept(user.denied(Verb.OPERATE, ""));
      return;
    }
    router.copyAll(
        timeout,
        all -> {
          List<ShardCopy> guarded = new ArrayList<>();
          for (ShardCopy copy : all) {
            int shard = guarded.size();
            guarded.add(new GuardedSnapshot(copy, caller, () -> record("copy-shard", shard, true)));
          }
          whenOpen.accept(guarded);
        },
        whenRefused);
  }

  /** The log holds all keys too. Only denials are audited, since an archiver polls continuously. */
  @Override
  public void readLog(
      int shard, long reader, LogPosition after, int maxBytes, Consumer<LogPage> whenDone) {
    if (caller.user().grants().allows(Verb.OPERATE)) {
      router.readLog(shard, reader, after, maxBytes, whenDone);
    } else {
      record("read-log", shard, false);
      whenDone.accept(LogPage.of(LogPage.Status.SILENT));
    }
  }

  @Override
  public CompletionStage<Optional<Freeze.State>> freezeState() {
    return router.freezeState();
  }

  private void record(String action, int shard, boolean allowed) {
    AuditLog.Outcome outcome = allowed ? AuditLog.Outcome.DONE : AuditLog.Outcome.DENIED;
    audit.record(caller, action, keyspace().name() + "/" + shard, outcome);
  }

  private ShardCopy.Opening guarded(ShardCopy.Opening opening) {
    return opening instanceof ShardCopy.Opening.Opened(ShardCopy copy)
        ? new ShardCopy.Opening.Opened(new GuardedSnapshot(copy, caller, () -> {}))
        : opening;
  }
}
