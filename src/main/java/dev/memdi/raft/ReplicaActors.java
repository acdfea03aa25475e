package dev.memdi.raft;

import dev.memdi.durable.DurableLog;
import dev.memdi.raft.storage.LogEvent;
import dev.memdi.store.PublishedTable;
import dev.memdi.store.Store;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * The actors that a replicator works with.
 *
 * @param log empty if replicas are only in memory
 * @param publishedTable where the store publishes its table; {@code reads} are its readers
 * @param established called when the replica is a voter by a committed change
 * @param discard restarts the replica without its data
 * @param logFailed restarts the replica with the data on disk
 * @param flushes waits for a storage engine; empty if the table is in memory
 * @param transfers reads and writes the chunks of snapshots. A long flush must not block it
 */
record ReplicaActors(
    Optional<ActorRef<DurableLog.Command<LogEvent>>> log,
    ActorRef<Store.Command> store,
    PublishedTable publishedTable,
    DirectReads reads,
    ActorRef<HeartbeatMonitor.Command> heartbeats,
    ActorRef<ElectionCoordinator.Command> elections,
    Consumer<LeaderChange> edge,
    Runnable established,
    Runnable discard,
    Consumer<Throwable> logFailed,
    Optional<Executor> flushes,
    Executor transfers) {}
