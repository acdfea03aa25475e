package dev.memdi.durable.snapshot;

import com.typesafe.config.Config;
import dev.memdi.durable.disk.DiskSetup;
import dev.memdi.durable.disk.JournalDirectory;
import dev.memdi.durable.disk.LogWrites;
import dev.memdi.durable.disk.RecoveryProgress;
import dev.memdi.durable.journal.Pace;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.apache.pekko.actor.AbstractActor;
import org.apache.pekko.dispatch.Futures;
import org.apache.pekko.japi.pf.ReceiveBuilder;
import org.apache.pekko.persistence.SelectedSnapshot;
import org.apache.pekko.persistence.SnapshotMetadata;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;
import org.apache.pekko.persistence.snapshot.japi.SnapshotStore;
import org.apache.pekko.serialization.SerializationExtension;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.PartialFunction;
import scala.concurrent.Future;
import scala.concurrent.Promise;
import scala.runtime.BoxedUnit;

/**
 * The embedded snapshot store as a plugin of Pekko Persistence: {@code memdi-snapshot-store}. It
 * divides its work into slices, with a message to itself between them, and runs on a dispatcher of
 * its own.
 */
public final class SnapshotPlugin extends SnapshotStore {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotPlugin.class);

  /** Less takes under a second. A storage engine saves such snapshots all the time. */
  private static final long WORTH_A_LINE = 64 << 20;

  /** A task, the promise for its result, and the function that makes the one from the other. */
  private record Job<T, R>(
      String persistenceId, SnapshotWork<T> work, Function<T, R> result, Promise<R> promise) {}

  private record Again(Job<?, ?> job) {}

  private record Broken(Job<?, ?> job, Throwable reason) {}

  private final SnapshotSettings settings;
  private final SnapshotCodec codec =
      new SnapshotCodec(
          SerializationExtension.get(context().system()), DiskSetup.stamps(context().system()));
  private final Set<Job<?, ?>> inFlight = new LinkedHashSet<>();

  /** They wait for a save of their log: a replica that restarts must find what it began to save. */
  private final Set<Job<?, ?>> heldLoads = new LinkedHashSet<>();

  private final LogWrites writes = LogWrites.of(context().system());
  private final SnapshotListener listener = new Announcer();
  private @Nullable SnapshotFiles files;

  /** The constructor that Pekko calls. */
  public SnapshotPlugin(Config config) {
    settings = SnapshotSettings.from(config);
  }

  @Override
  public void preStart() {
    try {
      files();
    } catch (IOException e) {
      // Each request tries again, and its sender gets the error.
      LOG.debug("can't use {} for snapshots", settings.directory(), e);
    }
  }

  @Override
  public void postStop() {
    var reason = new IllegalStateException("the snapshot store was stopped");
    for (Job<?, ?> job : List.copyOf(inFlight)) {
      fail(job, reason);
    }
  }

  @Override
  public Future<Optional<SelectedSnapshot>> doLoadAsync(
      String persistenceId, SnapshotSelectionCriteria criteria) {
    return begin(
        persistenceId,
        open -> new SnapshotLoad(open, persistenceId, range(criteria), settings, listener),
        found -> found.map(codec::decode));
  }

  @Override
  public Future<Void> doSaveAsync(SnapshotMetadata metadata, Object snapshot) {
    return begin(
        metadata.persistenceId(),
        open ->
            new SnapshotSave(
                open.disk(),
                codec.encode(metadata, snapshot),
                SnapshotCodec.chunksOf(snapshot),
                settings,
                listener,
                Pace.of(context().system())),
        SnapshotPlugin::nothing);
  }

  @Override
  public Future<Void> doDeleteAsync(SnapshotMetadata metadata) {
    SnapshotFiles.Range range = SnapshotFiles.Range.of(metadata.sequenceNr(), metadata.timestamp());
    return delete(metadata.persistenceId(), range);
  }

  @Override
  public Future<Void> doDeleteAsync(String persistenceId, SnapshotSelectionCriteria criteria) {
    return delete(persistenceId, range(criteria));
  }

  private Future<Void> delete(String id, SnapshotFiles.Range range) {
    return begin(id, open -> new SnapshotDeletion(open, id, range), SnapshotPlugin::nothing);
  }

  @Override
  public PartialFunction<Object, BoxedUnit> receivePluginInternal() {
    AbstractActor.Receive receive =
        ReceiveBuilder.create()
            .match(Again.class, again -> step(again.job))
            .match(Broken.class, broken -> fail(broken.job, broken.reason))
            .build();
    return receive.onMessage();
  }

  /** The value of a completed future that has none. */
  @SuppressWarnings("NullAway")
  private static Void nothing(Object result) {
    return null;
  }

  private <T, R> Future<R> begin(
      String persistenceId, Function<SnapshotFiles, SnapshotWork<T>> work, Function<T, R> result) {
    Promise<R> promise = Futures.promise();
    try {
      Job<T, R> job = new Job<>(persistenceId, work.apply(files()), result, promise);
      inFlight.add(job);
      if (job.work instanceof SnapshotLoad && isSaving(persistenceId)) {
        heldLoads.add(job);
      } else {
        step(job);
      }
    } catch (Exception e) {
      promise.failure(e);
    }
    return promise.future();
  }

  private <T, R> void step(Job<T, R> job) {
    if (!inFlight.contains(job)) {
      return; // it has failed in the meantime
    }
    try {
      switch (job.work.step()) {
        case SnapshotWork.More<T>() -> self().tell(new Again(job), self());
        case SnapshotWork.Wait<T>(var stage) -> {
          var self = self();
          stage.whenComplete((done, failure) ->
              self.tell(failure == null ? new Again(job) : new Broken(job, failure), self));
        }
        case SnapshotWork.Done<T>(T value) -> {
          R result = job.result.apply(value);
          inFlight.remove(job);
          job.promise.success(result);
          resumeLoads();
        }
      }
    } catch (Exception e) {
      fail(job, e);
    }
  }

  private void fail(Job<?, ?> job, Throwable reason) {
    if (inFlight.remove(job)) {
      job.work.abandon(reason);
      job.promise.failure(reason);
      resumeLoads();
    }
  }

  private boolean isSaving(String persistenceId) {
    return inFlight.stream()
        .anyMatch(
            job -> job.work instanceof SnapshotSave && job.persistenceId.equals(persistenceId));
  }

  private void resumeLoads() {
    for (Job<?, ?> load : List.copyOf(heldLoads)) {
      if (!isSaving(load.persistenceId)) {
        heldLoads.remove(load);
        self().tell(new Again(load), self());
      }
    }
  }

  private SnapshotFiles files() throws IOException {
    SnapshotFiles known = files;
    if (known == null) {
      known = new SnapshotFiles(JournalDirectory.open(context().system(), settings.directory()));
      known.sweep();
      files = known;
    }
    return known;
  }

  private static SnapshotFiles.Range range(SnapshotSelectionCriteria criteria) {
    return new SnapshotFiles.Range(
        criteria.minSequenceNr(),
        criteria.maxSequenceNr(),
        criteria.minTimestamp(),
        criteria.maxTimestamp());
  }

  private final class Announcer implements SnapshotListener {
    @Override
    public void wrote(long bytes) {
      writes.wrote(bytes);
    }

    @Override
    public void progress(SnapshotProgress progress) {
      context().system().eventStream().publish(progress);
      if (progress.phase() == SnapshotProgress.Phase.LOADING) { // the node logs its whole start
        RecoveryProgress.of(progress.persistenceId(), context().system())
            .at(RecoveryProgress.Phase.CHECKING, progress.percent(), 100);
      } else {
        LOG.debug("{}", progress);
      }
    }

    @Override
    public void saved(SnapshotHeader about, long bytes, Duration took) {
      if (bytes >= WORTH_A_LINE) {
        LOG.info(
            "saved the snapshot of {} at {}: {} MB in {} s",
            about.persistenceId(),
            about.sequenceNr(),
            bytes / 1_000_000,
            took.toSeconds());
      }
    }

    @Override
    public void passedOver(SnapshotDamagedException damage) {
      LOG.warn("trying an older snapshot, because {}", damage.getMessage());
    }
  }
}
