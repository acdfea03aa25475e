package dev.memdi.raft.core;

import dev.memdi.api.ClusterView;
import dev.memdi.api.NodeId;
import dev.memdi.api.ViewNodes;
import dev.memdi.raft.core.log.Peer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/**
 * Explores every bootstrap of a shard on a few nodes, with a bounded number of proposals and
 * restarts. Whatever a node ever sent to another may arrive at any time, any number of times, or
 * never: that is loss, duplication and reordering at once. What it sends to itself arrives at once.
 */
final class BootstrapExploration {
  private static final int EXPECT = 3;

  /** A node: blank, as {@code bootstrap} says, or created with {@code initialVoters}. */
  record Node(ShardBootstrap bootstrap, Optional<ShardBootstrap.InitialVoters> initialVoters) {
    static Node blank(NodeId id) {
      return new Node(ShardBootstrap.blank(Given.peer(id)), Optional.empty());
    }

    NodeId id() {
      return bootstrap.self().id();
    }
  }

  /** Everything at one moment: nodes and messages by their numbers. */
  private record State(List<Integer> nodes, BitSet sent, int proposals, int restarts) {}

  /** The reaction of a node to a message in a certain view of the cluster. */
  private record Told(int node, int message, ClusterView view) {}

  private record Outcome(int node, BitSet sent) {}

  /** Values by small numbers, so that states are quickly compared. */
  private static final class Numbers<T> {
    private final Map<T, Integer> numbers = new HashMap<>();
    private final List<T> values = new ArrayList<>();

    int of(T value) {
      return numbers.computeIfAbsent(
          value,
          v -> {
            values.add(v);
            return values.size() - 1;
          });
    }

    T get(int number) {
      return values.get(number);
    }
  }

  private final int proposals;
  private final int restarts;
  private final BiConsumer<List<Node>, List<ShardBootstrap.InitialVoters>> check;
  private final Numbers<Node> nodes = new Numbers<>();
  private final Numbers<ShardBootstrap.Send> messages = new Numbers<>();
  private final Map<Told, Outcome> outcomes = new HashMap<>();
  private final Set<State> seen = new HashSet<>();
  private final Deque<State> ahead = new ArrayDeque<>();

  /**
   * Explores with these total numbers of proposals and restarts.
   *
   * @param check is shown every state: its nodes, and the sets of initial voters of which a
   *     majority lives and was created
   */
  BootstrapExploration(
      int proposals,
      int restarts,
      BiConsumer<List<Node>, List<ShardBootstrap.InitialVoters>> check) {
    this.proposals = proposals;
    this.restarts = restarts;
    this.check = check;
  }

  /** Visits every state that can be reached; returns how many there are. */
  int explore(String... names) {
    List<Integer> blank = new ArrayList<>();
    for (String name : names) {
      blank.add(nodes.of(Node.blank(new NodeId(name, 1))));
    }
    visit(new State(blank, new BitSet(), 0, 0));
    while (!ahead.isEmpty()) {
      expand(ahead.removeLast());
    }
    return seen.size();
  }

  private void visit(State state) {
    if (seen.add(state)) {
      List<Node> all = state.nodes().stream().map(nodes::get).toList();
      check.accept(all, living(all));
      ahead.add(state);
    }
  }

  private void expand(State state) {
    ClusterView view = view(state);
    for (int i = 0; i < state.nodes().size(); i++) {
      Node node = nodes.get(state.nodes().get(i));
      if (node.initialVoters().isEmpty() && state.proposals() < proposals) {
        Outcome outcome = settle(node.bootstrap().prepare(view, EXPECT), view);
        if (!outcome.sent().isEmpty()) {
          visit(after(state, i, outcome, 1, 0));
        }
      }
      if (state.restarts() < restarts) {
        Node young = Node.blank(new NodeId(node.id().name(), node.id().incarnation() + 1));
        visit(after(state, i, new Outcome(nodes.of(young), new BitSet()), 0, 1));
      }
      for (int m = state.sent().nextSetBit(0); m >= 0; m = state.sent().nextSetBit(m + 1)) {
        if (messages.get(m).to().id().equals(node.id())) {
          Told told = new Told(state.nodes().get(i), m, view);
          visit(after(state, i, outcomes.computeIfAbsent(told, this::outcome), 0, 0));
        }
      }
    }
  }

  private static State after(State state, int i, Outcome outcome, int proposals, int restarts) {
    List<Integer> next = new ArrayList<>(state.nodes());
    next.set(i, outcome.node());
    BitSet sent = (BitSet) state.sent().clone();
    sent.or(outcome.sent());
    return new State(next, sent, state.proposals() + proposals, state.restarts() + restarts);
  }

  private Outcome outcome(Told told) {
    Node node = nodes.get(told.node());
    ShardBootstrap.Message message = messages.get(told.message()).message();
    if (node.initialVoters().isEmpty()) {
      return settle(node.bootstrap().receive(message, told.view()), told.view());
    }
    BitSet sent = new BitSet();
    if (message instanceof ShardBootstrap.Message.Prepare preVote) {
      ShardBootstrap.Message bootstrapped =
          new ShardBootstrap.Message.Exists(preVote.ballot(), node.initialVoters().get());
      sent.set(messages.of(new ShardBootstrap.Send(preVote.from(), bootstrapped)));
    }
    return new Outcome(told.node(), sent);
  }

  /** Delivers a node's messages to itself. */
  private Outcome settle(ShardBootstrap.Reaction reaction, ClusterView view) {
    Peer self = reaction.next().self();
    Node node = new Node(reaction.next(), reaction.declared());
    BitSet sent = new BitSet();
    Deque<ShardBootstrap.Send> sends = new ArrayDeque<>(reaction.sends());
    while (!sends.isEmpty()) {
      ShardBootstrap.Send send = sends.removeFirst();
      if (!send.to().equals(self)) {
        sent.set(messages.of(send));
      } else if (node.initialVoters().isEmpty()) {
        ShardBootstrap.Reaction own = node.bootstrap().receive(send.message(), view);
        node = new Node(own.next(), own.declared());
        sends.addAll(own.sends());
      }
    }
    return new Outcome(nodes.of(node), sent);
  }

  private ClusterView view(State state) {
    return new ClusterView(
        state.nodes().stream()
            .map(number -> nodes.get(number).bootstrap().self())
            .map(p -> ViewNodes.of(p.id(), p.address(), true, false))
            .toList());
  }

  private static List<ShardBootstrap.InitialVoters> living(List<Node> all) {
    Map<NodeId, ShardBootstrap.InitialVoters> bootstrapped = new TreeMap<>();
    for (Node node : all) {
      node.initialVoters().ifPresent(initialVoters -> bootstrapped.put(node.id(), initialVoters));
    }
    return bootstrapped.values().stream()
        .distinct()
        .filter(f -> f.configuration().majority(id -> f.equals(bootstrapped.get(id))))
        .toList();
  }
}
