package dev.memdi.resharding.copy;

import dev.memdi.engine.EngineException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The tasks of one activity on a {@link CopyWorker}. None runs after its end, and an exception ends
 * it.
 */
final class TaskScope {
  private static final Logger LOG = LoggerFactory.getLogger(TaskScope.class);

  /** Ends the scope of the task that throws it. */
  static final class Failure extends RuntimeException {
    private static final long serialVersionUID = 1;

    Failure(String why) {
      super(why, null, false, false);
    }
  }

  private final CopyWorker worker;
  private final Consumer<Optional<String>> whenEnded;
  private boolean ended;

  /** Creates a scope that calls {@code whenEnded} once, with its failure if it has one. */
  TaskScope(CopyWorker worker, Consumer<Optional<String>> whenEnded) {
    this.worker = worker;
    this.whenEnded = whenEnded;
  }

  /** Thread-safe. */
  void execute(Runnable task) {
    worker.execute(() -> run(task));
  }

  void schedule(Duration delay, Runnable task) {
    worker.schedule(delay, () -> run(task));
  }

  long millis() {
    return worker.millis();
  }

  boolean hasEnded() {
    return ended;
  }

  void end() {
    end(Optional.empty());
  }

  private void end(Optional<String> failure) {
    if (!ended) {
      ended = true;
      whenEnded.accept(failure);
    }
  }

  void fail(String why) {
    end(Optional.of(why));
  }

  /** Runs a task at once. The caller is on the worker. */
  void run(Runnable task) {
    try {
      if (!ended) {
        task.run();
      }
    } catch (Failure e) {
      fail(String.valueOf(e.getMessage()));
    } catch (EngineException e) {
      fail("the storage engine has failed: " + e.getMessage());
    } catch (RuntimeException e) {
      LOG.error("the copy for a resharding has failed", e);
      fail("internal error: " + e);
    }
  }
}
