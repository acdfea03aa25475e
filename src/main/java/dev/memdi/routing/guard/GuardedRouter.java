package dev.memdi.routing.guard;

import dev.memdi.access.AuditLog;
import dev.memdi.access.Caller;
import dev.memdi.access.CommandPermissions;
import dev.memdi.access.Grants;
import dev.memdi.access.PrefixMatcher;
import dev.memdi.access.Prefixes;
import dev.memdi.access.ScriptAudit;
import dev.memdi.access.User;
import dev.memdi.access.Verb;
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
import dev.memdi.api.Revision;
import dev.memdi.api.Step;
import dev.memdi.api.WriteBounds.Room;
import dev.memdi.api.codec.Freeze;
import dev.memdi.api.resharding.Continuation;
import dev.memdi.api.resharding.ShardGeneration;
import dev.memdi.command.CommandException;
import dev.memdi.command.Popped;
import dev.memdi.command.control.ControlCodec;
import dev.memdi.command.control.ControlRequest;
import dev.memdi.config.Limits;
import dev.memdi.raft.LogPage;
import dev.memdi.raft.core.log.LogPosition;
import dev.memdi.routing.BlockingCall;
import dev.memdi.routing.Delivery;
import dev.memdi.routing.NodeRouter;
import dev.memdi.routing.OutcomeCollector;
import dev.memdi.routing.OutcomeCollector.Part;
import dev.memdi.routing.Router;
import dev.memdi.routing.ShardCopy;
import dev.memdi.routing.Submission;
import dev.memdi.routing.guard.PermittedKeys.Denial;
import dev.memdi.routing.search.IndexReads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A router that enforces its caller's permissions, and the size limits of keys and values ({@link
 * SizeCheck}). Scans, counts and watches are narrowed to the keys that the caller may read.
 *
 * <p>It does not extend {@link dev.memdi.routing.ForwardingRouter}: a new method of {@link Router}
 * must not reach the node unchecked.
 */
public final class GuardedRouter extends NodeRouter {
  private final NodeRouter router;
  private final Caller caller;
  private final AuditLog audit;
  private final Supplier<Limits> limits;
  private final boolean allDatabases;
  private final boolean checksCommands;
  private volatile PermittedKeys last;
  private volatile @Nullable GuardedRouter lastPinned; // saves an allocation for each batch

  /** {@code limits} returns the limits in force; they can change while the node runs. */
  public GuardedRouter(Router router, Caller caller, AuditLog audit, Supplier<Limits> limits) {
    this(NodeRouter.of(router), caller, audit, limits, false, true);
  }

  private GuardedRouter(
      NodeRouter router,
      Caller caller,
      AuditLog audit,
      Supplier<Limits> limits,
      boolean allDatabases,
      boolean checksCommands) {
    this.checksCommands = checksCommands;
    this.allDatabases = allDatabases;
    this.router = router;
    this.caller = caller;
    this.audit = audit;
    this.limits = limits;
    this.last = PermittedKeys.of(caller.user(), router.keyspace().name(), audit.includesWrites());
  }

  /** Returns a guard of the same keyspace for another caller. */
  public GuardedRouter of(Caller other) {
    return new GuardedRouter(router, other, audit, limits, allDatabases, checksCommands);
  }

  /** Returns a guard that also accepts the stored keys of other databases than 0. */
  public GuardedRouter allDatabases() {
    return new GuardedRouter(router, caller, audit, limits, true, checksCommands);
  }

