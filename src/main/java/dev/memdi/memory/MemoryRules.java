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
 */
public record MemoryRules(long heap, long data, long clientMemory) {
  public static final long NO_CAP = Long.MAX_VALUE;

  /** The heap that a node needs without any data. */
  private static final long OWN_NEEDS = 32 << 20;

  /** G1 marks without a break above this part of the heap. */
  private static final double MAX_FILL = 0.85;

  private static final Use[] USES = Use.values();

  /** The heap that the data and all children may use together. */
  public long total() {
    return Math.max(1, Math.min(heap - OWN_NEEDS, (long) (MAX_FILL * heap)));
  }

  /** What a child may hold whatever the others do, unless it has a lower cap. */
  public long guarantee(Use use) {
    long reserve = Math.max(total() - data, total() / 8); // a user may give the data all of it
    return switch (use) {
      case LOGS, REPLICATION -> reserve / 8;
      case REQUESTS, REPLIES -> reserve / 16;
      case ANONYMOUS -> reserve / 32;
      case SNAPSHOTS, CONDITIONS, SCRIPTS -> 0;
      case SEARCHES, TRACKING, STATE, CONNECTIONS -> reserve / 64;
    };
  }

  /** Requests leave two thirds, since each becomes an entry here and on other nodes. */
  private static double share(Use use) {
    return switch (use) {
      case ANONYMOUS -> 0;
      case LOGS, TRACKING, SEARCHES, REPLIES, CONDITIONS, SCRIPTS -> 1 / 4.0;
      case REQUESTS -> 1 / 3.0;
      case REPLICATION -> 1 / 2.0;
      case STATE -> 3 / 4.0;
      case CONNECTIONS, SNAPSHOTS -> 7 / 8.0;
    };
  }

  private long cap(Use use) {
    return switch (use) {
      case REPLIES, STATE -> clientMemory;
      case SEARCHES, ANONYMOUS -> clientMemory / 4;
      case LOGS, TRACKING, REQUESTS, CONDITIONS, SCRIPTS, REPLICATION, CONNECTIONS, SNAPSHOTS ->
          NO_CAP;
    };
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
    long free =
        Math.max(total() - dataBytes - guarantee(Use.LOGS), commandLimit + commandLimit / 8);
    for (Use use : USES) {
      free -= use == Use.LOGS ? 0 : held.applyAsLong(use);
    }
    return free - held.applyAsLong(Use.REPLIES);
  }

  /**
   * What clients must give back because the data has grown into memory that they had borrowed. The
   * other children return theirs by themselves.
   *
   * @param lasting the bytes of {@link Use#STATE} and {@link Use#CONNECTIONS}
   */
  public long recalled(long dataBytes, long lasting) {
    long forOthers = guarantee(Use.REPLICATION) + guarantee(Use.REQUESTS) + guarantee(Use.REPLIES);
    return Math.max(0, lasting - Math.max(forOthers, total() - dataBytes - forOthers));
  }
}
