package dev.memdi.script;

import dev.memdi.api.Bytes;
import dev.memdi.api.OwnRefusals;
import dev.memdi.api.Refusal;
import dev.memdi.memory.Intake;
import dev.memdi.memory.MemoryAccount;
import dev.memdi.memory.Reservation;
import dev.memdi.memory.Use;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Pays for the Lua heap of one run. Large runs take turns, so its thread may have to wait. */
final class ScriptMemory implements AutoCloseable {
  /** Edges would retry a {@link Refusal.Busy}, and keep the memory that the script lacks. */
  static final Refusal FULL =
      Refusal.Invalid.ofCommand(
          "BUSY this node's memory for scripts is full: try again later"
              + OwnRefusals.SCRIPT_LIMIT);

  /** A run that needs less has no reservation. */
  private static final long UNPAID = 4 << 20;

  private static final long STEP = 1 << 20;

  /** The run that has the turn may be paused, and need this thread to continue. */
  private static final Duration MAX_WAIT = Duration.ofSeconds(5);

  private final MemoryAccount account;
  private final ScriptRequest request;
  private @Nullable Reservation paid;
  private boolean hasWaitedInVain;

  ScriptMemory(MemoryAccount account, ScriptRequest request) {
    this.account = account;
    this.request = request;
  }

  /** Returns the bytes that the run may use. They are fewer than it needs if the heap is taken. */
  long resize(long needed) {
    if (needed <= UNPAID) {
      close();
      return UNPAID;
    }
    paid = paid == null ? account.reserve(Use.SCRIPTS) : paid;
    long before = paid.bytes();
    if (needed <= before) {
      paid.set(Math.min(before, needed + STEP));
    } else if (!grow(paid, needed + STEP)
        || account.affordable() + ownCopies()
            < nextCopy(needed - before) + account.scriptMargin()) {
      paid.set(before);
      paid.child().refused();
    }
    return Math.max(UNPAID, paid.bytes());
  }

  /** A command's reply is in the heap before the run copies it, and the next may be as large. */
  private static long nextCopy(long growth) {
    return Math.min(growth, 16 << 20);
  }

  private long ownCopies() {
    long bytes = request.args().stream().mapToLong(Bytes::length).sum();
    return Intake.paidCopiesOf(bytes, request.keys().size() + request.args().size(), account);
  }

  private boolean grow(Reservation paid, long bytes) {
    if (hasWaitedInVain) {
      return paid.tryGrowTo(bytes);
    }
    hasWaitedInVain = !growOrWait(paid, bytes);
    return !hasWaitedInVain;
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
