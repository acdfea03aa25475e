package dev.memdi.raft;

import dev.memdi.api.Bytes;
import dev.memdi.api.NodeId;
import dev.memdi.durable.journal.Pace;
import dev.memdi.memory.Reservation;
import dev.memdi.memory.Use;
import dev.memdi.raft.core.Message;
import dev.memdi.raft.core.RaftCore;
import dev.memdi.raft.core.Role;
import dev.memdi.raft.core.log.Log;
import dev.memdi.raft.environment.ReplicaEnvironment;
import dev.memdi.store.ShardSnapshot;
import dev.memdi.store.SnapshotAssembler;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.jspecify.annotations.Nullable;

/**
 * Holds the snapshot that is sent and the snapshot that arrives. A worker reads and writes their
 * chunks, since these may be huge or in a storage engine. To the core, that looks like a slower
 * network: it learns of a chunk only after that is written.
 */
final class SnapshotTransfer {
  /** Further chunks are dropped, and the leader sends them again. */
  private static final int MAX_WAITING = 16;

  private record Offered(Log.Base base, ShardSnapshot snapshot, Pace pace) {}

  private record Reading(NodeId to, long index, int chunk) {}

  private record Request(Reading read, Offered of, Consumer<Bytes> whenRead) {}

  /**
   * A chunk that has arrived.
   *
   * @param isKept whether the core would keep it now
   * @param deliver passes it to the core
   */
  record Arrival(Message.SnapshotChunk chunk, BooleanSupplier isKept, Runnable deliver) {}

  private final int shard;
  private final ReplicaEnvironment environment;
  private final Executor worker;
  private final Executor replicator;
  private final ClassicActorSystemProvider system;
  private final Set<Reading> reading = new HashSet<>();
  private final Queue<Request> requests = new ArrayDeque<>();
  private final Queue<Arrival> waiting = new ArrayDeque<>();
  private final Reservation paid; // for the table that arrives
  private @Nullable Offered offered;
  private @Nullable SnapshotAssembler arriving; // only the worker calls it
  private @Nullable ShardSnapshot assembled;
  private TableGrowth growth = TableGrowth.NONE;
  private boolean writing;
  private boolean isPaused;
  private long unjournaledBytes;
  private long building; // counted for the chunk that is being read, if that may be large
  private long largestRead; // of the offered snapshot

  /**
   * @param worker may wait for the disk, and runs its tasks in order
   * @param replicator runs tasks on the thread that calls this object
   */
  SnapshotTransfer(
      int shard,
      ReplicaEnvironment environment,
      Executor worker,
      Executor replicator,
      ClassicActorSystemProvider system) {
    this.system = system;
    this.shard = shard;
    this.environment = environment;
    this.paid = environment.caches().account().reserve(Use.SNAPSHOTS);
    this.worker = worker;
    this.replicator = replicator;
  }

  void offer(Log.Base base, ShardSnapshot snapshot) {
    withdraw();
    offered = new Offered(base, snapshot, Pace.of(system.classicSystem(), () -> unjournaledBytes));
    largestRead = 0;
  }

  /**
   * Sends the chunk with its bytes, unless it has to wait.
   *
   * @param paced whether it counts against the rate of moves
   */
  void send(NodeId to, Message.SnapshotChunk chunk, boolean paced, Consumer<Message> sender) {
    Offered current = offered;
    if (current == null || !current.base().equals(chunk.base())) {
      throw new IllegalStateException("no snapshot at " + chunk.base().index());
    }
    Reading read = new Reading(to, chunk.base().index(), chunk.chunk());
    if (!reading.add(read)) {
      return;
    }
    Consumer<Bytes> whenRead =
        bytes -> {
          if (!paced || environment.pace().allows(bytes.length())) {
            sender.accept(chunk.withBytes(bytes));
          }
        };
    requests.add(new Request(read, current, whenRead));
    readNext();
  }

  /** Counts the growth of a log that is in no journal. The leader keeps it during a transfer. */
  void logGrew(long bytes) {
    unjournaledBytes += bytes;
  }

  /** Whether the windows of a few shards with such chunks would fill the heap. */
  boolean isLarge(long chunkBytes) {
    return chunkBytes > environment.caches().account().rules().heap() / 256;
  }

