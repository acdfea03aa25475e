package dev.memdi.raft;

import dev.memdi.cluster.admission.AdmissionStatus;
import dev.memdi.cluster.transport.ActorLocator;
import dev.memdi.raft.core.log.Peer;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * References to the replicas of a shard on other nodes. Their actor paths are the same on every
 * node, so the address is enough. A reference has no uid, so it reaches any incarnation at that
 * address. Each message names the incarnation that it is meant for.
 *
 * <p>The actors of a replica share an instance, so it is safe for several threads.
 */
public final class ReplicaRefs {
  private static final String ROOT = "/system/memdi/";

  private final ActorLocator locator;
  private final int shard;
  private final Predicate<String> mayReach;
  private final ActorRef<Object> nobody;
  private final Map<String, ActorRef<?>> replicas = new ConcurrentHashMap<>(); // by address
  private final Map<String, ActorRef<?>> replicators = new ConcurrentHashMap<>();
  private final Map<String, ActorRef<?>> coordinators = new ConcurrentHashMap<>();

  public ReplicaRefs(ActorSystem<?> system, int shard) {
    this(system, shard, _ -> true);
  }

  /**
   * Creates the references for a replica. Its log has addresses at which nodes of another cluster
   * may run now, so it sends only where the {@link AdmissionStatus} allows it. Do not keep the
   * references: that status changes.
   */
  static ReplicaRefs guarded(ActorSystem<?> system, int shard) {
    return new ReplicaRefs(system, shard, AdmissionStatus.of(system)::maySendTo);
  }

  private ReplicaRefs(ActorSystem<?> system, int shard, Predicate<String> mayReach) {
    this.mayReach = mayReach;
    this.nobody = system.ignoreRef();
    this.locator = new ActorLocator(system);
    this.shard = shard;
  }

  /** The name of the actor of a shard's replica. */
  public static String replicaName(int shard) {
    return "shard-" + shard;
  }

  int shard() {
    return shard;
  }

  public ActorRef<ShardReplica.Command> replica(Peer peer) {
    return resolve(peer, "", replicas);
  }

  public ActorRef<Replicator.Command> replicator(Peer peer) {
    return resolve(peer, "/replicator", replicators);
  }

  ActorRef<ElectionCoordinator.Command> elections(Peer peer) {
    return resolve(peer, "/elections", coordinators);
  }

  /**
   * References are cached, because they are expensive to create. One to this node is valid only for
   * the actor that existed when it was created.
   */
  @SuppressWarnings("unchecked") // the path determines the type of the actor
  private <T> ActorRef<T> resolve(Peer peer, String child, Map<String, ActorRef<?>> known) {
    if (!mayReach.test(peer.address())) {
      return nobody.narrow();
    }
    ActorRef<?> ref = known.get(peer.address());
    if (ref == null || ActorLocator.hasEnded(ref)) {
      ref = locator.<T>actorAt(peer.address(), ROOT + replicaName(shard) + child);
      known.put(peer.address(), ref);
    }
    return (ActorRef<T>) ref;
  }
}
