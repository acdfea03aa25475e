package dev.memdi.raft;

import dev.memdi.api.NodeId;
import dev.memdi.raft.core.ShardBootstrap;
import dev.memdi.raft.core.log.Configuration;
import dev.memdi.raft.core.log.Member;
import dev.memdi.raft.core.log.Peer;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The latest known address of each replica. A configuration contains the address that a member had
 * when it was added. Nodes that keep their logs may have moved since, even all of them, so the
 * addresses in the view and in the replicas' own messages take precedence.
 */
final class AddressBook {
  private final Map<NodeId, Peer> peers = new TreeMap<>();

  AddressBook(ShardBootstrap.InitialVoters initialVoters) {
    initialVoters.peers().forEach(this::introduce);
  }

  /** Adds an address that may be outdated. */
  void introduce(Peer peer) {
    peers.putIfAbsent(peer.id(), peer);
  }

  /** Sets the current address. */
  void learn(Peer peer) {
    peers.put(peer.id(), peer);
  }

  Optional<Peer> peer(NodeId id) {
    return Optional.ofNullable(peers.get(id));
  }

  /** Replaces the addresses of the members by their current ones. */
  Configuration locate(Configuration configuration) {
    return new Configuration(
        configuration.members().stream()
            .map(member -> new Member(peer(member.id()).orElse(member.peer()), member.voter()))
            .toList(),
        configuration.barred());
  }
}
