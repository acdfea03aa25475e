package dev.memdi.engine.rocksdb;

import dev.memdi.engine.EngineException;
import java.io.IOException;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/**
 * Keeps native objects from being freed during a call, and from being called afterwards. Either
 * would crash the JVM. It also turns failures into {@link EngineException}s.
 */
final class NativeGuard {
  interface Call<T extends @Nullable Object> {
    T call() throws RocksDBException, IOException;
  }

  interface Action {
    void run() throws RocksDBException, IOException;
  }

  private final String owner;
  private final ReentrantReadWriteLock lock = new ReentrantReadWriteLock();
  private boolean closed;

  /** Creates a guard whose messages begin with {@code owner}. */
  NativeGuard(String owner) {
    this.owner = owner;
  }

  <T extends @Nullable Object> T call(Call<T> call) {
    lock.readLock().lock();
    try {
      if (closed) {
        throw EngineException.failure(owner + " is closed", null);
      }
      return call.call();
    } catch (RocksDBException e) {
      String message = owner + ": " + e.getMessage();
      throw isDamage(e.getStatus())
          ? EngineException.damage(message, e)
          : EngineException.failure(message, e);
    } catch (IOException e) {
      throw EngineException.failure(owner + ": " + e, e);
    } finally {
      lock.readLock().unlock();
    }
  }

  void run(Action action) {
    call(() -> {
      action.run();
      return true;
    });
  }

  void ifOpen(Runnable action) {
    lock.readLock().lock();
    try {
      if (!closed) {
        action.run();
      }
    } finally {
      lock.readLock().unlock();
    }
  }

  /** A figure, or {@code none} once the closing has begun. It never waits for the lock. */
  <T> T peek(Call<T> figure, T none) {
    if (!lock.readLock().tryLock()) {
      return none;
    }
    try {
      return closed ? none : figure.call();
    } catch (RocksDBException | IOException _) {
      return none;
    } finally {
      lock.readLock().unlock();
    }
  }

  /** Waits for the running calls, and frees the objects unless that was done before. */
  void close(Runnable free) {
    lock.writeLock().lock();
    try {
      if (!closed) {
        closed = true;
        free.run();
      }
    } finally {
      lock.writeLock().unlock();
    }
  }

  /**
   * Corruption, or a missing file. That is the only I/O error of a local disk whose subcode has no
   * name in Java. The message would not tell, since it is in the language of the locale.
   */
  private static boolean isDamage(@Nullable Status status) {
    return status != null
        && (status.getCode() == Status.Code.Corruption
            || (status.getCode() == Status.Code.IOError
                && status.getSubCode() == Status.SubCode.Undefined));
  }
}
