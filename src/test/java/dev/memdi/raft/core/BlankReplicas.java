package dev.memdi.raft.core;

import dev.memdi.api.ClusterView;
import dev.memdi.api.NodeId;
import dev.memdi.api.ViewNodes;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Blank replicas of a shard, and a network that delivers on request. */
final class BlankReplicas {
  static final int EXPECT = 3;

  /** The initial voters with which each node was created; blank ones are not in it. */
  final SortedMap<NodeId, ShardBootstrap.InitialVoters> bootstrapped = new TreeMap<>();

  final SortedMap<NodeId, ShardBootstrap> blank = new TreeMap<>();
  final List<ShardBootstrap.Send> network = new ArrayList<>();
  ClusterView view = ClusterView.EMPTY;

  void start(String... nodes) {
    for (String node : nodes) {
      blank.put(Given.id(node), ShardBootstrap.blank(Given.peer(node)));
    }
    see(blank.keySet().stream().toList());
  }

  void see(String... nodes) {
    see(Stream.of(nodes).map(Given::id).toList());
  }

  void see(List<NodeId> nodes) {
    view =
        new ClusterView(
            nodes.stream().map(n -> ViewNodes.of(n, n.name() + ":1", true, false)).toList());
  }

  void restart(String old, String young) {
    blank.remove(Given.id(old));
    bootstrapped.remove(Given.id(old));
    blank.put(Given.id(young), ShardBootstrap.blank(Given.peer(young)));
  }

  void preVote(String node) {
    ShardBootstrap bootstrap = blank.get(Given.id(node));
    if (bootstrap != null) {
      react(bootstrap, bootstrap.prepare(view, EXPECT));
    }
  }

  private void react(ShardBootstrap before, ShardBootstrap.Reaction reaction) {
    NodeId self = before.self().id();
    blank.put(self, reaction.next());
    network.addAll(reaction.sends());
    reaction
        .declared()
        .ifPresent(initialVoters -> {
          blank.remove(self);
          bootstrapped.put(self, initialVoters);
        });
  }

  void deliver(ShardBootstrap.Send send) {
    NodeId to = send.to().id();
    ShardBootstrap bootstrap = blank.get(to);
    if (bootstrap != null) {
      react(bootstrap, bootstrap.receive(send.message(), view));
    } else if (bootstrapped.containsKey(to)
        && send.message() instanceof ShardBootstrap.Message.Prepare preVote) {
      network.add(
          new ShardBootstrap.Send(
              preVote.from(),
              new ShardBootstrap.Message.Exists(preVote.ballot(), bootstrapped.get(to))));
    }
  }

  /** Delivers everything but declarations to these, which are lost. */
  void deliverAllButDeclarationsTo(String... deaf) {
    List<NodeId> ids = Subject.ids(deaf);
    while (!network.isEmpty()) {
      ShardBootstrap.Send next = network.removeFirst();
      if (!(next.message() instanceof ShardBootstrap.Message.Declare)
          || !ids.contains(next.to().id())) {
        deliver(next);
      }
    }
  }

  void deliverAll() {
    deliverAllButDeclarationsTo();
  }

  /** The sets of initial voters of which a majority lives and was created with that set. */
  List<ShardBootstrap.InitialVoters> living() {
    return bootstrapped.values().stream()
        .distinct()
        .filter(f -> f.configuration().majority(id -> f.equals(bootstrapped.get(id))))
        .toList();
  }
}
