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
   * Of another replica's clock, a message adds only the writes whose keys it has. The states of the
   * other keys are not there yet.
   */
  default DotSet learned(DotSet brings, DotSet theirVector) {
    return brings;
  }

  /** What a key's versions take into account is kept until the replica's clock has it too. */
  default DotSet stillOpen(DotSet seen, DotSet vector) {
    return seen.without(vector);
  }

  /**
   * What a deletion of all elements of a collection has seen counts for elements that arrive later,
   * until the replica's clock has it too. Else a late message would bring them back.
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

  /** A write that nobody can name the key of makes the replicas compare all keys. */
  default boolean syncsAllIfForgotten() {
    return true;
  }

  /**
   * What was taken from a counter is forgotten when nobody can bring it back.
   *
   * @param known whether every replica knows that it was taken
   * @param complete whether all increments that were made before that have arrived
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

  /** When nodes leave, quorums keep their size until {@code ReplicaCount} finds a smaller safe. */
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
   * Who knows of later seats does not count for earlier ones: a quorum of these may be out of date.
   */
  default boolean countsForEpoch(long theirEpoch, long epoch) {
    return theirEpoch <= epoch;
  }

  /** The next seat moves when enough replicas have what earlier seats had acknowledged. */
  default boolean mayAssignmentChange(boolean settled) {
    return settled;
  }

  /**
   * Seats move when what earlier seats had acknowledged is on the disks of a majority, if the
   * keyspace is on disk. Else a loss of power could take it from all that have a seat.
   */
  default boolean countsAsSettled(boolean onDisk) {
    return onDisk;
  }

  /**
   * Who has lost its seat and got one again has to hear from the others what it has missed, also if
   * it has never heard of that.
   */
  default boolean staysComplete(boolean stayedAssigned) {
    return stayedAssigned;
  }

  /** A node that holds a write for those that have a seat does not count in a quorum. */
  default boolean countsInQuorum(boolean isAssigned) {
    return isAssigned;
  }

  /** A node without a seat forgets what it has when every node with a seat has it. */
  default boolean mayForget(boolean assignedHaveAll) {
    return assignedHaveAll;
  }

  /** A replica that begins anew counts its writes under another name. */
  default long nextWriter(long writer) {
    return Incarnations.next(writer);
  }

  /** Replicas tell each other of writes that only open context has, since their writer is gone. */
  default boolean sharesOpenContext() {
    return true;
  }

  /**
   * A referee remembers a conditional write until a quorum of replicas has it. Who comes next may
   * have to finish it.
   */
  default boolean mayForgetDecision(boolean heldByQuorum) {
    return heldByQuorum;
  }

  /**
   * Decisions are encrypted as soon as all nodes can read that. Else they would outlive the data of
   * their partition, and come back.
   */
  default boolean encryptsDecisions(boolean allCanRead) {
    return allCanRead;
  }

  /** A quorum has a secret before it is used. Else its decisions would be taken for outdated. */
  default boolean mayUseSecret(boolean heldByQuorum) {
    return heldByQuorum;
  }

  /** The plain decisions of an earlier release count only if they belong to the present data. */
  default boolean takesPlainDecisions(boolean ofPresentData) {
    return ofPresentData;
  }

  /** If the data outlive the referee, a conditional write is answered only when a quorum has it. */
  default boolean waitsForQuorum(boolean outlivesSequencer) {
    return outlivesSequencer;
  }

  /**
   * Who hands out the members of a set has to have all writes that a quorum had: one of these may
   * have handed out the same member. So has who finds a deleted key with elements that are left.
   */
  default DotSet awaited(DotSet ofQuorum) {
    return ofQuorum;
  }

  /** Writes that every replica has need no keys any more: nobody will be sent them. */
  default DotSet forgotten(DotSet heldByAll) {
    return heldByAll;
  }

  /** A replica that was away gets what it has missed in pieces of about this many bytes. */
  default long sentAtOnce(long bytes) {
    return bytes;
  }

  /** Up to so many elements of a collection are deleted by a write each. */
  default int deletedOneByOne(int most) {
    return most;
  }

  /** The transport takes messages up to about this many bytes. Larger ones are sent in slices. */
  default long sentWhole(long bytes) {
    return bytes;
  }

  /** Clocks leave out the writes of ended processes if there are so many of these. */
  default int compressesFrom(int writers) {
    return writers;
  }

  /** Writes that were left out of a clock are put back only by who has exactly these. */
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
