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
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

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
    if (keys.isEmpty() || !appliesTo(client)) {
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

  /** The web console and the Java API can't follow a redirection. */
  private boolean appliesTo(Client client) {
    return isOn
        && !client.isJavaClient()
        && !client.node().caller().origin().protocol().equals("http");
  }

  /** Whether the client adds up the keys of several masters, as in Redis Cluster. */
  public boolean dividesKeysFor(Client client) {
    return appliesTo(client) && client.router().hasLeaders();
  }

  /**
   * The shards whose keys this node lists and counts, numbered from 0: those that it leads. If it
   * leads none, it is a replica of the first shard's leader, and has that node's keys. Throws if
   * the client might miss a shard at all nodes.
   */
  public List<Integer> shardsToList(Keyspace keyspace, Client client) {
    List<String> names = new ArrayList<>();
    for (int shard = keyspace.first(); shard < keyspace.end(); shard++) {
      Optional<NodeId> leader = leaders.leader(shard);
      if (leader.isEmpty()
          ? leaders.isAssigned(shard, self.name())
          : !isSelf(leader.get()) && !canMove(shard)) {
        throw new CommandException(
            "CLUSTERDOWN shard %d has no leader that clients can reach: try again"
                .formatted(shard));
      }
      names.add(leaders.probableLeader(shard, self.name()).map(NodeId::name).orElse(""));
    }
    String master =
        names.contains(self.name()) || client.scansReplicas() ? self.name() : names.getFirst();
    return IntStream.range(0, names.size())
        .filter(n -> names.get(n).equals(master))
        .boxed()
        .toList();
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
