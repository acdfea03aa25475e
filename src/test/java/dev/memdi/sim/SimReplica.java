package dev.memdi.sim;

import dev.memdi.api.ClusterView;
import dev.memdi.api.NodeId;
import dev.memdi.api.WriteBounds.Room;
import dev.memdi.cluster.transport.ActorLocator;
import dev.memdi.leaderless.Partition;
import dev.memdi.leaderless.PartitionParts;
import dev.memdi.leaderless.core.PartitionPlan;
import dev.memdi.leaderless.data.PublishedKeys;
import dev.memdi.leaderless.message.PartitionCommand;
import dev.memdi.leaderless.message.PartitionMessage;
import dev.memdi.leaderless.message.UnansweredWrites;
import dev.memdi.leaderless.read.DigestMessage;
import dev.memdi.leaderless.read.DigestReads;
import dev.memdi.leaderless.read.LocalReads;
import dev.memdi.leaderless.replication.AssignmentRequests;
import dev.memdi.sim.engine.SimNode;
import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.ActorContext;

/** One incarnation of a simulated node with a replica. */
record SimReplica(
    NodeId id,
    ActorRef<PartitionCommand> partition,
    ActorRef<DigestReads.Command> reads,
    SimPartitionTable table) {
  /** The transport drops larger messages. */
  private static final int MAX_FRAME = 256 << 10;

  private static final long ANSWER_BYTES = 700_000;

  /** With it, the small writes of a simulation are sent in parts too. */
  private static final long TINY_WINDOW = 200;

  private static final String READS = "digests";

  static SimReplica spawn(
      ActorContext<?> context,
      SimNode machine,
      NodeId id,
      PartitionPlan plan,
      LeaderlessRun run,
      AssignmentRequests moves,
      LeaderlessChecks checks) {
    ActorLocator locator = new ActorLocator(context.getSystem());
    PublishedKeys published = new PublishedKeys();
    SimClock clock = new SimClock(machine);
    SimPartitionTable table = new SimPartitionTable(machine, run.disks(), published);
    PartitionParts parts =
        new PartitionParts(
            id,
            plan,
            clock,
            table.table(),
            run.rules(),
            () -> Room.FREE,
            1 << 20,
            () -> ANSWER_BYTES,
            (address, message) -> {
              if (message.sizeEstimate() <= MAX_FRAME) {
                locator
                    .<PartitionMessage>actorAt(address, "/user/" + plan.actorName())
                    .tell(message);
              }
            },
            new UnansweredWrites(
                plan.partitions(), run.seed() % 4 == 3 ? TINY_WINDOW : Long.MAX_VALUE),
            moves,
            SimSequencer.NONE,
            checks.listener(machine.name(), published));
    ActorRef<PartitionCommand> partition = context.spawn(table.partition(parts), plan.actorName());
    ActorRef<DigestReads.Command> reads =
        context.spawn(
            DigestReads.create(
                new DigestReads.Parts(
                    id,
                    clock,
                    List.of(new LocalReads(published, clock, plan.siblings().shown())),
                    run.rules(),
                    ANSWER_BYTES,
                    (address, message) ->
                        locator.<DigestMessage>actorAt(address, "/user/" + READS).tell(message),
                    read ->
                        partition.tell(
                            new Partition.Submit(
                                read.request(), read.whenDone(), read.unreserved())))),
            READS);
    return new SimReplica(id, partition, reads, table);
  }

  void changed(ClusterView view) {
    partition.tell(new Partition.ViewChanged(view));
    reads.tell(new DigestReads.ViewChanged(view));
  }

  /** As the router of a keyspace does it. */
  void submit(Partition.Submit submit) {
    if (DigestReads.takes(submit.request())) {
      reads.tell(new DigestReads.Read(0, submit.request(), submit.whenDone(), submit.unreserved()));
    } else {
      partition.tell(submit);
    }
  }
}
