package dev.memdi.memory;

import java.util.Arrays;
import java.util.function.ToLongFunction;

/**
 * Decides how much each child of the account may hold.
 *
 * <p>The data may always grow to its limit. The rest of the total is the <i>reserve</i>, of which
 * each child is guaranteed a small part. A child may also borrow a share of the memory that nobody
 * else holds or is guaranteed, which includes what the data leaves unused. Each share is below one,
 * so the sum stays below the total however many children borrow. As the heap fills, the child with
 * the smallest share reaches its limit first, so the shares are also the order of yielding. Network
 * switches divide their buffers like this (Choudhury and Hahne, "Dynamic queue length thresholds").
 *
 * @param data {@code memdi.limits.memory}
 * @param clientMemory {@code memdi.node.client-memory}, or {@link #NO_CAP}
 * @param replies the cap for replies that follows from the memory outside the heap
 */
public record MemoryRules(long heap, long data, long clientMemory, long replies) {
  public static final long NO_CAP = Long.MAX_VALUE;

  /** The heap that a node needs without any data. */
  private static final long OWN_NEEDS = 32 << 20;

  /** G1 marks without a break above this part of the heap. */
  private static final double MAX_FILL = 0.85;

  /** With a loan, the tables may take this part of the heap that the node does not need itself. */
  private static final double MAX_WITH_LOAN = 0.89;

  /** During a loan, a command may still use this much, and a twelfth of its limit. */
  private static final long MIN_COMMAND = 8 << 20;

  private static final Use[] USES = Use.values();

  /** The rules of a process with ample memory outside the heap. */
  public MemoryRules(long heap, long data, long clientMemory) {
    this(heap, data, clientMemory, NO_CAP);
  }

  /** The heap that the data and all children may use together. */
  public long total() {
    return Math.max(1, Math.min(heap - OWN_NEEDS, (long) (MAX_FILL * heap)));
  }

  /**
   * The size from which the reservations and allowances of answers derive. It does not grow with
   * the free memory, since they also pace the writes that add much data, whose memory does not come
   * back.
   */
  public long pace() {
    return clientMemory == NO_CAP ? Math.min(heap / 10, replies) : clientMemory;
  }

  /** The part of the total at which the heap guard would already act. Only small heaps have it. */
  long beyondGuard() {
    return Math.max(0, total() + OWN_NEEDS - (long) (HeapGuard.NEARLY_FULL * heap));
  }

  /** What a child may hold whatever the others do, unless it has a lower cap. */
  public long guarantee(Use use) {
    long reserve = Math.max(total() - data, total() / 8); // a user may give the data all of it
    return switch (use) {
      case LOGS, REPLICATION -> reserve / 8;
      case REQUESTS, REPLIES -> reserve / 16;
      case ANONYMOUS -> reserve / 32;
      case SNAPSHOTS, CONDITIONS, SCRIPTS, PIPELINES, RESHARDING -> 0;
      case SEARCHES, TRACKING, STATE, CONNECTIONS -> reserve / 64;
    };
  }

  /** Requests leave two thirds, since each becomes an entry here and on other nodes. */
  private static double share(Use use) {
    return switch (use) {
      case ANONYMOUS, RESHARDING -> 0;
      case LOGS, TRACKING, SEARCHES, REPLIES, CONDITIONS, SCRIPTS -> 1 / 4.0;
      case REQUESTS -> 1 / 3.0;
      case REPLICATION -> 1 / 2.0;
      case STATE -> 3 / 4.0;
      case CONNECTIONS, SNAPSHOTS, PIPELINES -> 7 / 8.0;
    };
  }

  private long cap(Use use) {
    return switch (use) {
      case REPLIES -> clientMemory == NO_CAP ? replies : clientMemory;
      case STATE -> clientMemory;
      case SEARCHES, ANONYMOUS -> clientMemory / 4;
      default -> NO_CAP;
    };
  }

  /** The loading and retired shards of a resharding count as data only beyond this size. */
  public long lendable() {
    return Math.max(0, (long) (MAX_WITH_LOAN * (heap - OWN_NEEDS)) - data);
  }

  /**
   * The size above which a copy must yield. It does so a margin before the data would reach their
   * limit through it, and before clients or snapshots lose memory that they can't return soon.
   *
   * @param lasting the bytes of these clients and snapshots
   * @param scale the real size of the tables, as a multiple of their counted size
   */
  public long loanLimit(long dataBytes, long lasting, double scale) {
    long tables = data + lendable() - Math.max(data / 20, lasting);
    return Math.clamp((long) (tables / scale) - dataBytes, 0, lendable());
  }

  /** The {@code scale} of tables that count that much, if the live heap is that large. */
  double scale(long tables, long otherChildren, long live) {
    return Math.max(1, (double) (live - OWN_NEEDS - otherChildren) / tables);
  }

  /** The rules during a loan. What it takes beyond the data's limit shrinks all guarantees. */
  public MemoryRules beside(long dataBytes, long loan) {
    return loan == 0 || dataBytes + loan <= data
        ? this
        : new MemoryRules(heap, dataBytes + loan, clientMemory, replies);
  }

  /** What remains of the limit for commands while a node has borrowed that much of its reserve. */
  public static long commandLimit(long configured, long borrowed) {
    long min = Math.min(configured, Math.max(MIN_COMMAND, configured / 12));
    return Math.max(min, configured - borrowed);
  }

  /** The most that a child may hold while the data and the other children hold that much. */
  public long limit(Use use, long dataBytes, ToLongFunction<Use> held) {
    long free = total() - dataBytes;
    for (Use other : USES) {
      free -= Math.max(guarantee(other), other == use ? 0 : held.applyAsLong(other));
    }
    return Math.min(cap(use), guarantee(use) + (long) (share(use) * Math.max(0, free)));
  }

  /** The most that one large piece of work can get: all that the children are not guaranteed. */
  public long spare(long dataBytes) {
    return total() - dataBytes - Arrays.stream(USES).mapToLong(this::guarantee).sum();
  }

  /** Snapshots can't wait, so they may take all {@link #spare} memory. */
  public boolean holdsSnapshots(long dataBytes, long snapshots) {
    return snapshots <= spare(dataBytes);
  }

  /**
   * What one large piece of work may still take, since a turn alone would let it exceed the total.
   * Logs yield to it. Replies count twice, since a shard may be building the next ones. On an idle
   * node it may always reach the limit for commands, whatever a user has configured.
   */
  public long affordable(long commandLimit, long dataBytes, ToLongFunction<Use> held) {
    long tables = dataBytes + held.applyAsLong(Use.RESHARDING);
    long free = Math.max(total() - tables - guarantee(Use.LOGS), commandLimit + commandLimit / 8);
    for (Use use : USES) {
      free -= use == Use.LOGS || use == Use.RESHARDING ? 0 : held.applyAsLong(use);
    }
    return free - held.applyAsLong(Use.REPLIES);
  }

  /**
   * What clients must give back because the data has grown into memory that they had borrowed. The
   * other children return theirs by themselves.
   *
   * @param lasting the bytes of {@link Use#STATE}, {@link Use#CONNECTIONS} and {@link
   *     Use#PIPELINES}
   */
  public long recalled(long dataBytes, long lasting) {
    long forOthers = guarantee(Use.REPLICATION) + guarantee(Use.REQUESTS) + guarantee(Use.REPLIES);
    return Math.max(0, lasting - Math.max(forOthers, total() - dataBytes - forOthers));
  }
}
