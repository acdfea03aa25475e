package dev.memdi.cluster.admission;

import dev.memdi.api.ClusterView;
import dev.memdi.api.feature.OldestRelease;
import java.util.Collection;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BiConsumer;

/** Resends this node's handshake until each reachable member has the latest one. */
final class HandshakeSender {
  private final KnownPeers peers;
  private final BiConsumer<String, String> post;
  private final SortedSet<String> contacted = new TreeSet<>(); // in this round
  private Handshake own;
  private long number = 1;

  /**
   * @param post sends a text to an address
   */
  HandshakeSender(KnownPeers peers, Handshake own, BiConsumer<String, String> post) {
    this.peers = peers;
    this.own = own;
    this.post = post;
  }

  /**
   * Sends a changed handshake to all known peers, unless only the versions of other nodes changed.
   */
  void update(Handshake now) {
    boolean isNews =
        now.stage() != own.stage()
            || !now.users().equals(own.users())
            || !now.cluster().equals(own.cluster())
            || now.identity().level() != own.identity().level()
            || !now.identity().directory().equals(own.identity().directory())
            || !now.identity().version().equals(own.identity().version());
    own = now;
    if (isNews) {
      number++;
      contacted.clear();
      ask(peers.sameCluster(own).stream().map(Handshake::address).toList());
    }
  }

  void answer(String address) {
    send(address, false);
  }

  /** Asks those of the nodes that were not asked in this round. */
  void ask(Collection<String> addresses) {
    for (String address : addresses) {
      if (!address.equals(own.address()) && contacted.add(address)) {
        send(address, true);
      }
    }
  }

  void nextRound() {
    contacted.clear();
  }

  /** The members that lack the latest handshake, or that this node does not trust. */
  SortedSet<String> due(AdmittedView view, Map<String, Trust> trust) {
    SortedSet<String> due = new TreeSet<>();
    for (ClusterView.Node node : peers.members()) {
      boolean hasLatest =
          peers.at(node.address()).filter(message -> message.seen() == number).isPresent();
      if (OldestRelease.accepts(node)
          && peers.view().reaches(node.id())
          && (!hasLatest || view.trust(node, trust) != Trust.TRUSTED)) {
        due.add(node.address());
      }
    }
    return due;
  }

  /**
   * A stranger of 0.6.0 does not stop by itself, and sends requests to each node whose handshake it
   * has. So a member of that release must send its handshake first, as it always does.
   */
  private boolean mayBeOldStranger(String address) {
    if (!own.users().refusesStrangers() || !own.isConfirmed()) {
      return false;
    }
    boolean isUnheard =
        peers.members().stream()
            .filter(node -> node.address().equals(address) && peers.of(node.id()).isEmpty())
            .anyMatch(node -> node.level() <= OldestRelease.LEVEL);
    return isUnheard
        || (peers
                .at(address)
                .filter(it -> it.handshake().users().equals(NodeUsers.UNKNOWN))
                .isPresent()
            && peers.trust(own).get(address) == Trust.STRANGER);
  }

  private void send(String address, boolean asks) {
    if (mayBeOldStranger(address)) {
      return;
    }
    long seen = peers.at(address).map(Handshake.Message::number).orElse(0L);
    post.accept(address, new Handshake.Message(number, seen, asks, own).text());
  }
}
