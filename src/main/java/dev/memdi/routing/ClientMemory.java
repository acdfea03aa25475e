package dev.memdi.routing;

import dev.memdi.config.PerSystem;
import dev.memdi.config.Settings;
import dev.memdi.memory.ChildAccount;
import dev.memdi.memory.ConnectionAccounts;
import dev.memdi.memory.MemoryAccount;
import dev.memdi.memory.Reservation;
import dev.memdi.memory.Use;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * Paces the large answers of a node's clients: each waits for a reservation of the memory for
 * replies. Thread-safe.
 */
public final class ClientMemory {
  /** A client that holds less is not counted, and a smaller answer waits only among thousands. */
  public static final int SMALL = 16 << 10;

  /** The time for an answer to reach the queue of its connection's thread. */
  private static final Duration HANDOVER = Duration.ofMillis(50);

  private static final PerSystem<ClientMemory> INSTANCE =
      PerSystem.typed(system ->
          new ClientMemory(MemoryAccount.of(system), task -> afterHandover(system, task)));

  private final MemoryAccount account;
  private final ChildAccount child;
  private final ConnectionAccounts connections;
  private final ChildAccount ofModerate;
  private final ChildAccount ofLarge;
  private final Executor later;

  private volatile LongSupplier freeForData = () -> 0;
  private volatile Iterable<? extends Executor> connectionThreads = List.of();
  private volatile long commandMemory = Runtime.getRuntime().maxMemory();

  /** {@code later} runs a task after {@link #HANDOVER}. */
  public ClientMemory(MemoryAccount account, Executor later) {
    this.later = later;
    this.account = account;
    this.child = account.child(Use.REPLIES);
    this.connections = account.connections();
    this.ofModerate = child.part(() -> limitOf(true), this::allowsTurn);
    this.ofLarge = child.part(() -> limitOf(false), this::allowsTurn);
  }

  /** That of the node that runs in this actor system. */
  public static ClientMemory of(ActorSystem<?> system, Settings settings) {
    ClientMemory memory = INSTANCE.of(system);
    var _ = MemoryAccount.of(system, settings);
    memory.commandMemory = settings.limits().commandMemory();
    return memory;
  }

  private static void afterHandover(ActorSystem<?> system, Runnable task) {
    var _ = system.scheduler().scheduleOnce(HANDOVER, task, system.executionContext());
  }

  /** Names the source of {@link #freeForData}, which must be thread-safe. */
  public void besideData(LongSupplier free) {
    freeForData = free;
  }

  /** Names the threads on which connections count their answers. They must outlive the node. */
  public void countedOn(Iterable<? extends Executor> threads) {
    connectionThreads = threads;
  }

  /** The unused memory for data, which the copies of a large request may take for a moment. */
  long freeForData() {
    return freeForData.getAsLong();
  }

  /** The heap for requests and their copies. A lowered limit for commands does not shrink it. */
  public long memoryForRequests() {
    long usual = Math.max(commandMemory, Runtime.getRuntime().maxMemory() / 4);
    return account.commandLimit(usual) + freeForData();
  }

  public MemoryAccount account() {
    return account;
  }

  public long limit() {
    return child.limit();
  }

  private long pace() {
    return account.rules().pace();
  }

  public long used() {
    return child.used();
  }

  public int waitingReads() {
    return ofModerate.waiters() + ofLarge.waiters();
  }

  /** Whether a large answer would have to wait. */
  public boolean isTight() {
    return waitingReads() > 0 || (connections.replies() > 0 && connections.replies() >= limit());
  }

  /** The largest answer without a reservation, if this many reads or writes are pending. */
  public long allowance(int requests) {
    return Math.max(SMALL, (isTight() ? 4 * SMALL : pace() / 32) / Math.max(1, requests));
  }

  /** Like {@link #allowance}, but thousands of small answers must not fill the heap either. */
  long allowanceOfReads(int reads) {
    return Math.min(allowance(reads), Math.max(SMALL / 16, pace() / 8 / Math.max(1, reads)));
  }

  /**
   * Requests a reservation for an answer or a large write. Grants are in FIFO order, but a moderate
   * one does not wait for large ones, which may take turns for minutes. It is empty while it waits.
   *
   * @param whenGranted may run under a lock, so it may only schedule its work
   */
  public Reservation reserve(long bytes, Consumer<Reservation> whenGranted) {
    Reservation space = laneOf(bytes).reserve();
    if (space.growOrWait(bytes, () -> whenGranted.accept(space))) {
      whenGranted.accept(space);
    }
    return space;
  }

  /** Reserves for an answer that has arrived, and that its connection can't count yet. */
  public Reservation keep(long bytes) {
    Reservation space = laneOf(bytes).reserve();
    space.set(bytes);
    return space;
  }

  private ChildAccount laneOf(long bytes) {
    return bytes <= pace() / 64 ? ofModerate : ofLarge;
  }

  /** Reservations get only a fraction, since leaders and the transport copy answers. */
  private long limitOf(boolean isModerate) {
    long others = connections.replies() + (isModerate ? ofLarge : ofModerate).used();
    return Math.min(pace() / (isModerate ? 8 : 4), limit() - others);
  }

  /** Answers behind earlier commands may fill the memory, and wait for just this one. */
  private boolean allowsTurn() {
    return connections.replies() < limit() || connections.output() < limit() / 4;
  }

  /**
   * Frees a reservation, or cancels the wait for it. One that fills the memory stays until the
   * connection has had time to count the answer, or the next would be admitted beside it.
   */
  public void release(Reservation space) {
    if (space.bytes() > pace() / 4 && connections.replies() + space.bytes() >= limit()) {
      releaseAfterHandover(space);
    } else {
      space.close();
    }
  }

  /** Frees it when a connection that doesn't know of it has had time to count the answer. */
  public void releaseAfterHandover(Reservation space) {
    later.execute(() -> closeAfter(connectionThreads.iterator(), space));
  }

  /** A thread may be busy for long, also with encoding the answer. */
  private static void closeAfter(Iterator<? extends Executor> threads, Reservation space) {
    if (threads.hasNext()) {
      threads.next().execute(() -> closeAfter(threads, space));
    } else {
      space.close();
    }
  }
}
