package dev.memdi.access;

import java.util.function.Supplier;

/**
 * The client of a connection or a request. Its user may change while the connection lives, since
 * the list of users can: so ask for it at every use.
 */
public record Caller(Origin origin, Supplier<User> current) {
  public User user() {
    return current.get();
  }

  /**
   * Returns this caller with its current user fixed, for the audit record of a request that begins
   * now. The user may be removed before the request ends.
   */
  public Caller asOfNow() {
    User now = user();
    return new Caller(origin, () -> now);
  }
}
