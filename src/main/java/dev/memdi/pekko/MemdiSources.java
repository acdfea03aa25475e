package dev.memdi.pekko;

import dev.memdi.KeyValues;
import dev.memdi.Streams;
import dev.memdi.Watch;
import dev.memdi.api.Bytes;
import dev.memdi.api.Changes;
import dev.memdi.api.jdk.Failures;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.OverflowStrategy;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.stream.javadsl.SourceQueueWithComplete;

/** Sources of Pekko Streams, with back pressure. They resume after a failover. */
public final class MemdiSources {
  private static final int BUFFER = 16;

  /** An element of {@link #watch}. */
  public sealed interface WatchEvent {}

  /** A key has changed. */
  public record Changed(Changes.Event change) implements WatchEvent {}

  /** Changes are missing, because the stream was too slow. Read the keys again. */
  public record Missed(Changes.Gap gap) implements WatchEvent {}

  /** An entry that is pending in its group until it is acknowledged. */
  public record Delivery(Streams.Entry entry, Streams.Consumer consumer) {
    /** Marks the entry as done. Returns false if it was no longer pending. */
    public CompletionStage<Boolean> acknowledge() {
      return consumer.acknowledge(entry.id());
    }
  }

  private MemdiSources() {}

  /**
   * The changes of the keys with that prefix, as {@link KeyValues#watch} reports them. The
   * materialized stage completes when the watch has begun: all later changes are reported.
   */
  public static Source<WatchEvent, CompletionStage<Done>> watch(KeyValues store, Bytes prefix) {
    return Source.<WatchEvent>queue(BUFFER, OverflowStrategy.backpressure())
        .mapMaterializedValue(queue -> {
          CompletionStage<Watch> begun =
              store.watch(
                  prefix,
                  change -> offer(new Changed(change), queue),
                  gap -> offer(new Missed(gap), queue));
          var unusedClose =
              queue
                  .watchCompletion()
                  .handleAsync(
                      (done, failure) -> begun.thenAccept(Watch::close),
                      Thread::startVirtualThread);
          var unusedFailure =
              begun
                  .thenCompose(Watch::ended)
                  .whenComplete((done, failure) -> {
                    if (failure != null) {
                      queue.fail(Failures.causeOf(failure));
                    }
                  });
          return begun.thenApply(watch -> Done.done());
        });
  }

  /** Blocks the thread of the watch until the stream has buffer space, or has ended. */
  private static void offer(WatchEvent event, SourceQueueWithComplete<WatchEvent> queue) {
    // by default, Pekko's stages use the common pool
    queue
        .offer(event)
        .handleAsync((result, failure) -> true, Runnable::run)
        .toCompletableFuture()
        .join();
  }

  /**
   * The entries of a consumer group for one consumer: first those that it has not acknowledged, and
   * then new ones. A consumer with the same name gets the unacknowledged ones again after a
   * restart.
   */
  public static Source<Delivery, NotUsed> consumer(Streams.Consumer consumer) {
    return StreamCursor.entries(() -> CompletableFuture.completedStage(new GroupCursor(consumer)))
        .map(entry -> new Delivery(entry, consumer));
  }

  private static final class GroupCursor extends StreamCursor {
    /** Entries that one consumer has taken are not available to the others. */
    private static final int MAX_TAKEN = 32;

    private final Streams.Consumer consumer;
    private String after = "0";
    private boolean readsPending = true;

    GroupCursor(Streams.Consumer consumer) {
      super(/* live= */ true);
      this.consumer = consumer;
    }

    @Override
    CompletionStage<Optional<List<Streams.Entry>>> read(int limit) {
      int count = Math.min(limit, MAX_TAKEN);
      return (readsPending ? consumer.pending(after, count) : await(consumer.take(count, WAIT)))
          .thenApply(page -> {
            readsPending &= !page.isEmpty();
            after = page.isEmpty() ? after : page.getLast().id();
            return Optional.of(page);
          });
    }

    /** The read may have taken entries, which are now pending. */
    @Override
    void failed() {
      readsPending = true;
    }
  }
}
