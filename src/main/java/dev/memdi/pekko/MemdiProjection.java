package dev.memdi.pekko;

import com.typesafe.config.Config;
import dev.memdi.api.Internal;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.projection.HandlerRecoveryStrategy;
import org.apache.pekko.projection.Projection;
import org.apache.pekko.projection.ProjectionId;
import org.apache.pekko.projection.RunningProjection;
import org.apache.pekko.projection.StatusObserver;
import org.apache.pekko.projection.internal.ActorHandlerInit;
import org.apache.pekko.projection.javadsl.Handler;
import org.apache.pekko.projection.javadsl.MergeableOffsetSourceProvider;
import org.apache.pekko.projection.javadsl.SourceProvider;
import org.apache.pekko.stream.RestartSettings;
import org.apache.pekko.stream.scaladsl.Source;
import scala.Option;
import scala.concurrent.Future;
import scala.concurrent.duration.FiniteDuration;

/**
 * A projection of Pekko Projections whose offset is in memdi. Run it with {@code
 * ProjectionBehavior}; {@code ProjectionManagement} reads, sets and clears its offset, and pauses
 * it. The settings in {@code pekko.projection} apply.
 *
 * <pre>{@code
 * MemdiProjection.exactlyOnce(
 *     ProjectionId.of("sales", "all"),
 *     EventSourcedProvider.<Sold>eventsByTag(system, MemdiReadJournal.ID, "sales"),
 *     (envelope, writes) -> {
 *       writes.add("HINCRBY", "sold", envelope.event().item(), 1);
 *       return CompletableFuture.completedStage(Done.done());
 *     },
 *     system)
 * }</pre>
 *
 * @param <E> the type of the source's envelopes
 */
public final class MemdiProjection<E> implements Projection<E> {
  /** Collects the Redis commands for one envelope. */
  public interface Writes {
    /**
     * Each argument is text, a number, {@code Bytes} or a {@code byte[]}, or a collection or an
     * array of these, which is spread. A {@code SELECT} lasts until the end of the handler's call.
     * Throws {@link IllegalArgumentException} for a map, for the key of the projection's offset,
     * and for a flush of database 0.
     */
    void add(Object... command);
  }

  /** Its calls never overlap. Only after a failure is it called again for the same envelope. */
  @FunctionalInterface
  public interface WritingHandler<E> {
    /**
     * The commands run after the stage has completed, and commit with the offset wholly or not at
     * all. If one of them fails, the recovery strategy applies.
     */
    CompletionStage<Done> process(E envelope, Writes writes) throws Exception;
  }

  private final ProjectionPlan<?, E> plan;
  private final RestartSettings backoff;
  private final StatusObserver<E> observer;

  private MemdiProjection(
      ProjectionPlan<?, E> plan, RestartSettings backoff, StatusObserver<E> observer) {
    this.plan = plan;
    this.backoff = backoff;
    this.observer = observer;
  }

  /** For any handler. After a failure, it gets the envelopes since the last stored offset again. */
  public static <O, E> MemdiProjection<E> atLeastOnce(
      ProjectionId id,
      SourceProvider<O, E> source,
      Supplier<Handler<E>> handler,
      ActorSystem<?> system) {
    return of(new ProjectionPlan<>(id, source, new ProjectionPlan.AtLeastOnce<>(handler)), system);
  }

  /**
   * For a handler that writes to the keyspace of the offsets. Each call sees the writes of all
   * earlier ones, so each envelope with writes has its own commit: see {@link
   * #withWriteOnlyHandler}. A restart keeps this handler, so pass a supplier if it has a state.
   */
  public static <O, E> MemdiProjection<E> exactlyOnce(
      ProjectionId id,
      SourceProvider<O, E> source,
      WritingHandler<E> handler,
      ActorSystem<?> system) {
    return exactlyOnce(id, source, () -> handler, system);
  }

  /** Each start and restart gets a new handler, whose state has no envelope that was undone. */
  public static <O, E> MemdiProjection<E> exactlyOnce(
      ProjectionId id,
      SourceProvider<O, E> source,
      Supplier<WritingHandler<E>> handlers,
      ActorSystem<?> system) {
    var delivery = new ProjectionPlan.ExactlyOnce<>(handlers, /* isWriteOnly= */ false);
    return of(new ProjectionPlan<>(id, source, delivery), system);
  }

  /**
   * Like {@link #exactlyOnce}, but the handler gets groups of envelopes, as {@code
   * pekko.projection.grouped} sets them. It is called after the previous group has committed. The
   * recovery strategy applies to a whole group.
   */
  public static <O, E> MemdiProjection<E> groupedWithin(
      ProjectionId id,
      SourceProvider<O, E> source,
      WritingHandler<List<E>> handler,
      ActorSystem<?> system) {
    return groupedWithin(id, source, () -> handler, system);
  }

  /** Each start and restart gets a new handler, whose state has no group that was undone. */
  public static <O, E> MemdiProjection<E> groupedWithin(
      ProjectionId id,
      SourceProvider<O, E> source,
      Supplier<WritingHandler<List<E>>> handlers,
      ActorSystem<?> system) {
    Config config = system.settings().config().getConfig("pekko.projection.grouped");
    var delivery =
        new ProjectionPlan.Grouped<>(
            handlers,
            config.getInt("group-after-envelopes"),
            config.getDuration("group-after-duration"));
    return of(new ProjectionPlan<>(id, source, delivery), system);
  }

