package dev.memdi.leaderless.replication;

import dev.memdi.leaderless.core.FullSync;
import dev.memdi.leaderless.core.Page;
import dev.memdi.leaderless.core.PartitionState;
import dev.memdi.leaderless.core.Put;
import dev.memdi.leaderless.core.replication.OtherReplicas;
import dev.memdi.leaderless.core.replication.PageDigest;
import dev.memdi.leaderless.core.replication.Repair;
import dev.memdi.leaderless.core.replication.ReplicaStatus;
import dev.memdi.leaderless.core.replication.ResendBackoff;
import dev.memdi.leaderless.log.LocalReplica;
import dev.memdi.leaderless.message.PartitionMessage;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Sends other replicas the writes that they lack, as their version vectors show. Hinted handoff
 * works the same way: an unassigned node sends its writes to the assigned ones.
 *
 * <p>If the key of a missing write is forgotten, a <i>full sync</i> sends all keys, one page at a
 * time. The receiver gets a digest of the page first, and requests the keys that differ. A page is
 * resent until it is acknowledged.
 */
public final class AntiEntropy {
  /**
   * @param isWhole whether the replica lacks so much that outlines take only time
   */
  private record Sending(FullSync sync, Page page, boolean isWhole, ResendBackoff backoff) {
    private PartitionMessage message(String self) {
      return Optional.of(page)
          .filter(_ -> !isWhole)
          .flatMap(PageDigest::of)
          .<PartitionMessage>map(digest -> new PartitionMessage.SyncDigest(self, digest))
          .orElseGet(() -> new PartitionMessage.SyncPage(self, page, false));
    }
  }

  /** A page of which this replica has the digest, and has requested the rest. */
  private record Receiving(PageDigest digest, List<Put.Item> known) {}

  static final int KEYS_AT_ONCE = 500;

  private final String self;
  private final PartitionNodes nodes;
  private final PartitionState state;
  private final OtherReplicas others;
  private final LocalReplica replica;
  private final Map<String, Sending> sending = new TreeMap<>();
  private final Map<String, Receiving> receiving = new TreeMap<>();
  private final Set<String> waiting = new TreeSet<>(); // for large messages to these nodes

  public AntiEntropy(LocalReplica replica, PartitionNodes nodes) {
    this.self = replica.name();
    this.nodes = nodes;
    this.state = replica.state();
    this.others = replica.others();
    this.replica = replica;
  }

  /** Ends the full syncs with all other nodes. */
  public void retain(Set<String> reachable) {
    endSyncs(node -> !reachable.contains(node));
    receiving.keySet().retainAll(reachable);
    waiting.retainAll(reachable);
  }

  /** Ends the full syncs that no round would continue. In an engine, each retains old data. */
  public void endNeedless() {
    if (state.table().isInEngine()) {
      endSyncs(node -> !nodes.others().contains(node) || others.isInSync(node));
    }
  }

  private void endSyncs(Predicate<String> which) {
    List.copyOf(sending.keySet()).stream()
        .filter(which)
        .map(sending::remove)
        .forEach(ended -> ended.sync().release());
  }

  /** Runs one round: asks replicas that differ for their status, and resends what they lack. */
  public void repair() {
    Set<String> busy = nodes.resendSlices();
    for (String node : nodes.others()) {
      if (!others.isInSync(node) || !others.isComplete() || !others.isAssignmentSettled()) {
        nodes.send(node, replica.ack(true));
        if (!busy.contains(node) && nodes.takes(node, Long.MAX_VALUE)) {
          repair(node);
        }
      }
    }
  }

  /** Notes a node's status, and sends it the next piece of what it lacks. */
  public void onStatus(String node, ReplicaStatus status) {
    others.onStatus(node, status);
    sendNextPiece(node);
  }

  private void sendNextPiece(String node) {
    waiting.remove(node);
    if (nodes.takes(node, Long.MAX_VALUE)) {
      others.next(node, KEYS_AT_ONCE).ifPresent(put -> nodes.send(node, replica.replicate(put)));
    } else if (nodes.window(node) > 0) { // or else its next status continues
      waiting.add(node);
    }
  }

