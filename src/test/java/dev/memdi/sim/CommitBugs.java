package dev.memdi.sim;

import dev.memdi.api.Bytes;
import dev.memdi.api.Operation;
import dev.memdi.api.WriteBounds;
import dev.memdi.api.resharding.ReshardingCodec;
import dev.memdi.store.StoreRules;
import dev.memdi.store.transaction.BatchId;
import dev.memdi.store.transaction.CommitMessage;
import dev.memdi.store.transaction.ParticipantState;
import dev.memdi.store.transaction.TransactionCodec;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** Deliberate bugs of two-phase commit. Each breaks one of the {@link CommitRules}. */
public final class CommitBugs {
  private CommitBugs() {}

  /** All bugs, by their names. */
  public static Map<String, StoreRules> all() {
    Map<String, StoreRules> bugs = new LinkedHashMap<>();
    addOfLocks(bugs);
    addOfCommits(bugs);
    addOfReleases(bugs);
    addOfRuns(bugs);
    addOfRecovery(bugs);
    addOfClocks(bugs);
    addOfPipelines(bugs);
    return bugs;
  }

  private static void addOfLocks(Map<String, StoreRules> bugs) {
    bugs.put("a write ignores a lock", ignoringLocks(Operation.Change.class::isInstance));
    bugs.put("a commit of one round ignores a lock", ignoringLocks(is(CommitMessage.Commit.class)));
    bugs.put("a read ignores a lock", ignoringLocks(Operation.Get.class::isInstance));
    bugs.put(
        "the second read of several keys ignores a lock",
        ignoringLocks(Operation.UnchangedSince.class::isInstance));
    bugs.put("a lock replaces that of another home", ignoringLocks(is(CommitMessage.Lock.class)));
    bugs.put(
        "a late lock of a finished batch is taken",
        new StoreRules() {
          @Override
          public boolean refusesLateLocks() {
            return false;
          }
        });
    bugs.put(
        "a locked key expires",
        new StoreRules() {
          @Override
          public boolean keepsLockedKeys() {
            return false;
          }
        });
    bugs.put(
        "a set is acknowledged early and then held",
        new StoreRules() {
          @Override
          public boolean locksDelayAcks() {
            return false;
          }
        });
  }

  private static void addOfCommits(Map<String, StoreRules> bugs) {
    bugs.put(
        "a commit of an old epoch succeeds",
        new StoreRules() {
          @Override
          public boolean fencesOldEpochs() {
            return false;
          }
        });
    bugs.put(
        "a rejected commit succeeds when it arrives again",
        new StoreRules() {
          @Override
          public boolean finishesRejected() {
            return false;
          }
        });
    bugs.put(
        "a commit does not keep the answers",
        new StoreRules() {
          @Override
          public boolean keepsAnswers() {
            return false;
          }
        });
  }

  private static void addOfReleases(Map<String, StoreRules> bugs) {
    bugs.put(
        "a release is applied twice",
        new StoreRules() {
          @Override
          public boolean appliesRelease(boolean holdsLock, WriteBounds.Room room) {
            return true;
          }
        });
    bugs.put(
        "a release is refused for full memory",
        new StoreRules() {
          @Override
          public boolean appliesRelease(boolean holdsLock, WriteBounds.Room room) {
            return holdsLock && room == WriteBounds.Room.FREE;
          }
        });
    bugs.put(
        "a release drops a newer lock",
        new StoreRules() {
          @Override
          public BatchId endedByRelease(BatchId released, BatchId holder) {
            return holder.isAfter(released) ? holder : released;
          }
        });
    bugs.put(
        "the next batch begins before all releases are answered",
        new StoreRules() {
          @Override
          public int awaitedReleases(int sent) {
            return Math.min(sent, 1);
          }
        });
  }

  private static void addOfRuns(Map<String, StoreRules> bugs) {
    bugs.put(
        "the second run is skipped",
        new StoreRules() {
          @Override
          public boolean runsAgainAfterChange() {
            return false;
          }
        });
    bugs.put(
        "the second run reads a replica that is behind",
        new StoreRules() {
          @Override
          public boolean avoidsReplicasBehind() {
            return false;
          }
        });
    bugs.put(
        "the second run uses new keys without a lock",
        new StoreRules() {
          @Override
          public boolean locksNewKeys() {
            return false;
          }
        });
  }

  private static void addOfRecovery(Map<String, StoreRules> bugs) {
    bugs.put(
        "recovery does not send the last decision again",
        new StoreRules() {
          @Override
          public boolean completesLastDecision() {
            return false;
          }
        });
    bugs.put(
        "recovery leaves old locks",
        new StoreRules() {
          @Override
          public boolean dropsOldLocks() {
            return false;
          }
        });
    bugs.put(
        "a snapshot lacks the lock",
        new StoreRules() {
          @Override
          public ParticipantState inSnapshot(ParticipantState all) {
            return new ParticipantState(
                all.epoch(),
                Optional.empty(),
                all.finished(),
                all.decision(),
                all.released(),
                all.predecessors());
          }
        });
    bugs.put(
        "a snapshot lacks the decision",
        new StoreRules() {
          @Override
          public ParticipantState inSnapshot(ParticipantState all) {
            return new ParticipantState(
                all.epoch(),
                all.lock(),
                all.finished(),
                Optional.empty(),
                all.released(),
                all.predecessors());
          }
        });
  }

  private static void addOfPipelines(Map<String, StoreRules> bugs) {
    bugs.put(
        "a discarded batch replies",
        new StoreRules() {
          @Override
          public boolean discardsPipelinedBatches() {
            return false;
          }
        });
    bugs.put(
        "a batch commits behind a rejected one",
        new StoreRules() {
          @Override
          public boolean requiresPredecessors() {
            return false;
          }
        });
    bugs.put(
        "a deposed coordinator continues its pipeline",
        new StoreRules() {
          @Override
          public boolean fencesPipelinedBatches() {
            return false;
          }
        });
    bugs.put(
        "a write between two pipelined batches is missed",
        new StoreRules() {
          @Override
          public boolean checksUncommittedReads() {
            return false;
          }
        });
  }

  private static void addOfClocks(Map<String, StoreRules> bugs) {
    bugs.put(
        "a script ignores the time of earlier scripts",
        new StoreRules() {
          @Override
          public boolean timeRises() {
            return false;
          }
        });
    bugs.put(
        "a run ignores that a faster clock has expired keys",
        new StoreRules() {
          @Override
          public boolean expiresByFastestClock() {
            return false;
          }
        });
    bugs.put(
        "a batch does not wait for a slow clock",
        new StoreRules() {
          @Override
          public boolean waitsForSlowClocks() {
            return false;
          }
        });
    bugs.put(
        "recovery unlocks a home that has not flushed",
        new StoreRules() {
          @Override
          public boolean keepsLockUntilFlushed() {
            return false;
          }
        });
  }

  private static Predicate<Operation> is(Class<? extends CommitMessage> kind) {
    return operation ->
        operation instanceof Operation.Coordination(Bytes message)
            && !ReshardingCodec.isMessage(message)
            && kind.isInstance(TransactionCodec.readMessage(message));
  }

  private static StoreRules ignoringLocks(Predicate<Operation> ignores) {
    return new StoreRules() {
      @Override
      public boolean waitsForLock(Operation operation) {
        return !ignores.test(operation);
      }
    };
  }
}
