package dev.memdi.pekko;

import com.typesafe.config.Config;
import dev.memdi.api.Bytes;
import dev.memdi.api.jdk.Failures;
import dev.memdi.pekko.ProjectionAttempt.Step;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.japi.pf.PFBuilder;
import org.apache.pekko.persistence.query.Sequence;
import org.apache.pekko.projection.OffsetVerification;
import org.apache.pekko.projection.ProjectionId;
import org.apache.pekko.projection.RunningProjection;
import org.apache.pekko.projection.RunningProjectionManagement;
import org.apache.pekko.projection.StatusObserver;
import org.apache.pekko.projection.internal.ManagementState;
import org.apache.pekko.projection.javadsl.Handler;
import org.apache.pekko.projection.javadsl.VerifiableSourceProvider;
import org.apache.pekko.stream.Graph;
import org.apache.pekko.stream.KillSwitches;
import org.apache.pekko.stream.RestartSettings;
import org.apache.pekko.stream.SharedKillSwitch;
import org.apache.pekko.stream.SourceShape;
import org.apache.pekko.stream.javadsl.Keep;
import org.apache.pekko.stream.javadsl.RestartSource;
import org.apache.pekko.stream.javadsl.Source;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.Option;
import scala.concurrent.Future;
import scala.jdk.javaapi.OptionConverters;

/**
 * A {@link MemdiProjection} from its start to its stop. After a failure, it begins a new attempt.
 */
final class ProjectionRun<O, E> implements RunningProjection, RunningProjectionManagement<O> {
  private static final Logger LOG = LoggerFactory.getLogger(ProjectionRun.class);
  private static final int ENVELOPES_PER_COMMIT = 500;

  private final ProjectionPlan<O, E> plan;
  private final ProjectionId id;
  private final StatusObserver<E> observer;
  private final ActorSystem<?> system;
  private final Config settings;
  private final StoredFormat format;
  private final OffsetStore offsets;
  private final HandlerRecovery recovery;
  private final SharedKillSwitch input = KillSwitches.shared("input");
  private final SharedKillSwitch restarts = KillSwitches.shared("restarts");
  private volatile CompletionStage<Done> attemptEnded =
      CompletableFuture.completedStage(Done.done());
  private volatile boolean isStopped;

  ProjectionRun(ProjectionPlan<O, E> plan, StatusObserver<E> observer, ActorSystem<?> system) {
    KeyspaceConnection connection = KeyspaceConnection.of(system, "memdi-projection").persistent();
    this.plan = plan;
    this.id = plan.id();
    this.observer = observer;
    this.system = system;
    this.settings = system.settings().config().getConfig("pekko.projection");
    this.format = StoredFormat.of(system);
    this.offsets = new OffsetStore(connection, connection.keys.projection(id.name(), id.key()));
    this.recovery =
        HandlerRecovery.of(settings.getConfig("recovery-strategy"), connection.executor);
  }

  RunningProjection start(RestartSettings backoff) {
    var unusedStage =
        RestartSource.onFailuresWithBackoff(backoff, this::attempt)
            .via(restarts.flow())
            .run(system);
    return this;
  }

  /** Emits once for each envelope or group. The stage completes when the handler has stopped. */
  Source<Done, CompletionStage<Done>> attempt() {
    AtomicReference<Supplier<CompletionStage<Done>>> stopHandler =
        new AtomicReference<>(() -> CompletableFuture.completedStage(Done.done()));
    Source<Done, NotUsed> progress =
        Source.lazyCompletionStage(
                () -> {
                  observer.started(id);
                  return offsets.read();
                })
            .via(input.flow())
            .flatMapConcat(state -> {
              if (state.isPaused()) {
                LOG.info("projection {} is paused", id.id());
                return Source.<Done>never().via(input.flow());
              }
              return deliver(
                  new ProjectionAttempt<>(id, observer, recovery, () -> isStopped, offsets, state),
                  stopHandler::set);
            });
    return observed(progress, () -> Objects.requireNonNull(stopHandler.get()).get());
  }

