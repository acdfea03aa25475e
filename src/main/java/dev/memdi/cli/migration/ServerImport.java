package dev.memdi.cli.migration;

import static dev.memdi.cli.migration.RedisFollower.since;

import dev.memdi.api.Step;
import dev.memdi.cli.terminal.ProgressPrinter;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

/** The import of running servers: it checks them, copies and follows them, and compares. */
final class ServerImport {
  private static final Duration ROUND = Duration.ofMillis(50);
  private static final Duration CAUGHT_UP = Duration.ofSeconds(1);

  /**
   * No state of Redis proves that its clients have stopped. The comparison watches for their
   * writes, but that of a few keys is too short.
   */
  private static final Duration MIN_WATCH = Duration.ofMillis(250);

  /** A write that is delayed, as by a failover of memdi, gets a later deadline. */
  private static final Duration TTL_TOLERANCE = Duration.ofMinutes(1);

  private final RedisTopology topology;
  private final ProgressPrinter progress;
  private final List<RedisSource> sources = new ArrayList<>();
  private final List<RedisFollower> followers = new ArrayList<>();
  private final long begun = System.nanoTime();
  private long lastServed = System.nanoTime();
  private boolean hasNamedSentinels;
  private volatile boolean hasCaughtUp;
  private volatile boolean isAskedToEnd;

  ServerImport(RedisTopology topology, boolean allowsEviction, ProgressPrinter progress) {
    this.topology = topology;
    this.progress = progress;
    topology
        .servers()
        .forEach(
            (server, own) -> sources.add(new RedisSource(server, own, allowsEviction, progress)));
  }

  /** Makes {@link #run} end in order. Returns false if it is too early for that. Thread-safe. */
  boolean askToEnd() {
    isAskedToEnd = hasCaughtUp;
    return isAskedToEnd;
  }

  /** Reads all keys, and returns their amount. Throws if memdi would refuse one. */
  String check(LimitCheck check) {
    String amount = readInto(check, "checking");
    check.requireFit();
    requireUndisturbed();
    return amount;
  }

  /** Whether writes are followed. Known after {@link #check}. */
  boolean follows() {
    return sources.stream().allMatch(RedisSource::replicates);
  }

  /** Returns the amount of keys and commands, and only if memdi has the same data as Redis. */
  String run(ImportedKeyspace target, Optional<Duration> untilIdle)
      throws IOException, InterruptedException {
    try (DigestFiles ofRedis = new DigestFiles();
        DigestFiles ofMemdi = new DigestFiles()) {
      target.begin();
      String amount = follows() ? follow(target, untilIdle) : readInto(target, "copying");
      long writes = clientWrites();
      Thread.sleep(MIN_WATCH);
      requireQuiet(writes);
      for (int at = 0; at < sources.size(); at++) {
        long offset = sources.get(at).read(target.digestsOfSource(ofRedis), "comparing: reading");
        if (!followers.isEmpty()) { // memdi must have exactly the deletions of that snapshot
          followers.get(at).catchUp(offset, () -> false);
        }
      }
      long now = target.digest(ofMemdi) + Step.AsOf.TOLERANCE.toMillis();
      boolean lags = sources.stream().anyMatch(RedisSource::replicatesDurations);
      Duration tolerance = TTL_TOLERANCE.plus(lags ? since(begun) : Duration.ZERO);
      ImportProblems differences =
          ofRedis.compareWith(ofMemdi, now, tolerance.toMillis(), progress);
      requireQuiet(writes);
      differences.requireNone(
          "the copy differs from Redis",
          "Do not switch the clients. Stop all writes to Redis and memdi, and run the import again");
      progress.print("compared all keys, and found no difference");
      target.reportSkipped();
      target.end();
      return amount;
    } finally {
      for (RedisFollower follower : followers) {
        follower.close();
      }
    }
  }

  private String readInto(ImportTarget target, String verb) {
    List<CommandReplay> replays = new ArrayList<>();
    for (RedisSource source : sources) {
      replays.add(new CommandReplay(target, source.scope, false));
      var _ = source.read(replays.getLast(), verb);
      source.skipWithheldFunctions(target);
      source.copyIndexes(target);
    }
    return ImportCommand.amount(replays.toArray(CommandReplay[]::new));
  }

  private String follow(ImportedKeyspace target, Optional<Duration> untilIdle) {
    progress.print(
        "Redis counts this command as a replica, also for WAIT and min-replicas-to-write. No key expires in memdi until it ends");
    sources.forEach(it -> followers.add(new RedisFollower(it, target, this::duringCopy, progress)));
    try {
      long lastWrite = System.nanoTime();
      for (boolean isLast = false; !isLast; ) {
        isLast = isAskedToEnd;
        long writes = clientWrites();
        long start = System.nanoTime();
        followers.forEach(it -> it.catchUp(() -> !isAskedToEnd));
        lastWrite = hasCaughtUp && clientWrites() == writes ? lastWrite : System.nanoTime();
        report(since(start), untilIdle.isPresent());
        long idle = Math.max(0, start - lastWrite);
        isLast |= hasCaughtUp && untilIdle.filter(it -> idle >= it.toNanos()).isPresent();
        LockSupport.parkNanos(ROUND.minus(since(start)).toNanos());
      }
    } finally { // also after a failure: the copy may be all that is left of the data
      boolean hasHeld = false;
      for (RedisFollower follower : followers) {
        hasHeld |= follower.replay().endHold() && follower.hasCopy();
      }
      if (hasHeld) {
        target.startExpiry();
      }
    }
    return amount();
  }

  /** Follows the other primaries during a long copy, or they would have to buffer their writes. */
  private void duringCopy() {
    hasCaughtUp = false;
    if (since(lastServed).compareTo(CAUGHT_UP) > 0) {
      followers.stream().filter(RedisFollower::hasCopy).forEach(it -> it.catchUp(() -> true));
      lastServed = System.nanoTime();
    }
  }

  private void report(Duration lag, boolean endsByItself) {
    if (!hasNamedSentinels
        && (topology.sentinel().isPresent()
            || followers.stream().anyMatch(RedisFollower::hasSentinel))) {
      hasNamedSentinels = true;
      progress.print(
          "memdi: warning: stop all Sentinels before you pause the writes, or they may promote a replica. They list this command as a dead replica until SENTINEL RESET");
    }
    if (!hasCaughtUp && lag.compareTo(CAUGHT_UP) < 0) {
      hasCaughtUp = true;
      progress.print(
          "memdi has caught up. To switch the clients, stop their writes to Redis"
              + (endsByItself ? "" : ", and then press Ctrl-C"));
    }
    progress.update("following: lag %d ms, %s".formatted(lag.toMillis(), amount()));
  }

  private void requireQuiet(long writes) throws InterruptedException {
    requireUndisturbed();
    for (RedisSource source : sources) {
      source.awaitPrimary();
    }
    followers.forEach(it -> it.catchUp(() -> false));
    if (clientWrites() != writes) {
      throw new ImportException(
          "clients still write to Redis, and memdi lacks their writes from now on. Run the import again, and stop them before it ends");
    }
  }

  private void requireUndisturbed() {
    topology.requireUnchanged();
    sources.forEach(RedisSource::requireUndisturbed);
  }

  private long clientWrites() {
    return followers.stream().mapToLong(it -> it.replay().clientWrites()).sum();
  }

  private String amount() {
    return ImportCommand.amount(
        followers.stream().map(RedisFollower::replay).toArray(CommandReplay[]::new));
  }
}