  /**
   * Returns a guard for the steps of Redis commands, whose names the edge has checked. A command
   * may use the steps of another: {@code SETEX} needs no permission for {@code SET}.
   */
  public GuardedRouter ofCheckedCommands() {
    return new GuardedRouter(router, caller, audit, limits, allDatabases, false);
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // a generation has one view
  public GuardedRouter pinned() {
    NodeRouter view = router.pinned();
    GuardedRouter known = view == router ? this : lastPinned;
    if (known == null || known.router != view) {
      known = around(view);
      lastPinned = known;
    }
    return known;
  }

  @Override
  public Optional<NodeRouter> pinnedAt(int first) {
    return router.pinnedAt(first).map(this::around);
  }

  private GuardedRouter around(NodeRouter view) {
    return new GuardedRouter(view, caller, audit, limits, allDatabases, checksCommands);
  }

  @Override
  public ShardGeneration initial() {
    return router.initial();
  }

  @Override
  public void continueAfter(ShardGeneration ended, Consumer<Optional<Continuation>> whenDone) {
    router.continueAfter(ended, whenDone);
  }

  /** Refuses an operation if the caller may not run the equivalent Redis command. */
  private @Nullable Refusal forbidden(PermittedKeys permissions, Operation operation) {
    return checksCommands ? deniedCommand(permissions, operation) : null;
  }

  private @Nullable Refusal deniedCommand(PermittedKeys permissions, Operation operation) {
    CommandPermissions commands = permissions.user().grants().commands();
    if (commands.allowAll()) {
      return null;
    }
    String denied =
        EqualCommands.of(operation).filter(name -> !commands.allow(name)).findFirst().orElse(null);
    if (denied == null) {
      return null;
    }
    audit.record(caller, denied, "", AuditLog.Outcome.DENIED);
    return Refusal.Invalid.denied(permissions.user().lacksCommand(denied));
  }

  /** Freezes and backups have their own entry points, which check the caller's permissions. */
  private static @Nullable Refusal refuseControl(Operation operation) {
    // The router may wrap plain steps in an Exec.
    ControlRequest control =
        operation instanceof Operation.Steps steps
            ? ControlCodec.decodeSteps(steps)
            : ControlCodec.decode(operation);
    return switch (control) {
      case null -> null;
      case ControlRequest.ChangeFreeze _ ->
          new Refusal.Invalid("a client may not send a freeze request");
      case ControlRequest.OpenSnapshots _ ->
          new Refusal.Invalid("a client may not send a snapshot request");
      case ControlRequest.QueryFreeze _ -> null; // SizeCheck refuses every Fetch
      // These equal a client's empty transaction and empty read, and are harmless.
      case ControlRequest.DropStaleLocks _, ControlRequest.CancelRead _ -> null;
    };
  }

  /** Watches and replica reads reveal values, so they need the permission for {@code GET}. */
  private boolean seesValues(PermittedKeys permissions) {
    return !checksCommands || permissions.user().grants().commands().allow("get");
  }

  /** The refusal for a key or a value that nobody may use here. */
  private @Nullable Refusal unfit(Operation operation, Limits inForce) {
    Refusal tooLarge = SizeCheck.operation(operation, inForce);
    if (tooLarge == null && operation instanceof Operation.Write && keyspace().isLeaderless()) {
      tooLarge = SizeCheck.leaderless(operation, inForce);
    }
    return tooLarge != null || allDatabases
        ? tooLarge
        : Database.refuseSpelled(operation).orElse(null);
  }

  /** The caller's current permissions. The list of users may change at any time. */
  @SuppressWarnings("ReferenceEquality") // fast, and a needless change does no harm
  private PermittedKeys permissions() {
    PermittedKeys known = last;
    User user = caller.user();
    if (known.user() != user) {
      known = PermittedKeys.of(user, keyspace().name(), audit.includesWrites());
      last = known;
    }
    return known;
  }

  /**
   * Returns the refusal that {@link #submit} would give for the steps of one command. An edge that
   * submits several commands together asks first, so that one of them does not fail the others.
   */
  public Optional<Refusal> refuse(List<Step> steps) {
    Refusal tooLarge = SizeCheck.steps(steps, limits.get());
    if (tooLarge != null) {
      return Optional.of(tooLarge);
    }
    PermittedKeys permissions = permissions();
    return permissions.areUnlimited()
        ? Optional.empty()
        : refusal(permissions, permissions.refuse(steps));
  }

  /**
   * The router behind this guard, if the caller may do all these sets and they need no audit
   * record. Otherwise null: {@link #submit} then refuses and records each by itself.
   */
  @Nullable Router unguardedFor(PlainSets sets) {
    if (audit.includesWrites()
        || !allDatabases
        || (checksCommands && !caller.user().grants().commands().allow("set"))) {
      return null;
    }
    PermittedKeys permissions = permissions();
    boolean writesAll = permissions.write().isAll();
    Limits inForce = limits.get();
    for (int i = 0; i < sets.count(); i++) {
      boolean mayBeReserved =
          sets.nameLength(i) > 0 && sets.array()[sets.nameAt(i)] == Database.MARK.at(0);
      if (sets.nameLength(i) > inForce.key()
          || sets.valueLength(i) > inForce.value()
          || (mayBeReserved && sets.name(i).startsWith(Database.MARK))
          || !(writesAll || permissions.writable().matches(sets.name(i)))) {
        return null;
      }
    }
    return router;
  }

  /** Why the caller may read no key that starts with {@code prefix}; empty if it may read some. */
  public Optional<Refusal> refuseAll(Bytes prefix) {
    PermittedKeys permissions = permissions();
    return refusal(permissions, permissions.refuse(new Operation.Count(prefix)))
        .or(() -> Optional.ofNullable(forbidden(permissions, new Operation.Get(new Key(prefix)))));
  }

  /** Why the caller may not read a key; empty if it may. */
  public Optional<Refusal> refuseRead(Key key) {
    PermittedKeys permissions = permissions();
    return Optional.ofNullable(unfit(new Operation.Get(key), limits.get()))
        .or(() -> refusal(permissions, permissions.refuse(new Operation.Get(key))))
        .or(() -> Optional.ofNullable(forbidden(permissions, new Operation.Get(key))));
  }

  /**
   * Returns the reads of a search command, such as {@code ft.search}. Totals and scores depend on
   * all documents, so the caller must be allowed to read all keys that the index can have.
   */
  public IndexReads indexReads(String command, IndexReads.Options options) {
    User user = caller.user();
    if (checksCommands && !user.grants().commands().allow(command)) {
      audit.record(caller, command, "", AuditLog.Outcome.DENIED);
      throw new CommandException(Refusal.Invalid.denied(user.lacksCommand(command)));
    }
    return new IndexReads(router, this::checkReadsAll, !permissions().read().isAll(), options);
  }

  private void checkReadsAll(Bytes prefix) {
    PermittedKeys permissions = permissions();
    if (!permissions.read().covers(prefix)) {
      Denial denial = new Denial(Verb.READ, keyspace().name(), new Key(prefix));
      // The prefix may be another tenant's, so only the audit log names it.
      CommandException.throwIf(Optional.of(refusal(permissions, denial, "all keys of the index")));
    }
  }

  /** Whether the caller may read a key. Unlike {@link #refuse}, it records nothing. */
  public boolean reads(Key key) {
    return permissions().readable().matches(Database.name(key));
  }

  /** Whether a Redis command that lists or counts the keys with this prefix finds none. */
  public boolean hidesAll(Bytes prefix) {
    PermittedKeys permissions = permissions();
    return permissions.user().grants().areRedisRules()
        && permissions.read().within(Database.name(new Key(prefix))).isEmpty();
  }

  /** The keys that the caller may write. */
  public Prefixes writable() {
    return permissions().write();
  }

  /** The keys that the caller may both read and write. */
  public Prefixes changeable() {
    PermittedKeys permissions = permissions();
    return permissions.write().flushable(permissions.read());
  }

  /** Returns a callback that writes the outcome of a flush, which begins now, to the audit log. */
  public Consumer<AuditLog.Outcome> auditOfFlush(String command, int database) {
    Caller now = caller.asOfNow();
    String target =
        ScriptAudit.targetOfFlush(command, keyspace().name(), Integer.toString(database));
    return outcome -> audit.record(now, command, target, outcome);
  }

  private Optional<Refusal> refusal(PermittedKeys permissions, Optional<Denial> denial) {
    return denial.map(denied -> refusal(permissions, denied, denied.target()));
  }

  private Refusal refusal(PermittedKeys permissions, Denial denied, String target) {
    if (permissions.user().isWaiting()) {
      return User.NOT_KNOWN_YET;
    }
    audit.record(caller, denied.verb().word(), denied.wholeTarget(), AuditLog.Outcome.DENIED);
    return permissions.user().denied(denied.verb(), target);
  }

  @Override
  public void submit(Submission submission) {
    checkAndSend(submission, checked -> checked.sendTo(router));
  }

  /**
   * The permissions are checked before each attempt, and the audit log gets only the last one. That
   * includes the command's own name, since the user's rules may change while it waits.
   */
  @Override
  public void block(BlockingCall call) {
    Operation operation = call.request().operation();
    Supplier<Optional<Refusal>> denial =
        () -> {
          PermittedKeys permissions = permissions();
          Refusal forbidden = deniedCommand(permissions, operation);
          return forbidden != null || permissions.areUnlimited()
              ? Optional.ofNullable(forbidden)
              : refusal(permissions, permissions.refuse(operation));
        };
    Refusal invalid = refuseControl(operation);
    invalid = invalid != null ? invalid : SizeCheck.operation(operation, limits.get());
    Optional<Refusal> refusal = Optional.ofNullable(invalid).or(denial);
    if (refusal.isPresent()) {
      call.complete(new Outcome.Refused(refusal.get()));
      return;
    }
    if (audit.includesWrites() && operation instanceof Operation.Write write) {
      call.observe(
          then -> new AuditedWrite(write, keyspace().name(), caller.asOfNow(), audit, then));
    }
    call.guard(denial);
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
    PermittedKeys permissions = permissions();
    boolean hasScript = ScriptGuard.hasScript(asked.operation());
    Submission checked =
        hasScript
            ? asked.with(ScriptGuard.withPermissions(asked.request(), permissions, level()))
            : asked;
    Operation operation = checked.operation();
    Refusal refusal = refuseControl(asked.operation());
    refusal = refusal != null ? refusal : unfit(operation, limits.get());
    refusal = refusal != null ? refusal : forbidden(permissions, operation);
    if (refusal == null && !permissions.areUnlimited()) {
      refusal = refusal(permissions, permissions.refuse(operation)).orElse(null);
    }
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
    PermittedKeys permissions = permissions();
    Glance allowed = permissions.areUnlimited() ? glance : withPermissions(glance, permissions);
    Limits inForce = limits.get();
    return read -> {
      Refusal unfit = unfit(read, inForce);
      unfit = unfit != null ? unfit : forbidden(permissions, read);
      return unfit == null ? allowed.read(read) : new Outcome.Refused(unfit);
    };
  }

  private Glance withPermissions(Glance glance, PermittedKeys permissions) {
    PrefixMatcher readable = permissions.readable();
    return read -> {
      if (read instanceof Operation.Get get && readable.matches(Database.name(get.key()))) {
        return glance.read(read); // fast path for most reads
      }
      if (!permissions.narrow(read).isEmpty()) {
        return null; // only submit can narrow a scan
      }
      Optional<Refusal> refusal = refusal(permissions, permissions.refuse(read));
      return refusal.isPresent() ? new Outcome.Refused(refusal.get()) : glance.read(read);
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
          PermittedKeys permissions = permissions();
          Prefixes readable = seesValues(permissions) ? permissions.read() : Prefixes.NONE;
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

  /** Returns no replicas for a key that the caller may not read; ask {@link #refuseRead} first. */
  @Override
  public void copies(
      Key key, List<String> voters, int needed, Duration timeout, Consumer<Copies> whenDone) {
    if (reads(key) && seesValues(permissions())) {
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
    boolean allowed = permissions().write().isAll() && grants.commands().allow("restore");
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
    boolean allowed = user.grants().allows(Verb.OPERATE);
    record("copy-shard", shard, allowed);
    if (allowed) {
      router.copy(shard, opening -> whenDone.accept(guarded(opening)));
    } else {
      whenDone.accept(new ShardCopy.Opening.Refused(user.denied(Verb.OPERATE, "")));
    }
  }

  /**
   * Opens a snapshot for a Redis command whose name the edge has checked. The command must show no
   * values, and only the names that {@link #lists} accepts.
   */
  public void copyForNames(int shard, Consumer<ShardCopy.Opening> whenDone) {
    if (checksCommands) {
      copy(shard, whenDone);
    } else {
      record("copy-shard", shard, true);
      router.copy(shard, whenDone);
    }
  }

  /** Whether the caller may see a key's name in a snapshot. */
  public boolean lists(Key key) {
    return reads(key) || caller.user().grants().allows(Verb.OPERATE);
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
