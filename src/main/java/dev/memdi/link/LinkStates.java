package dev.memdi.link;

import dev.memdi.api.NodeId;
import dev.memdi.api.Reach;
import dev.memdi.cluster.LinksChanged;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Decides which nodes this one can't reach directly, and which node relays for each of them. Nodes
 * report their links to each other.
 *
 * <p>A missing link alone proves nothing: a firewall may block only its port. So a node is <i>cut
 * off</i> only if nothing arrives through Pekko's remoting either. Time is counted in ticks, so a
 * process that was paused blames no other node.
 */
final class LinkStates {
  /** A node without a link is cut off after this many quiet ticks: about two seconds. */
  static final int CUT_OFF = 7;

  /** Other nodes notice a dead node a moment later, and until then it looks like a broken link. */
  static final int BROKEN = CUT_OFF + 3;

  /** A new node gets more ticks, since it may not know this one yet. */
  static final int GRACE = 10;

  /**
   * A link that has never been open is broken only after about 20 s. A starting node may link to
   * one peer long before another. A relay bridges that, and a broken link would move the primary.
   */
  static final int NEVER_OPENED = 60;

  /** After about five seconds without a link, TCP pauses for six seconds or more. */
  static final int LONG_OUTAGE = 15;

  private static final class State {
    int brokenAt = NEVER_OPENED;
    boolean linked;
    boolean usesLinks; // a node with links disabled sends nothing, and is not silent for that
    int quiet = -GRACE;
    int untilLongOutage; // counts down from the end of a link
    Optional<PeerLinks.Report> report = Optional.empty();
  }

  private final NodeId self;
  private final SortedMap<NodeId, State> peers = new TreeMap<>();

  LinkStates(NodeId self) {
    this.self = self;
  }

  /** Sets the other nodes. Calls about any other node have no effect. */
  void follow(Collection<NodeId> nodes) {
    peers.keySet().retainAll(nodes);
    nodes.forEach(node -> peers.putIfAbsent(node, new State()));
  }

  private State of(NodeId node) {
    return peers.getOrDefault(node, new State());
  }

  void opened(NodeId node) {
    of(node).untilLongOutage = 0;
    of(node).linked = true;
    of(node).brokenAt = BROKEN;
    of(node).usesLinks = true;
    of(node).quiet = 0;
  }

  /**
   * @param wasSilent whether the link was closed because nothing arrived
   */
  void closed(NodeId node, boolean wasSilent) {
    State state = of(node);
    state.linked = false;
    state.untilLongOutage = LONG_OUTAGE;
    state.quiet = wasSilent ? CUT_OFF - 1 : 0;
    state.report = Optional.empty();
  }

  /** A message of that node has arrived through Pekko's remoting. */
  void heard(NodeId node) {
    of(node).usesLinks = true;
    of(node).quiet = Math.min(of(node).quiet, 0);
  }

  void reported(PeerLinks.Report report) {
    of(report.from()).report = Optional.of(report);
    report.linked().forEach(node -> of(node).usesLinks = true);
  }

  /** Returns the nodes whose link was closed {@link #LONG_OUTAGE} ticks ago. */
  List<NodeId> tick() {
    List<NodeId> lost = nodes(state -> state.untilLongOutage == 1);
    for (State state : peers.values()) {
      if (!state.linked) {
        state.quiet = Math.min(state.quiet + 1, state.brokenAt);
        state.untilLongOutage = Math.max(0, state.untilLongOutage - 1);
      }
    }
    return lost;
  }

  /** This node's report for the others. */
  PeerLinks.Report report() {
    return new PeerLinks.Report(
        self, nodes(state -> state.linked), nodes(state -> state.quiet >= state.brokenAt));
  }

  private List<NodeId> nodes(Predicate<State> test) {
    return peers.keySet().stream().filter(node -> test.test(of(node))).toList();
  }

  private List<PeerLinks.Report> reports() {
    return peers.values().stream()
        .filter(state -> state.linked)
        .flatMap(state -> state.report.stream())
        .toList();
  }

  /** The relay for each node that is cut off and has one. */
  Map<NodeId, NodeId> relays() {
    Map<NodeId, NodeId> relays = new TreeMap<>();
    for (NodeId node : nodes(state -> state.quiet >= CUT_OFF)) {
      reports().stream()
          .filter(report -> report.linked().contains(node))
          .findFirst()
          .ifPresent(report -> relays.put(node, report.from()));
    }
    return relays;
  }

  LinksChanged summary() {
    List<NodeId> linked = new ArrayList<>(nodes(state -> state.linked));
    linked.addAll(relays().keySet());
    List<NodeId> silent =
        new ArrayList<>(nodes(state -> state.usesLinks && state.quiet >= CUT_OFF));
    silent.removeAll(linked);

    List<PeerLinks.Report> reports = new ArrayList<>(reports());
    reports.add(report());
    List<Reach.BrokenLink> broken = new ArrayList<>();
    for (PeerLinks.Report report : reports) {
      report.cutOff().stream()
          .filter(linked::contains)
          .forEach(node -> broken.add(Reach.BrokenLink.between(report.from(), node)));
    }
    return new LinksChanged(linked, new Reach(silent, broken));
  }
}
