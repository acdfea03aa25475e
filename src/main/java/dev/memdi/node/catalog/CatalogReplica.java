package dev.memdi.node.catalog;

import dev.memdi.api.Keyspace;
import dev.memdi.api.Keyspaces;
import dev.memdi.catalog.CatalogFollower;
import dev.memdi.catalog.entry.ClusterCatalog;
import dev.memdi.catalog.rebuild.Generations;
import dev.memdi.catalog.rebuild.PersistedGeneration;
import dev.memdi.node.parts.EventContext;
import dev.memdi.node.parts.NodeParts;
import dev.memdi.node.shard.ShardSpawner;
import dev.memdi.raft.DirectReads;
import dev.memdi.raft.LeaderChange;
import dev.memdi.raft.ShardReplica;
import dev.memdi.routing.Router;
import dev.memdi.routing.ShardRouter;
import dev.memdi.routing.ShardSession;
import dev.memdi.routing.generation.CreatedRouter;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;

/**
 * The catalog's shard on this node. Each generation of the catalog has a shard with a number, a log
 * and members of its own, so no message or vote of one counts in another. The replica starts when
 * {@link Generations} says which generation is valid. When that changes:
 *
 * <pre>
 *   requests are refused ──► the replica ends, its log is deleted ──► the next replica starts
 *     ──► this node has the whole new catalog ──► requests go there
 * </pre>
 */
public final class CatalogReplica {
  /** An event of this node's replica of the catalog. */
  public sealed interface Event {}

  /** This node must switch to that generation. */
  public record Valid(PersistedGeneration generation) implements Event {}

  /** This node has read the catalog of that generation, or a change of it. */
  public record Received(int generation, ClusterCatalog catalog) implements Event {}

  /** All parts of the node have acted on that catalog. */
  public record Followed(ClusterCatalog catalog) implements Event {}

  /** The replica of an earlier generation has stopped. */
  public record Ended(ActorRef<ShardReplica.Command> replica) implements Event {}

  public record LeaderChanged(LeaderChange change) implements Event {}

  private final EventContext<?, Event> context;
  private final ShardSpawner spawner;
  private final NodeParts parts;
  private final CreatedRouter router;
  private final Set<ActorRef<?>> ending = new HashSet<>();
  private final Set<Integer> deleted = new HashSet<>();
  private int generation;
  private ShardSpawner.NodeSession session;
  private Router direct;
  private Optional<ClusterCatalog> stored;
  private Optional<ActorRef<ShardReplica.Command>> replica = Optional.empty();
  private Optional<ActorRef<?>> follower = Optional.empty();
  private Optional<PersistedGeneration> awaited = Optional.empty();
  private Optional<ShardReplica.ViewChanged> view = Optional.empty();
  private boolean isStopping;

  /**
   * @param generation the one that this node took part in before
   * @param stored the cached catalog on its disk
   */
  CatalogReplica(
      EventContext<?, Event> context,
      ShardSpawner spawner,
      NodeParts parts,
      int generation,
      Optional<ClusterCatalog> stored) {
    this.context = context;
    this.spawner = spawner;
    this.parts = parts;
    this.generation = generation;
    this.stored = stored;
    this.session = spawner.session(number());
    this.direct = direct();
    this.router = new CreatedRouter(direct);
    if (!isWhole(stored.orElse(ClusterCatalog.NONE), generation)) {
      router.drop();
    }
  }

  private Keyspace keyspace(int ofGeneration) {
    return parts.settings().cluster().keyspaces().system(ofGeneration);
  }

  private Router direct() {
    return ShardRouter.ofOneShard(
        keyspace(generation),
        session.actor(),
        session.reads(),
        parts.settings().limits().sessionPendingBytes());
  }

  private boolean isWhole(ClusterCatalog catalog, int ofGeneration) {
    return parts.generations().isWhole(ofGeneration, catalog.generation());
  }

