package dev.memdi.leaderless.core;

import dev.memdi.leaderless.core.version.DotSet;
import dev.memdi.leaderless.core.version.KeyVersions;
import dev.memdi.leaderless.core.version.Version;
import java.util.List;

/**
 * The safety rules of this package: one method for each. Production uses {@link #SOUND}. A test
 * breaks one rule at a time, to prove that its checks find the bug.
 */
public interface LeaderlessRules {
  LeaderlessRules SOUND = new LeaderlessRules() {};

  /**
   * A message adds only the dots of its own keys to the version vector, not the sender's whole
   * vector. The other keys have not arrived yet.
   */
  default DotSet learned(DotSet brings, DotSet theirVector) {
    return brings;
  }

  /** A key keeps its open context until the version vector covers it. */
  default DotSet stillOpen(DotSet seen, DotSet vector) {
    return seen.without(vector);
  }

  /**
   * The causal context of a collection's deletion also applies to elements that arrive later.
   * Otherwise a late message would bring them back.
   */
  default DotSet countsForElements(DotSet seen) {
    return seen;
  }

  /**
   * A version that only one replica has was replaced or deleted if the other one has seen its
   * write. Neither stamps nor the way of a message decide that.
   *
   * @param others what the other replica has of the key
   */
  default boolean isReplaced(Version version, boolean seen, List<Version> others) {
    return seen;
  }

  /** A write replaces all that its client has seen. */
  default DotSet replaced(DotSet seen) {
    return seen;
  }

  /** A replica sends all versions of a key. */
  default KeyVersions sent(KeyVersions whole) {
    return whole;
  }

  /** If the key of a missing write is forgotten, the replicas do a full sync. */
  default boolean syncsAllIfForgotten() {
    return true;
  }

  /**
   * The cancelled part of a counter is forgotten only when no replica can bring it back.
   *
   * @param known whether every replica knows of the cancellation
   * @param complete whether all earlier increments have arrived
   */
  default boolean mayForgetCancelled(boolean known, boolean complete) {
    return known && complete;
  }

  /** An expired value leaves a tombstone as long as an older one may arrive. */
  default boolean leavesTombstone(boolean olderMayArrive) {
    return olderMayArrive;
  }

  /** A replica that has forgotten writes counts in no read quorum until it has them again. */
  default boolean countsInReadQuorum(boolean complete) {
    return complete;
  }

  /** When nodes leave, quorums keep their size until {@code ReplicaCount} can lower it safely. */
  default int countedReplicas(int before, int now) {
    return Math.max(before, now);
  }

  /** A node that is away with its disk counts as a replica: it may have writes, or lack them. */
  default int absentReplicas(int awayWithDisks) {
    return awayWithDisks;
  }

  /** A restarted node counts as many replicas as before, until it has the catalog. */
  default int replicasBeforeRestart(int inLog) {
    return inLog;
  }

  /** A quorum read returns what one replica has if enough others have the same. */
  default boolean countsAsSame(boolean sameDigest) {
    return sameDigest;
  }

  /**
   * A replica that knows a later assignment does not count for an earlier one, whose quorums may be
   * stale.
   */
  default boolean countsForEpoch(long theirEpoch, long epoch) {
    return theirEpoch <= epoch;
  }

  /** The assignment changes again only when a majority has all writes of earlier assignments. */
  default boolean mayAssignmentChange(boolean settled) {
    return settled;
  }

  /**
   * In a keyspace on disk, a replica is settled only when these writes are on its disk. Otherwise a
   * power loss could take them from all assigned nodes.
   */
  default boolean countsAsSettled(boolean onDisk) {
    return onDisk;
  }

  /**
   * A node that was unassigned and assigned again must catch up, even if it noticed neither change.
   */
  default boolean staysComplete(boolean stayedAssigned) {
    return stayedAssigned;
  }

  /** Hints do not count in a quorum: there are no sloppy quorums. */
  default boolean countsInQuorum(boolean isAssigned) {
    return isAssigned;
  }

  /** An unassigned node drops its data only when every assigned node has them. */
  default boolean mayForget(boolean assignedHaveAll) {
    return assignedHaveAll;
  }

  /** A replica that is reset uses a new writer, so no dot is used twice. */
  default long nextWriter(long writer) {
    return Incarnations.next(writer);
  }

  /** Replicas exchange writes that exist only as open context, since their writer is gone. */
  default boolean sharesOpenContext() {
    return true;
  }

  /**
   * The sequencer keeps a conditional write until a quorum has it. The next replica may have to
   * finish it.
   */
  default boolean mayForgetDecision(boolean heldByQuorum) {
    return heldByQuorum;
  }

  /** A quorum has a secret before it is used. Else its decisions would be taken for outdated. */
  default boolean mayUseSecret(boolean heldByQuorum) {
    return heldByQuorum;
  }

  /** The plain decisions of an earlier release count only if they belong to the present data. */
  default boolean takesPlainDecisions(boolean ofPresentData) {
    return ofPresentData;
  }

  /**
   * If the data outlive the sequencer, a conditional write is answered only when a quorum has it.
   */
  default boolean waitsForQuorum(boolean outlivesSequencer) {
    return outlivesSequencer;
  }

  /**
   * A replica that pops members needs all writes of a quorum, since one of them may have popped the
   * same member. So does a replica that finds a deleted key with remaining elements.
   */
  default DotSet awaited(DotSet ofQuorum) {
    return ofQuorum;
  }

  /** The keys of writes that every replica has are forgotten: they will never be sent again. */
  default DotSet forgotten(DotSet heldByAll) {
    return heldByAll;
  }

  /** A replica that was away gets what it has missed in pieces of about this many bytes. */
  default long sentAtOnce(long bytes) {
    return bytes;
  }

  /** Up to this many elements of a collection are deleted by one write each. */
  default int deletedOneByOne(int max) {
    return max;
  }

  /** The transport takes messages up to about this many bytes. Larger ones are sent in slices. */
  default long sentWhole(long bytes) {
    return bytes;
  }

  /** Version vectors are compressed once they have this many retired writers. */
  default int compressesFrom(int writers) {
    return writers;
  }

  /** Only a replica with exactly the same retired entries may expand a compressed vector. */
  default boolean areSameRetired(boolean sameName) {
    return sameName;
  }

  /** Only a read is asked of another node if the first one may have executed it. */
  default boolean mayAskAnother(boolean reads) {
    return reads;
  }

  /** A request of another node is executed once, also if its message comes twice. */
  default boolean executes(boolean isNew) {
    return isNew;
  }
}
