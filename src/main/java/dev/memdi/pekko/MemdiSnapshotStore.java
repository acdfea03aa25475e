package dev.memdi.pekko;

import com.typesafe.config.Config;
import dev.memdi.api.Bytes;
import dev.memdi.api.ReplyValue;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.persistence.SelectedSnapshot;
import org.apache.pekko.persistence.SnapshotMetadata;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;
import org.apache.pekko.persistence.snapshot.japi.SnapshotStore;
import scala.concurrent.Future;

/**
 * The plugin {@code memdi-cluster-snapshot-store}. The snapshots of a persistence ID are one hash,
 * whose fields are their sequence numbers.
 */
public final class MemdiSnapshotStore extends SnapshotStore {
  private final StoredFormat format = StoredFormat.of(context().system());
  private final KeyspaceConnection connection;

  public MemdiSnapshotStore(Config config) {
    connection = new KeyspaceConnection(Adapter.toTyped(context().system()), config).persistent();
  }

  @Override
  public Future<Void> doSaveAsync(SnapshotMetadata about, Object snapshot) {
    Bytes key = connection.keys.snapshots(about.persistenceId());
    return ScalaFutures.ofVoid(
        CompletableFuture.supplyAsync(
                () -> format.encodeSnapshot(about, snapshot), connection.executor)
            .thenCompose(stored -> connection.call("HSET", key, about.sequenceNr(), stored)));
  }

  @Override
  public Future<Optional<SelectedSnapshot>> doLoadAsync(
      String persistenceId, SnapshotSelectionCriteria criteria) {
    return ScalaFutures.of(load(persistenceId, criteria));
  }

  private CompletionStage<Optional<SelectedSnapshot>> load(
      String persistenceId, SnapshotSelectionCriteria criteria) {
    Bytes key = connection.keys.snapshots(persistenceId);
    return numbers(key, criteria)
        .thenCompose(numbers -> {
          if (numbers.isEmpty()) {
            return CompletableFuture.completedStage(Optional.empty());
          }
          long newest = numbers.getFirst();
          return connection
              .call("HGET", key, newest)
              .thenCompose(reply -> {
                if (!(reply instanceof ReplyValue.Bulk(Bytes stored))) {
                  return load(persistenceId, criteria); // a newer one may have replaced it
                }
                return isInTime(stored, criteria)
                    ? CompletableFuture.completedStage(
                        Optional.of(format.decodeSnapshot(persistenceId, newest, stored)))
                    : load(persistenceId, upTo(newest - 1, criteria));
              });
        });
  }

  private static SnapshotSelectionCriteria upTo(long number, SnapshotSelectionCriteria all) {
    return new SnapshotSelectionCriteria(
        number, all.maxTimestamp(), all.minSequenceNr(), all.minTimestamp());
  }

  @Override
  public Future<Void> doDeleteAsync(SnapshotMetadata about) {
    Bytes key = connection.keys.snapshots(about.persistenceId());
    return ScalaFutures.ofVoid(connection.call("HDEL", key, about.sequenceNr()));
  }

  @Override
  public Future<Void> doDeleteAsync(String persistenceId, SnapshotSelectionCriteria criteria) {
    Bytes key = connection.keys.snapshots(persistenceId);
    return ScalaFutures.ofVoid(
        numbers(key, criteria)
            .thenCompose(numbers -> {
              CompletionStage<Boolean> done = CompletableFuture.completedStage(true);
              for (long number : numbers) {
                done = done.thenCompose(before -> deleteIfInTime(key, number, criteria));
              }
              return done;
            }));
  }

  private CompletionStage<Boolean> deleteIfInTime(
      Bytes key, long number, SnapshotSelectionCriteria criteria) {
    CompletionStage<Boolean> matches =
        criteria.minTimestamp() <= 0 && criteria.maxTimestamp() == Long.MAX_VALUE
            ? CompletableFuture.completedStage(true)
            : connection
                .call("HGET", key, number)
                .thenApply(it -> it instanceof ReplyValue.Bulk(var old) && isInTime(old, criteria));
    return matches.thenCompose(yes ->
        yes
            ? connection.call("HDEL", key, number).thenApply(reply -> true)
            : CompletableFuture.completedStage(false));
  }

  /** The sequence numbers that match, from the highest down. */
  private CompletionStage<List<Long>> numbers(Bytes key, SnapshotSelectionCriteria criteria) {
    return connection
        .call("HKEYS", key)
        .thenApply(reply ->
            StoreCommands.items(reply).stream()
                .map(field -> Long.parseLong(StoreCommands.bytes(field).utf8()))
                .filter(it -> it >= criteria.minSequenceNr() && it <= criteria.maxSequenceNr())
                .sorted(Comparator.reverseOrder())
                .toList());
  }

  private static boolean isInTime(Bytes stored, SnapshotSelectionCriteria criteria) {
    long millis = StoredFormat.timeOf(stored);
    return millis >= criteria.minTimestamp() && millis <= criteria.maxTimestamp();
  }
}
