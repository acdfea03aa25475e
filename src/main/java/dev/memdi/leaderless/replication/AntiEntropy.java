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
import dev.memdi.leaderless.message.PartitionMessage;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Sends other replicas what they lack. If nobody can name the keys of a missing write, all keys are
 * compared. Each replica has one page at a time, which is sent again until it is answered. It gets
 * the outline first, and asks for what it does not have. The other side is {@link ReceivedPages}.
 */
public final class AntiEntropy {
  /**
   * @param isWhole whether the replica lacks so much that outlines take only time
   */
  private record Running(FullSync sync, Page page, boolean isWhole, ResendBackoff backoff) {
    private PartitionMessage message(String self) {
      return Optional.of(page)
          .filter(_ -> !isWhole)
          .flatMap(PageDigest::of)
          .<PartitionMessage>map(digest -> new PartitionMessage.SyncDigest(self, digest))
          .orElseGet(() -> new PartitionMessage.SyncPage(self, page, false));
    }
  }

  private final String self;
  private final PartitionNodes nodes;
  private final PartitionState state;
  private final OtherReplicas others;
  private final int keysAtOnce;
  private final Map<String, Running> running = new TreeMap<>();

  public AntiEntropy(
      String self,
      PartitionNodes nodes,
      PartitionState state,
      OtherReplicas others,
      int keysAtOnce) {
    this.self = self;
    this.nodes = nodes;
    this.state = state;
    this.others = others;
    this.keysAtOnce = keysAtOnce;
  }

  /** Ends those with other nodes. */
  public void retain(Set<String> reachable) {
    running.keySet().retainAll(reachable);
  }

  /** Sends what others have lacked for some time, and asks what they have. */
  public void repair() {
    Set<String> busy = nodes.resendSlices();
    for (String node : nodes.others()) {
      if (!others.isInSync(node) || !others.isComplete() || !others.isAssignmentSettled()) {
        nodes.send(node, new PartitionMessage.ReplicaAck(self, others.ownStatus(), true));
        if (!busy.contains(node)) {
          repair(node);
        }
      }
    }
  }

  /** A node has told what it has, and may get the next piece of what it lacks. */
  public void onStatus(String node, ReplicaStatus status) {
    others.onStatus(node, status);
    others.next(node, keysAtOnce).ifPresent(put -> send(node, put));
  }

  private void send(String node, Put put) {
    nodes.send(node, new PartitionMessage.Replicate(self, others.ownStatus(), put));
  }

  private void repair(String node) {
    Running unanswered = running.get(node);
    if (unanswered != null) {
      if (unanswered.backoff().isDue()) {
        nodes.send(node, unanswered.message(self));
      }
      return;
    }
    others
        .repair(node, keysAtOnce)
        .ifPresent(repair -> {
          switch (repair) {
            case Repair.Send(Put put) -> send(node, put);
            case Repair.SyncAll all -> next(node, state.fullSync(), false, new ResendBackoff());
          }
        });
  }

  private void next(String node, FullSync sync, boolean isWhole, ResendBackoff backoff) {
    Running now = new Running(sync, sync.next(keysAtOnce), isWhole, backoff);
    running.put(node, now);
    nodes.send(node, now.message(self));
  }

  /** Sends what a replica does not have of a page. */
  public void send(PartitionMessage.SyncRequest wanted) {
    Running now = running.get(wanted.from());
    if (now != null) {
      now.backoff().answered();
      boolean isMost = wanted.hashes().size() > now.page().items().size() / 2;
      running.put(wanted.from(), new Running(now.sync(), now.page(), isMost, now.backoff()));
      Page rest = PageDigest.rest(now.page(), wanted.hashes());
      nodes.send(wanted.from(), new PartitionMessage.SyncPage(self, rest, true));
    }
  }

  /**
   * Sends the next page, if there is one. If the node has no page before this one, it has begun
   * another life, and the comparison ends.
   */
  public void answered(PartitionMessage.SyncAck ack) {
    Optional.ofNullable(running.remove(ack.from()))
        .filter(before -> ack.follows() && !before.sync().isOver())
        .ifPresent(before -> {
          before.backoff().answered();
          next(ack.from(), before.sync(), before.isWhole(), before.backoff());
        });
  }
}
