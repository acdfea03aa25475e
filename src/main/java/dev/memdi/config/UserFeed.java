package dev.memdi.config;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Carries the cluster's users from the catalog to a node's access control, and digests of the
 * node's file of users back. Thread-safe.
 */
public final class UserFeed {
  /**
   * A user of the cluster.
   *
   * @param id tells it from earlier users of the same name
   * @param rules as in {@code ACL SETUSER}, with hashes in place of passwords
   * @param knowsCategories whether the rules are known to be meant for today's categories of
   *     commands; memdi 0.5 and earlier don't record that
   */
  public record Stored(String id, List<String> rules, boolean knowsCategories) {
    public Stored {
      rules = List.copyOf(rules);
    }

    /** Leaves out the hashes. */
    @Override
    public String toString() {
      return id;
    }
  }

  /**
   * The digests of a node's file of users. Files are equal if either digest is. Both are empty if
   * the node has no file, or has yet to compute them.
   *
   * @param resalted as if the admin's password had the salt of the cluster; empty if the node does
   *     not know that password
   */
  public record Digests(String exact, String resalted) {
    public static final Digests NONE = new Digests("", "");
  }

  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
  private volatile Optional<SortedMap<String, Stored>> users = Optional.empty();
  private volatile boolean isCurrent;
  private volatile Digests fileDigests = Digests.NONE;
  private volatile String catalogId = "";

  /** The users by name; empty until this node knows them. */
  public Optional<SortedMap<String, Stored>> users() {
    return users;
  }

  /**
   * Whether the users have every change from before this node's start. Ask before {@link #users}.
   */
  public boolean isCurrent() {
    return isCurrent;
  }

  /** Takes the users of a current catalog. They are in force when this returns. */
  public synchronized void follow(SortedMap<String, Stored> stored) {
    if (!isCurrent || !users.equals(Optional.of(stored))) {
      users = Optional.of(stored);
      isCurrent = true;
      listeners.forEach(Runnable::run);
    }
  }

  /** Like {@link #follow}, for a catalog that may be outdated, such as a cached one. */
  public synchronized void assume(SortedMap<String, Stored> stored) {
    if (!users.equals(Optional.of(stored))) {
      users = Optional.of(stored);
      listeners.forEach(Runnable::run);
    }
  }

  /** Like {@link #assume}, unless this node knows the users already. */
  public synchronized void begin(SortedMap<String, Stored> stored) {
    if (users.isEmpty()) {
      assume(stored);
    }
  }

  /** A random text that all nodes of the cluster share; empty until this node knows it. */
  public String catalogId() {
    return catalogId;
  }

  public void setCatalogId(String id) {
    catalogId = id;
  }

  public Digests fileDigests() {
    return fileDigests;
  }

  public void fileChanged(Digests digests) {
    fileDigests = digests;
    listeners.forEach(Runnable::run);
  }

  /** Calls {@code listener} after each change, on its thread. */
  public void listen(Runnable listener) {
    listeners.add(listener);
  }
}
