package dev.memdi.pekko;

import com.typesafe.config.Config;
import dev.memdi.api.Bytes;
import dev.memdi.api.jdk.Failures;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.projection.ProjectionId;
import org.apache.pekko.projection.RunningProjection;
import org.apache.pekko.projection.RunningProjectionManagement;
import org.apache.pekko.projection.StatusObserver;
import org.apache.pekko.projection.internal.ManagementState;
import org.apache.pekko.projection.javadsl.Handler;
import org.apache.pekko.stream.KillSwitches;
import org.apache.pekko.stream.RestartSettings;
import org.apache.pekko.stream.SharedKillSwitch;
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

  /** An envelope, and the position after it. */
  private record Step<E>(E envelope, ProjectionPosition position) {}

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
    KeyspaceConnection connection = KeyspaceConnection.of(system, "memdi-projection");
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

  /** Emits once for each envelope. The stage completes when the handler has stopped. */
  Source<Done, CompletionStage<Done>> attempt() {
    return switch (plan.delivery()) {
      case ProjectionPlan.AtLeastOnce<E>(var handlers) ->
          atLeastOnce(ActorHandlers.runnable(handlers.get(), system));
      case ProjectionPlan.ExactlyOnce<E>(var handler) -> exactlyOnce(handler);
    };
  }

  private Source<Done, CompletionStage<Done>> atLeastOnce(Handler<E> handler) {
    AtomicReference<Bytes> stored = new AtomicReference<>(Bytes.EMPTY);
    Source<Done, NotUsed> progress =
        envelopes(handler::start, stored)
            .mapAsync(
                1,
                step ->
                    process(step.envelope, () -> handler.process(step.envelope), Done.done())
                        .thenApply(done -> step))
            .groupedWithin(
                settings.getInt("at-least-once.save-offset-after-envelopes"),
                settings.getDuration("at-least-once.save-offset-after-duration"))
            .mapAsync(
                1, group -> commit(group.getLast(), List.of(), stored).thenApply(done -> group))
            .mapConcat(group -> Collections.nCopies(group.size(), Done.done()));
    return observed(progress, handler::stop);
  }

  private Source<Done, CompletionStage<Done>> exactlyOnce(
      MemdiProjection.WritingHandler<E> handler) {
    AtomicReference<Bytes> stored = new AtomicReference<>(Bytes.EMPTY);
    Supplier<CompletionStage<Done>> nothing = () -> CompletableFuture.completedStage(Done.done());
    Source<Done, NotUsed> progress =
        envelopes(nothing, stored)
            .mapAsync(
                1,
                step ->
                    process(step.envelope, () -> writesOf(handler, step.envelope), List.of())
                        .thenCompose(writes -> commit(step, writes, stored)));
    return observed(progress, nothing);
  }

  private CompletionStage<List<List<Bytes>>> writesOf(
      MemdiProjection.WritingHandler<E> handler, E envelope) throws Exception {
    List<List<Bytes>> writes = Collections.synchronizedList(new ArrayList<>());
    return handler
        .process(envelope, command -> writes.add(StoreCommands.words(command)))
        .thenApply(done -> List.copyOf(writes));
  }

  /** The envelopes after the stored position, which it puts into {@code stored}. */
  private Source<Step<E>, NotUsed> envelopes(
      Supplier<CompletionStage<Done>> startHandler, AtomicReference<Bytes> stored) {
    return Source.lazyCompletionStage(
            () -> {
              observer.started(id);
              return startHandler.get().thenCompose(started -> offsets.read());
            })
        .flatMapConcat(state -> {
          stored.set(state.offset());
          return state.isPaused()
              ? Source.<Step<E>>never()
              : steps(ProjectionPosition.decode(state.offset()));
        })
        .via(input.flow());
  }

  private Source<Step<E>, NotUsed> steps(ProjectionPosition start) {
    AtomicReference<ProjectionPosition> position = new AtomicReference<>(start);
    return restOfEvent(start)
        .concatLazy(after(start.offset()))
        .map(it -> new Step<>(it, position.updateAndGet(last -> last.next(offsetOf(it)))));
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
        .flatMapConcat(source -> source);
  }

  private <T> CompletionStage<T> process(
      E envelope, Callable<CompletionStage<T>> handler, T skipped) {
    observer.beforeProcess(id, envelope);
    return recovery
        .run(
            handler,
            skipped,
            () -> isStopped,
            (cause, how) -> observer.error(id, envelope, cause, how))
        .thenApply(result -> {
          observer.afterProcess(id, envelope);
          return result;
        });
  }

  /** A failure ends the attempt, since only a new read can tell whether the write was done. */
  private CompletionStage<Done> commit(
      Step<E> step, List<List<Bytes>> writes, AtomicReference<Bytes> stored) {
    Bytes next = step.position.encode();
    return offsets
        .advance(Objects.requireNonNull(stored.get()), next, writes)
        .thenApply(done -> {
          stored.set(next);
          observer.offsetProgress(id, step.envelope);
          return Done.done();
        });
  }

  private Source<Done, CompletionStage<Done>> observed(
      Source<Done, NotUsed> progress, Supplier<CompletionStage<Done>> stopHandler) {
    return progress
        .watchTermination(Keep.right())
        .mapMaterializedValue(ended -> {
          attemptEnded =
              ended
                  .handle((done, failure) -> {
                    if (failure != null) {
                      observer.failed(id, Failures.causeOf(failure));
                    }
                    observer.stopped(id);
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
    return done(offsets.set(ProjectionPosition.at(encoded).encode()));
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

  /** Without a time, so that equal offsets have equal bytes. */
  private Bytes encode(O offset) {
    return format.encodeState(offset, 0);
  }

  @SuppressWarnings("unchecked") // this projection has stored it
  private Optional<O> decode(Bytes offset) {
    return Optional.of(offset).filter(it -> !it.isEmpty()).map(it -> (O) format.decodeState(it));
  }
}
