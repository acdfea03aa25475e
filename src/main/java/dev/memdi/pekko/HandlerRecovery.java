package dev.memdi.pekko;

import com.typesafe.config.Config;
import dev.memdi.api.jdk.Failures;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.pekko.ConfigurationException;
import org.apache.pekko.projection.HandlerRecoveryStrategy;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What follows a handler's failure, by {@code pekko.projection.recovery-strategy}. */
record HandlerRecovery(int retries, Duration delay, boolean skips, Executor executor) {
  private static final Logger LOG = LoggerFactory.getLogger(HandlerRecovery.class);

  static HandlerRecovery of(Config config, Executor executor) {
    String name = config.getString("strategy");
    if (!name.matches("(retry-and-)?(fail|skip)")) {
      throw new ConfigurationException(
          "pekko.projection.recovery-strategy.strategy must be fail, skip, retry-and-fail or"
              + " retry-and-skip: "
              + name);
    }
    int retries = name.startsWith("retry") ? config.getInt("retries") : 0;
    return new HandlerRecovery(
        retries, config.getDuration("retry-delay"), name.endsWith("skip"), executor);
  }

  /**
   * Returns the handler's result, or {@code skipped}. A stop ends the retries with the failure.
   * {@code where} names the projection and the offset.
   */
  <T> CompletionStage<T> run(
      Callable<CompletionStage<T>> handler,
      T skipped,
      BooleanSupplier isStopped,
      Supplier<String> where,
      BiConsumer<Throwable, HandlerRecoveryStrategy> failed) {
    return call(handler)
        .exceptionallyCompose(failure -> {
          Throwable cause = Failures.causeOf(failure);
          if (cause instanceof ProjectionAttempt.CommitFailedException) {
            return CompletableFuture.failedStage(cause);
          }
          failed.accept(cause, strategy());
          if (retries > 0 && !isStopped.getAsBoolean()) {
            var next = new HandlerRecovery(retries - 1, delay, skips, executor);
            return CompletableFuture.supplyAsync(
                    () -> next.run(handler, skipped, isStopped, where, failed),
                    CompletableFuture.delayedExecutor(
                        delay.toMillis(), TimeUnit.MILLISECONDS, executor))
                .thenCompose(result -> result);
          } else if (retries > 0 || !skips) {
            LOG.warn("{} has failed: {}", where.get(), cause.toString());
            return CompletableFuture.failedStage(cause);
          }
          LOG.warn("{} has failed, and the recovery strategy skips it", where.get(), cause);
          return CompletableFuture.completedStage(skipped);
        });
  }

  private HandlerRecoveryStrategy strategy() {
    if (retries == 0) {
      return skips ? HandlerRecoveryStrategy.skip() : HandlerRecoveryStrategy.fail();
    }
    return skips
        ? HandlerRecoveryStrategy.retryAndSkip(retries, delay)
        : HandlerRecoveryStrategy.retryAndFail(retries, delay);
  }

  static <T> CompletionStage<T> call(Callable<CompletionStage<T>> handler) {
    try {
      return handler.call();
    } catch (Exception e) {
      return CompletableFuture.failedStage(e);
    }
  }
}
