package dev.memdi.sim.engine;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.lang.reflect.Field;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * The one thread that a world runs on: it keeps all others out, and makes the thread's {@link
 * ThreadLocalRandom}, from which Pekko draws the uids of actors and the jitter of back-offs, a
 * function of the world's seed.
 */
final class HomeThread {
  /** {@link ThreadLocalRandom} adds the id of its thread to each draw, so all worlds have one. */
  private static final long ID = 1;

  // Not static: an ExceptionInInitializerError would hide the advice of findRandomSeed.
  private final VarHandle randomSeed = findRandomSeed();
  private final Field threadId = findThreadId();

  private final Thread thread = Thread.currentThread();
  private final long idBefore = thread.threadId();
  private final long seedBefore;
  private volatile @Nullable Throwable failure;
  private boolean reported;

  HomeThread() {
    var unused = ThreadLocalRandom.current(); // makes sure that there is a seed to keep
    seedBefore = (long) randomSeed.get(thread);
    changeId(ID);
  }

  private static Field findThreadId() {
    try {
      Field id = Thread.class.getDeclaredField("tid");
      id.setAccessible(true);
      return id;
    } catch (NoSuchFieldException e) {
      throw new IllegalStateException("this JVM's threads have another field for their id", e);
    }
  }

  private void changeId(long id) {
    try {
      threadId.setLong(thread, id);
    } catch (IllegalAccessException e) {
      throw new IllegalStateException(e);
    }
  }

  private static VarHandle findRandomSeed() {
    try {
      return MethodHandles.privateLookupIn(Thread.class, MethodHandles.lookup())
          .findVarHandle(Thread.class, "threadLocalRandomSeed", long.class);
    } catch (IllegalAccessException e) {
      throw new IllegalStateException(
          "A simulation needs the JVM options of the tests. Add @src/test/jvm.options to the JVM's"
              + " arguments, and run it in the project's root folder.",
          e);
    } catch (NoSuchFieldException e) {
      throw new IllegalStateException("this JVM's threads have another field for their seed", e);
    }
  }

  void seedThreadLocalRandom(long seed) {
    randomSeed.set(thread, seed);
  }

  /**
   * Whether the caller is on this thread. Work from another thread, such as a real timer, arrives
   * at a moment that no seed decides. So it is rejected, and the run fails.
   */
  boolean admits(String work) {
    if (Thread.currentThread() == thread) {
      return true;
    }
    String foreign = Thread.currentThread().getName();
    fail(new IllegalStateException(work + " came from a foreign thread, " + foreign));
    return false;
  }

  /** Guards work that must return a result to its caller. */
  void guard(String work) {
    if (!admits(work)) {
      throw new IllegalStateException(work + " came from a foreign thread");
    }
  }

  /** The first failure counts: later ones are likely its consequences. */
  synchronized void fail(Throwable cause) {
    if (failure == null) {
      failure = cause;
    }
  }

  /** Why the run has to end, if it has to; from now on that counts as reported. */
  @Nullable Throwable failure() {
    if (failure != null) {
      reported = true;
    }
    return failure;
  }

  @Nullable Throwable unreportedFailure() {
    return reported ? null : failure();
  }

  /** Gives the thread its own randomness back. */
  void leave() {
    if (Thread.currentThread() == thread) {
      seedThreadLocalRandom(seedBefore);
      changeId(idBefore);
    }
  }
}
