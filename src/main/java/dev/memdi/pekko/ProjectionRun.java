package dev.memdi.pekko;

import com.typesafe.config.Config;
import dev.memdi.api.Bytes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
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
                1, it -> process(it, () -> handler.process(it), Done.done()).thenApply(done -> it))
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
                envelope ->
                    process(envelope, () -> writesOf(handler, envelope), List.of())
                        .thenCompose(writes -> commit(envelope, writes, stored)));
    return observed(progress, nothing);
  }

  private CompletionStage<List<List<Bytes>>> writesOf(
      MemdiProjection.WritingHandler<E> handler, E envelope) throws Exception {
    List<List<Bytes>> writes = Collections.synchronizedList(new ArrayList<>());
    return handler
        .process(envelope, command -> writes.add(StoreCommands.words(command)))
        .thenApply(done -> List.copyOf(writes));
  }

  /** The envelopes after the stored offset, which it puts into {@code stored}. */
  private Source<E, NotUsed> envelopes(
      Supplier<CompletionStage<Done>> startHandler, AtomicReference<Bytes> stored) {
    return Source.lazyCompletionStage(
            () -> {
              observer.started(id);
              return startHandler.get().thenCompose(started -> offsets.read());
            })
        .mapAsync(
            1,
            state -> {
              stored.set(state.offset());
              return state.isPaused()
                  ? CompletableFuture.completedStage(Source.<E>never())
                  : plan.source().source(() -> CompletableFuture.completedStage(decode(state)));
            })
        .flatMapConcat(source -> source)
        .via(input.flow());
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
      E envelope, List<List<Bytes>> writes, AtomicReference<Bytes> stored) {
    Bytes next = encode(plan.source().extractOffset(envelope));
    return offsets
        .advance(Objects.requireNonNull(stored.get()), next, writes)
        .thenApply(done -> {
          stored.set(next);
          observer.offsetProgress(id, envelope);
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
                      observer.failed(id, EventLog.causeOf(failure));
                    }
                    observer.stopped(id);
                    return EventLog.causeOf(failure) instanceof EventCursor.EventsGoneException;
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
    return ScalaFutures.of(offsets.read().thenApply(it -> OptionConverters.toScala(decode(it))));
  }

  @Override
  public Future<Done> setOffset(Option<O> offset) {
    return done(offsets.set(offset.isEmpty() ? Bytes.EMPTY : encode(offset.get())));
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

  /** Without a time, so that equal offsets have equal bytes. */
  private Bytes encode(O offset) {
    return format.encodeState(offset, 0);
  }

  @SuppressWarnings("unchecked") // this projection has stored it
  private Optional<O> decode(OffsetStore.State state) {
    return Optional.of(state.offset())
        .filter(it -> !it.isEmpty())
        .map(it -> (O) format.decodeState(it));
  }
}
