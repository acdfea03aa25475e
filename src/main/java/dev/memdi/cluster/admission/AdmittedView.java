package dev.memdi.cluster.admission;

import dev.memdi.api.ClusterView;
import dev.memdi.api.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The view that a node's actors get. Nodes that this one shuns are missing. Nodes that it has not
 * judged yet are unreachable, so that no shard is founded without their veto.
 */
final class AdmittedView {
  private final KnownPeers neighbours;
  private final Map<NodeId, Duration> undecidedSince = new TreeMap<>();

  AdmittedView(KnownPeers neighbours) {
    this.neighbours = neighbours;
  }

  /** What replicas may do at each address. */
  AdmissionStatus.Decisions decisions(Handshake own, Map<String, Trust> greeted) {
    Map<String, Trust> trust = new HashMap<>();
    for (ClusterView.Node node : neighbours.members()) {
      trust.put(node.address(), KnownPeers.greets(node) ? Trust.UNDECIDED : Trust.TRUSTED);
    }
    trust.putAll(greeted);
    trust.put(own.address(), Trust.TRUSTED);
    // A cluster gets its ID when no node of an earlier release is left, and those have no name.
    boolean mayBeMixed = !own.identity().hasCluster() && own.clusterName().isEmpty();
    return new AdmissionStatus.Decisions(
        own.stage() == Handshake.Stage.ADMITTED || own.isConfirmed(),
        trust,
        mayBeMixed ? Trust.TRUSTED : Trust.UNDECIDED,
        greeted.keySet());
  }

  /** Empty while an answer can be expected at any moment. */
  Optional<ClusterView> view(Map<String, Trust> greeted, Duration now) {
    List<ClusterView.Node> nodes = new ArrayList<>(neighbours.view().nodes());
    List<NodeId> undecided = new ArrayList<>();
    for (ClusterView.Node node : neighbours.members()) {
      Trust trust = trust(node, greeted);
      if (trust.isShunned()) {
        nodes.remove(node);
      } else if (trust == Trust.UNDECIDED && neighbours.view().reaches(node.id())) {
        nodes.set(nodes.indexOf(node), unreachable(node));
        undecided.add(node.id());
        undecidedSince.putIfAbsent(node.id(), now);
      }
    }
    undecidedSince.keySet().retainAll(undecided);
    return isHeldBack(now) ? Optional.empty() : Optional.of(new ClusterView(nodes));
  }

  boolean isHeldBack(Duration now) {
    return undecidedSince.values().stream()
        .anyMatch(since -> now.minus(since).compareTo(Admission.PATIENCE) < 0);
  }

  /** The members that are still undecided after the usual time. */
  List<NodeId> overdue(Duration now) {
    return undecidedSince.keySet().stream()
        .filter(node ->
            now.minus(undecidedSince.getOrDefault(node, now)).compareTo(Admission.PATIENCE) >= 0)
        .toList();
  }

  /** The earlier process of a node that has restarted stays until Pekko removes it. */
  Trust trust(ClusterView.Node node, Map<String, Trust> greeted) {
    if (neighbours.of(node.id()).isEmpty()) {
      return KnownPeers.greets(node) ? Trust.UNDECIDED : Trust.TRUSTED;
    }
    boolean isLatest =
        neighbours
            .at(node.address())
            .filter(message -> message.greeting().process().equals(node.id()))
            .isPresent();
    return isLatest ? greeted.getOrDefault(node.address(), Trust.UNDECIDED) : Trust.TRUSTED;
  }

  private static ClusterView.Node unreachable(ClusterView.Node node) {
    return new ClusterView.Node(
        node.id(),
        node.address(),
        node.http(),
        node.resp(),
        false,
        node.leaving(),
        node.memory(),
        node.stopping(),
        node.level());
  }
}
