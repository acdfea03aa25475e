package dev.memdi.health.core;

import static dev.memdi.api.Sickness.HUNG_DISK;
import static dev.memdi.api.Sickness.SLOW_DISK;
import static dev.memdi.api.Sickness.STARVED;

import dev.memdi.api.Sickness;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/**
 * Decides whether this node is sick. A value above its floor is only a suspicion, upon which the
 * node asks its peers for theirs. It is sick if most of those that can tell do much better.
 */
public final class HealthJudge {
  /** The default timeout of requests: those that wait for such a write have failed. */
  public static final Duration STALL = Duration.ofSeconds(5);

  private static final long MILLI = 1_000_000;
  private static final long SECOND = 1000 * MILLI;
  private static final int RATIO = 4;

  private static final long HUNG_WRITE = SECOND;
  private static final long SLOW_WRITE = 50 * MILLI;
  private static final long BUSY_PERCENT = 70;
  private static final long LATE_PERCENT = 25;
  private static final long SLOW_FOR = 5 * SECOND;
  private static final long STARVED_FOR = 8 * SECOND;

  /** A write that began this much later shows that a stall is not that of a shared disk. */
  private static final long LATER = 200 * MILLI;

  /** So does this lead, which a peer may gain sooner, before a hung leader stops all writes. */
  private static final long AHEAD_BYTES = 32 << 20;

  /** No sound disk needs longer for a byte: that is 4 MB/s. */
  private static final long SLOWEST_BYTE = 250;

  private static final long FIRST_RECOVERY = 10 * SECOND;
  private static final long LONGEST_RECOVERY = 640 * SECOND;

  /**
   * @param text the cause, with the values of this node and of its peers, as a clause
   */
  public record Verdict(Sickness cause, String text) {}

  private final Map<Sickness, Verdict> worse = new EnumMap<>(Sickness.class);
  private Optional<Verdict> verdict = Optional.empty();
  private Vitals own = new Vitals(0, 0, 0, 0, 0, 0, 0, 0, 0);
  private long tickedAt;
  private long askedAt;
  private long slowFor;
  private long starvedFor;
  private long wellFor;
  private long changedAt;
  private long recovery = FIRST_RECOVERY / 2;

  public HealthJudge(long now) {
    tickedAt = now;
    askedAt = now;
    changedAt = now;
  }

  public Optional<Verdict> verdict() {
    return verdict;
  }

  /** Whether a write has been open for {@link #STALL}, however the peers do. */
  public boolean isStalled() {
    return own.open() >= STALL.toNanos();
  }

  /** Returns whether to ask the peers now, for {@link #answered}. */
  public boolean tick(long now, Vitals vitals) {
    long passed = Math.min(now - tickedAt, SECOND); // one long pause proves nothing
    tickedAt = now;
    own = vitals;
    worse.keySet().removeIf(cause -> !suspects(cause));
    slowFor = Math.clamp(slowFor + (worse.containsKey(SLOW_DISK) ? passed : -passed), 0, SLOW_FOR);
    starvedFor =
        Math.clamp(starvedFor + (worse.containsKey(STARVED) ? passed : -passed), 0, STARVED_FOR);
    wellFor = worse.isEmpty() && !isStalled() ? wellFor + passed : 0;
    decide(now);

    boolean isUrgent = suspects(HUNG_DISK) && !isStalled() && verdict.isEmpty();
    boolean asks =
        now - askedAt >= (isUrgent ? LATER : SECOND)
            && (suspects(HUNG_DISK) || suspects(SLOW_DISK) || suspects(STARVED));
    if (asks) {
      askedAt = now;
    }
    return asks;
  }

  private boolean suspects(Sickness cause) {
    return switch (cause) {
      case HUNG_DISK -> own.open() >= HUNG_WRITE;
      case SLOW_DISK -> own.busyPercent() >= BUSY_PERCENT && own.mean() >= SLOW_WRITE;
      case STARVED -> own.latePercent() >= LATE_PERCENT;
    };
  }

