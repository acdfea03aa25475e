package dev.memdi.durable;

import java.io.IOException;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.persistence.Persistence;
import org.apache.pekko.persistence.SaveSnapshotFailure;
import org.apache.pekko.persistence.SaveSnapshotSuccess;
import org.apache.pekko.persistence.SnapshotMetadata;
import org.apache.pekko.persistence.SnapshotProtocol;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;

/**
 * A note in any snapshot store. It starts no journal.
 *
 * @param store the id of the plugin
 * @param name its persistence id
 */
public record SnapshotNote(ActorSystem<?> system, String store, String name) implements Note {
  /** Whether there is a snapshot with this persistence id, even one of a log. Blocks. */
  public boolean exists() throws IOException {
    return load().isPresent();
  }

  @Override
  public String read() throws IOException {
    return load().map(String::valueOf).orElse("");
  }

  private Optional<Object> load() throws IOException {
    Object request =
        new SnapshotProtocol.LoadSnapshot(name, SnapshotSelectionCriteria.latest(), Long.MAX_VALUE);
    return switch (ask(request)) {
      case SnapshotProtocol.LoadSnapshotResult found ->
          found.snapshot().isEmpty()
              ? Optional.empty()
              : Optional.of(found.snapshot().get().snapshot());
      case SnapshotProtocol.LoadSnapshotFailed failed -> throw failure(failed.cause());
      case Object other -> throw new IOException("unexpected answer: " + other);
    };
  }

  @Override
  public void write(String text) throws IOException {
    switch (ask(new SnapshotProtocol.SaveSnapshot(new SnapshotMetadata(name, 1, 1), text))) {
      case SaveSnapshotSuccess _ -> {}
      case SaveSnapshotFailure failed -> throw failure(failed.cause());
      case Object other -> throw new IOException("unexpected answer: " + other);
    }
  }

  private static IOException failure(Throwable cause) {
    return new IOException(DurableLog.reason(cause), cause);
  }

  private Object ask(Object request) throws IOException {
    return LogTask.<Object>await(
        system,
        result ->
            Behaviors.setup(context -> {
              Persistence persistence = Persistence.get(system);
              persistence
                  .snapshotStoreFor(store, persistence.snapshotStoreFor$default$2())
                  .tell(request, Adapter.toClassic(context.getSelf()));
              return Behaviors.receiveMessage(answer -> LogTask.done(result, answer));
            }));
  }
}