  /** Sets the largest group of {@link #groupedWithin}, and how long it waits to fill one. */
  public MemdiProjection<E> withGroup(int envelopes, Duration within) {
    if (!(plan.delivery() instanceof ProjectionPlan.Grouped<E> grouped)) {
      throw new IllegalStateException("only a projection of groupedWithin has groups");
    } else if (envelopes < 1 || !within.isPositive()) {
      throw new IllegalArgumentException("the size and the duration of a group must be positive");
    }
    return with(new ProjectionPlan.Grouped<>(grouped.handlers(), envelopes, within));
  }

  /**
   * Declares that the handler of {@link #exactlyOnce} does not read what it has written, with any
   * client. Waiting envelopes then share a commit, which is much faster. It still gets each
   * envelope once, but a retry of a failed command may follow its calls for later envelopes.
   */
  public MemdiProjection<E> withWriteOnlyHandler() {
    if (!(plan.delivery() instanceof ProjectionPlan.ExactlyOnce<E> exact)) {
      throw new IllegalStateException("only a projection of exactlyOnce has a write-only handler");
    }
    return with(new ProjectionPlan.ExactlyOnce<>(exact.handlers(), /* isWriteOnly= */ true));
  }

  private MemdiProjection<E> with(ProjectionPlan.Delivery<E> delivery) {
    return new MemdiProjection<>(
        new ProjectionPlan<>(plan.id(), plan.source(), delivery), backoff, observer);
  }

  private static <E> MemdiProjection<E> of(ProjectionPlan<?, E> plan, ActorSystem<?> system) {
    if (plan.source() instanceof MergeableOffsetSourceProvider) {
      throw new IllegalArgumentException(
          "memdi stores one offset for each projection, so it can't follow a partitioned source");
    }
    Config config = system.settings().config().getConfig("pekko.projection.restart-backoff");
    return new MemdiProjection<>(
        plan,
        backoff(
            config.getDuration("min-backoff"),
            config.getDuration("max-backoff"),
            config.getDouble("random-factor"),
            config.getInt("max-restarts")),
        new Unobserved<>());
  }

  private static RestartSettings backoff(Duration min, Duration max, double random, int restarts) {
    RestartSettings settings = RestartSettings.create(min, max, random);
    return restarts < 0 ? settings : settings.withMaxRestarts(restarts, min);
  }

  @Override
  public ProjectionId projectionId() {
    return plan.id();
  }

  @Override
  public MemdiProjection<E> withRestartBackoff(Duration min, Duration max, double random) {
    return withRestartBackoff(min, max, random, -1);
  }

  @Override
  public MemdiProjection<E> withRestartBackoff(
      Duration min, Duration max, double random, int maxRestarts) {
    return new MemdiProjection<>(plan, backoff(min, max, random, maxRestarts), observer);
  }

  @Override
  public MemdiProjection<E> withRestartBackoff(
      FiniteDuration min, FiniteDuration max, double random) {
    return withRestartBackoff(min, max, random, -1);
  }

  @Override
  public MemdiProjection<E> withRestartBackoff(
      FiniteDuration min, FiniteDuration max, double random, int maxRestarts) {
    return withRestartBackoff(
        Duration.ofNanos(min.toNanos()), Duration.ofNanos(max.toNanos()), random, maxRestarts);
  }

  @Override
  public StatusObserver<E> statusObserver() {
    return observer;
  }

  @Override
  public MemdiProjection<E> withStatusObserver(StatusObserver<E> other) {
    return new MemdiProjection<>(plan, backoff, other);
  }

  /**
   * Each run starts the actor of a handler itself. The code for that in Pekko Projections 1.0 does
   * not link with later versions of Pekko, and ends the JVM.
   */
  @Internal
  @Override
  public <T> Option<ActorHandlerInit<T>> actorHandlerInit() {
    return Option.empty();
  }

  /** Pekko's test kit calls this. */
  @Internal
  @Override
  public Source<Done, Future<Done>> mappedSource(ActorSystem<?> system) {
    return new ProjectionRun<>(plan, observer, system)
        .attempt()
        .<Future<Done>>mapMaterializedValue(ScalaFutures::of)
        .asScala();
  }

  /** {@code ProjectionBehavior} calls this. */
  @Internal
  @Override
  public RunningProjection run(ActorSystem<?> system) {
    return new ProjectionRun<>(plan, observer, system).start(backoff);
  }

  private static final class Unobserved<E> extends StatusObserver<E> {
    @Override
    public void started(ProjectionId id) {}

    @Override
    public void failed(ProjectionId id, Throwable cause) {}

    @Override
    public void stopped(ProjectionId id) {}

    @Override
    public void beforeProcess(ProjectionId id, E envelope) {}

    @Override
    public void afterProcess(ProjectionId id, E envelope) {}

    @Override
    public void offsetProgress(ProjectionId id, E envelope) {}

    @Override
    public void error(
        ProjectionId id, E envelope, Throwable cause, HandlerRecoveryStrategy strategy) {}
  }
}
