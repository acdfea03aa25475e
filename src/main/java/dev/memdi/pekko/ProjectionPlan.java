package dev.memdi.pekko;

import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.apache.pekko.projection.ProjectionId;
import org.apache.pekko.projection.javadsl.Handler;
import org.apache.pekko.projection.javadsl.SourceProvider;

/** What a {@link MemdiProjection} reads, and how it delivers that. */
record ProjectionPlan<O, E>(ProjectionId id, SourceProvider<O, E> source, Delivery<E> delivery) {
  sealed interface Delivery<E> {}

  /** Each restart gets a new handler. */
  record AtLeastOnce<E>(Supplier<Handler<E>> handlers) implements Delivery<E> {}

  record ExactlyOnce<E>(MemdiProjection.WritingHandler<E> handler) implements Delivery<E> {}

  record Grouped<E>(MemdiProjection.WritingHandler<List<E>> handler, int size, Duration within)
      implements Delivery<E> {}
}
