package dev.memdi.pekko;

import com.typesafe.config.Config;
import dev.memdi.api.Bytes;
import dev.memdi.api.ReplyValue;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.persistence.query.DurableStateChange;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.javadsl.DurableStateStorePagedPersistenceIdsQuery;
import org.apache.pekko.persistence.query.javadsl.DurableStateStoreQuery;
import org.apache.pekko.persistence.query.typed.javadsl.DurableStateStoreBySliceQuery;
import org.apache.pekko.persistence.state.DurableStateStoreProvider;
import org.apache.pekko.persistence.state.exception.DeleteRevisionException;
import org.apache.pekko.persistence.state.javadsl.DurableStateUpdateStore;
import org.apache.pekko.persistence.state.javadsl.GetObjectResult;
import org.apache.pekko.stream.javadsl.Source;
import scala.collection.immutable.Range;
import scala.collection.immutable.Seq;
import scala.concurrent.Future;

/**
 * The plugin {@code memdi-cluster-state}. A state is one hash with its revision. A deleted state
 * keeps its revision, so that an earlier incarnation can't write it again. Tags are not stored.
 */
public final class MemdiDurableStateStore
    implements DurableStateStoreProvider,
        DurableStateUpdateStore<Object>,
        DurableStateStoreQuery<Object>,
        DurableStateStorePagedPersistenceIdsQuery<Object>,
        DurableStateStoreBySliceQuery<Object> {
  /**
   * The arguments are the expected revision, the next one, and the state unless it is deleted.
   * Returns the revision that it has found. A new state may begin at any revision.
   */
  private static final String WRITE =
      """
      local found = redis.call('hget', KEYS[1], 'revision') or (ARGV[3] and ARGV[1] or '0')
      if found == ARGV[1] then
        redis.call('hset', KEYS[1], 'revision', ARGV[2], 'state', ARGV[3] or '')
      end
      return found
      """;

  private final KeyspaceConnection connection;
  private final StoredFormat format;

  public MemdiDurableStateStore(ExtendedActorSystem system, Config config) {
    connection = new KeyspaceConnection(Adapter.toTyped(system), config).persistent();
    format = StoredFormat.of(system);
  }

  @Override
  public CompletionStage<GetObjectResult<Object>> getObject(String persistenceId) {
    return connection
        .call("HMGET", connection.keys.state(persistenceId), "revision", "state")
        .thenApply(reply -> {
          List<ReplyValue> both = StoreCommands.items(reply);
          if (!(both.getFirst() instanceof ReplyValue.Bulk(Bytes revision))) {
            return new GetObjectResult<>(Optional.empty(), 0);
          }
          Optional<Bytes> stored = Optional.of(StoreCommands.bytes(both.getLast()));
          return new GetObjectResult<>(
              stored.filter(it -> !it.isEmpty()).map(format::decodeState),
              Long.parseLong(revision.utf8()));
        });
  }

  @Override
  public CompletionStage<Done> upsertObject(
      String persistenceId, long revision, Object state, String tag) {
    return CompletableFuture.completedStage(state)
        .thenApply(it -> List.of(format.encodeState(it, System.currentTimeMillis())))
        .thenCompose(stored -> write(persistenceId, revision, stored, IllegalStateException::new));
  }

  /** Fails unless the revision is one more than the stored one, so always for 0. */
  @Override
  public CompletionStage<Done> deleteObject(String persistenceId, long revision) {
    return write(persistenceId, revision, List.of(), DeleteRevisionException::new);
  }

  /** Deletes the revision too. */
  @Override
  @Deprecated
  public CompletionStage<Done> deleteObject(String persistenceId) {
    return connection
        .call("DEL", connection.keys.state(persistenceId))
        .thenApply(reply -> Done.done());
  }

  private CompletionStage<Done> write(
      String persistenceId,
      long revision,
      List<Bytes> state,
      Function<String, Throwable> conflict) {
    Bytes key = connection.keys.state(persistenceId);
    return connection
        .call("EVAL", WRITE, 1, key, revision - 1, revision, state)
        .thenCompose(reply -> {
          long found = Long.parseLong(StoreCommands.bytes(reply).utf8());
          return found == revision - 1
              ? CompletableFuture.completedStage(Done.done())
              : CompletableFuture.failedStage(
                  conflict.apply(
                      "%s has revision %d, so revision %d can't be written"
                          .formatted(persistenceId, found, revision)));
        });
  }

  /** The store declares the queries only to refuse them: Pekko's cast would fail otherwise. */
  private static UnsupportedOperationException noQueries() {
    return new UnsupportedOperationException(
        "memdi has no queries of durable states. Use an event-sourced entity, and eventsByTag");
  }

  @Override
  public Source<DurableStateChange<Object>, NotUsed> changes(String tag, Offset offset) {
    throw noQueries();
  }

  @Override
  public Source<DurableStateChange<Object>, NotUsed> currentChanges(String tag, Offset offset) {
    throw noQueries();
  }

  @Override
  public Source<String, NotUsed> currentPersistenceIds(Optional<String> after, long limit) {
    throw noQueries();
  }

  @Override
  public Source<DurableStateChange<Object>, NotUsed> changesBySlices(
      String type, int min, int max, Offset offset) {
    throw NoSlices.refusal();
  }

  @Override
  public Source<DurableStateChange<Object>, NotUsed> currentChangesBySlices(
      String type, int min, int max, Offset offset) {
    throw NoSlices.refusal();
  }

  @Override
  public int sliceForPersistenceId(String id) {
    throw NoSlices.refusal();
  }

  @Override
  public List<Pair<Integer, Integer>> sliceRanges(int count) {
    throw NoSlices.refusal();
  }

  @Override
  public DurableStateUpdateStore<Object> javadslDurableStateStore() {
    return this;
  }

  @Override
  public org.apache.pekko.persistence.state.scaladsl.DurableStateStore<Object>
      scaladslDurableStateStore() {
    return new ForScala(this);
  }

  private record ForScala(MemdiDurableStateStore store)
      implements org.apache.pekko.persistence.state.scaladsl.DurableStateUpdateStore<Object>,
          org.apache.pekko.persistence.query.scaladsl.DurableStateStoreQuery<Object>,
          org.apache.pekko.persistence.query.scaladsl.DurableStateStorePagedPersistenceIdsQuery<
              Object>,
          org.apache.pekko.persistence.query.typed.scaladsl.DurableStateStoreBySliceQuery<Object> {
    @Override
    public Future<org.apache.pekko.persistence.state.scaladsl.GetObjectResult<Object>> getObject(
        String persistenceId) {
      return ScalaFutures.of(store.getObject(persistenceId).thenApply(GetObjectResult::toScala));
    }

    @Override
    public Future<Done> upsertObject(
        String persistenceId, long revision, Object state, String tag) {
      return ScalaFutures.of(store.upsertObject(persistenceId, revision, state, tag));
    }

    @Override
    public Future<Done> deleteObject(String persistenceId, long revision) {
      return ScalaFutures.of(store.deleteObject(persistenceId, revision));
    }

    @Override
    @Deprecated
    public Future<Done> deleteObject(String persistenceId) {
      return ScalaFutures.of(store.deleteObject(persistenceId));
    }

    @Override
    public org.apache.pekko.stream.scaladsl.Source<DurableStateChange<Object>, NotUsed> changes(
        String tag, Offset offset) {
      throw noQueries();
    }

    @Override
    public org.apache.pekko.stream.scaladsl.Source<DurableStateChange<Object>, NotUsed>
        currentChanges(String tag, Offset offset) {
      throw noQueries();
    }

    @Override
    public org.apache.pekko.stream.scaladsl.Source<String, NotUsed> currentPersistenceIds(
        scala.Option<String> after, long limit) {
      throw noQueries();
    }

    @Override
    public org.apache.pekko.stream.scaladsl.Source<DurableStateChange<Object>, NotUsed>
        changesBySlices(String type, int min, int max, Offset offset) {
      throw NoSlices.refusal();
    }

    @Override
    public org.apache.pekko.stream.scaladsl.Source<DurableStateChange<Object>, NotUsed>
        currentChangesBySlices(String type, int min, int max, Offset offset) {
      throw NoSlices.refusal();
    }

    @Override
    public int sliceForPersistenceId(String id) {
      throw NoSlices.refusal();
    }

    @Override
    public Seq<Range> sliceRanges(int count) {
      throw NoSlices.refusal();
    }
  }
}