  /** Serves requests to the valid catalog, once this node has cached it. */
  Router router() {
    return router;
  }

  /**
   * Switches to that generation. Returns the new replica's start, unless an earlier replica must
   * stop first.
   */
  Optional<Generations.Started> follow(PersistedGeneration valid) {
    if (isStopping) {
      return Optional.empty();
    }
    if (valid.generation() != generation) {
      leave();
    }
    for (int earlier : valid.earlier()) {
      if (deleted.add(earlier)) { // of an earlier run of this node
        end(
            spawner.catalogReplica(
                keyspace(earlier), List.of(), new DirectReads(parts.clock()), change -> {}));
      }
    }
    generation = valid.generation();
    awaited = Optional.of(valid);
    return startIfFree();
  }

  private void leave() {
    router.drop();
    session.actor().tell(new ShardSession.Dropped(Keyspace.SYSTEM));
    follower.ifPresent(context.actor()::stop);
    replica.ifPresent(actor -> {
      deleted.add(generation);
      end(actor);
    });
    follower = Optional.empty();
    replica = Optional.empty();
    stored = Optional.empty();
  }

  private void end(ActorRef<ShardReplica.Command> old) {
    ending.add(old);
    context.tellWhenStopped(old, new Ended(old));
    old.tell(new ShardReplica.Drop());
  }

  /**
   * Handles the end of an earlier generation's replica. Returns the new replica's start, if that
   * follows.
   */
  Optional<Generations.Started> ended(ActorRef<ShardReplica.Command> old) {
    ending.remove(old);
    return startIfFree();
  }

  private Optional<Generations.Started> startIfFree() {
    if (awaited.isEmpty() || !ending.isEmpty() || isStopping) {
      return Optional.empty();
    }
    PersistedGeneration valid = awaited.get();
    awaited = Optional.empty();
    if (direct.keyspace().first() != number()) {
      session = spawner.session(number());
      direct = direct();
    }
    ShardSpawner.NodeSession present = session;
    ActorRef<ShardReplica.Command> started =
        spawner.catalogReplica(
            keyspace(generation),
            valid.initialVoters(),
            present.reads(),
            change -> {
              context.tell(new LeaderChanged(change));
              present.actor().tell(new ShardSession.LeaderChanged(change));
            });
    replica = Optional.of(started);
    view.ifPresent(latest -> {
      started.tell(latest);
      present.actor().tell(new ShardSession.ViewChanged(latest.view()));
    });
    follower = Optional.of(spawnFollower());
    return Optional.of(new Generations.Started(generation, direct));
  }

  private ActorRef<?> spawnFollower() {
    int followed = generation;

    Behavior<?> behavior =
        CatalogFollower.create(
            direct, stored, catalog -> context.tell(new Received(followed, catalog)));
    return context.actor().spawn(behavior, "catalog-" + followed);
  }

  /**
   * Returns whether a received catalog can be used. A rebuilt one can once it has all its entries.
   */
  boolean received(int ofGeneration, ClusterCatalog catalog) {
    boolean isValid = ofGeneration == generation && isWhole(catalog, generation);
    if (isValid) {
      router.serve(direct);
    }
    return isValid;
  }

  public void viewChanged(ShardReplica.ViewChanged changed) {
    view = Optional.of(changed);
    replica.ifPresent(actor -> actor.tell(changed));
    session.actor().tell(new ShardSession.ViewChanged(changed.view()));
    session.actor().tell(new ShardSession.Assigned(changed.assignment().nodes()));
  }

  /** The node is stopping: it starts no further replica. */
  public void stepAside() {
    isStopping = true;
  }

  /** This node's replica, if it takes part in the catalog already. */
  public Optional<ActorRef<ShardReplica.Command>> replica() {
    return replica;
  }

  /** The number of the replica's shard. */
  public int number() {
    return Keyspaces.SYSTEM_SHARD + generation;
  }
}
