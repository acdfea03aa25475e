package dev.memdi.access;

import dev.memdi.access.UserList.Account;
import dev.memdi.access.UserList.Ruled;
import dev.memdi.config.UserFeed;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Joins the users of a node's file with those of the cluster. The file wins, so that an operator
 * with a shell on the machine always gets in. Thread-safe.
 */
final class JoinedUsers {
  private static final Logger LOG = LoggerFactory.getLogger(JoinedUsers.class);

  private final Supplier<UserList> file;
  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();

  private final UserFeed cluster;
  private final Supplier<List<RuledCommand>> commands;
  private Map<String, Account> ruled = new TreeMap<>();
  private volatile UserList current;
  private volatile Optional<UserList> firstOfCatalog = Optional.empty(); // that was current
  private volatile boolean isWaiting;
  private volatile Default byDefault = new Default(User.NOBODY, false, 0);

  /**
   * The cluster's user {@code default}, for the clients that need no secret.
   *
   * @param isOpen whether a new connection is authenticated as this user
   * @param lockouts grows while more than a password keeps strangers out
   */
  private record Default(User user, boolean isOpen, long lockouts) {}

  JoinedUsers(Supplier<UserList> file, UserFeed cluster, Supplier<List<RuledCommand>> commands) {
    this.file = file;
    this.cluster = cluster;
    this.commands = commands;
    this.current = file.get();
    join();
  }

  UserList current() {
    return current;
  }

  /** Whether the users are those of a cached catalog, which may be outdated. */
  boolean isProvisional() {
    return !isWaiting && firstOfCatalog.isEmpty();
  }

  boolean isWaiting() {
    return isWaiting;
  }

  /**
   * The user that {@code check} finds in the present list. If that list may be outdated, the check
   * is repeated once, with the first current list.
   */
  Supplier<User> signIn(Function<UserList, Supplier<User>> check) {
    boolean isFinal = firstOfCatalog.isPresent();
    Supplier<User> now = check.apply(current);
    if (isFinal) {
      return now;
    }
    AtomicReference<Optional<Supplier<User>>> checked = new AtomicReference<>(Optional.empty());
    return () -> {
      if (checked.get().isEmpty()) {
        firstOfCatalog.map(check).ifPresent(user -> checked.set(Optional.of(user)));
      }
      return checked.get().orElse(now).get();
    };
  }

  /** See {@link Access#authenticateByDefault}. Empty if {@code default} is not open. */
  Optional<Supplier<User>> authenticateByDefault(Supplier<User> user) {
    Default then = byDefault;
    if (!then.isOpen()) {
      return Optional.empty();
    }
    return Optional.of(() -> {
      User own = user.get();
      Default now = byDefault;
      boolean isDefault = own.isAnonymous() && !own.isRemoved();
      return isDefault && now.lockouts() == then.lockouts() ? now.user() : own;
    });
  }

  void listen(Runnable listener) {
    listeners.add(listener);
  }

  synchronized Optional<UserRules> rules(String name) {
    return Optional.ofNullable(ruled.get(name)).flatMap(Account::ruled).map(Ruled::rules);
  }

  /** Call it after each change of the file or the cluster's users. */
  synchronized void join() {
    boolean isCurrent = cluster.isCurrent();
    Optional<SortedMap<String, UserFeed.Stored>> stored = cluster.users();
    Map<String, Account> now = new TreeMap<>();
    stored.ifPresent(all -> all.forEach((name, user) -> now.put(name, account(name, user))));
    ruled = now;

    UserList ofFile = file.get();
    List<Account> all = new ArrayList<>(ofFile.accounts());
    Optional<UserRules> ofDefault = rules(UserRules.DEFAULT);
    boolean isOpen = ofDefault.map(UserRules::isOpen).orElse(true);
    now.forEach((name, account) -> {
      // without a password, default is the anonymous user, and must not get past a file
      if (ofFile.account(name).isEmpty() && !(isOpen && name.equals(UserRules.DEFAULT))) {
        all.add(account);
      }
    });
    User anonymous = isOpen ? ofFile.anonymous() : User.NOBODY;
    if (anonymous.equals(User.ANYBODY)) { // the node's configuration leaves it to the cluster
      anonymous =
          stored.isEmpty()
              ? User.WAITING
              : ofDefault.map(rules -> rules.toUser("", commands)).orElse(anonymous);
    }
    UserList joined = new UserList(all, anonymous);
    joined.takeOver(current);
    boolean isLockedOut =
        stored.isEmpty()
            || !ofFile.anonymous().equals(User.ANYBODY)
            || ofFile.account(UserRules.DEFAULT).isPresent()
            || !ofDefault.map(UserRules::isEnabled).orElse(true);
    byDefault =
        isLockedOut
            ? new Default(User.NOBODY, false, byDefault.lockouts() + 1)
            : new Default(
                isOpen ? anonymous : joined.account(UserRules.DEFAULT).orElseThrow().user(),
                isOpen,
                byDefault.lockouts());
    current = joined;
    if (isCurrent && firstOfCatalog.isEmpty()) {
      firstOfCatalog = Optional.of(joined);
    }
    isWaiting = stored.isEmpty();
    listeners.forEach(Runnable::run);
  }

  /** An unchanged user stays the same object, so that its connections keep their caches. */
  private Account account(String name, UserFeed.Stored stored) {
    Account before = ruled.get(name);
    if (before != null && before.ruled().orElseThrow().stored().equals(stored)) {
      return before;
    }
    List<String> restoring = ChangedCategories.restoring(stored);
    if (!restoring.isEmpty()) {
      LOG.warn("{}", ChangedCategories.warning(List.of(name), restoring));
    }
    UserRules rules = UserRules.of(stored.rules());
    return new Account(
        rules.toUser(name, commands), rules.secrets(), Optional.of(new Ruled(stored, rules)));
  }
}
