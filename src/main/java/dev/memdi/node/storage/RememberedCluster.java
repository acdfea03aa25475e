package dev.memdi.node.storage;

import dev.memdi.api.Keyspace;
import dev.memdi.api.NodeId;
import dev.memdi.catalog.CatalogFileWriter;
import dev.memdi.catalog.entry.ClusterCatalog;
import dev.memdi.catalog.entry.CreatedKeyspace;
import dev.memdi.catalog.rebuild.PersistedGeneration;
import dev.memdi.cluster.discovery.CatalogLog;
import dev.memdi.cluster.discovery.CatalogLog.Content;
import dev.memdi.cluster.discovery.ClusterMemory;
import dev.memdi.cluster.discovery.FormerCluster;
import dev.memdi.config.Settings;
import dev.memdi.durable.DurableLog;
import dev.memdi.raft.core.DurableState;
import dev.memdi.raft.storage.StoredLog;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;

/**
 * Reads from a node's disk in which cluster the node was before. The voters come from the node's
 * own log of the catalog's shard, which has all that the node has acknowledged. The cached catalog
 * may be older.
 *
 * <p>The log does not change until the node is in a cluster, since its replica starts then.
 */
public final class RememberedCluster implements ClusterMemory {
  private final ActorSystem<?> system;
  private final NodeId self;
  private final Settings settings;
  private final ClusterCatalog cached;
  private final PersistedGeneration note;
  private Optional<CompletableFuture<StoredLog.Result>> begun;

  private RememberedCluster(
      ActorSystem<?> system, NodeId self, Settings settings, CatalogFiles files) {
    this.system = system;
    this.self = self;
    this.settings = settings;
    this.cached = CatalogFileWriter.read(files.cached()).orElse(ClusterCatalog.NONE);
    this.note = PersistedGeneration.read(files.generation(), cached);
    this.begun = Optional.of(begin());
  }

  /**
   * Begins to read the log. Call it before the node's other shards recover, so that the cluster
   * need not wait for them.
   *
   * @param files empty if the node has no disk
   */
  public static ClusterMemory of(
      ActorSystem<?> system, NodeId self, Settings settings, Optional<CatalogFiles> files) {
    return files
        .<ClusterMemory>map(present -> new RememberedCluster(system, self, settings, present))
        .orElse(ClusterMemory.NONE);
  }

  @Override
  public void read(Consumer<Answer> receiver) {
    CompletableFuture<StoredLog.Result> reading = begun.orElseGet(this::begin);
    begun = Optional.empty();
    var _ = reading.thenAccept(result -> receiver.accept(answer(result)));
  }

  private CompletableFuture<StoredLog.Result> begin() {
    CompletableFuture<StoredLog.Result> read = new CompletableFuture<>();
    Keyspace catalog = settings.cluster().keyspaces().system(note.generation());
    DurableLog.Plugins plugins = new NodeStorage(system, settings).plugins();
    system.systemActorOf(
        StoredLog.read(self, catalog, plugins, read::complete), "memdi-log", Props.empty());
    return read;
  }

  private Answer answer(StoredLog.Result result) {
    return switch (result) {
      case StoredLog.Found(DurableState state) ->
          new Answer(former(log(self, note, state)), Optional.empty());
      case StoredLog.Unreadable(String why) ->
          new Answer(
              former(CatalogLog.without(Content.UNREADABLE, self, note.generation())),
              Optional.of(why));
    };
  }

  private FormerCluster former(CatalogLog log) {
    return new FormerCluster(cached.age(), cached.size(), Optional.of(log));
  }

  static CatalogLog log(NodeId self, PersistedGeneration note, DurableState state) {
    if (state.created().isEmpty()) {
      return state.discarded()
          ? CatalogLog.without(Content.DISCARDED, self, note.generation())
          : CatalogLog.blank(
              self,
              note.generation(),
              note.initialVoters().stream().map(CreatedKeyspace.InitialVoter::id).toList());
    }
    return CatalogLog.kept(
        state.created().get().self(),
        note.generation(),
        state.log().lastTerm(),
        state.log().lastIndex(),
        state.log().configuration().voterIds().toList());
  }
}
