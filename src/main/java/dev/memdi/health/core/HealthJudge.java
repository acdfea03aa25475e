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

  static final long FIRST_RECOVERY = 10 * SECOND;
  static final long LONGEST_RECOVERY = 640 * SECOND;

  /**
   * @param evidence the values of this node and of its peers, as a clause
   */
  public record Verdict(Sickness cause, String evidence) {}

  private final Map<Sickness, String> worse = new EnumMap<>(Sickness.class); // with the evidence
  private Optional<Verdict> verdict = Optional.empty();
  private Vitals own = new Vitals(0, 0, 0, 0, 0, 0, 0, 0, 0, 0);
  private Optional<Vitals> asking = Optional.empty(); // the own ones at that time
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

  /** Returns whether to ask the peers now. Each question must end with {@link #answered}. */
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
        asking.isEmpty()
            && now - askedAt >= (isUrgent ? LATER : SECOND)
            && (suspects(HUNG_DISK) || suspects(SLOW_DISK) || suspects(STARVED));
    if (asks) {
      asking = Optional.of(own);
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
   * @param peers the answers of those that are not sick themselves; perhaps none
   */
  public void answered(long now, List<Vitals> peers) {
    Vitals mine = asking.orElseThrow();
    asking = Optional.empty();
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
        peer -> peer.mean() > 0 && RATIO * moreBytes(mine, peer) * peer.mean() <= mine.mean(),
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

  /** Nodes make large writes, such as of a new segment, at different times. */
  private boolean copes(Vitals peer, Vitals mine) {
    long forThatSize = isStalled() ? 0 : peer.perMebibyte() * (mine.openBytes() >> 20);
    double larger = isStalled() ? 1 : timesLarger(mine.openBytes(), peer);
    return Math.max(RATIO * larger * peer.longest(), 2.0 * forThatSize) <= mine.open();
  }

  /** A disk for which no commit waits gets larger batches than the others, which take longer. */
  private static double timesLarger(long bytes, Vitals peer) {
    return peer.largest() == 0 ? 1 : Math.max(1, (double) bytes / peer.largest());
  }

  /** Whether the peer's disk has worked during this node's open write. An idle one can't tell. */
  private boolean hasWritten(Vitals peer, Vitals mine) {
    return mine.open() - peer.sinceWrite() >= (isStalled() ? -SECOND : LATER)
        || (peer.bytes() - mine.bytes() >= AHEAD_BYTES && peer.sinceWrite() < mine.longest());
  }

  /** A node that writes more, such as a snapshot, may take longer by that factor. */
  private static double moreBytes(Vitals mine, Vitals peer) {
    return Math.max(timesLarger(mine.largest(), peer), (mine.bytes() + 1.0) / (peer.bytes() + 1.0));
  }

  private void compare(
      Sickness cause,
      List<Vitals> witnesses,
      Predicate<Vitals> isMuchBetter,
      String evidence,
      ToLongFunction<Vitals> value) {
    long[] better = witnesses.stream().filter(isMuchBetter).mapToLong(value).sorted().toArray();
    if (suspects(cause) && 2 * better.length > witnesses.size()) {
      worse.put(cause, evidence.formatted(better[better.length - 1]));
    }
  }

  private void decide(long now) {
    Optional<Verdict> found =
        diagnosis().map(cause -> new Verdict(cause, worse.getOrDefault(cause, "")));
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
  private Optional<Sickness> diagnosis() {
    if (worse.containsKey(HUNG_DISK) && (verdict.isEmpty() || isStalled())) {
      return Optional.of(HUNG_DISK);
    } else if (worse.containsKey(STARVED) && starvedFor == STARVED_FOR) {
      return Optional.of(STARVED);
    }
    return Optional.of(SLOW_DISK).filter(cause -> worse.containsKey(cause) && slowFor == SLOW_FOR);
  }

  private void change(Optional<Verdict> next, long now) {
    verdict = next;
    changedAt = now;
  }
}
