package dev.memdi.access;

import dev.memdi.access.UserList.Account;
import dev.memdi.access.UserList.Match;
import dev.memdi.api.Bytes;
import dev.memdi.api.Clock;
import dev.memdi.config.AccessSettings;
import dev.memdi.config.InvalidConfigException;
import dev.memdi.config.UserFeed;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * The users of a node, from the file in {@code memdi.access.file} and from the catalog.
 *
 * <pre>
 *   secret ──┬─ generated ──► UserList
 *            └─ password ──► KnownPasswords ── new ──► AddressLimits ──► PasswordChecker
 * </pre>
 */
public final class AccessControl implements Access, AutoCloseable {
  private static final Authentication NO_USERS =
      new Authentication.Rejected("this node has no users (memdi.access.file)");
  private static final Authentication WRONG =
      new Authentication.Rejected("the user or the secret is wrong");
  private static final Authentication PAUSE =
      new Authentication.Busy(
          "this address has just tried a wrong secret, or other attempts of it are being checked:"
              + " try again in a second");
  private static final Authentication FULL =
      new Authentication.Busy("too many passwords are being checked: try again in some seconds");

  private static final Authentication NOT_YET =
      new Authentication.Busy(User.NOT_KNOWN_YET.message());
  private static final int POLL_MILLIS = 20;

  /**
   * A node's link to the users of its cluster.
   *
   * @param commands is asked only if a user has rules for commands
   * @param patience how long a request waits for the users
   * @param adminSecret the secret that the operator has given each node for the first user
   */
  public record Cluster(
      UserFeed feed,
      Supplier<List<RuledCommand>> commands,
      Duration patience,
      Supplier<Optional<String>> adminSecret) {
    /** For a process that is in no cluster. */
    public static Cluster none() {
      UserFeed feed = new UserFeed();
      feed.follow(new TreeMap<>());
      return new Cluster(feed, List::of, Duration.ZERO, Optional::empty);
    }
  }

  private final Cluster cluster;
  private final boolean isProtected;
  private final UserSource file;
  private final FileDigests digests;
  private final JoinedUsers users;
  private final AuditTrail audit;
  private final FileAudit fileAudit;
  private final AddressLimits limits;

  /** Limits for secrets that are no passwords, so that they delay no password check. */
  private final AddressLimits limitsOfOthers;

  private final PasswordChecker passwords;
  private final Counter accepted;
  private final Counter rejected;
  private final Counter busy;

  /**
   * Reads the users.
   *
   * @param node the name of the node, for the audit log
   * @throws InvalidConfigException lists all problems of the file
   */
  public AccessControl(
      AccessSettings settings, String node, Clock clock, MeterRegistry meters, Cluster cluster) {
    this(settings, node, clock, meters, cluster, Secrets::pbkdf2, AddressLimits.Timer.REAL);
  }

  AccessControl(
      AccessSettings settings,
      String node,
      Clock clock,
      MeterRegistry meters,
      Cluster cluster,
      UserList.Hashing hashing,
      AddressLimits.Timer timer) {
    this.cluster = cluster;
    this.isProtected = settings.anonymous().isEmpty();
    this.file = UserSource.open(settings);
    this.users = new JoinedUsers(file::current, cluster.feed(), cluster.commands());
    cluster.feed().listen(users::join);
    this.digests =
        new FileDigests(cluster.feed(), file::current, cluster.adminSecret().get(), hashing);
    digests.publish();
    this.passwords = new PasswordChecker(hashing);
    this.limits = new AddressLimits(clock, timer);
    this.limitsOfOthers = new AddressLimits(clock, timer);
    this.audit = new AuditTrail(node, clock, settings.auditWrites(), meters);
    this.fileAudit = new FileAudit(file::current, audit);
    this.accepted = authentications(meters, "accepted");
    this.rejected = authentications(meters, "rejected");
    this.busy = authentications(meters, "busy");
  }

  private static Counter authentications(MeterRegistry meters, String outcome) {
    return Counter.builder("memdi.access.sign.ins")
        .tag("outcome", outcome)
        .description("Authentication attempts of clients: accepted, rejected or busy")
        .register(meters);
  }

  /**
   * Reloads the file if it has changed, and flushes the audit log. Call it every second, on a
   * thread that may wait for a disk.
   */
  public void tick() {
    if (file.reloadIfChanged()) {
      fileAudit.recordChanges();
      digests.publish();
    }
    audit.flush();
    digests.resalt();
  }

  @Override
  public Caller anonymous(Origin origin) {
    return new Caller(
        origin, needsUser(origin) ? () -> User.NOBODY : () -> users.current().anonymous());
  }

  /** As in Redis' protected mode, only the configuration admits strangers of other machines. */
  private boolean needsUser(Origin origin) {
    return isProtected && origin.isRemote();
  }

