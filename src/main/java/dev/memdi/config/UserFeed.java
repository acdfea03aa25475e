package dev.memdi.config;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Carries the cluster's users from the catalog to a node's access control, and a digest of the
 * node's file of users back. Thread-safe.
 */
public final class UserFeed {
  /**
   * A user of the cluster.
   *
   * @param id tells it from earlier users of the same name
   * @param rules as in {@code ACL SETUSER}, with hashes in place of passwords
   */
  public record Stored(String id, List<String> rules) {
    public Stored {
      rules = List.copyOf(rules);
    }

    /** Leaves out the hashes. */
    @Override
    public String toString() {
      return id;
    }
  }

  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
  private volatile Optional<SortedMap<String, Stored>> users = Optional.empty();
  private volatile String fileDigest = "";

  /** The users by name; empty until this node knows them. */
  public Optional<SortedMap<String, Stored>> users() {
    return users;
  }

  /** The users are in force when this returns. */
  public synchronized void follow(SortedMap<String, Stored> stored) {
    if (!users.equals(Optional.of(stored))) {
      users = Optional.of(stored);
      listeners.forEach(Runnable::run);
    }
  }

  /** Like {@link #follow}, unless this node knows the users already. */
  public synchronized void begin(SortedMap<String, Stored> stored) {
    if (users.isEmpty()) {
      follow(stored);
    }
  }

  /** Empty if the node has no file of users. */
  public String fileDigest() {
    return fileDigest;
  }

  public void fileChanged(String digest) {
    fileDigest = digest;
    listeners.forEach(Runnable::run);
  }

  /** Calls {@code listener} after each change, on its thread. */
  public void listen(Runnable listener) {
    listeners.add(listener);
  }
}
