package dev.memdi.sim;

import dev.memdi.api.NodeId;
import dev.memdi.api.Outcome;
import dev.memdi.api.Request;
import dev.memdi.raft.core.DurableChange;
import dev.memdi.raft.core.DurableState;
import dev.memdi.raft.core.Effect;
import dev.memdi.raft.core.Parameters;
import dev.memdi.raft.core.RaftCore;
import dev.memdi.raft.core.SafetyRules;
import dev.memdi.raft.core.TailState;
import dev.memdi.raft.core.log.Configuration;
import dev.memdi.raft.core.log.Entry;
import dev.memdi.raft.core.log.Log;
import dev.memdi.raft.core.loss.RemovedWriteRules;
import dev.memdi.store.StoreRules;
import dev.memdi.table.StoredValue;
import dev.memdi.table.layered.FlushRules;
import java.util.List;
import java.util.Optional;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * Bugs that replicated stores really had, each as one broken rule. Every one must be caught. Bugs
 * that need a {@link ScriptedRun} are in the test of that scenario.
 */
final class Bugs {
  private Bugs() {}

  /** Bugs in how state is written to disk and replayed. */
  static List<Bug> onDisk() {
    return List.of(
        Bug.of(
            "answers reads while it replays its log",
            new StoreRules() {
              @Override
              public boolean readsWaitForLongRuns() {
                return false;
              }
            }),
        Bug.of(
            "sends its vote before the vote is durable",
            new SafetyRules() {
              @Override
              public boolean mustWait(Effect effect) {
                return !(effect instanceof Effect.Answer || effect instanceof Effect.TermBegun);
              }
            }),
        Bug.of(
            "does not persist its vote",
            new SafetyRules() {
              @Override
              public boolean mustPersist(DurableChange change) {
                return !(change instanceof DurableChange.TermAdvanced);
              }
            }),
        Bug.of(
            "acknowledges entries before they are on its disk",
            new SafetyRules() {
              @Override
              public boolean mustWait(Effect effect) {
                return !(effect instanceof Effect.Send);
              }
            }),
        Bug.of(
            "does not persist that entries were replaced",
            new SafetyRules() {
              @Override
              public boolean mustPersist(DurableChange change) {
                return !(change instanceof DurableChange.TailRemoved);
              }
            }),
        Bug.of(
            "keeps a snapshot without its term and its vote",
            new SafetyRules() {
              @Override
              public DurableState kept(DurableState state) {
                return new DurableState(
                    state.created(), false, 0, Optional.empty(), state.log(), false);
              }
            }),
        Bug.of(
            "keeps a snapshot without its members",
            new SafetyRules() {
              @Override
              public DurableState kept(DurableState state) {
                Log.Base base = state.log().base();
                Log.Base without =
                    new Log.Base(base.index(), base.term(), base.stamp(), Configuration.NONE);
                return new DurableState(
                    state.created(),
                    false,
                    state.term(),
                    state.vote(),
                    Log.startingAt(without),
                    false);
              }
            }));
  }

  /**
   * Bugs of {@code async} durability. Three subtler ones appear here only once in a few hundred
   * seeds: counting acks from before a restart, counting a replica too early, and not fsyncing a
   * vote. {@code BrokenRulesTest} produces their schedules far more often, and catches them.
   */
  static List<Bug> ofLaggingDisks() {
    return List.of(
        Bug.of(
            "votes although it may have forgotten what it acknowledged",
            new SafetyRules() {
              @Override
              public boolean logComplete(TailState recall) {
                return true;
              }
            }));
  }

  /** Bugs in how a delta gets into a storage engine. */
  static List<Bug> ofEngines() {
    return List.of(
        Bug.of(
            "flushes a delta before its snapshot is saved",
            new FlushRules() {
              @Override
              public boolean flushesAfterSave() {
                return false;
              }
            }),
        Bug.of(
            "drops flushed cells without a sync",
            new FlushRules() {
              @Override
              public boolean syncsFlush() {
                return false;
              }
            }),
        Bug.of(
            "drops a cell that is newer than the flushed one",
            new FlushRules() {
              @Override
              public boolean isFlushed(StoredValue present, StoredValue flushed) {
                return true;
              }
            }),
        Bug.of(
            "flushes no tombstones",
            new FlushRules() {
              @Override
              public boolean flushesTombstones() {
                return false;
              }
            }),
        Bug.of(
            "deletes a store before a saved snapshot names its successor",
            new FlushRules() {
              @Override
              public boolean keepsReplacedStore() {
                return false;
              }
            }));
  }

  /** Bugs that need no disk. */
  static List<Bug> all() {
    return Stream.of(ofReplicationAndLeases(), ofReads(), ofReplicaState(), ofWrites())
        .flatMap(List::stream)
        .toList();
  }

