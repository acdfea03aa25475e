package dev.memdi.memory;

import dev.memdi.api.Refusal;
import dev.memdi.api.RefusalKind;
import dev.memdi.config.PerSystem;
import dev.memdi.config.Settings;
import dev.memdi.table.HeapUse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;

/** The account for a node's heap: its data, and a child for each other use. Thread-safe. */
public final class MemoryAccount {
  /** The interval of the checks while connections hold memory, or work waits for it. */
  public static final Duration CHECK = Duration.ofMillis(250);

  /** Refuses a command that would fit if no resharding had borrowed memory. */
  public static final Refusal LENT = RefusalKind.LENT.busy();

  /** A loan leaves this much to a request or an answer, which suffices for a page of a scan. */
  private static final long MIN_MESSAGE = 5 << 20;

  private static final PerSystem<MemoryAccount> INSTANCE =
      PerSystem.typed(system -> {
        long heap = Runtime.getRuntime().maxMemory();
        return new MemoryAccount(
            new MemoryRules(heap, heap / 2, MemoryRules.NO_CAP),
            (delay, task) -> schedule(system, delay, task));
      });

  final BiConsumer<Duration, Runnable> timer;

  private final List<ChildAccount> children =
      Stream.of(Use.values()).map(use -> new ChildAccount(this, use)).toList();

  private final ConnectionAccounts connections = new ConnectionAccounts(this);
  private final HeapGuard guard = new HeapGuard(this);
  private final AtomicBoolean checking = new AtomicBoolean();
  private volatile MemoryRules rules;
  private volatile long commandLimit;
  private volatile LongSupplier data = () -> 0;
  private volatile LongSupplier loan = () -> 0;
  private volatile LongSupplier borrowed = () -> 0;
  private volatile BooleanSupplier isLoanRetired = () -> false;
  private volatile boolean areLogsPinned;
  private volatile boolean recallsLoan; // until the loan has been returned
  private volatile boolean isHeapFull; // from an action of the guard until it is within the total
  private volatile double scale = 1; // see MemoryRules.loanLimit

  /** {@code timer} runs a task after a delay. */
  public MemoryAccount(MemoryRules rules, BiConsumer<Duration, Runnable> timer) {
    this.rules = rules;
    this.timer = timer;
  }

  /** The account of the node that runs in this actor system. */
  public static MemoryAccount of(ActorSystem<?> system) {
    return INSTANCE.of(system);
  }

  /** Like {@link #of(ActorSystem)}, and applies the node's settings. */
  public static MemoryAccount of(ActorSystem<?> system, Settings settings) {
    MemoryAccount account = of(system);
    account.rules =
        new MemoryRules(
            account.rules.heap(),
            settings.limits().memory(),
            settings.node().clientMemory(),
            ProcessMemory.here().replyBytes());
    account.commandLimit = settings.limits().commandMemory();
    return account;
  }

  private static void schedule(ActorSystem<?> system, Duration delay, Runnable task) {
    try {
      var _ = system.scheduler().scheduleOnce(delay, task, system.executionContext());
    } catch (IllegalStateException stopped) {
      // the node has ended, and nothing waits for memory any more
    }
  }

  /** The heap that an array of that length takes, which may be twice as much. */
  public static long sizeOf(long length) {
    return HeapUse.ofArray(length);
  }

  /**
   * What an array counts towards a command's own limit. While the heap could hold that limit twice,
   * that is its length. With less free memory, it approaches {@link #sizeOf}.
   */
  public long sizeInCommand(long length, long limit) {
    long unused = sizeOf(length) - length;
    return unused == 0 ? length : length + countedPart(unused, limit);
  }

  /** The part of the unused bytes in an array's regions that counts towards that limit. */
  long countedPart(long unused, long limit) {
    long others = children.stream().mapToLong(ChildAccount::used).sum() - child(Use.SCRIPTS).used();
    long free = rules.total() - dataBytes() - others;
    return (long) (unused * Math.clamp(2 - (double) free / limit, 0, 1));
  }

