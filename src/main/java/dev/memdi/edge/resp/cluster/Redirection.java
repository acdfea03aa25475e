package dev.memdi.edge.resp.cluster;

import dev.memdi.api.Bytes;
import dev.memdi.api.ClusterView;
import dev.memdi.api.HashSlot;
import dev.memdi.api.Key;
import dev.memdi.api.Keyspace;
import dev.memdi.api.NodeId;
import dev.memdi.command.CommandException;
import dev.memdi.edge.resp.client.Client;
import dev.memdi.routing.LeaderDirectory;
import java.util.List;
import java.util.Optional;

/**
 * Redirects clients of Redis Cluster to the leader of a key's shard, if {@code
 * memdi.node.resp.redirect} is on. If the leader or its address is unknown, and around a
 * resharding, this node serves the command itself, as any node can.
 */
public record Redirection(boolean isOn, NodeId self, LeaderDirectory leaders) {

  /** The mode that {@code HELLO} and {@code INFO} report. */
  public String mode() {
    return isOn ? "cluster" : "standalone";
  }

  /**
   * Throws {@link CommandException} if another node leads the keys, or if they are in different
   * slots.
   *
   * @param reads whether the command only reads, so that a replica may serve it
   */
  public void check(List<Bytes> keys, Client client, boolean reads) {
    // the web console and the Java API can't follow a redirection
    if (!isOn
        || keys.isEmpty()
        || client.isJavaClient()
        || client.node().caller().origin().protocol().equals("http")) {
      return;
    }
    int slot = HashSlot.of(new Key(keys.getFirst()));
    if (keys.stream().anyMatch(key -> HashSlot.of(new Key(key)) != slot)) {
      throw new CommandException("CROSSSLOT Keys in request don't hash to the same slot");
    }
    Keyspace keyspace = client.router().keyspace();
    int shard = keyspace.first() + HashSlot.shardOf(slot, keyspace.shards());

    // an old leader that has switched, or an assigned one that has not, would send the client back
    var generations = client.router().generations();
    boolean mayDisagree =
        generations.higher(keyspace.first()) != null
            || (generations.lower(keyspace.first()) != null && leaders.leader(shard).isEmpty());
    if (!mayDisagree && !(reads && client.readsLocally(shard))) {
      elsewhere(shard)
          .ifPresent(node -> {
            throw new CommandException("MOVED " + slot + " " + node);
          });
    }
  }

  /** Whether another node is known to lead a shard. */
  public boolean isLedElsewhere(int shard) {
    return leaders.leader(shard).filter(leader -> !isSelf(leader)).isPresent();
  }

  /** Whether another node leads a shard and clients can reach it. */
  public boolean canMove(int shard) {
    return elsewhere(shard).isPresent();
  }

  private boolean isSelf(NodeId node) {
    return node.name().equals(self.name());
  }

  /** The address for clients of the shard's leader, if that is another node. */
  private Optional<RedisAddress> elsewhere(int shard) {
    return leaders
        .probableLeader(shard, self.name())
        .filter(leader -> !isSelf(leader))
        .flatMap(leader -> leaders.view().named(leader.name()))
        .filter(ClusterView.Node::reachable)
        .flatMap(ClusterView.Node::resp)
        .flatMap(RedisAddress::parse);
  }
}
