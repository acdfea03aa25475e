package dev.memdi.example;

import dev.memdi.KeyValues;
import dev.memdi.Lock;
import dev.memdi.Texts;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongConsumer;

/** Runs each job on one server at a time. */
final class Jobs {
  private final Texts texts;

  Jobs(KeyValues store) {
    this.texts = store.texts();
  }

  /** Runs a job, unless another server does; it gets a higher number than all runs before. */
  boolean run(String name, LongConsumer job) {
    Optional<Lock> lock = texts.tryLock("jobs/" + name, Duration.ofSeconds(10));
    lock.ifPresent(held -> {
      try (held) {
        job.accept(held.fence());
      }
    });
    return lock.isPresent();
  }
}
