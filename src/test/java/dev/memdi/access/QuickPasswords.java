package dev.memdi.access;

/**
 * Passwords that are quick to check. Without the optimising compiler, the usual rounds take seconds
 * for each login, also for a wrong secret of another user, and clients time out.
 */
public final class QuickPasswords {
  private QuickPasswords() {}

  public static String stored(String password) {
    return Secrets.storedPassword(password, StoredSecret.MIN_ROUNDS);
  }
}
