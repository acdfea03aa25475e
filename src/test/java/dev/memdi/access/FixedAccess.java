package dev.memdi.access;

import dev.memdi.api.Bytes;
import dev.memdi.edge.resp.StandardCommands;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/**
 * Users that a test adds and removes, with secrets in plain text. A secret may also be held back,
 * as if its check took long, or refused, as if there were too many attempts.
 */
public final class FixedAccess implements StubAccess {
  private final Map<String, Account> accounts = new ConcurrentHashMap<>();
  private final List<AuditLog.Entry> records = new CopyOnWriteArrayList<>();
  private final AtomicInteger authentications = new AtomicInteger();
  private final AtomicInteger reloads = new AtomicInteger();
  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
  private volatile User anonymous = User.NOBODY;
  private volatile boolean busy;
  private volatile boolean waiting;
  private volatile boolean failsNextCheck;
  private volatile CompletableFuture<Void> checked = CompletableFuture.completedFuture(null);

  /** Records nothing. */
  public static final AuditLog NO_AUDIT =
      new AuditLog() {
        @Override
        public void record(Caller caller, String action, String target, Outcome outcome) {}

        @Override
        public List<Entry> denials() {
          return List.of();
        }
      };

  /** Everyone may do everything: there are no users. */
  public static final Access OPEN =
      new StubAccess() {
        @Override
        public Caller anonymous(Origin origin) {
          return new Caller(origin, () -> User.ANYBODY);
        }

        @Override
        public CompletionStage<Authentication> authenticate(
            Origin origin, String user, Bytes secret) {
          return noUsers();
        }

        @Override
        public CompletionStage<Authentication> authenticate(Origin origin, Bytes secret) {
          return noUsers();
        }

        @Override
        public Caller callerOf(Origin origin, Optional<String> certifiedUser) {
          return anonymous(origin);
        }

        @Override
        public List<User> users() {
          return List.of();
        }

        @Override
        public Optional<String> reload() {
          return Optional.of("this node has no file of users (memdi.access.file)");
        }

        @Override
        public AuditLog audit() {
          return NO_AUDIT;
        }

        private static CompletionStage<Authentication> noUsers() {
          return CompletableFuture.completedFuture(
              new Authentication.Rejected("this node has no users (memdi.access.file)"));
        }
      };

  private record Account(User user, Bytes secret) {}

  /** Adds a user, or replaces the one with this name. The grants are as in {@link Grant#parse}. */
  public FixedAccess with(String name, String secret, String... grants) {
    Bytes known = Bytes.utf8(secret);
    Grants all = grants(grants);
    SessionSeal seal = SessionSeal.of(all, List.of(new StoredSecret.Generated(known)));
    accounts.put(name, new Account(new User(name, List.of(), all, seal), known));
    return this;
  }

  /** Adds a user that may read, but only with these commands. */
  public FixedAccess withCommands(String name, String secret, CommandPermissions commands) {
    return withCommands(name, secret, commands, "read");
  }

  public FixedAccess withCommands(
      String name, String secret, CommandPermissions commands, String... grants) {
    User user = new User(name, List.of(), new Grants(grants(grants).list(), commands));
    accounts.put(name, new Account(user, Bytes.utf8(secret)));
    return this;
  }

  /** Adds a user with the rules of {@code ACL SETUSER}, separated by spaces. */
  public FixedAccess withRules(String name, String secret, String rules) {
    User user =
        UserRules.of(List.of(rules.split(" "))).toUser(name, StandardCommands.table()::ruled);
    accounts.put(name, new Account(user, Bytes.utf8(secret)));
    return this;
  }

  /** What clients may do without authenticating; nothing at first. */
  public FixedAccess withAnonymous(String... grants) {
    anonymous = new User("", List.of(), grants(grants));
    return this;
  }

  public void remove(String name) {
    accounts.remove(name);
  }

  @Override
  public void listen(Runnable listener) {
    listeners.add(listener);
  }

  /** Removes a user as {@code ACL DELUSER} does: its connections have to close. */
  public void delete(String name) {
    accounts.computeIfPresent(name, (_, account) -> new Account(User.REMOVED, account.secret));
    listeners.forEach(Runnable::run);
  }

