package dev.memdi.raft;

import dev.memdi.api.NodeId;
import dev.memdi.raft.core.ShardBootstrap;
import dev.memdi.raft.core.log.Peer;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Detects that the creation of a shard was interrupted before a majority took part. That is so when
 * enough of the initial voters' nodes have restarted and report that they hold no data of the
 * shard: the remaining initial voters are no majority.
 *
 * <p>A leader needs the votes of a majority of the initial voters, and each of them had the shard's
 * creation on disk before it voted. So if there ever was a leader, a majority of disks knows of the
 * shard. A node with such a disk is blank only if the disk was damaged or emptied. If it was
 * damaged, the node has noted that the shard exists, and bootstraps no other.
 *
 * <p>Should the decision still be wrong because of a very old message, the shard loses one voter
 * that has never voted or acknowledged anything. A shard may lose such a voter at any time. The
 * replica never uses that identity again, and returns under another one.
 *
 * <p>Until there has been a leader, such an initial voter reports the shard to the other initial
 * voters only, since they may have missed its declaration. Other nodes would store the report for
 * good, and never help to bootstrap this shard. They need no report for a veto: a shard is created
 * only if every node in view promises.
 */
final class BootstrapRollback {
  private final ShardBootstrap.InitialVoters initialVoters;
  private final SortedSet<String> blank = new TreeSet<>();
  private boolean established;

  /**
   * @param possible whether the replica has a log that records nothing but its creation
   */
  BootstrapRollback(ShardBootstrap.InitialVoters initialVoters, boolean possible) {
    this.initialVoters = initialVoters;
    this.established = !possible || initialVoters.peers().size() == 1;
  }

  /** Something was committed: the shard exists. */
  void established() {
    established = true;
  }

  /**
   * Whether the replica has done nothing since it was created, as far as is known. If another set
   * of initial voters has a leader, this one can't have had one.
   */
  boolean isPossible() {
    return !established;
  }

  /**
   * Whether the replica may report the shard to that node. While a rollback is possible, only
   * initial voters learn of the shard. Any other node would note it permanently, and could take
   * part in no later bootstrap. No veto is lost: one initial voter that does not promise stops a
   * bootstrap.
   */
  boolean mayReport(Peer node) {
    return established || initialVoters.include(node.id());
  }

  /**
   * Whether the blank nodes can start the shard by themselves. They must if this process has
   * created the replica, since a process is an initial voter only once.
   */
  boolean othersAreAMajority() {
    return initialVoters.configuration().majority(id -> blank.contains(id.name()));
  }

  /** Records that a node in view is blank. Returns true if the creation is to be rolled back. */
  boolean isBlank(NodeId node) {
    if (!established && !initialVoters.include(node)) {
      blank.add(node.name());
    }
    return !initialVoters.configuration().majority(id -> !blank.contains(id.name()));
  }
}
