package dev.memdi.pekko;

import dev.memdi.pekko.MemdiProjection.WritingHandler;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.apache.pekko.projection.ProjectionId;
import org.apache.pekko.projection.javadsl.Handler;
import org.apache.pekko.projection.javadsl.SourceProvider;

/** What a {@link MemdiProjection} reads, and how it delivers that. */
record ProjectionPlan<O, E>(ProjectionId id, SourceProvider<O, E> source, Delivery<E> delivery) {
  /** Each restart asks for a new handler. */
  sealed interface Delivery<E> {}

  record AtLeastOnce<E>(Supplier<Handler<E>> handlers) implements Delivery<E> {}

  record ExactlyOnce<E>(Supplier<WritingHandler<E>> handlers, boolean isWriteOnly)
      implements Delivery<E> {}

  record Grouped<E>(Supplier<WritingHandler<List<E>>> handlers, int size, Duration within)
      implements Delivery<E> {}
}
