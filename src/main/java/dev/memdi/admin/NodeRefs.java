package dev.memdi.admin;

import dev.memdi.cluster.transport.ActorLocator;
import dev.memdi.raft.ReplicaRefs;
import dev.memdi.raft.Replicator;
import dev.memdi.raft.core.log.Peer;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;

/** Finds the actors of other nodes that an administrator sends messages to. */
public interface NodeRefs {
  /** The administrator at that address, whatever the node's incarnation. */
  ActorRef<Administrator.Command> administrator(String address);

  ActorRef<Replicator.Command> replicator(int shard, Peer peer);

  /** Finds actors by their paths, which are the same on every node. */
  static NodeRefs of(ActorSystem<?> system) {
    ActorLocator locator = new ActorLocator(system);
    return new NodeRefs() {
      @Override
      public ActorRef<Administrator.Command> administrator(String address) {
        return locator.actorAt(address, Administrator.PATH);
      }

      @Override
      public ActorRef<Replicator.Command> replicator(int shard, Peer peer) {
        return new ReplicaRefs(system, shard).replicator(peer);
      }
    };
  }
}
