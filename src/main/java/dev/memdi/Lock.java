package dev.memdi;

import dev.memdi.api.Bytes;
import dev.memdi.api.Condition;
import dev.memdi.api.Consistency;
import dev.memdi.api.Expiry;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Result;
import dev.memdi.api.Revision;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;

/**
 * A lock that one holder in the whole cluster has: a key that expires unless its holder renews it.
 * A thread of its own does that until {@link #close}.
 *
 * <p>A holder that was paused may not know yet that another one has the lock. So pass the fencing
 * token ({@link #fence}) to the protected resource, which should refuse a lower token than it has
 * seen.
 */
public final class Lock implements AutoCloseable {
  private static final Duration SHORTEST = Duration.ofSeconds(1);

  private final KeyValues store;
  private final Duration effectiveTimeout;
  private final Key key;
  private final Bytes token;
  private final Duration lease;
  private final ReentrantLock writing = new ReentrantLock();
  private long fence;
  private Revision revision = Revision.NONE; // of the last write, under the lock
  private boolean doubtful; // the first write may still be applied
  private volatile long doubtfulUntil;
  private volatile long heldUntil;
  private volatile boolean over;
  private volatile boolean closed;
  private final CountDownLatch ended = new CountDownLatch(1); // it is closed, or another has it

  private Lock(KeyValues store, Key key, Duration lease, String owner) {
    if (lease.compareTo(SHORTEST) < 0) {
      throw new IllegalArgumentException("the lease of a lock is at least a second: " + lease);
    }
    this.store = store.with(Consistency.LINEARIZABLE).withinAtMost(lease.dividedBy(3));
    this.effectiveTimeout = this.store.effectiveTimeout();
    this.key = key;
    this.token = Bytes.utf8((owner.isEmpty() ? "" : owner + " ") + UUID.randomUUID());
    this.lease = lease;
  }

  /** Takes the lock if nobody has it. */
  static Optional<Lock> tryLock(KeyValues store, Key key, Duration lease, String owner) {
    Lock lock = new Lock(store, key, lease, owner);
    if (!lock.take()) {
      return Optional.empty();
    }
    lock.fence = lock.revision.index();
    Thread.ofVirtual().name("memdi-lock").start(lock::renewAgainAndAgain);
    return Optional.of(lock);
  }

  private boolean take() {
    try {
      return write(Condition.ABSENT);
    } catch (UnknownOutcomeException e) {
      doubt();
    }
    boolean taken = false;
    try {
      taken = write(Condition.ABSENT) || adopt(); // if one fails, the first write has taken it
      return taken;
    } finally {
      if (!taken) {
        doubt(); // of the second write
        freeLater();
      }
    }
  }

  /** Notes that an unanswered write may still be applied, until its timeout. */
  private void doubt() {
    doubtful = true;
    doubtfulUntil = System.nanoTime() + effectiveTimeout.toNanos();
  }

  /** Releases the lock later, in case an unanswered write acquires it after this holder gave up. */
  private void freeLater() {
    Thread.ofVirtual()
        .name("memdi-lock")
        .start(() -> {
          try {
            Thread.sleep(Duration.ofNanos(Math.max(0, doubtfulUntil - System.nanoTime())));
            present().ifPresent(this::delete);
          } catch (InterruptedException | RefusedException | UnknownOutcomeException e) {
            // it expires
          }
        });
  }

  /** The fencing token: a number that grows with each holder of this lock. */
  public long fence() {
    return fence;
  }

  /** Whether nobody else can have the lock yet, if the clocks of this JVM and the nodes agree. */
  public boolean isHeld() {
    return !over && heldUntil - System.nanoTime() > 0;
  }

  /**
   * Runs {@code callback} once on another thread if this holder loses the lock, but not after
   * {@link #close}. The holder then gives up when a tenth of the lease is left, so the callback
   * comes before another holder can have the lock. It comes later only if this JVM pauses, or if
   * somebody deletes the key.
   */
  public void onLoss(Runnable callback) {
    Thread.ofVirtual()
        .name("memdi-lock")
        .start(() -> {
          awaitLoss();
          over = true;
          if (!closed) {
            callback.run();
          }
        });
  }

  private void awaitLoss() {
    try {
      long left;
      do {
        left = heldUntil - lease.toNanos() / 10 - System.nanoTime();
      } while (left > 0 && !ended.await(left, TimeUnit.NANOSECONDS));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Writes the key for another lease; returns false if the condition does not hold. */
  private boolean write(Condition condition) {
    long begun = System.nanoTime();
    Result result = result(new Operation.Set(key, token, new Expiry.After(lease), condition));
    if (result instanceof Result.Written written) {
      revision = written.revision();
      heldUntil = begun + lease.toNanos();
      return true;
    }
    return false;
  }

  /** Renews the lock if an earlier, unanswered write has acquired it. Otherwise returns false. */
  private boolean adopt() {
    Optional<Revision> present = present();
    return present.isPresent() && write(new Condition.AtRevision(present.get()));
  }

  /** The revision of the key, if this holder has written it. */
  private Optional<Revision> present() {
    return result(new Operation.Get(key)) instanceof Result.Found found
            && found.value().equals(token)
        ? Optional.of(found.revision())
        : Optional.empty();
  }

  /** Waits for the result; {@link Result.Failed} if a condition does not hold. */
  private Result result(Operation operation) {
    Outcome outcome = store.execute(operation).toCompletableFuture().join();
    return switch (outcome) {
      case Outcome.Done done -> done.result();
      case Outcome.Refused refused -> {
        if (refused.refusal() instanceof Refusal.ConditionFailed failed) {
          yield new Result.Failed(failed);
        }
        throw new RefusedException(refused.refusal());
      }
      case Outcome.Unknown unknown -> throw new UnknownOutcomeException(unknown.why());
    };
  }

  private void renewAgainAndAgain() {
    try {
      boolean renewed = true;
      while (isHeld()) {
        Thread.sleep(lease.dividedBy(renewed ? 3 : 20)); // after a failure, time is short
        renewed = renew();
      }
    } catch (InterruptedException e) {
      over = true;
    }
  }

  /** Returns false if that has to be tried again. */
  private boolean renew() {
    writing.lock();
    try {
      if (isHeld() && !write(new Condition.AtRevision(revision)) && !adopt()) {
        over = true; // somebody else has it, or has deleted the key
        ended.countDown();
      }
      return true;
    } catch (RefusedException | UnknownOutcomeException e) {
      return false;
    } finally {
      writing.unlock();
    }
  }

  /** Returns false if the key may be there at another revision. */
  private boolean delete(Revision at) {
    try {
      return result(new Operation.Delete(key, new Condition.AtRevision(at)))
          instanceof Result.Deleted;
    } catch (UnknownOutcomeException e) {
      return false;
    }
  }

  /** Releases the lock. If no node can be reached, the lock expires. */
  @Override
  public void close() {
    closed = true;
    over = true;
    ended.countDown();
    writing.lock(); // lets a renewal end, which would change the revision
    try {
      if (!delete(revision)) {
        present().ifPresent(this::delete); // a renewal without an answer has written it
      }
      if (doubtful && doubtfulUntil - System.nanoTime() > 0) {
        freeLater();
      }
    } catch (RefusedException | UnknownOutcomeException e) {
      // it expires
    } finally {
      writing.unlock();
    }
  }
}