  @Override
  public CompletionStage<Authentication> authenticate(Origin origin, String user, Bytes secret) {
    UserList list = users.current();
    if (isWaiting() && list.account(user).isEmpty()) {
      return whenKnown(() -> authenticate(origin, user, secret));
    }
    if (list.isEmpty()) {
      return CompletableFuture.completedFuture(NO_USERS);
    }
    Optional<Match> asInRedis = list.withRedisPassword(user, secret);
    if (asInRedis.isPresent()) {
      return now(origin, user, asInRedis);
    }
    if (Secrets.isGenerated(secret)) {
      return now(
          origin,
          user,
          list.withGenerated(secret).filter(match -> match.account().user().name().equals(user)));
    }
    if (!list.hasPasswords() || secret.isEmpty() || secret.length() > Secrets.MAX_BYTES) {
      return now(origin, user, Optional.empty());
    }
    Bytes code = KnownPasswords.codeOf(user, secret);
    return list.passwords()
        .find(code)
        .map(check -> known(origin, user, check))
        .orElseGet(() -> slowly(origin, user, secret, code, list));
  }

  @Override
  public CompletionStage<Authentication> authenticate(Origin origin, Bytes secret) {
    UserList list = users.current();
    if (isWaiting() && list.withGenerated(secret).isEmpty()) {
      return whenKnown(() -> authenticate(origin, secret));
    }
    return list.isEmpty()
        ? CompletableFuture.completedFuture(NO_USERS)
        : now(
            origin,
            "",
            Secrets.isGenerated(secret) ? list.withGenerated(secret) : Optional.empty());
  }

  private CompletionStage<Authentication> whenKnown(
      Supplier<CompletionStage<Authentication>> attempt) {
    return afterWaiting()
        .thenCompose(_ -> isWaiting() ? CompletableFuture.completedFuture(NOT_YET) : attempt.get());
  }

  /**
   * Answers at once. A correct secret also counts while its address has to wait. Without a file,
   * each wrong one gets the same answer, as in Redis.
   */
  private CompletionStage<Authentication> now(Origin origin, String user, Optional<Match> match) {
    boolean mustWait =
        !file.current().isEmpty()
            && (limits.mustWait(origin.address()) || limitsOfOthers.mustWait(origin.address()));
    return CompletableFuture.completedFuture(
        match.isEmpty() && mustWait ? refuse(PAUSE) : answer(origin, user, match, limitsOfOthers));
  }

  /**
   * Answers for a cached password. Under load it takes as long as a {@code busy} answer. Otherwise
   * a client could guess at full speed, and take each late answer for a wrong guess.
   */
  private CompletionStage<Authentication> known(
      Origin origin, String user, CompletionStage<Optional<Match>> check) {
    boolean isCrowded = limits.isFull(origin.address()) || passwords.isFull();
    return (isCrowded ? limits.afterPause().thenCompose(_ -> check) : check)
        .thenApply(match -> answer(origin, user, match, limits));
  }

  /** Queues a password for its check. It may be right although its address has just failed. */
  private CompletionStage<Authentication> slowly(
      Origin origin, String user, Bytes password, Bytes code, UserList list) {
    Optional<CompletionStage<Void>> turn = limits.begin(origin.address());
    if (turn.isEmpty()) {
      return limits.afterPause().thenApply(_ -> refuse(PAUSE));
    }
    Optional<CompletableFuture<Optional<Match>>> check =
        passwords.check(list, user, password, code, turn.get());
    if (check.isEmpty()) {
      var _ = turn.get().thenRun(() -> limits.end(origin.address()));
      return limits.afterPause().thenApply(_ -> refuse(FULL));
    }
    return check
        .get()
        .thenApply(match -> answer(origin, user, match, limits))
        .whenComplete((_, _) -> limits.end(origin.address()));
  }

  private Authentication refuse(Authentication answer) {
    busy.increment();
    return answer;
  }

  private Authentication answer(
      Origin origin, String name, Optional<Match> match, AddressLimits ifWrong) {
    Optional<Caller> caller =
        match
            .map(found ->
                users.signIn(
                    list -> userIn(list, origin, found.account().user().name(), found.secret())))
            .map(user -> new Caller(origin, user))
            .filter(found -> !found.user().isAnonymous()); // the file may have changed meanwhile
    if (caller.isPresent()) {
      accepted.increment();
      return new Authentication.Accepted(caller.get());
    }
    ifWrong.failed(origin.address());
    rejected.increment();
    // someone may have typed a password in place of the name
    audit.authenticationFailed(origin, users.current().account(name).map(_ -> name).orElse(""));
    return WRONG;
  }

  /** The user of a connection that has shown this secret; {@link User#REMOVED} if it is wrong. */
  private Supplier<User> userIn(UserList list, Origin origin, String name, StoredSecret secret) {
    Optional<Match> match = list.withStored(name, secret);
    return match.isPresent()
        ? new Authenticated(origin, name, match, () -> User.NOBODY)
        : () -> User.REMOVED;
  }

  /** Anonymous while there is no such user: it may be added while the connection lives. */
  @Override
  public Caller callerOf(Origin origin, Optional<String> certifiedUser) {
    Caller stranger = anonymous(origin);
    return certifiedUser
        .map(name -> new Authenticated(origin, name, Optional.empty(), stranger.current()))
        .map(user -> new Caller(origin, user))
        .orElse(stranger);
  }