  /** Forgets all users and authentications. */
  public void reset() {
    accounts.clear();
    records.clear();
    authentications.set(0);
    reloads.set(0);
    anonymous = User.NOBODY;
    busy = false;
    waiting = false;
    failsNextCheck = false;
    checked = CompletableFuture.completedFuture(null);
  }

  /** From now on all attempts are too many, or none is. */
  public void setBusy(boolean isBusy) {
    busy = isBusy;
  }

  /** Treats anonymous clients as a node does that has not read the cluster's users. */
  public void setWaiting(boolean isWaiting) {
    waiting = isWaiting;
  }

  /** Makes the permission check of the next anonymous Redis command throw, as a bug would. */
  public void failNextCheck() {
    failsNextCheck = true;
  }

  private User anonymousUser() {
    if (failsNextCheck
        && StackWalker.getInstance()
            .walk(
                calls -> calls.anyMatch(call -> call.getMethodName().equals("checkPermissions")))) {
      failsNextCheck = false;
      throw new IllegalStateException("the test makes this check fail");
    }
    return waiting ? User.WAITING : anonymous;
  }

  /** Checks no secret until the returned future completes. */
  public CompletableFuture<Void> hold() {
    checked = new CompletableFuture<>();
    return checked;
  }

  /** How many times the users were read again. */
  public int reloads() {
    return reloads.get();
  }

  /** How many times a client tried to authenticate. */
  public int authentications() {
    return authentications.get();
  }

  /** All that was recorded, the oldest first. */
  public List<AuditLog.Entry> records() {
    return List.copyOf(records);
  }

  private static Grants grants(String... grants) {
    return new Grants(Stream.of(grants).map(Grant::parse).toList());
  }

  @Override
  public Caller anonymous(Origin origin) {
    return new Caller(origin, this::anonymousUser);
  }

  @Override
  public CompletionStage<Authentication> authenticate(Origin origin, String user, Bytes secret) {
    return checked(
        () -> Optional.ofNullable(accounts.get(user)).filter(known -> known.secret.equals(secret)),
        origin);
  }

  @Override
  public CompletionStage<Authentication> authenticate(Origin origin, Bytes secret) {
    return checked(
        () -> accounts.values().stream().filter(known -> known.secret.equals(secret)).findFirst(),
        origin);
  }

  private interface Search {
    Optional<Account> run();
  }

  private CompletionStage<Authentication> checked(Search search, Origin origin) {
    authentications.incrementAndGet();
    if (busy) {
      return CompletableFuture.completedFuture(
          new Authentication.Busy("too many attempts to sign in"));
    }
    return checked.thenApply(now ->
        search
            .run()
            .<Authentication>map(account -> new Authentication.Accepted(caller(origin, account)))
            .orElseGet(() -> new Authentication.Rejected("the user or the secret is wrong")));
  }

  /** It is nobody as soon as its user is removed, or has another secret. */
  private Caller caller(Origin origin, Account authenticated) {
    return new Caller(
        origin,
        () ->
            Optional.ofNullable(accounts.get(authenticated.user.name()))
                .filter(account -> account.secret.equals(authenticated.secret))
                .map(Account::user)
                .orElse(User.NOBODY));
  }

  @Override
  public Caller callerOf(Origin origin, Optional<String> certifiedUser) {
    return certifiedUser
        .map(accounts::get)
        .map(account -> caller(origin, account))
        .orElseGet(() -> anonymous(origin));
  }

  @Override
  public List<User> users() {
    return accounts.values().stream()
        .map(Account::user)
        .sorted(Comparator.comparing(User::name))
        .toList();
  }

  @Override
  public Optional<String> reload() {
    reloads.incrementAndGet();
    return Optional.empty();
  }

  @Override
  public AuditLog audit() {
    return new AuditLog() {
      @Override
      public void record(Caller caller, String action, String target, Outcome outcome) {
        records.add(new Entry(0, caller.user().name(), caller.origin(), action, target, outcome));
      }

      @Override
      public List<Entry> denials() {
        List<Entry> denials = new ArrayList<>(records);
        denials.removeIf(entry -> entry.outcome() == Outcome.DONE);
        return denials.reversed();
      }
    };
  }
}
