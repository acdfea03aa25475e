package dev.memdi.cluster.admission;

import dev.memdi.api.ClusterView;
import dev.memdi.api.NodeId;
import dev.memdi.api.feature.OldestRelease;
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
      trust.put(node.address(), beforeHandshake(node));
    }
    trust.putAll(contacted);
    for (Handshake node : peers.all()) {
      // A former member may return with an old release, which shows only when it has joined.
      if (own.identity().refusesOldReleases()
          && !node.identity().refusesOldReleases()
          && !peers.isMember(node)) {
        trust.replace(node.address(), Trust.TRUSTED, Trust.UNDECIDED);
      }
    }
    trust.put(own.address(), Trust.TRUSTED);
    return new AdmissionStatus.Decisions(
        own.stage() == Handshake.Stage.ADMITTED || own.isConfirmed(),
        trust,
        Trust.UNDECIDED,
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
        nodes.set(nodes.indexOf(node), node.seenAs(node.id(), /* reachable= */ false));
        undecided.add(node.id());
        undecidedSince.putIfAbsent(node.id(), now);
      }
    }
    undecidedSince.keySet().retainAll(undecided);
    return isHeldBack(now)
        ? Optional.empty()
        : Optional.of(new ClusterView(nodes, peers.view().reach(), peers.view().sick()));
  }

  boolean isHeldBack(Duration now) {
    return overdue(now).size() < undecidedSince.size();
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
    if (peers.of(node.id()).isEmpty() || !OldestRelease.accepts(node)) {
      return beforeHandshake(node);
    }
    boolean isLatest =
        peers
            .at(node.address())
            .filter(message -> message.handshake().process().equals(node.id()))
            .isPresent();
    return isLatest ? contacted.getOrDefault(node.address(), Trust.UNDECIDED) : Trust.TRUSTED;
  }

  private static Trust beforeHandshake(ClusterView.Node node) {
    return OldestRelease.accepts(node) ? Trust.UNDECIDED : Trust.OLD_RELEASE;
  }
}