  /** Reads chunks that may be large one at a time, and only while few bytes are in flight. */
  void readNext() {
    while (!isPaused && building == 0 && !requests.isEmpty()) {
      long bound = requests.element().of().snapshot().maxChunkBytes();
      long largest = bound == Long.MAX_VALUE ? largestRead : bound; // an engine has no bound
      if (isLarge(largest)) {
        if (!environment.sender().beginBuilding(largest)) {
          return;
        }
        building = largest;
      }
      read(requests.remove());
    }
  }

  private void read(Request request) {
    boolean isLarge = building > 0;
    worker.execute(() -> {
      Bytes bytes = request.of().snapshot().chunk(request.read().chunk());
      replicator.execute(() -> {
        reading.remove(request.read());
        largestRead = Math.max(largestRead, bytes.length());
        if (isLarge) {
          endBuilding();
        }
        request.whenRead().accept(bytes);
        if (request.of().pace().pausesAfter(bytes.length()) && !isPaused) {
          isPaused = true;
          request.of().pace().pause().thenRun(() -> replicator.execute(this::resume));
        }
        readNext();
      });
    });
  }

  private void resume() {
    isPaused = false;
    readNext();
  }

  private void endBuilding() {
    environment.sender().endBuilding(building);
    building = 0;
  }

  /** Releases the snapshots that the core does not send or receive any more. */
  void releaseUnless(RaftCore core) {
    if (!(core.role() instanceof Role.Leader leader)
        || leader.snapshot() instanceof Role.SnapshotState.None) {
      withdraw();
    }
    boolean receives = // a later leader may have sent entries instead
        core.role() instanceof Role.Follower it
            && it.arriving().filter(begun -> begun.base().index() > core.commit()).isPresent();
    if (!receives && !writing) {
      discardArriving();
    }
  }

  boolean isOffering() {
    return offered != null;
  }

  /** The heap of the table that arrives. */
  long arrivingBytes() {
    return paid.bytes();
  }

  /** An estimate of how much that table will grow; 0 until a quarter of it has arrived. */
  long missingBytes() {
    return paid.bytes() == 0 ? 0 : growth.missingBytes();
  }

  /** The replica has ended. */
  void close() {
    paid.close();
    requests.clear();
    endBuilding();
  }

  void receive(Arrival arrival) {
    if (waiting.size() < MAX_WAITING) {
      waiting.add(arrival);
      writeNext();
    }
  }

  /** Takes the snapshot whose last chunk the core has just got. */
  ShardSnapshot assembled() {
    ShardSnapshot snapshot = Objects.requireNonNull(assembled);
    assembled = null;
    arriving = null;
    paid.close();
    return snapshot;
  }

  private void writeNext() {
    while (!writing && !waiting.isEmpty()) {
      Arrival next = waiting.remove();
      if (next.isKept().getAsBoolean()) {
        write(next);
      } else {
        next.deliver().run();
      }
    }
  }

  private void write(Arrival arrival) {
    if (arrival.chunk().chunk() == 0) {
      discardArriving();
      arriving = new SnapshotAssembler(shard, environment.stores());
    }
    SnapshotAssembler assembler = Objects.requireNonNull(arriving);
    writing = true;
    worker.execute(() -> {
      assembler.add(arrival.chunk().bytes());
      Optional<ShardSnapshot> whole =
          assembler.isComplete() ? Optional.of(assembler.snapshot()) : Optional.empty();
      long bytes = assembler.footprint();
      replicator.execute(() -> {
        growth = growth.after(arrival.chunk().chunk(), arrival.chunk().chunks(), bytes);
        paid.set(bytes);
        assembled = whole.orElse(null);
        writing = false;
        arrival.deliver().run();
        writeNext();
      });
    });
  }

  private void discardArriving() {
    if (arriving != null) {
      worker.execute(arriving::discard);
      paid.close();
      arriving = null;
      assembled = null;
    }
  }

  private void withdraw() {
    if (offered != null) {
      requests.forEach(request -> reading.remove(request.read()));
      requests.clear();
      worker.execute(offered.snapshot()::release); // after the reads that have begun
      offered = null;
    }
  }
}
