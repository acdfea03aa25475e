package dev.memdi.access;

import dev.memdi.access.UserList.Account;
import dev.memdi.access.UserList.Match;
import dev.memdi.api.Bytes;
import dev.memdi.api.Clock;
import dev.memdi.config.AccessSettings;
import dev.memdi.config.InvalidConfigException;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The users of a node, from the file in {@code memdi.access.file}.
 *
 * <pre>
 *   secret ──┬─ generated ──► UserList
 *            └─ password ──► KnownPasswords ── new ──► AddressLimits ──► PasswordChecker
 * </pre>
 */
public final class AccessControl implements Access, AutoCloseable {
  private static final SignIn NO_USERS =
      new SignIn.Rejected("this node has no users (memdi.access.file)");
  private static final SignIn WRONG = new SignIn.Rejected("the user or the secret is wrong");
  private static final SignIn PAUSE =
      new SignIn.Busy(
          "this address has just tried a wrong secret, or other attempts of it are being checked:"
              + " try again in a second");
  private static final SignIn FULL =
      new SignIn.Busy("too many passwords are being checked: try again in some seconds");

  private final UserSource users;
  private final AuditTrail audit;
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
  public AccessControl(AccessSettings settings, String node, Clock clock, MeterRegistry meters) {
    this(settings, node, clock, meters, Secrets::pbkdf2, AddressLimits.Timer.REAL);
  }

  AccessControl(
      AccessSettings settings,
      String node,
      Clock clock,
      MeterRegistry meters,
      UserList.Hashing hashing,
      AddressLimits.Timer timer) {
    this.users = UserSource.open(settings);
    this.passwords = new PasswordChecker(hashing);
    this.limits = new AddressLimits(clock, timer);
    this.limitsOfOthers = new AddressLimits(clock, timer);
    this.audit = new AuditTrail(node, clock, settings.auditWrites(), meters);
    this.accepted = signIns(meters, "accepted");
    this.rejected = signIns(meters, "rejected");
    this.busy = signIns(meters, "busy");
  }

  private static Counter signIns(MeterRegistry meters, String outcome) {
    return Counter.builder("memdi.access.sign.ins")
        .tag("outcome", outcome)
        .description("Sign-ins of clients: accepted, rejected or busy")
        .register(meters);
  }

  /**
   * Reloads the file if it has changed, and flushes the audit log. Call it every second, on a
   * thread that may wait for a disk.
   */
  public void tick() {
    users.reloadIfChanged();
    audit.flush();
  }

  @Override
  public Caller anonymous(Origin origin) {
    return new Caller(origin, () -> users.current().anonymous());
  }

  @Override
  public CompletionStage<SignIn> signIn(Origin origin, String user, Bytes secret) {
    UserList list = users.current();
    if (list.isEmpty()) {
      return CompletableFuture.completedFuture(NO_USERS);
    }
    if (Secrets.isGenerated(secret)) {
      return now(
          origin,
          user,
          list.withGenerated(secret).filter(match -> match.account().user().name().equals(user)));
    }
    if (!list.hasPasswords() || secret.isEmpty() || secret.length() > Secrets.LONGEST) {
      return now(origin, user, Optional.empty());
    }
    Bytes code = KnownPasswords.codeOf(user, secret);
    return list.passwords()
        .find(code)
        .map(check -> known(origin, user, check))
        .orElseGet(() -> slowly(origin, user, secret, code, list));
  }

  @Override
  public CompletionStage<SignIn> signIn(Origin origin, Bytes secret) {
    UserList list = users.current();
    return list.isEmpty()
        ? CompletableFuture.completedFuture(NO_USERS)
        : now(
            origin,
            "",
            Secrets.isGenerated(secret) ? list.withGenerated(secret) : Optional.empty());
  }

  /** Answers at once. A right secret also counts while its address has to wait. */
  private CompletionStage<SignIn> now(Origin origin, String user, Optional<Match> match) {
    boolean mustWait =
        limits.mustWait(origin.address()) || limitsOfOthers.mustWait(origin.address());
    return CompletableFuture.completedFuture(
        match.isEmpty() && mustWait ? refuse(PAUSE) : answer(origin, user, match, limitsOfOthers));
  }

  /**
   * Answers for a cached password. Under load it takes as long as a {@code busy} answer. Otherwise
   * a client could guess at full speed, and take each late answer for a wrong guess.
   */
  private CompletionStage<SignIn> known(
      Origin origin, String user, CompletionStage<Optional<Match>> check) {
    boolean isCrowded = limits.isFull(origin.address()) || passwords.isFull();
    return (isCrowded ? limits.afterPause().thenCompose(_ -> check) : check)
        .thenApply(match -> answer(origin, user, match, limits));
  }

  /** Queues a password for its check. It may be right although its address has just failed. */
  private CompletionStage<SignIn> slowly(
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

  private SignIn refuse(SignIn answer) {
    busy.increment();
    return answer;
  }

  private SignIn answer(Origin origin, String name, Optional<Match> match, AddressLimits ifWrong) {
    Optional<Caller> caller =
        match
            .map(found ->
                new SignedIn(
                    users,
                    found.account().user().name(),
                    Optional.of(found.secret()),
                    _ -> User.NOBODY))
            .map(user -> new Caller(origin, user))
            .filter(found -> !found.user().isAnonymous()); // the file may have changed meanwhile
    if (caller.isPresent()) {
      accepted.increment();
      return new SignIn.Accepted(caller.get());
    }
    ifWrong.failed(origin.address());
    rejected.increment();
    // someone may have typed a password in place of the name
    audit.signInFailed(origin, users.current().account(name).map(_ -> name).orElse(""));
    return WRONG;
  }

  /** Anonymous while there is no such user: it may be added while the connection lives. */
  @Override
  public Caller callerOf(Origin origin, Optional<String> certifiedUser) {
    return certifiedUser
        .map(name ->
            new Caller(origin, new SignedIn(users, name, Optional.empty(), UserList::anonymous)))
        .orElseGet(() -> anonymous(origin));
  }

  /**
   * The present state of a user that has signed in: {@code otherwise} as soon as the user, or the
   * secret that it signed in with, is gone.
   */
  private static final class SignedIn implements Supplier<User> {
    private final UserSource users;
    private final String name;
    private final Optional<StoredSecret> secret;
    private final Function<UserList, User> otherwise;
    private volatile Known known;

    private record Known(UserList list, User user) {}

    SignedIn(
        UserSource users,
        String name,
        Optional<StoredSecret> secret,
        Function<UserList, User> otherwise) {
      this.users = users;
      this.name = name;
      this.secret = secret;
      this.otherwise = otherwise;
      this.known = in(users.current());
    }

    private Known in(UserList list) {
      return new Known(
          list,
          list.account(name)
              .filter(account -> secret.map(account.secrets()::contains).orElse(true))
              .map(Account::user)
              .orElseGet(() -> otherwise.apply(list)));
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // each state of the file has one list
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
    return users.reload();
  }

  @Override
  public AuditLog audit() {
    return audit;
  }

  @Override
  public void close() {
    passwords.close();
    audit.flush();
  }
}
