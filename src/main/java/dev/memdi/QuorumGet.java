package dev.memdi;

import dev.memdi.api.Copies;
import dev.memdi.api.Key;
import dev.memdi.client.Backend;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Reads a key from each replica of its shard separately; see {@link KeyValues#quorumGet}. Each call
 * sends new requests and blocks, so don't call it where waiting is forbidden. The methods throw
 * {@link RefusedException} if the user may not read the key.
 */
public final class QuorumGet {
  private final Backend backend;
  private final Key key;

  QuorumGet(Backend backend, Key key) {
    this.backend = backend;
    this.key = key;
  }

  /**
   * Waits for more than half of the replicas. Returns nothing if they don't answer in time. They
   * may all be followers that have not yet applied the last acknowledged write.
   */
  public Optional<Copies> awaitQuorum(long timeout, TimeUnit unit) {
    return await(false, Duration.ofNanos(unit.toNanos(timeout))).filter(Copies::areMajority);
  }

  /**
   * Waits for all replicas. Returns nothing if they don't answer in time. The answers miss no write
   * with {@code ack = quorum}, unless the acknowledging replica has restarted or left.
   */
  public Optional<Copies> awaitAll(long timeout, TimeUnit unit) {
    return await(true, Duration.ofNanos(unit.toNanos(timeout))).filter(Copies::areAll);
  }

  private Optional<Copies> await(boolean all, Duration timeout) {
    if (!timeout.isPositive()) {
      return Optional.empty(); // an answer could only come by chance
    }
    CompletableFuture<Copies> answer = new CompletableFuture<>();
    backend.askCopies(
        key,
        all,
        timeout,
        answer::complete,
        refusal -> answer.completeExceptionally(new RefusedException(refusal)));
    try {
      return Optional.of(answer.get(timeout.toNanos(), TimeUnit.NANOSECONDS));
    } catch (TimeoutException e) {
      return Optional.empty();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Optional.empty();
    } catch (ExecutionException e) {
      throw e.getCause() instanceof RefusedException refused
          ? new RefusedException(refused.refusal())
          : new IllegalStateException(e);
    }
  }
}