  private static List<Bug> ofReplicationAndLeases() {
    return List.of(
        Bug.of(
            "acknowledges before the quorum",
            new SafetyRules() {
              @Override
              public long heldByMajority(
                  Configuration configuration, ToLongFunction<NodeId> match) {
                return configuration.voters().stream()
                    .mapToLong(v -> match.applyAsLong(v.id()))
                    .max()
                    .orElse(0);
              }
            }),
        Bug.of(
            "truncates entries that match the leader's",
            new SafetyRules() {
              @Override
              public boolean contradicts(Log log, Entry entry) {
                return true;
              }
            }),
        Bug.of(
            "votes although it has just answered a leader with a lease",
            new SafetyRules() {
              @Override
              public boolean refusesVotes(long now, long answeredLeaderAt, long leaseNanos) {
                return false;
              }
            }),
        Bug.of(
            "trusts its lease while leadership is transferred",
            new SafetyRules() {
              @Override
              public boolean holdsLease(
                  long now, long majorityConfirmedAt, Parameters parameters, boolean forfeited) {
                return RAFT.holdsLease(now, majorityConfirmedAt, parameters, false);
              }
            }),
        Bug.of(
            "trusts its lease for longer than its voters withhold their votes",
            new SafetyRules() {
              @Override
              public boolean holdsLease(
                  long now, long majorityConfirmedAt, Parameters parameters, boolean forfeited) {
                return !forfeited
                    && majorityConfirmedAt != RaftCore.NEVER
                    && now - majorityConfirmedAt < 2 * parameters.leaseNanos();
              }
            }));
  }

  private static List<Bug> ofReads() {
    return List.of(
        Bug.of(
            "answers reads without confirming that it is still the leader",
            new SafetyRules() {
              @Override
              public boolean isConfirmed(long requestedAt, long majorityConfirmedAt) {
                return true;
              }
            }),
        Bug.of(
            "answers reads before the term's first commit",
            new SafetyRules() {
              @Override
              public boolean mayServeReads(long commit, long firstIndexOfTerm) {
                return true;
              }
            }),
        new Bug(
            "serves direct reads from a table that lags behind the commit index",
            new SafetyRules() {
              @Override
              public boolean mayReadDirectly(long appliedIndex, long commit, boolean holdsLease) {
                return holdsLease;
              }
            },
            new StoreRules() {
              @Override
              public boolean showsEveryChange() {
                return false;
              }
            },
            RemovedWriteRules.SOUND,
            Edge.SOUND,
            false));
  }

  private static List<Bug> ofReplicaState() {
    return List.of(
        Bug.of(
            "leaves the members out of snapshots",
            new SafetyRules() {
              @Override
              public Log.Base installed(Log.Base snapshot, Configuration before) {
                return new Log.Base(snapshot.index(), snapshot.term(), snapshot.stamp(), before);
              }
            }),
        new Bug(
            "rejoins empty under its old identity",
            SafetyRules.RAFT,
            StoreRules.SOUND,
            RemovedWriteRules.SOUND,
            Edge.SOUND,
            true),
        Bug.of(
            "does not record the writes that it removes from its log",
            new RemovedWriteRules() {
              @Override
              public boolean notesRemoved() {
                return false;
              }
            }),
        Bug.of(
            "reports a write as lost that was retried and done",
            new RemovedWriteRules() {
              @Override
              public boolean isSaved(boolean committedElsewhere) {
                return false;
              }
            }));
  }

  private static List<Bug> ofWrites() {
    return List.of(
        Bug.of(
            "does a repeated operation twice",
            new StoreRules() {
              @Override
              public boolean answersRetriesFromStored(Outcome kept) {
                return false;
              }
            }),
        Bug.of(
            "renumbers a write that a client retries through another node",
            (router, request, whenDone) ->
                router.submit(
                    new Request(
                        request.operation(),
                        request.ack(),
                        request.consistency(),
                        request.timeout()),
                    whenDone)),
        Bug.of(
            "leaves kept outcomes out of snapshots",
            new StoreRules() {
              @Override
              public boolean snapshotsIncludeSessions() {
                return false;
              }
            }),
        Bug.of(
            "forgets outcomes that are still waited for",
            new StoreRules() {
              @Override
              public long trimBelow(long floor) {
                return Long.MAX_VALUE;
              }

              @Override
              public boolean ignoresBelowFloor() {
                return false;
              }
            }),
        Bug.of(
            "expires keys too early",
            new StoreRules() {
              @Override
              public long deadline(long stampMillis, long ttlMillis) {
                return stampMillis + ttlMillis / 3;
              }
            }),
        Bug.of(
            "does half of a batch",
            new StoreRules() {
              @Override
              public boolean undoesPartOfBatch() {
                return false;
              }
            }));
  }
}