  /**
   * @param mine the values of the tick that asked
   * @param peers the answers of those that are not sick themselves; perhaps none
   */
  public void answered(long now, Vitals mine, List<Vitals> peers) {
    worse.clear();
    if (own.open() >= mine.open()) { // else that write has ended meanwhile
      compare(
          HUNG_DISK,
          peers.stream().filter(peer -> !copes(peer, mine) || hasWritten(peer, mine)).toList(),
          peer -> copes(peer, mine),
          "a write has taken " + mine.open() / MILLI + " ms, theirs at most %d ms",
          peer -> peer.longest() / MILLI);
    }
    compare(
        SLOW_DISK,
        peers.stream().filter(peer -> peer.longest() > 0).toList(),
        peer -> peer.mean() > 0 && writesFaster(peer, mine),
        "a write takes " + mine.mean() / MILLI + " ms, theirs %d ms",
        peer -> peer.mean() / MILLI);
    compare(
        STARVED,
        peers,
        peer -> RATIO * peer.latePercent() <= mine.latePercent(),
        "it waits for " + mine.latePercent() + " %% of the time, they for %d %%",
        Vitals::latePercent);
    decide(now);
  }

  private boolean copes(Vitals peer, Vitals mine) {
    return tolerated(peer, peer.longest(), isStalled() ? 0 : mine.openBytes()) <= mine.open();
  }

  /**
   * How long a write of that size may take here, if one takes the peer that long. A new segment
   * takes longer, and so do the larger batches of a disk for which no commit waits. But slow fsyncs
   * make batches larger too, so a size excuses only what a sound disk could need for it.
   */
  private static double tolerated(Vitals peer, long time, long bytes) {
    double larger = peer.largest() == 0 ? 1 : Math.max(1, (double) bytes / peer.largest());
    return Math.min(RATIO * time * larger, (double) (RATIO * time + bytes * SLOWEST_BYTE));
  }

  /** Whether the peer's disk has worked during this node's open write. An idle one can't tell. */
  private boolean hasWritten(Vitals peer, Vitals mine) {
    return mine.open() - peer.sinceWrite() >= (isStalled() ? -SECOND : LATER)
        || (peer.bytes() - mine.bytes() >= AHEAD_BYTES && peer.sinceWrite() < mine.longest());
  }

  /** A node that writes more, such as a snapshot, may take longer by that factor. */
  private static boolean writesFaster(Vitals peer, Vitals mine) {
    return tolerated(peer, peer.mean(), mine.largest()) <= mine.mean()
        && RATIO * peer.mean() * (mine.bytes() + 1.0) / (peer.bytes() + 1.0) <= mine.mean();
  }

  private void compare(
      Sickness cause,
      List<Vitals> witnesses,
      Predicate<Vitals> isMuchBetter,
      String evidence,
      ToLongFunction<Vitals> value) {
    long[] better = witnesses.stream().filter(isMuchBetter).mapToLong(value).sorted().toArray();
    if (suspects(cause) && 2 * better.length > witnesses.size()) {
      String values = evidence.formatted(better[better.length - 1]);
      worse.put(cause, new Verdict(cause, "%s (%s)".formatted(cause.text(), values)));
    }
  }

  private void decide(long now) {
    Optional<Verdict> found = diagnosis();
    if (verdict.isEmpty() && found.isPresent()) {
      boolean hasReturned = now - changedAt < 2 * LONGEST_RECOVERY;
      recovery = hasReturned ? Math.min(2 * recovery, LONGEST_RECOVERY) : FIRST_RECOVERY;
      wellFor = 0;
      change(found, now);
    } else if (verdict.isPresent() && wellFor >= recovery) {
      change(Optional.empty(), now);
    } else if (found.isPresent()
        && found.get().cause() != verdict.orElseThrow().cause()
        && now - changedAt >= FIRST_RECOVERY) {
      change(found, now);
    }
  }

  /** A slow disk has long writes too, so only a stall turns another sickness into a hung disk. */
  private Optional<Verdict> diagnosis() {
    return worse(HUNG_DISK, verdict.isEmpty() || isStalled())
        .or(() -> worse(STARVED, starvedFor == STARVED_FOR))
        .or(() -> worse(SLOW_DISK, slowFor == SLOW_FOR));
  }

  private Optional<Verdict> worse(Sickness cause, boolean counts) {
    return Optional.ofNullable(counts ? worse.get(cause) : null);
  }

  private void change(Optional<Verdict> next, long now) {
    verdict = next;
    changedAt = now;
  }
}