  /** The source's failure waits for the envelopes before it, which the buffers would drop. */
  private Source<Done, NotUsed> deliver(
      ProjectionAttempt<E> attempt, Consumer<Supplier<CompletionStage<Done>>> onStop) {
    CompletableFuture<Done> sourceEnded = new CompletableFuture<>();
    Source<Step<E>, NotUsed> steps =
        steps(ProjectionPosition.decode(attempt.stored().offset()))
            .recoverWithRetries(
                1,
                new PFBuilder<Throwable, Graph<SourceShape<Step<E>>, NotUsed>>()
                    .matchAny(failure -> {
                      sourceEnded.completeExceptionally(failure);
                      return Source.empty();
                    })
                    .build())
            .via(input.flow());
    Source<Done, NotUsed> progress =
        switch (plan.delivery()) {
          case ProjectionPlan.AtLeastOnce<E>(var handlers) -> {
            Handler<E> handler = ActorHandlers.runnable(handlers.get(), system);
            onStop.accept(handler::stop);
            yield Source.completionStage(handler.start())
                .via(input.flow())
                .flatMapConcat(started -> atLeastOnce(attempt, steps, handler));
          }
          case ProjectionPlan.ExactlyOnce<E>(var handlers, boolean isWriteOnly) -> {
            MemdiProjection.WritingHandler<E> handler = handlers.get();
            yield exactlyOnce(
                attempt,
                (group, writes) -> handler.process(group.getFirst(), writes),
                isWriteOnly,
                batches(steps.map(List::of)));
          }
          case ProjectionPlan.Grouped<E>(var handlers, int size, Duration within) ->
              exactlyOnce(
                  attempt,
                  handlers.get(),
                  /* isWriteOnly= */ false,
                  steps.groupedWithin(size, within).map(List::of));
        };
    return progress.concatLazy(
        Source.lazySource(() -> {
          sourceEnded.complete(Done.done());
          return Source.completionStage(sourceEnded).drop(1);
        }));
  }

  private Source<Done, NotUsed> atLeastOnce(
      ProjectionAttempt<E> attempt, Source<Step<E>, NotUsed> steps, Handler<E> handler) {
    return steps
        .mapAsync(
            1,
            step -> {
              observer.beforeProcess(id, step.envelope());
              return attempt
                  .recovering(List.of(step), () -> handler.process(step.envelope()))
                  .thenApply(isDone -> {
                    observer.afterProcess(id, step.envelope());
                    return step;
                  });
            })
        .groupedWithin(
            settings.getInt("at-least-once.save-offset-after-envelopes"),
            settings.getDuration("at-least-once.save-offset-after-duration"))
        .mapAsync(1, group -> attempt.commit(group, List.of()).thenApply(done -> group))
        .mapConcat(group -> {
          observer.offsetProgress(id, group.getLast().envelope());
          return Collections.nCopies(group.size(), Done.done());
        });
  }

  /** Gathers the elements that arrive during a commit. The first one waits for no others. */
  private <T> Source<List<T>, NotUsed> batches(Source<T, NotUsed> elements) {
    return elements.batch(
        ENVELOPES_PER_COMMIT,
        first -> new ArrayList<>(List.of(first)),
        (batch, next) -> {
          batch.add(next);
          return batch;
        });
  }

  private Source<Done, NotUsed> exactlyOnce(
      ProjectionAttempt<E> attempt,
      MemdiProjection.WritingHandler<List<E>> handler,
      boolean isWriteOnly,
      Source<List<List<Step<E>>>, NotUsed> batches) {
    var delivery = new ExactDelivery<>(attempt, handler, isWriteOnly, System::nanoTime);
    return batches
        .mapAsync(1, groups -> delivery.deliver(groups).thenApply(done -> groups.size()))
        .mapConcat(groups -> Collections.nCopies(groups, Done.done()));
  }

  private Source<Step<E>, NotUsed> steps(ProjectionPosition start) {
    AtomicReference<ProjectionPosition> position = new AtomicReference<>(start);
    return restOfEvent(start)
        .concatLazy(after(start.offset()))
        .map(envelope -> {
          O offset = plan.source().extractOffset(envelope);
          Bytes next = position.updateAndGet(last -> last.next(encode(offset))).encode();
          String time = Long.toString(plan.source().extractCreationTime(envelope));
          return new Step<>(envelope, new OffsetStore.Progress(next, textOf(offset), time));
        });
  }

  /**
   * The envelopes that share the position's offset and are not done. A trim may have taken them.
   */
  private Source<E, NotUsed> restOfEvent(ProjectionPosition position) {
    return position.envelopes() == 0
        ? Source.empty()
        : after(position.previous())
            .takeWhile(envelope -> offsetOf(envelope).equals(position.offset()))
            .drop(position.envelopes())
            .mapError(CompletionException.class, Failures::causeOf)
            .recoverWithRetries(1, EventCursor.EventsTrimmedException.class, Source::empty);
  }

