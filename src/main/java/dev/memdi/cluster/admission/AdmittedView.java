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
 * The view that a node's actors get. Excluded nodes are missing. Nodes that this one has not
 * checked yet are unreachable, so that no shard is bootstrapped before they can veto it.
 */
final class AdmittedView {
  private final KnownPeers peers;
  private final Map<NodeId, Duration> undecidedSince = new TreeMap<>();

  AdmittedView(KnownPeers peers) {
    this.peers = peers;
  }

  /** Decides which addresses replicas may talk to. */
  AdmissionStatus.Decisions decisions(Handshake own, Map<String, Trust> contacted) {
    Map<String, Trust> trust = new HashMap<>();
    for (ClusterView.Node node : peers.members()) {
      trust.put(node.address(), KnownPeers.sendsHandshakes(node) ? Trust.UNDECIDED : Trust.TRUSTED);
    }
    trust.putAll(contacted);
    trust.put(own.address(), Trust.TRUSTED);
    // A cluster gets its ID when no node of an earlier release is left, and those have no name.
    boolean mayBeMixed = !own.identity().hasCluster() && own.clusterName().isEmpty();
    return new AdmissionStatus.Decisions(
        own.stage() == Handshake.Stage.ADMITTED || own.isConfirmed(),
        trust,
        mayBeMixed ? Trust.TRUSTED : Trust.UNDECIDED,
        contacted.keySet());
  }

  /** Empty while an answer can be expected at any moment. */
  Optional<ClusterView> view(Map<String, Trust> contacted, Duration now) {
    List<ClusterView.Node> nodes = new ArrayList<>(peers.view().nodes());
    List<NodeId> undecided = new ArrayList<>();
    for (ClusterView.Node node : peers.members()) {
      Trust trust = trust(node, contacted);
      if (trust.isExcluded()) {
        nodes.remove(node);
      } else if (trust == Trust.UNDECIDED && peers.view().reaches(node.id())) {
        nodes.set(nodes.indexOf(node), unreachable(node));
        undecided.add(node.id());
        undecidedSince.putIfAbsent(node.id(), now);
      }
    }
    undecidedSince.keySet().retainAll(undecided);
    return isHeldBack(now)
        ? Optional.empty()
        : Optional.of(new ClusterView(nodes, peers.view().reach()));
  }

  boolean isHeldBack(Duration now) {
    return undecidedSince.values().stream()
        .anyMatch(since -> now.minus(since).compareTo(Admission.ANSWER_TIMEOUT) < 0);
  }

  /** The members that are still undecided after the usual time. */
  List<NodeId> overdue(Duration now) {
    return undecidedSince.keySet().stream()
        .filter(node ->
            now.minus(undecidedSince.getOrDefault(node, now)).compareTo(Admission.ANSWER_TIMEOUT)
                >= 0)
        .toList();
  }

  /** The earlier process of a node that has restarted stays until Pekko removes it. */
  Trust trust(ClusterView.Node node, Map<String, Trust> contacted) {
    if (peers.of(node.id()).isEmpty()) {
      return KnownPeers.sendsHandshakes(node) ? Trust.UNDECIDED : Trust.TRUSTED;
    }
    boolean isLatest =
        peers
            .at(node.address())
            .filter(message -> message.handshake().process().equals(node.id()))
            .isPresent();
    return isLatest ? contacted.getOrDefault(node.address(), Trust.UNDECIDED) : Trust.TRUSTED;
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
        node.level(),
        node.holdsData(),
        node.commandMemory());
  }
}
