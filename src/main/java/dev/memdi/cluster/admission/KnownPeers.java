package dev.memdi.cluster.admission;

import dev.memdi.api.ClusterView;
import dev.memdi.api.NodeId;
import dev.memdi.api.feature.OldestRelease;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.TreeMap;

/**
 * The other nodes: those in Pekko Cluster's view, and the latest handshake of each process. A node
 * may send one without being in the view, before it has joined. Its replicas have to vote all the
 * same.
 */
final class KnownPeers {
  private static final int MAX = 2_000;

  private final NodeId self;
  private final AdmissionRules rules;
  private final SequencedMap<NodeId, Handshake.Message> heard = new LinkedHashMap<>();
  private final Map<String, NodeId> lastAt = new TreeMap<>();
  private ClusterView view = ClusterView.EMPTY;

  KnownPeers(NodeId self, AdmissionRules rules) {
    this.self = self;
    this.rules = rules;
  }

  void viewChanged(ClusterView changed) {
    view.ids().filter(node -> changed.node(node).isEmpty()).forEach(this::forget);
    view = changed;
  }

  void hear(Handshake.Message message) {
    NodeId process = message.handshake().process();
    Handshake.Message before = heard.get(process);
    if (process.equals(self) || (before != null && before.number() > message.number())) {
      return;
    }
    heard.putLast(process, message);
    NodeId earlier = lastAt.put(message.handshake().address(), process);
    if (earlier != null && !earlier.equals(process) && view.node(earlier).isEmpty()) {
      forget(earlier);
    }
    if (heard.size() > MAX) {
      forget(heard.firstEntry().getKey());
    }
  }

  private void forget(NodeId process) {
    heard.remove(process);
    lastAt.values().remove(process);
  }

  ClusterView view() {
    return view;
  }

  /** The nodes in the view, without this one. */
  List<ClusterView.Node> members() {
    return view.nodes().stream().filter(node -> !node.id().equals(self)).toList();
  }

  boolean isMember(Handshake node) {
    return view.node(node.process()).isPresent();
  }

  /** The members whose release is too old. */
  List<ClusterView.Node> oldReleases() {
    return members().stream().filter(node -> !OldestRelease.accepts(node)).toList();
  }

  /** Only a member shows its release: a handshake does not. */
  private boolean isOldRelease(Handshake node) {
    return view.node(node.process()).filter(member -> !OldestRelease.accepts(member)).isPresent();
  }

  /** The members that can be expected to answer, and have not. */
  List<ClusterView.Node> awaited() {
    return members().stream()
        .filter(node ->
            OldestRelease.accepts(node) && view.reaches(node.id()) && of(node.id()).isEmpty())
        .toList();
  }

  Optional<Handshake> of(NodeId process) {
    return Optional.ofNullable(heard.get(process)).map(Handshake.Message::handshake);
  }

  /** The latest message from that address. */
  Optional<Handshake.Message> at(String address) {
    return Optional.ofNullable(lastAt.get(address)).map(heard::get);
  }

  /** The latest handshake from each address. */
  List<Handshake> all() {
    return lastAt.values().stream().flatMap(process -> of(process).stream()).toList();
  }

  /** The latest handshakes of the nodes with this cluster name that may take part in it. */
  List<Handshake> sameCluster(Handshake own) {
    return all().stream()
        .filter(node -> node.clusterName().equals(own.clusterName()))
        .filter(node -> node.stage() != Handshake.Stage.REFUSED && !isOldRelease(node))
        .toList();
  }

  /** Judges the sender of the latest handshake from each address. */
  Map<String, Trust> trust(Handshake own) {
    List<Handshake> rivals = new ArrayList<>(sameCluster(own));
    rivals.add(own);
    Map<String, Trust> trust = new TreeMap<>();
    all().forEach(node -> trust.put(node.address(), judge(own, node, rivals)));
    return trust;
  }

  private Trust judge(Handshake own, Handshake node, List<Handshake> rivals) {
    if (!node.clusterName().equals(own.clusterName())) {
      return Trust.OTHER_NAME;
    }
    if (isOldRelease(node)) {
      return Trust.OLD_RELEASE;
    }
    if (rules.isForeign(own, node)) {
      return own.hasMet(node) ? Trust.UNDECIDED : Trust.FOREIGN;
    }
    if (rivals.stream().anyMatch(rival -> rules.givesWay(node, rival))) {
      return Trust.DUPLICATE;
    }
    if (rules.isOlder(node.identity(), own.identity()) || isReplaced(node, own)) {
      return Trust.OLDER;
    }
    if (node.stage() == Handshake.Stage.REFUSED) {
      return Trust.REFUSED;
    }
    // No directory records the nodes without data, so those that ran before this one may stay.
    boolean isJudged = node.holdsData() || node.started() > own.started();
    if (isJudged && new Strangers(rivals).refusal(own, node).isPresent()) {
      return Trust.STRANGER;
    }
    // Until one of the two has the other's ID, it might carry data from one cluster to another.
    boolean agree = own.identity().hasCluster() == node.identity().hasCluster();
    return agree || own.hasMet(node) || (own.identity().hasCluster() && own.isConfirmed())
        ? Trust.TRUSTED
        : Trust.UNDECIDED;
  }

  /**
   * Whether a directory has data but no identity, although the witness knows an identity of that
   * node. So it is a copy from before the upgrade, or of another cluster.
   */
  static boolean isReplaced(Handshake node, Handshake witness) {
    return node.identity().inherited()
        && witness.identity().knowsName(node.name())
        && witness.identity().of(node.identity()).isEmpty();
  }

  /**
   * Whether a confirmed process at another address has taken this one's place. It has the same
   * directory, or it has the same name and started later, as a pod does whose machine was lost.
   */
  boolean isSuperseded(NodeId process, Handshake own) {
    return of(process)
        .filter(node ->
            sameCluster(own).stream()
                .anyMatch(rival ->
                    rival.isConfirmed() && view.reaches(rival.process()) && follows(rival, node)))
        .isPresent();
  }

  private boolean follows(Handshake rival, Handshake node) {
    return node.identity().isSameDirectory(rival.identity())
        ? rules.givesWay(node, rival)
        : rival.name().equals(node.name())
            && !rival.address().equals(node.address())
            && rival.started() > node.started();
  }
}