  private Source<E, NotUsed> after(Bytes offset) {
    return Source.lazyCompletionStage(
            () -> plan.source().source(() -> CompletableFuture.completedStage(decode(offset))))
        .flatMapConcat(source -> source)
        .filter(this::isVerified);
  }

  @SuppressWarnings("unchecked") // a source verifies its own offsets
  private boolean isVerified(E envelope) {
    if (plan.source() instanceof VerifiableSourceProvider<?, ?> source) {
      O offset = plan.source().extractOffset(envelope);
      OffsetVerification result = ((VerifiableSourceProvider<O, E>) source).verifyOffset(offset);
      if (!result.equals(OffsetVerification.verificationSuccess())) {
        LOG.warn("projection {} skips offset {}: {}", id.id(), textOf(offset), result);
        return false;
      }
    }
    return true;
  }

  private Source<Done, CompletionStage<Done>> observed(
      Source<Done, NotUsed> progress, Supplier<CompletionStage<Done>> stopHandler) {
    return progress
        .watchTermination(Keep.right())
        .mapMaterializedValue(ended -> {
          attemptEnded =
              ended
                  .handle((done, failure) -> {
                    try {
                      if (failure != null) {
                        observer.failed(id, Failures.causeOf(failure));
                      }
                      observer.stopped(id);
                    } catch (RuntimeException e) { // the handler must stop all the same
                      LOG.warn("the observer of projection {} has failed", id.id(), e);
                    }
                    return Failures.causeOf(failure) instanceof EventCursor.EventsGoneException;
                  })
                  .thenCompose(
                      isGone -> isGone ? pause() : CompletableFuture.completedStage(Done.done()))
                  .thenCompose(observed -> stopHandler.get());
          return attemptEnded;
        });
  }

  /** Otherwise a restart would continue as soon as new events have reached the old offset. */
  private CompletionStage<Done> pause() {
    return offsets
        .read()
        .thenCompose(state -> {
          if (state.offset().isEmpty()) { // it was flushed too
            return CompletableFuture.completedStage(Done.done());
          }
          LOG.error(
              "projection {} pauses, since its events are gone: clear its offset, and resume it",
              id.id());
          return offsets.setPaused(true).thenApply(reply -> Done.done());
        })
        .exceptionally(failure -> Done.done()); // the next attempt fails in the same way
  }

  /** The envelope in progress ends first, and its offset is stored. */
  @Override
  public Future<Done> stop() {
    isStopped = true;
    input.shutdown();
    return ScalaFutures.of(attemptEnded.whenComplete((done, failure) -> restarts.shutdown()));
  }

  @Override
  public Future<Option<O>> getOffset() {
    return ScalaFutures.of(
        offsets
            .read()
            .thenApply(state -> decode(ProjectionPosition.decode(state.offset()).offset()))
            .thenApply(OptionConverters::toScala));
  }

  @Override
  public Future<Done> setOffset(Option<O> offset) {
    Bytes encoded = offset.isEmpty() ? Bytes.EMPTY : encode(offset.get());
    String text = offset.isEmpty() ? "" : textOf(offset.get());
    return done(
        offsets.set(new OffsetStore.Progress(ProjectionPosition.at(encoded).encode(), text, "")));
  }

  @Override
  public Future<Option<ManagementState>> getManagementState() {
    return ScalaFutures.of(
        offsets.read().thenApply(state -> Option.apply(new ManagementState(state.isPaused()))));
  }

  @Override
  public Future<Done> setPaused(boolean isPaused) {
    return done(offsets.setPaused(isPaused));
  }

  private static Future<Done> done(CompletionStage<?> stage) {
    return ScalaFutures.of(stage.thenApply(reply -> Done.done()));
  }

  private Bytes offsetOf(E envelope) {
    return encode(plan.source().extractOffset(envelope));
  }

  private static String textOf(Object offset) {
    return offset instanceof Sequence number ? Long.toString(number.value()) : offset.toString();
  }

  /** Without a time, so that equal offsets have equal bytes. */
  private Bytes encode(O offset) {
    return format.encodeState(offset, 0);
  }

  @SuppressWarnings("unchecked") // this projection has stored it
  private Optional<O> decode(Bytes offset) {
    return Optional.of(offset).filter(it -> !it.isEmpty()).map(it -> (O) format.decodeState(it));
  }
}
