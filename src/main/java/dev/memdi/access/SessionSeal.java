package dev.memdi.access;

import dev.memdi.api.Bytes;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * An HMAC that proves to every node which user a client's session was issued to. Otherwise a user
 * could write in the session of another, whose writes would then count as duplicates. It also names
 * the cluster.
 *
 * <p>The key is the stored hash of the user's secret. All nodes know it, and no other user does.
 * Users with all permissions share one key: they need no protection from each other.
 */
public final class SessionSeal {

  static final SessionSeal COMMON = new SessionSeal(List.of(Bytes.utf8("common")));

  private final List<Bytes> keys;

  private SessionSeal(List<Bytes> keys) {
    this.keys = keys;
  }

  static SessionSeal of(Grants grants, List<StoredSecret> secrets) {
    return grants.isUnlimited()
        ? COMMON
        : new SessionSeal(secrets.stream().map(secret -> Bytes.utf8(secret.text())).toList());
  }

  /** Whether the user can have sessions. */
  public boolean isUsable() {
    return !keys.isEmpty();
  }

  /** The seal for a session of a user who can have one. */
  public long on(String cluster, long session) {
    return code(keys.getFirst(), cluster, session);
  }

  /** Whether a node has put this seal on the session, for the same user and cluster. */
  public boolean fits(String cluster, long session, long seal) {
    return keys.stream().anyMatch(key -> code(key, cluster, session) == seal);
  }

  private static long code(Bytes key, String cluster, long session) {
    byte[] number = ByteBuffer.allocate(Long.BYTES).putLong(session).array();
    return ByteBuffer.wrap(
            Secrets.hmac(key.array(), Bytes.utf8("session" + cluster).array(), number))
        .getLong();
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof SessionSeal seal && keys.equals(seal.keys);
  }

  @Override
  public int hashCode() {
    return keys.hashCode();
  }

  @Override
  public String toString() {
    return "…";
  }
}
