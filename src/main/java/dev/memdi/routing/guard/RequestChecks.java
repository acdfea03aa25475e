package dev.memdi.routing.guard;

import dev.memdi.access.AuditLog;
import dev.memdi.access.Caller;
import dev.memdi.access.CommandPermissions;
import dev.memdi.access.Prefixes;
import dev.memdi.access.ScriptAudit;
import dev.memdi.access.User;
import dev.memdi.access.Verb;
import dev.memdi.api.Bytes;
import dev.memdi.api.Database;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Refusal;
import dev.memdi.api.Step;
import dev.memdi.command.CommandException;
import dev.memdi.config.Limits;
import dev.memdi.routing.Router;
import dev.memdi.routing.guard.PermittedKeys.Denial;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a caller may make a request in one keyspace, by its permissions and by the size
 * limits of keys and values ({@link SizeCheck}). It records denials in the audit log.
 */
public final class RequestChecks {
  private final Router router;
  private final Caller caller;
  private final AuditLog audit;
  private final Supplier<Limits> limits;
  private final boolean allDatabases;
  private final boolean checksCommands;
  private volatile @Nullable PermittedKeys last;

  RequestChecks(
      Router router,
      Caller caller,
      AuditLog audit,
      Supplier<Limits> limits,
      boolean allDatabases,
      boolean checksCommands) {
    this.router = router;
    this.caller = caller;
    this.audit = audit;
    this.limits = limits;
    this.allDatabases = allDatabases;
    this.checksCommands = checksCommands;
  }

  /** The caller's current permissions. The list of users may change at any time. */
  @SuppressWarnings("ReferenceEquality") // fast, and a needless change does no harm
  PermittedKeys permissions() {
    PermittedKeys known = last;
    User user = caller.user();
    if (known == null || known.user() != user) {
      known = PermittedKeys.of(user, router.keyspace().name(), audit.includesWrites());
      last = known;
    }
    return known;
  }

  /**
   * Runs all checks of an operation, and returns the first refusal; null if there is none.
   *
   * @param sent its scripts have the caller's permissions
   * @param blocks whether it is the operation of a blocking command
   */
  @Nullable Refusal refusal(
      Operation sent, PermittedKeys permissions, Limits inForce, boolean blocks) {
    Refusal refusal = SizeCheck.operation(sent, inForce);
    // a leaderless keyspace refuses blocking commands of any size
    if (refusal == null
        && !blocks
        && sent instanceof Operation.Write
        && router.keyspace().isLeaderless()) {
      refusal = SizeCheck.leaderless(sent, inForce);
    }
    refusal = refusal != null ? refusal : refuseDatabase(sent);
    return refusal != null ? refusal : denial(sent, permissions, blocks);
  }

  /**
   * The checks that depend on the user: first the command, then the keys. The user's rules may
   * change while a command blocks, so its name is checked even if the edge has done that.
   */
  @Nullable Refusal denial(Operation operation, PermittedKeys permissions, boolean blocks) {
    Refusal forbidden = checksCommands || blocks ? deniedCommand(permissions, operation) : null;
    if (forbidden != null || permissions.areUnlimited()) {
      return forbidden;
    }
    if (operation instanceof Operation.Get get
        && permissions.readable().matches(Database.name(get.key()))) {
      return null; // fast path for most reads
    }
    return refusal(permissions, permissions.refuse(operation)).orElse(null);
  }

  private @Nullable Refusal refuseDatabase(Operation operation) {
    return allDatabases ? null : Database.refuseSpelled(operation).orElse(null);
  }

  /** Refuses an operation if the caller may not run the equivalent Redis command. */
  private @Nullable Refusal deniedCommand(PermittedKeys permissions, Operation operation) {
    CommandPermissions commands = permissions.user().grants().commands();
    if (commands.allowAll()
        || (operation instanceof Operation.Batch batch
            && commands.allow("mset")
            && batch.onlySets())) {
      return null;
    }
    String denied =
        EqualCommands.of(operation).filter(name -> !commands.allow(name)).findFirst().orElse(null);
    return denied == null ? null : deny(permissions.user(), denied);
  }

  /** Whether the caller's keys can't be counted without reading their names. */
  public boolean readsByPattern() {
    return !permissions().read().patterns().isEmpty();
  }

  /** Checks the commands of an operation that the edge will send in another form. */
  public Optional<Refusal> refuseCommands(Operation operation) {
    return Optional.ofNullable(deniedCommand(permissions(), operation));
  }

  /** Throws if the caller may not run a command that has no equivalent operation. */
  void checkCommand(String command) {
    User user = caller.user();
    if (checksCommands && !user.grants().commands().allow(command)) {
      throw new CommandException(deny(user, command));
    }
  }

  private Refusal.Invalid deny(User user, String command) {
    audit.record(caller, command, "", AuditLog.Outcome.DENIED);
    return Refusal.Invalid.denied(user.lacksCommand(command));
  }

  /** Watches and replica reads reveal values, so they need the permission for {@code GET}. */
  boolean seesValues(PermittedKeys permissions) {
    return !checksCommands || permissions.user().grants().commands().allow("get");
  }

  /**
   * Returns the refusal that {@link GuardedRouter#submit} would give for the steps of one command.
   * An edge that submits several commands together asks first, so that one of them does not fail
   * the others.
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

  /** Whether the caller may do all these sets, and they need no audit record. */
  boolean allowsUnaudited(PlainSets sets) {
    if (audit.includesWrites()
        || !allDatabases
        || (checksCommands && !caller.user().grants().commands().allow("set"))) {
      return false;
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
        return false;
      }
    }
    return true;
  }

  /** Why the caller may read no key that starts with {@code prefix}; empty if it may read some. */
  public Optional<Refusal> refuseAll(Bytes prefix) {
    return refuseValues(new Operation.Count(prefix), new Key(prefix));
  }

  /** Why the caller may not read a key; empty if it may. */
  public Optional<Refusal> refuseRead(Key key) {
    Operation get = new Operation.Get(key);
    return SizeCheck.refuse(key, limits.get())
        .or(() -> Optional.ofNullable(refuseDatabase(get)))
        .or(() -> refuseValues(get, key));
  }

  /** Checks the keys of a read first, and then the permission for {@code GET}. */
  private Optional<Refusal> refuseValues(Operation read, Key key) {
    PermittedKeys permissions = permissions();
    Optional<Refusal> refusal = refusal(permissions, permissions.refuse(read));
    return refusal.isPresent() || !checksCommands
        ? refusal
        : Optional.ofNullable(deniedCommand(permissions, new Operation.Get(key)));
  }

  void checkReadsAll(Bytes prefix) {
    PermittedKeys permissions = permissions();
    if (!permissions.read().covers(prefix)) {
      Denial denial = new Denial(Verb.READ, router.keyspace().name(), new Key(prefix));
      // The prefix may be another tenant's, so only the audit log names it.
      CommandException.throwIf(Optional.of(refusal(permissions, denial, "all keys of the index")));
    }
  }

  /** Whether the caller may read a key. Unlike {@link #refuse}, it records nothing. */
  public boolean reads(Key key) {
    return permissions().readable().matches(Database.name(key));
  }

  /** Whether the caller may see a key's name in a snapshot. */
  public boolean lists(Key key) {
    return reads(key) || caller.user().grants().allows(Verb.OPERATE);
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
        ScriptAudit.targetOfFlush(command, router.keyspace().name(), Integer.toString(database));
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
}
