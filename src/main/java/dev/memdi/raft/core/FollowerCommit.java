package dev.memdi.raft.core;

import dev.memdi.api.NodeId;

/**
 * Lets the follower whose node forwarded a write commit it, without a further round trip. With
 * three voters, that follower and the leader are a majority.
 *
 * <pre>
 *   requesting node                         leader
 *     ── write ───────────────────────────►   appends and stores it
 *     ◄─ entry, with an offer ─────────────   reads of its keys wait from here
 *   stores, commits, answers its client
 *     ── acknowledgement ─────────────────►   commits; the reads proceed
 * </pre>
 *
 * <p>An entry is committed when a majority has stored it in its own term, whether or not the leader
 * knows. So every later leader has it (Raft paper §5.4.3).
 */
final class FollowerCommit {
  private FollowerCommit() {}

  /** Returns a new offer to that follower, which the caller must send; 0 if there is none. */
  static long nextOffer(StepBuilder s, NodeId peer) {
    Progress progress = s.progress(peer);
    long known = Math.max(progress.offered(), s.commit);
    if (progress.awaited() <= known) {
      return 0;
    }
    long last = s.log.lastIndex();
    long own = s.rules.heldByOfferingLeader(LeaderReplication.heldBy(s, s.self), last);
    long possible =
        s.rules.offer(
            s.configuration(),
            id -> id.equals(s.self) ? own : LeaderReplication.heldBy(s, id),
            peer,
            last);
    long offer = Math.min(possible, progress.awaited()); // more would only delay reads
    if (offer <= known || !s.rules.countsForOffer(s.log.termAt(offer), s.term)) {
      return 0;
    }
    s.progress(peer, progress.offering(offer));
    s.role = s.leader().withOffered(offer);
    return offer;
  }

  /**
   * Sends the offers that could not go with their entries, since too few voters had stored these.
   */
  static void sendOffers(StepBuilder s) {
    for (NodeId peer : s.leader().peers().keySet()) {
      long offer = nextOffer(s, peer);
      if (offer > 0) {
        s.send(peer, new Message.Offer(s.term, offer));
      }
    }
  }

  /** The leader of that term has made an offer. It may overtake its entries. */
  static void offered(StepBuilder s, long term, long index) {
    if (term == s.term && s.role instanceof Role.Follower follower && index > s.commit) {
      commit(s, follower.withOffered(index));
    }
  }

  /** This replica has stored its log up to {@code index}, an entry of {@code entryTerm}. */
  static void stored(StepBuilder s, long index, long entryTerm) {
    if (s.role instanceof Role.Follower follower
        && s.rules.countsForOffer(entryTerm, s.term)
        && index <= s.log.lastIndex()) {
      commit(s, follower.withStored(index));
    }
  }

  private static void commit(StepBuilder s, Role.Follower follower) {
    s.role = follower;
    s.commitTo(s.rules.commitByOffer(follower.offered(), follower.stored(), s.log.lastIndex()));
  }
}