  @Override
  public Caller authenticateByDefault(Caller caller, Optional<Bytes> secret) {
    Optional<Supplier<User>> open = users.authenticateByDefault(caller.current());
    if (open.isEmpty() || needsUser(caller.origin()) || caller.origin().equals(Origin.EMBEDDED)) {
      return caller;
    }
    Optional<StoredSecret> hash = secret.map(Secrets::sha256).map(StoredSecret.Generated::new);
    return new Caller(
        caller.origin(),
        users.signIn(list -> {
          if (list.account(UserRules.DEFAULT).isEmpty()) {
            return open.get();
          }
          return caller.user().isAnonymous()
              ? hash.map(it -> userIn(list, caller.origin(), UserRules.DEFAULT, it))
                  .orElse(() -> User.REMOVED)
              : caller.current(); // by its certificate
        }));
  }

  /**
   * The present state of a user that has authenticated. A user of the file loses its permissions
   * with its secret. As in Redis, one of the cluster stays authenticated when its password changes.
   */
  private final class Authenticated implements Supplier<User> {
    private final Origin origin;
    private final String name;
    private final Optional<Match> match; // empty with a certificate
    private final Supplier<User> stranger; // while there is no such user
    private volatile boolean wasOfCluster;
    private volatile boolean hasSignedIn; // a certificate may come before its user
    private volatile Known known;

    private record Known(UserList list, User user) {}

    Authenticated(Origin origin, String name, Optional<Match> match, Supplier<User> stranger) {
      this.origin = origin;
      this.stranger = stranger;
      this.name = name;
      this.match = match;
      this.wasOfCluster = match.flatMap(then -> then.account().id()).isPresent();
      this.known = in(users.current());
    }

    private Known in(UserList list) {
      Optional<Account> account = list.account(name).filter(Account::isEnabled).filter(this::fits);
      account.ifPresent(found -> wasOfCluster = found.id().isPresent());
      if (account.isPresent() && !hasSignedIn) {
        hasSignedIn = true;
        audit.signedIn(origin, name);
      }
      return new Known(list, account.map(Account::user).orElseGet(() -> withoutAccount(list)));
    }

    private boolean fits(Account now) {
      return match
          .map(then ->
              now.id().equals(then.account().id())
                  && (now.id().isPresent() || now.secrets().contains(then.secret())))
          .orElse(true);
    }

    private User withoutAccount(UserList list) {
      if (!wasOfCluster) {
        return stranger.get();
      }
      // without a password, default is no account any more
      boolean isOpenDefault = name.equals(UserRules.DEFAULT) && list.account(name).isEmpty();
      return isOpenDefault ? list.anonymous() : User.REMOVED;
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // each state of the users has one list
    public User get() {
      UserList list = users.current();
      Known last = known;
      if (last.list() != list) {
        last = in(list);
        known = last;
      }
      return last.user();
    }
  }

  @Override
  public List<User> users() {
    return users.current().users();
  }

  @Override
  public Optional<String> reload() {
    Optional<String> problem = file.reload();
    fileAudit.recordChanges();
    digests.publish();
    return problem;
  }

  @Override
  public boolean expectsAuthentication() {
    return !file.current().isEmpty() || users.current().account(UserRules.DEFAULT).isPresent();
  }

  @Override
  public boolean isWaiting() {
    return users.isWaiting();
  }

  @Override
  public CompletionStage<Void> afterWaiting() {
    return pollWhile(this::isWaiting).thenAccept(_ -> {});
  }

  @Override
  public CompletionStage<Boolean> afterRecheck() {
    return pollWhile(users::isProvisional);
  }

  /** False if the time is up. A listener for each request would stay as long as the node waits. */
  private CompletionStage<Boolean> pollWhile(BooleanSupplier waits) {
    CompletableFuture<Boolean> over = new CompletableFuture<>();
    poll(waits, over, cluster.patience().toMillis() / POLL_MILLIS);
    return over;
  }

  private static void poll(BooleanSupplier waits, CompletableFuture<Boolean> over, long left) {
    boolean isOver = !waits.getAsBoolean();
    if (!isOver && left > 0) {
      CompletableFuture.delayedExecutor(
              POLL_MILLIS, TimeUnit.MILLISECONDS, Thread::startVirtualThread)
          .execute(() -> poll(waits, over, left - 1));
    } else {
      over.complete(isOver);
    }
  }

  @Override
  public void listen(Runnable listener) {
    users.listen(listener);
  }

  @Override
  public Optional<UserRules> rules(String name) {
    return users.rules(name).filter(_ -> file.current().account(name).isEmpty());
  }

  @Override
  public UserRules check(String name, List<String> rules) {
    if (file.current().account(name).isPresent()) {
      throw new IllegalArgumentException(
          "the user is in this node's file (memdi.access.file), which wins: change it there");
    }
    return rules(name)
        .orElseGet(() -> UserRules.initial(name))
        .with(rules, target -> CommandRules.exists(target, cluster.commands().get()));
  }

  @Override
  public AuditLog audit() {
    return audit;
  }

  @Override
  public void close() {
    passwords.close();
    audit.close();
  }
}
