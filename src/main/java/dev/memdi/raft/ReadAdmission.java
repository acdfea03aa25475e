package dev.memdi.raft;

import dev.memdi.api.Answers;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.codec.NumberedRead;
import dev.memdi.config.Settings;
import dev.memdi.raft.RejectedBurst.Reason;
import dev.memdi.raft.environment.ReplicaEnvironment;
import dev.memdi.raft.environment.RequestCounter;
import dev.memdi.store.PublishedTable;
import dev.memdi.store.Store;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongFunction;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.Props;

/**
 * Decides where a read or a request for a snapshot goes: to the {@link RequestBatcher}, to the
 * store, to the leader, or back to its edge as busy.
 */
final class ReadAdmission {
  /** An open snapshot may double the memory of the table, if every key changes meanwhile. */
  static final int MAX_EXPORTS = 4;

  private final ReplicatorContext shared;
  private final ReplicaEnvironment environment;
  private final int shard;
  private final ActorRef<Store.Command> store;
  private final PublishedTable table;
  private final CoreDriver driver;
  private final RequestBatcher batcher;
  private final BackPressure pressure;
  private boolean exportsFromHeap;

  ReadAdmission(ReplicatorContext shared, CoreDriver driver, RequestBatcher batcher) {
    this.shared = shared;
    this.environment = shared.environment;
    this.shard = shared.shard;
    this.store = shared.actors.store();
    this.table = shared.actors.publishedTable();
    this.driver = driver;
    this.batcher = batcher;
    this.pressure = driver.pressure();
  }

  void read(Replicator.Read read) {
    if (driver.core().isLeader() && pressure.reads.isFull()) {
      read.rejectTo().tell(new RejectedBurst(shard, read.number(), new Reason.Busy()));
      return;
    }
    long count = 0;
    for (NumberedRead one : read.reads()) {
      count += RequestCounter.weight(one.read());
    }
    shared.requests.add(count);
    batcher.read(new ReadQueue.OfEdge(read, pressure.reads, environment.clock().nanos()));
  }

  /** Starts to export a snapshot as soon as a linearizable read is allowed. */
  void openSnapshot(Replicator.OpenSnapshot request) {
    whenCurrent(
        shardTime -> export(request, shardTime),
        rejection -> request.rejectTo().tell(rejection.apply(request.number())));
  }

  private void export(Replicator.OpenSnapshot request, long shardTime) {
    if (shared.actor.getChildren().size() >= MAX_EXPORTS) { // a replicator has no other children
      request.rejectTo().tell(new RejectedBurst(shard, request.number(), new Reason.Busy()));
      return;
    }
    if (!exportsFromHeap && environment.stores().isEmpty()) {
      exportsFromHeap = true;
      var _ = pressure.memory.countExports(table.footprint());
    }
    shared.actor.spawnAnonymous(
        SnapshotExporter.create(
            environment.sender(),
            environment.raft().snapshot().chunkBytes(),
            new SnapshotExporter.Origin(shared.lineage, driver.core().term(), shardTime),
            environment.stores().isPresent()
                ? SnapshotExporter.MAX_AGE_WITH_ENGINE
                : SnapshotExporter.MAX_AGE,
            store,
            request.replyTo()),
        environment.stores().isPresent()
            ? DispatcherSelector.fromConfig(Settings.ENGINE_TRANSFERS)
            : Props.empty());
  }

  /** Ends the exports before the values that they keep alive fill the heap. */
  void reviewExports() {
    if (!exportsFromHeap) {
      return;
    }
    if (shared.actor.getChildren().isEmpty()) {
      exportsFromHeap = false;
      pressure.memory.exportsEnded();
    } else if (!pressure.memory.countExports(table.footprint())) {
      var over =
          new SnapshotExporter.Over("the heap can't hold the values that have changed since");
      shared.actor.getChildren().forEach(export -> export.unsafeUpcast().tell(over));
    }
  }

  /**
   * A learner, or a follower that may lack loads, passes the reads on. If it knows no leader, their
   * session retries them.
   */
  void readLocal(Replicator.ReadLocal read) {
    boolean mayLackLoads = table.mayLackLoads();
    if (mayLackLoads && driver.core().isLeader()) {
      // A leader may lack loads too, if it is new or deposed. The session retries rejected reads.
      whenCurrent(_ -> readHere(read), _ -> {});
    } else if (driver.readPermit().servesLocalReads()
        && (driver.core().isLeader() || !(mayLackLoads || table.lifecycle().isLoading()))) {
      readHere(read);
    } else {
      driver
          .otherLeader()
          .ifPresent(
              leader -> environment.sender().send(leader, read, NumberedRead.sizeOf(read.reads())));
    }
  }

  /** Passes the shard time to {@code served} as soon as a linearizable read is allowed. */
  private void whenCurrent(LongConsumer served, Consumer<LongFunction<RejectedBurst>> rejected) {
    batcher.read(
        new ReadQueue.Waiting() {
          @Override
          public void serve(ActorRef<Store.Command> store, long shardTime) {
            served.accept(shardTime);
          }

          @Override
          public void reject(LongFunction<RejectedBurst> rejection) {
            rejected.accept(rejection);
          }
        });
  }

  void readHere(Replicator.ReadLocal read) {
    if (pressure.reads.isFull()) {
      Outcome busy = new Outcome.Refused(new Refusal.Busy("the queue of waiting reads"));
      var all = read.reads().stream().map(it -> new Answers.Answer(it.sequence(), busy)).toList();
      Answers answers = new Answers(shard, all);
      environment.sender().send(read.replyTo(), answers, MessageSize.of(answers));
      return;
    }
    long now = environment.clock().nanos();
    store.tell(
        new Store.ReadLocal(
            read.replyTo(),
            read.reads(),
            driver.core().shardTime(now),
            driver.readPermit().staleness(now),
            now));
    pressure.reads.sent(NumberedRead.sizeOf(read.reads()));
  }
}
