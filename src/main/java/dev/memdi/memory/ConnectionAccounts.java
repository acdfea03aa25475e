package dev.memdi.memory;

import java.util.Collection;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The accounts of a node's connections, and the rule that closes clients when memory is short:
 * strangers first, and then the largest, where a client without progress counts many times.
 * Thread-safe. Small requests and replies never take its lock.
 */
public final class ConnectionAccounts {
  /** A connection may always retain less. */
  private static final int MIN_RECALLED = 16 << 10;

  /** What one shortage has cost. */
  record Closed(int connections, long bytes) {}

  private record Ranked(ConnectionAccount account, boolean isAnonymous, int checks, long bytes) {}

  /** The parts of {@link Use#REPLIES}: see {@link ConnectionAccount#hold}. */
  final ChildAccount unsent;

  final ChildAccount queued;

  private final MemoryAccount node;
  private final Set<ConnectionAccount> open = new LinkedHashSet<>();
  private final Set<ConnectionAccount> watched = new LinkedHashSet<>();
  private final IdentityHashMap<byte[], Integer> references = new IdentityHashMap<>();
  private final Reservation shared;
  private long unfreed; // by evicted clients whose loops have yet to close them
  private volatile boolean isOverrun;

  ConnectionAccounts(MemoryAccount node) {
    this.node = node;
    ChildAccount replies = node.child(Use.REPLIES);
    unsent = replies.part(replies::limit, () -> false);
    queued = replies.part(replies::limit, () -> false);
    shared = unsent.reserve();
  }

  /** The replies and messages that clients can free by reading. */
  public long output() {
    return unsent.used();
  }

  /** Includes those that wait for the replies to earlier commands. */
  public long replies() {
    return unsent.used() + queued.used();
  }

  /**
   * Whether no further output may be built until the loops have closed the evicted clients. One
   * pass over many clients could otherwise fill the heap, since these no longer count.
   */
  public boolean isOverrun() {
    return isOverrun;
  }

  void countUnfreed(long more) {
    unfreed += more;
    isOverrun = unfreed > node.rules().pace() / 2;
  }

  void share(byte[] array, int more) {
    Integer now = references.merge(array, more, (a, b) -> a + b == 0 ? null : a + b);
    if (now == null || now == more) {
      shared.set(shared.bytes() + (long) more * array.length);
    }
  }

  synchronized void add(ConnectionAccount account) {
    open.add(account);
  }

  void remove(ConnectionAccount account) {
    open.remove(account);
    watched.remove(account);
  }

  synchronized void watch(ConnectionAccount account) {
    account.isWatched = true;
    if (open.contains(account) && watched.add(account)) {
      node.checkSoon();
    }
  }

  synchronized void unwatchIfIdle(ConnectionAccount account) {
    account.isWatched = false; // first, so that no growth in between is missed
    account.isWatched = account.needsChecks();
    if (!account.isWatched) {
      account.checks = 0;
      watched.remove(account);
    }
  }

  synchronized boolean needsChecks() {
    return !watched.isEmpty();
  }

  /** Closes slow clients for those that wait, unless they hold too little to matter. */
  synchronized void check() {
    List.copyOf(watched).forEach(ConnectionAccount::checkSoon);
    for (Use use : List.of(Use.REQUESTS, Use.REPLIES)) {
      ChildAccount child = node.child(use);
      if (child.hasWaiters()) {
        ToLongFunction<ConnectionAccount> size = each -> each.isSlow() ? each.bytes(use) : 0;
        long slow = watched.stream().mapToLong(size).sum();
        long wanted = Math.min(child.used() - child.limit() * 7 / 8, slow - child.limit() / 8);
        var _ = close(watched, size, freed -> freed < wanted, child);
      }
    }
    ToLongFunction<ConnectionAccount> backlog =
        each -> each.intake.blocksBacklogs() ? each.bytes(Use.PIPELINES) : 0;
    var _ = close(watched, backlog, freed -> freed == 0, node.child(Use.PIPELINES));
  }

  /** Messages can't wait, so far above the limit even clients that read are closed. */
  void repliesChanged(ConnectionAccount account) {
    account.watch();
    if (isFlooded()) {
      var _ = close(watched, it -> it.getsMessages ? it.output() : 0, _ -> isFlooded(), unsent);
      var _ = close(watched, ConnectionAccount::output, _ -> isFlooded(), unsent);
    }
  }

  /**
   * The largest client does not count, so that a sole client is always served. During a loan, most
   * of it does: all subscribers may share the same messages.
   */
  private boolean isFlooded() {
    long floor = node.commandLimit(node.rules().pace());
    long excess = output() - Math.max(unsent.limit(), floor) / 2 * 3;
    return excess > 0
        && ((node.isLending() && excess > floor)
            || watched.stream().allMatch(each -> each.output() < excess));
  }

  /** Frees lasting memory that the data has grown into. */
  synchronized void recall(long bytes) {
    ToLongFunction<ConnectionAccount> size =
        each -> {
          long lasting =
              Math.max(each.bytes(Use.STATE) + each.bytes(Use.PIPELINES), each.idle.bytes());
          return lasting < MIN_RECALLED ? 0 : lasting;
        };
    var _ = close(open, size, freed -> freed < bytes, node.child(Use.STATE));
  }

  /** Frees real heap, until the remaining connections hold only {@code spared}. */
  synchronized Closed relieve(long bytes, long spared) {
    long held = open.stream().mapToLong(ConnectionAccount::heapBytes).sum();
    long wanted = Math.min(bytes, held - spared);
    return close(open, ConnectionAccount::heapBytes, freed -> freed < wanted, null);
  }

  /**
   * The rule.
   *
   * @param size what a connection holds of the memory that is short
   * @param isShort whether the shortage lasts after that much has been freed
   * @param child counts the closed connections, unless the heap guard does
   */
  private static Closed close(
      Collection<ConnectionAccount> accounts,
      ToLongFunction<ConnectionAccount> size,
      LongPredicate isShort,
      @Nullable ChildAccount child) {
    List<Ranked> ranking =
        accounts.stream()
            .map(each -> new Ranked(each, each.isAnonymous(), each.checks, size.applyAsLong(each)))
            .filter(each -> each.bytes > 0)
            .sorted(
                Comparator.comparing(Ranked::isAnonymous)
                    .thenComparingLong(each -> each.bytes * (1 + each.checks))
                    .reversed())
            .toList();
    long freed = 0;
    int closed = 0;
    while (closed < ranking.size() && isShort.test(freed)) {
      Ranked next = ranking.get(closed++);
      freed += next.bytes;
      if (child != null) {
        child.refused();
      }
      next.account.evict(child == null ? null : child.use(), next.bytes);
    }
    return new Closed(closed, freed);
  }
}
