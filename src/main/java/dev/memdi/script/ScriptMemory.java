package dev.memdi.script;

import dev.memdi.api.Refusal;
import dev.memdi.memory.MemoryAccount;
import dev.memdi.memory.Reservation;
import dev.memdi.memory.Use;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Pays for the Lua heap of one run. Large runs take turns, so its thread may have to wait. */
final class ScriptMemory implements AutoCloseable {
  static final Refusal FULL = new Refusal.Busy("this node's memory for scripts");

  /** A reservation grows by this much, and a run that needs less has none. */
  static final long STEP = 1 << 20;

  /** The run that has the turn may be paused, and need this thread to continue. */
  private static final Duration MAX_WAIT = Duration.ofSeconds(5);

  private final MemoryAccount account;
  private final long limit;
  private @Nullable Reservation paid;

  ScriptMemory(MemoryAccount account, long limit) {
    this.account = account;
    this.limit = limit;
  }

  /** Returns the bytes that the run may use. They are fewer than it needs if the heap is taken. */
  long growTo(long needed) {
    if (needed <= STEP) {
      return STEP;
    }
    paid = paid == null ? account.reserve(Use.SCRIPTS) : paid;
    long before = paid.bytes();
    if (!growOrWait(paid, needed + STEP) || !account.affords(0, limit)) {
      paid.set(before);
      paid.child().refused();
    }
    return Math.max(STEP, paid.bytes());
  }

  private static boolean growOrWait(Reservation paid, long bytes) {
    Semaphore granted = new Semaphore(0);
    try {
      if (paid.growOrWait(bytes, granted::release)
          || granted.tryAcquire(MAX_WAIT.toMillis(), TimeUnit.MILLISECONDS)) {
        return true;
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return !paid.stopWaiting();
  }

  @Override
  public void close() {
    if (paid != null) {
      paid.close();
    }
  }
}
