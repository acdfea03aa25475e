package dev.memdi.store;

import dev.memdi.api.Outcome;
import dev.memdi.store.search.SearchRules;
import dev.memdi.store.transaction.CommitRules;
import dev.memdi.table.StoredValue;

/**
 * The safety rules of this package: one method for each, with the property that it ensures.
 * Production uses {@link #SOUND}. A simulation breaks one rule at a time, to prove that its checks
 * find the bug.
 */
public interface StoreRules extends CommitRules, SearchRules {
  StoreRules SOUND = new StoreRules() {};

  /** A duplicate sequence number is answered with its stored outcome and not applied again. */
  default boolean answersRetriesFromStored(Outcome kept) {
    return true;
  }

  /** A refusal is an outcome like any other: it is stored, and returned again if retried. */
  default boolean keepsRefusals() {
    return true;
  }

  /** Stored outcomes are dropped below the floor that the edge reported, and no others. */
  default long trimBelow(long floor) {
    return floor;
  }

  /** A sequence number below the floor, whose outcome is gone, is not applied. */
  default boolean ignoresBelowFloor() {
    return true;
  }

  /** No command of a closed session is ever applied. */
  default boolean closedStaysClosed() {
    return true;
  }

  /**
   * A session that is forgotten is closed: what is still in flight is not taken for a first try.
   */
  default boolean closesForgotten() {
    return true;
  }

  /**
   * Sessions are part of a snapshot, so a replica that was built from one recognises retried
   * commands.
   */
  default boolean snapshotsIncludeSessions() {
    return true;
  }

  /** A deadline counts from the stamp of the entry that set it, so it is equal on every replica. */
  default long deadline(long stampMillis, long ttlMillis) {
    long deadline = stampMillis + ttlMillis;
    return deadline < stampMillis ? StoredValue.NO_DEADLINE : deadline;
  }

  /** Commands see a key as absent once its deadline has passed. */
  default boolean due(long deadlineMillis, long stampMillis) {
    return deadlineMillis <= stampMillis;
  }

  /** An expiry removes no key whose deadline is after the entry's own stamp. */
  default long expiresUntil(long untilMillis, long stampMillis) {
    return Math.min(untilMillis, stampMillis);
  }

  /** An eviction spares a key that has changed since the leader chose it. */
  default boolean evicts(long revision, long chosenRevision) {
    return revision == chosenRevision;
  }

  /** A new leader's shard time continues after the last stamp of earlier leaders. */
  default long shardTime(long clockMillis, long offsetMillis) {
    return clockMillis + offsetMillis;
  }

  /**
   * A linearizable read finds a key expired only after an entry with a stamp at or after its
   * deadline is committed. Stamps never decrease, so no later leader shows the key again.
   */
  default boolean readsWaitForStamp() {
    return true;
  }

  /** A read waits for a long run, since the table lacks committed writes or has half of one. */
  default boolean readsWaitForLongRuns() {
    return true;
  }

  /** A command that leaves the event loop is undone before it runs again. */
  default boolean undoesInterrupted() {
    return true;
  }

  /** The edges learn of a long run, so that they wait and do not retry. */
  default boolean reportsLongRuns() {
    return true;
  }

  /** A duplicate of a slow read does not run again. */
  default boolean dropsCopiesOfReads() {
    return true;
  }

  /** A read that is waiting when leadership ends is never answered. */
  default boolean dropsReadsWithLeadership() {
    return true;
  }

  /** A blocked client is woken by a change between its attempt and the poll of its node. */
  default boolean pollsSeeEarlierChanges() {
    return true;
  }

  /** A pop with a ticket is kept, so that its elements can be returned. */
  default boolean keepsUnconfirmedPops() {
    return true;
  }

  /** The elements of a confirmed pop are never returned. */
  default boolean forgetsConfirmedPops() {
    return true;
  }

  /** The elements of a pop are not returned while a node renews its ticket. */
  default boolean renewsPops() {
    return true;
  }

  /** A published table is updated before any answer reports a change. */
  default boolean showsEveryChange() {
    return true;
  }

  /** A batch that can't be executed completely changes nothing. */
  default boolean undoesPartOfBatch() {
    return true;
  }

  /** A step that can't be executed completely changes nothing. */
  default boolean undoesPartOfStep() {
    return true;
  }

  /** Steps are executed only if all their checks hold. */
  default boolean holdsStepsToChecks() {
    return true;
  }

  /** An entry that the state already includes is not applied again. */
  default boolean skipsApplied() {
    return true;
  }

  /** A snapshot that is not newer than the state does not replace it. */
  default boolean keepsNewerState() {
    return true;
  }

  /** After an installed snapshot, the history claims no earlier changes. */
  default boolean historyRestartsAtInstall() {
    return true;
  }

  /** Changes of one revision are never divided between two pieces of history. */
  default boolean revisionsStayWhole() {
    return true;
  }
}
