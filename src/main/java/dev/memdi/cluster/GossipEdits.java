package dev.memdi.cluster;

import dev.memdi.api.Clock;
import java.util.List;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSelection;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.Gossip;
import org.apache.pekko.cluster.GossipEnvelope;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.UniqueAddress;

/** Adds and removes members by handing Pekko a gossip, which it merges with its own and spreads. */
final class GossipEdits {
  private final Clock clock;
  private final UniqueAddress self;
  private final ActorSelection daemon;
  private final String author;
  private int edits;

  /**
   * @param name differs between the instances of one process
   */
  GossipEdits(ActorSystem<?> system, Clock clock, String name) {
    this.clock = clock;
    this.self = Cluster.get(system).selfUniqueAddress();
    this.daemon = Adapter.toClassic(system).actorSelection(Introduction.DAEMON);
    this.author = name + "-" + Long.toHexString(self.longUid());
  }

  static Gossip gossip(Iterable<Member> members) {
    Gossip gossip = Gossip.empty();
    for (Member member : members) {
      gossip = gossip.$colon$plus(member);
    }
    return gossip;
  }

  /**
   * The gossip must be concurrent with Pekko's, or one would replace the other. So its vector clock
   * has a single entry, which only this object counts up. Two entries take turns, since a removal
   * may prune all others from Pekko's clock.
   *
   * @param members the present members, and any new ones
   * @param ended those that get a tombstone
   */
  void apply(List<Member> members, List<Member> ended) {
    Gossip gossip = gossip(members);
    for (Member member : ended) {
      gossip = gossip.remove(member.uniqueAddress(), clock.epochMillis());
    }
    edits++;
    for (int i = 0; i < edits; i++) {
      gossip = gossip.$colon$plus(author + "-" + edits % 2);
    }
    daemon.tell(GossipEnvelope.apply(self, self, gossip), ActorRef.noSender());
  }
}
