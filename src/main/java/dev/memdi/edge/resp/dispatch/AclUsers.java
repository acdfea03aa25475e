package dev.memdi.edge.resp.dispatch;

import dev.memdi.access.Caller;
import dev.memdi.access.Origin;
import dev.memdi.access.User;
import dev.memdi.api.Bytes;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;

/**
 * The users of {@code ACL SETUSER}, on a node without a file of users. As in Redis, they belong to
 * one server until it restarts. Thread-safe.
 */
public final class AclUsers {
  private static final int MOST = 1024;

  /** Connections keep {@code current}, so a new user of the same name is not theirs. */
  private record Account(AclUser rules, AtomicReference<User> current) {}

  private final Map<String, Account> accounts = new TreeMap<>();

  /** Applies all rules, or throws {@link IllegalArgumentException} and changes nothing. */
  public synchronized void set(String name, List<Bytes> rules, CommandTable table) {
    Account before = accounts.get(name);
    AclUser changed = changed(name, rules, table);
    var current = before == null ? new AtomicReference<User>() : before.current();
    current.set(changed.toUser(name));
    accounts.put(name, new Account(changed, current));
  }

  /** The user that {@link #set} would store. It throws the same exceptions. */
  public synchronized AclUser changed(String name, List<Bytes> rules, CommandTable table) {
    Account before = accounts.get(name);
    if (before == null && accounts.size() == MOST) {
      throw new IllegalArgumentException("this node has " + MOST + " users: delete one first");
    }
    return (before == null ? new AclUser(table) : before.rules()).with(rules);
  }

  /** Returns whether there was such a user. Its connections lose all rights. */
  public synchronized boolean delete(String name) {
    Account removed = accounts.remove(name);
    if (removed != null) {
      removed.current().set(User.NOBODY);
    }
    return removed != null;
  }

  public synchronized Optional<Caller> signIn(Origin origin, String name, Bytes password) {
    return Optional.ofNullable(accounts.get(name))
        .filter(account -> account.rules().accepts(password))
        .map(account -> new Caller(origin, account.current()::get));
  }

  public synchronized Optional<AclUser> rules(String name) {
    return Optional.ofNullable(accounts.get(name)).map(Account::rules);
  }

  public synchronized List<User> users() {
    return accounts.values().stream().map(account -> account.current().get()).toList();
  }
}
