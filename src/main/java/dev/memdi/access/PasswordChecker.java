package dev.memdi.access;

import dev.memdi.access.UserList.Hashing;
import dev.memdi.access.UserList.Match;
import dev.memdi.api.Bytes;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Checks passwords, which takes long on purpose, one after the other. They have a thread of their
 * own, so that no number of attempts blocks anything else.
 */
final class PasswordChecker implements AutoCloseable {
  static final int MAX_WAITING = 64;

  private final ThreadPoolExecutor thread =
      new ThreadPoolExecutor(
          1,
          1,
          10,
          TimeUnit.SECONDS,
          new LinkedBlockingQueue<>(),
          Thread.ofPlatform().daemon().name("memdi-passwords").factory());

  /**
   * Taken before others can wait for a check, so that none mistakes a full queue for a wrong
   * password.
   */
  private final Semaphore permits = new Semaphore(MAX_WAITING + 1);

  private final Hashing hashing;

  PasswordChecker(Hashing hashing) {
    this.hashing = hashing;
    thread.allowCoreThreadTimeOut(true); // most nodes never need it, and others rarely
  }

  /** Whether no further password can wait. */
  boolean isFull() {
    return permits.availablePermits() == 0;
  }

  /** Checks a password when {@code turn} has completed. Empty if too many passwords are waiting. */
  Optional<CompletableFuture<Optional<Match>>> check(
      UserList users, String name, Bytes password, Bytes code, CompletionStage<Void> turn) {
    if (thread.isShutdown() || !permits.tryAcquire()) {
      return Optional.empty();
    }
    KnownPasswords known = users.passwords();
    CompletableFuture<Optional<Match>> check = known.begin(code);
    var _ =
        turn.thenApplyAsync(_ -> users.withPassword(name, password, hashing), thread)
            .exceptionally(_ -> Optional.empty()) // the node is stopping
            .thenAccept(match -> {
              if (match.isEmpty()) {
                known.forget(code, check);
              }
              permits.release();
              check.complete(match);
            });
    return Optional.of(check);
  }

  @Override
  public void close() {
    thread.shutdownNow();
  }
}