  /** Whether {@link #resume} is needed. Nothing reports the end of a large message. */
  public boolean awaitsTransport() {
    return !waiting.isEmpty();
  }

  /** Continues the repairs that have waited for large messages. */
  public void resume() {
    List.copyOf(waiting).forEach(this::sendNextPiece);
  }

  private void repair(String node) {
    Sending unanswered = sending.get(node);
    if (unanswered != null) {
      if (unanswered.backoff().isDue()) {
        nodes.send(node, unanswered.message(self));
      }
      return;
    }
    others
        .repair(node, KEYS_AT_ONCE)
        .ifPresent(repair -> {
          switch (repair) {
            case Repair.Send(Put put) -> nodes.send(node, replica.replicate(put));
            case Repair.SyncAll all -> next(node, state.fullSync(), false, new ResendBackoff());
          }
        });
  }

  private void next(String node, FullSync sync, boolean isWhole, ResendBackoff backoff) {
    Sending now = new Sending(sync, sync.next(KEYS_AT_ONCE), isWhole, backoff);
    sending.put(node, now);
    nodes.send(node, now.message(self));
  }

  /** Sends what a replica does not have of a page. */
  public void onRequest(PartitionMessage.SyncRequest wanted) {
    Sending now = sending.get(wanted.from());
    if (now != null) {
      now.backoff().answered();
      boolean isMost = wanted.hashes().size() > now.page().items().size() / 2;
      sending.put(wanted.from(), new Sending(now.sync(), now.page(), isMost, now.backoff()));
      Page rest = PageDigest.rest(now.page(), wanted.hashes());
      nodes.send(wanted.from(), new PartitionMessage.SyncPage(self, rest, true));
    }
  }

  /**
   * Sends the next page, if there is one. A node that lacks the previous page has restarted, which
   * ends the sync.
   */
  public void onAck(PartitionMessage.SyncAck ack) {
    endSyncs(node -> !ack.follows() && node.equals(ack.from()));
    Optional.ofNullable(sending.remove(ack.from()))
        .filter(before -> !before.sync().isOver())
        .ifPresent(before -> {
          before.backoff().answered();
          next(ack.from(), before.sync(), before.isWhole(), before.backoff());
        });
  }

  /** Requests the keys of a page that differ here. */
  public void onDigest(PartitionMessage.SyncDigest message) {
    PageDigest digest = message.digest();
    List<Put.Item> known = digest.knownTo(state.table());
    List<Long> missing = digest.without(known);
    receiving.put(message.from(), new Receiving(digest, known));
    if (missing.isEmpty()) {
      mergeRest(message.from(), digest.page());
    } else {
      nodes.send(message.from(), new PartitionMessage.SyncRequest(self, missing));
    }
  }

  public void onPage(PartitionMessage.SyncPage message) {
    if (message.isRest()) {
      mergeRest(message.from(), message.page());
    } else {
      merge(message.from(), message.page());
    }
  }

  /** Does nothing if the digest is unknown: the sender then resends it. */
  private void mergeRest(String from, Page rest) {
    Receiving known = receiving.remove(from);
    if (known != null) {
      known.digest().join(known.known(), rest).ifPresent(page -> merge(from, page));
    }
  }

  private void merge(String from, Page page) {
    Optional<Page> part = state.firstPart(page);
    boolean follows = replica.merge(part.orElse(page));
    if (follows && part.isPresent()) { // the answer to a request for nothing continues the page
      receiving.put(from, new Receiving(PageDigest.ofAny(page), page.items()));
      nodes.send(from, new PartitionMessage.SyncRequest(self, List.of()));
      return;
    }
    others.checkComplete(); // this page may have been the last that was missing
    nodes.send(from, new PartitionMessage.SyncAck(self, others.ownStatus(), follows));
  }
}
