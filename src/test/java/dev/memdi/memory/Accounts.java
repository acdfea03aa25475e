package dev.memdi.memory;

import dev.memdi.routing.ClientMemory;
import java.util.Set;
import java.util.concurrent.Executor;

/** Accounts for tests. Their timers never ring. */
public final class Accounts {
  /** The children that hold nothing on an idle node. */
  public static final Set<Use> TRANSIENT =
      Set.of(
          Use.REQUESTS,
          Use.PIPELINES,
          Use.REPLIES,
          Use.SEARCHES,
          Use.CONDITIONS,
          Use.SCRIPTS,
          Use.REPLICATION,
          Use.SNAPSHOTS);

  private static final long HEAP = 64L << 30;

  private Accounts() {}

  public static MemoryAccount ample() {
    return cappedAt(MemoryRules.NO_CAP);
  }

  public static MemoryAccount cappedAt(long clientMemory) {
    return new MemoryAccount(new MemoryRules(HEAP, HEAP / 2, clientMemory), (_, _) -> {});
  }

  public static ClientMemory replies(long limit, Executor later) {
    return new ClientMemory(cappedAt(limit), later);
  }

  /** A connection whose client reads at once. */
  public static ConnectionAccount connection(MemoryAccount account) {
    return new FakeSocket(account, () -> {}).account;
  }

  /** Takes the whole memory of a child, and its turn. So all others wait until the close. */
  public static Reservation fill(MemoryAccount account, Use use) {
    Reservation all = account.reserve(use);
    if (!all.growOrWait(all.child().limit() + 1, () -> {})) {
      throw new AssertionError("another reservation has the turn");
    }
    return all;
  }

  /** Closes the connection that holds the most, as the heap guard does. */
  public static void closeLargest(MemoryAccount account) {
    var _ = account.connections().relieve(1, 0);
  }
}
