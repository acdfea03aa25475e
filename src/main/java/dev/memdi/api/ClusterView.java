package dev.memdi.api;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The nodes of the cluster as one node sees them at the moment, ordered by their IDs. Only a hint:
 * nodes see changes at different times, so no safety property may depend on it.
 *
 * @param sick the names of the nodes that are sick, and why
 */
@Internal
public record ClusterView(List<Node> nodes, Reach reach, SortedMap<String, Sickness> sick) {
  public static final ClusterView EMPTY = new ClusterView(List.of());

  public ClusterView {
    nodes = nodes.stream().sorted(Comparator.comparing(Node::id)).toList();
    sick = Collections.unmodifiableSortedMap(new TreeMap<>(sick));
  }

  /** A view in which no node is sick. */
  public ClusterView(List<Node> nodes, Reach reach) {
    this(nodes, reach, Collections.emptySortedMap());
  }

  /** A view in which the links show no fault. */
  public ClusterView(List<Node> nodes) {
    this(nodes, Reach.WHOLE);
  }

  /**
   * A node of the cluster.
   *
   * @param address {@code host:port} for connections between nodes
   * @param http {@code host:port} of its HTTP server, if it has one
   * @param resp {@code host:port} for Redis clients, if it accepts them
   * @param reachable whether it answers, directly or through another node
   * @param leaving whether it is leaving the cluster
   * @param memory how many bytes its data may take
   * @param stopping whether it is leaving because it is stopped in order; other nodes may have
   *     marked it as down instead
   * @param level its feature level, at most {@link #LATEST}
   * @param holdsData false if it serves requests, but never has a replica
   * @param commandMemory how many bytes a command may use
   */
  public record Node(
      NodeId id,
      String address,
      Optional<String> http,
      Optional<String> resp,
      boolean reachable,
      boolean leaving,
      long memory,
      boolean stopping,
      int level,
      boolean holdsData,
      long commandMemory) {
    /** The feature level of this version. */
    public static final int LATEST = 12;

    /** This node under an identity and with a reachability that may differ from its own. */
    public Node seenAs(NodeId id, boolean reachable) {
      return new Node(
          id,
          address,
          http,
          resp,
          reachable,
          leaving,
          memory,
          stopping,
          level,
          holdsData,
          commandMemory);
    }
  }

  public Stream<NodeId> ids() {
    return nodes.stream().map(Node::id);
  }

  /** This view with only the nodes that may hold replicas. */
  public ClusterView holders() {
    return nodes.stream().allMatch(Node::holdsData)
        ? this
        : new ClusterView(nodes.stream().filter(Node::holdsData).toList(), reach, sick);
  }

  /** This view with other verdicts on the health of its nodes. */
  public ClusterView withSick(Map<String, Sickness> verdicts) {
    return new ClusterView(nodes, reach, new TreeMap<>(verdicts));
  }

  public boolean isSick(String name) {
    return sick.containsKey(name);
  }

  /** Whether clients should leave that node: it is sick, and most nodes can take them. */
  public boolean givesWay(String name) {
    return isSick(name)
        && nodes.stream().filter(it -> answers(it.id()) && !isSick(it.id().name())).count()
            > nodes.size() / 2;
  }

  /** Whether neither the membership nor the links show a fault of that process. */
  public boolean answers(NodeId id) {
    return reaches(id) && !reach.silent().contains(id);
  }

  /** Whether that process is in this view, and never holds a replica. */
  public boolean isWithoutData(NodeId id) {
    return node(id).filter(node -> !node.holdsData()).isPresent();
  }

  public Optional<Node> node(NodeId id) {
    int index = firstFrom(id);
    return index < nodes.size() && nodes.get(index).id().equals(id)
        ? Optional.of(nodes.get(index))
        : Optional.empty();
  }

  /** The node of that name; of several incarnations, the reachable one. */
  public Optional<Node> named(String name) {
    if (name.isEmpty()) {
      return Optional.empty(); // operators may ask for it, as by a variable that is not set
    }
    return nodes.subList(firstFrom(new NodeId(name, 0)), nodes.size()).stream()
        .takeWhile(n -> n.id().name().equals(name))
        .max(Comparator.comparing(n -> reaches(n.id())));
  }

  /** The index of the first node whose ID is not before {@code id}, by binary search. */
  private int firstFrom(NodeId id) {
    int low = 0;
    int high = nodes.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (nodes.get(middle).id().compareTo(id) < 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  public boolean reaches(NodeId id) {
    return node(id).map(n -> n.reachable() && !n.leaving()).orElse(false);
  }
}