  /** See {@link MemoryRules#affordable}. Pinned logs don't yield, so all of them count. */
  public long affordable() {
    MemoryRules now = present();
    long pinned = areLogsPinned ? child(Use.LOGS).used() - now.guarantee(Use.LOGS) : 0;
    return now.affordable(commandLimit(commandLimit), dataBytes(), use -> child(use).used())
        - Math.max(0, pinned);
  }

  /** What a script leaves free beside other writes in flight, so that the guard need not act. */
  public long scriptMargin() {
    long requests = child(Use.REQUESTS).used() - child(Use.REQUESTS).largestBytes();
    return Math.clamp(requests + child(Use.REPLICATION).used(), 0, rules.beyondGuard());
  }

  /** Records whether a leader keeps its log for a member that gets a snapshot, or catches up. */
  public void pinLogs(boolean arePinned) {
    areLogsPinned = arePinned;
  }

  /** What remains of a limit for commands, which run on other nodes too, beside all loans. */
  public long commandLimit(long configured) {
    return MemoryRules.commandLimit(configured, borrowed.getAsLong());
  }

  /** The heap for the rows that change in one round of a copy. Two rounds exist at a time. */
  public long changeLimit(long configured) {
    return Math.min(configured / 4, commandLimit(configured) / 2);
  }

  /** Whether a resharding has borrowed from the reserve of this node or of another one. */
  public boolean isLending() {
    return borrowed.getAsLong() > 0;
  }

  /**
   * Whether the loans leave no memory for the copies of such a message. Like the default of {@code
   * memdi.limits.message}, it may take a third of the limit for commands.
   */
  public boolean hasLentMemoryFor(long messageBytes) {
    return isLending() && messageBytes > Math.max(MIN_MESSAGE, commandLimit(commandLimit) / 3);
  }

  /** Unlike requests, the messages of all other nodes arrive at once, and can't wait for memory. */
  public boolean hasLentMemoryForPublishing(long messageBytes) {
    return hasLentMemoryFor(8 * messageBytes);
  }

  /** Whether a copy may send a row of that size, which it can't split and holds three times. */
  public boolean holdsCopiesOf(long rowBytes) {
    return !hasLentMemoryFor(rowBytes) || tableBytes() + 3 * sizeOf(rowBytes) <= rules.total();
  }

  /** Refuses a command that needs more than a limit which the loans may have lowered. */
  public Refusal lackOfMemory(long needed, long limit) {
    return needed - limit <= borrowed.getAsLong()
        ? LENT
        : RefusalKind.LARGE_MEMORY.tooLarge(needed, limit);
  }

  /**
   * Names the thread-safe sources of the loan's size.
   *
   * @param ofReserve the most that the loan of any node takes beyond that node's limit for data
   */
  public void countLoan(LongSupplier bytes, LongSupplier ofReserve) {
    loan = bytes;
    borrowed = ofReserve;
  }

  long loan() {
    return loan.getAsLong();
  }

  /** The data and the loan. */
  public long tableBytes() {
    return dataBytes() + loan();
  }

  private MemoryRules present() {
    return rules.beside(dataBytes(), loan());
  }

  private long loanLimit() {
    if (recallsLoan && loan() == 0) {
      recallsLoan = false;
    }
    long lasting = ofClients() + child(Use.SNAPSHOTS).used();
    return recallsLoan ? 0 : rules.loanLimit(dataBytes(), lasting, scale);
  }

  /** Asks for the loan back. The driver cancels a copy that needs it at its next survey. */
  public void recallLoan() {
    if (!recallsLoan && tableBytes() > Math.max(dataBytes(), rules.data())) {
      recallsLoan = true;
      child(Use.RESHARDING).refused();
    }
  }

  /** Names the thread-safe test whether a recall would cancel no copy. */
  public void recallsAtOnceIf(BooleanSupplier isRetired) {
    isLoanRetired = isRetired;
  }

  /** A drop needs answers of all nodes, which are late once these are in full collections. */
  void waited(Use use) {
    if ((use == Use.REQUESTS || use == Use.REPLIES)
        && !recallsLoan
        && isLoanRetired.getAsBoolean()) {
      recallLoan();
    }
  }

