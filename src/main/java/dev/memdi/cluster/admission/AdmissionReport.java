package dev.memdi.cluster.admission;

import dev.memdi.api.ClusterView;
import dev.memdi.api.Finding;
import dev.memdi.api.Findings;
import dev.memdi.api.NodeId;
import dev.memdi.api.feature.OldestRelease;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports the decisions of the {@link AdmissionController} to the log and to the cluster's health.
 */
final class AdmissionReport {
  private static final Logger LOG = LoggerFactory.getLogger(AdmissionController.class);

  /** A start takes less, unless nodes are missing. */
  private static final Duration QUIET_FOR = Duration.ofSeconds(5);

  private final KnownPeers peers;
  private final Set<String> logged = new TreeSet<>();
  private final Set<NodeId> downed = new TreeSet<>();
  private volatile List<Finding> findings = List.of();
  private String cluster = "";
  private boolean hasFailed;

  AdmissionReport(KnownPeers peers, Findings health, boolean restored) {
    this.peers = peers;
    health.watch(() -> findings);
    if (restored) {
      LOG.warn(
          "memdi.node.restored is on: leave it out when this node starts again, or an older copy"
              + " of its data directory goes unnoticed");
    }
  }

  void saved(Optional<String> failure) {
    if (failure.isPresent() && !hasFailed) {
      LOG.warn("can't write the identity of the data directory; trying again: {}", failure.get());
    }
    hasFailed = failure.isPresent();
  }

  /**
   * @param obstacle what this node waits for before it takes part
   * @param undecided the members that it has not been able to judge for some time
   */
  void review(
      Handshake own,
      Map<String, Trust> trust,
      Optional<String> obstacle,
      Collection<NodeId> undecided,
      Duration now) {
    if (!own.cluster().equals(cluster) && own.isConfirmed()) {
      cluster = own.cluster();
      LOG.info("the ID of the cluster is {}", cluster);
    }
    List<Finding> found = new ArrayList<>();
    if (now.compareTo(QUIET_FOR) >= 0) {
      obstacle.ifPresent(why ->
          found.add(new Finding(Finding.Kind.WRONG_DIRECTORY, "does not take part yet: " + why)));
    }
    if (undecided.stream().anyMatch(node -> peers.of(node).isPresent())) {
      found.add(
          new Finding(
              Finding.Kind.WRONG_DIRECTORY,
              "does not work with all nodes, because no majority of memdi.cluster.expect nodes has"
                  + " confirmed the ID of the cluster; start the missing nodes"));
    }
    List<String> lines = new ArrayList<>();
    for (Handshake node : peers.all()) {
      Trust judged = trust.getOrDefault(node.address(), Trust.UNDECIDED);
      Optional<String> text =
          complaint(judged, node)
              .map(why -> "ignores node %s at %s: %s".formatted(node.name(), node.address(), why));
      if (judged != Trust.OTHER_NAME && judged != Trust.STRANGER && isRunning(node)) {
        text.ifPresent(words -> found.add(new Finding(Finding.Kind.WRONG_DIRECTORY, words)));
      }
      text.ifPresent(lines::add);
    }
    for (ClusterView.Node node : peers.oldReleases()) {
      if (peers.view().reaches(node.id())) {
        String why = OldestRelease.refusal(node);
        found.add(new Finding(Finding.Kind.OLD_RELEASE, "a member is ignored: " + why));
        lines.add("ignores a member: " + why);
      }
    }
    findings = List.copyOf(found);
    logged.retainAll(lines);
    lines.stream().filter(logged::add).forEach(line -> LOG.warn("this node {}", line));
  }

  private boolean isRunning(Handshake node) {
    return node.stage() != Handshake.Stage.REFUSED && peers.view().reaches(node.process());
  }

  private static Optional<String> complaint(Trust trust, Handshake node) {
    return switch (trust) {
      case UNDECIDED, TRUSTED, REFUSED, OLD_RELEASE -> Optional.empty();
      case OTHER_NAME -> Optional.of("its memdi.cluster.name is '" + node.clusterName() + "'");
      case FOREIGN ->
          Optional.of("its data directory belongs to another cluster, " + node.cluster());
      case STRANGER ->
          Optional.of("the cluster has users, and that new node lacks them, or a secret");
      case OLDER -> Optional.of("its data directory is an older copy");
      case DUPLICATE -> Optional.of("another process has the same data directory, or a copy of it");
    };
  }

  /** The addresses of members that are strangers, each once. */
  List<String> strangers(Map<String, Trust> trust) {
    return peers.all().stream()
        .filter(node -> trust.get(node.address()) == Trust.STRANGER && peers.isMember(node))
        .filter(node -> downed.add(node.process()))
        .map(Handshake::address)
        .toList();
  }

  /**
   * The addresses of silent members that other processes have replaced, each once. While such a
   * member stays, Pekko lets no node leave, and shards keep it as a member.
   */
  List<String> superseded(Handshake own) {
    downed.removeIf(node -> peers.view().node(node).isEmpty());
    List<String> addresses = new ArrayList<>();
    for (ClusterView.Node node : peers.members()) {
      if (!node.reachable()
          && !node.leaving()
          && peers.isSuperseded(node.id(), own)
          && downed.add(node.id())) {
        LOG.info(
            "node {} ({}) is marked as down: it is silent, and the node now runs at another address",
            node.id(),
            node.address());
        addresses.add(node.address());
      }
    }
    return addresses;
  }
}