  /** A size with garbage is only an upper bound, so it can only lower the scale. */
  void measured(long heapBytes, boolean isLive, boolean isNearlyFull) {
    long tables = tableBytes();
    if (tables > rules.data() / 2) { // smaller ones would be lost in the node's other needs
      long others = children.stream().mapToLong(ChildAccount::used).sum() - loan();
      double now = rules.scale(tables, others, heapBytes);
      scale = isLive ? now : Math.min(scale, now);
    }
    isHeapFull = isNearlyFull || (isHeapFull && heapBytes > rules.total());
    if (isNearlyFull || (isLive && heapBytes > rules.total() && areClientsWaiting())) {
      recallLoan(); // which takes a second or two, so it must begin before the guard closes clients
    }
  }

  private boolean areClientsWaiting() {
    return !child(Use.REQUESTS).fits(0) || !child(Use.REPLIES).fits(0);
  }

  /** Whether the guard has acted, and no collection has shown a recovery of the real heap since. */
  public boolean isHeapFull() {
    return isHeapFull;
  }

  /** Names the source of the data's size, which must be thread-safe. */
  public void countData(LongSupplier bytes) {
    data = bytes;
  }

  public long dataBytes() {
    return data.getAsLong();
  }

  public MemoryRules rules() {
    return rules;
  }

  public HeapGuard guard() {
    return guard;
  }

  public ConnectionAccounts connections() {
    return connections;
  }

  public List<ChildAccount> children() {
    return children;
  }

  @SuppressWarnings("EnumOrdinal") // the list is made from the same enum
  public ChildAccount child(Use use) {
    return children.get(use.ordinal());
  }

  /** Opens an empty reservation. */
  public Reservation reserve(Use use) {
    return child(use).reserve();
  }

  long limit(Use use) {
    return use == Use.RESHARDING
        ? loanLimit()
        : present().limit(use, dataBytes(), other -> child(other).used());
  }

  /** Whether the snapshots in transit can't grow further, even if all other work yields. */
  public boolean lacksMemoryForSnapshots() {
    return !present().holdsSnapshots(tableBytes(), child(Use.SNAPSHOTS).used());
  }

  /**
   * Whether the snapshots in transit can't grow by that much. Clients return borrowed memory only
   * slowly, so it counts as taken.
   */
  public boolean lacksMemoryForTable(long missing) {
    MemoryRules now = present();
    long taken = tableBytes();
    for (Use use : List.of(Use.CONNECTIONS, Use.STATE, Use.REQUESTS, Use.PIPELINES)) {
      taken += Math.max(0, child(use).used() - now.guarantee(use));
    }
    return !now.holdsSnapshots(taken, child(Use.SNAPSHOTS).used() + missing);
  }

  /**
   * Whether writes must wait for snapshots on disk, because of the old values that these keep
   * alive. A few never stop writes, even if a user has given the data nearly all of the heap.
   */
  public boolean awaitsSnapshots() {
    long few = rules.total() / (loan() > 0 && tableBytes() > rules.data() ? 32 : 8);
    return child(Use.SNAPSHOTS).used() > few && lacksMemoryForSnapshots();
  }

  /** The copy of a resharding yields before clients do, so its loan does not count. */
  private long recalled() {
    return rules.recalled(dataBytes(), ofClients());
  }

  /** The memory that only clients can return. */
  private long ofClients() {
    return child(Use.STATE).used() + child(Use.CONNECTIONS).used() + child(Use.PIPELINES).used();
  }

  /** Called when a child grows. Writes make some child grow, so this notices the data's growth. */
  void checkIfNeeded() {
    if (!checking.get() && recalled() > 0) {
      checkSoon();
    }
  }

  void checkSoon() {
    if (checking.compareAndSet(false, true)) {
      timer.accept(CHECK, this::check);
    }
  }

  private void check() {
    children.forEach(ChildAccount::grantAll); // a limit may have risen
    connections.check();
    if (recalled() > 0) {
      connections.recall(recalled());
    }
    checking.set(false);
    if (connections.needsChecks() || children.stream().anyMatch(ChildAccount::hasWaiters)) {
      checkSoon();
    }
  }
}
