package dev.memdi.resharding.copy;

import dev.memdi.api.Operation;
import dev.memdi.api.Revision;
import dev.memdi.api.resharding.ReshardingMessage;
import dev.memdi.api.resharding.ReshardingRules;
import dev.memdi.api.resharding.ReshardingRules.Rule;
import dev.memdi.api.resharding.RetirementHook.LockPoint;
import dev.memdi.api.resharding.ShardStatus;
import dev.memdi.table.StoredValue;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Makes the new shards fit to replace one old shard that is locked. When it succeeds:
 *
 * <ul>
 *   <li>They have applied all changes up to the lock, and have lost no load.
 *   <li>Their logs have skipped beyond the revisions of all old shards. A skip is synced to disk
 *       with any durability, and so are the loads before it.
 *   <li>Their shifted clocks are not ahead of the old one, so no key expires early.
 *   <li>These clocks have reached the time of the lock if anything had expired by then, so no
 *       expired key or field reappears.
 * </ul>
 */
final class LastRound {
  /** Watches get positions of the old shards until these retire, some entries after their locks. */
  private static final long BEYOND_LOCKS = 1 << 20;

  /** More indices than a loading shard takes during a switch, so only a skip passes them. */
  private static final long BEYOND_LOADS = 1 << 16;

  /** The first checks follow each other at once, since a skip takes about one round trip. */
  private static final int QUICK_CHECKS = 3;

  private static final Duration BETWEEN_CHECKS = Duration.ofMillis(5);
  private static final Operation COMMIT_TIME = new ReshardingMessage.CommitTime().operation();

  private final Copier copier;
  private final ReshardingRules rules;
  private final TaskScope scope;
  private final Duration timeout;
  private final ShardCalls oldShards;
  private final ShardCalls newShards;
  private final SortedMap<Integer, LoadStream.Position> unconfirmed = new TreeMap<>();
  private final SortedMap<Integer, Long> clockErrors = new TreeMap<>(); // of the last check
  private long highestIndex;
  private long expiredUntil = Long.MIN_VALUE;
  private int checks;
  private String obstacle;

  /** Creates a round that ends its scope. */
  LastRound(Copier copier, ReshardingRules rules, TaskScope scope, Duration timeout) {
    this.copier = copier;
    this.rules = rules;
    this.scope = scope;
    this.timeout = timeout;
    this.oldShards = new ShardCalls(copier.oldRouter(), scope);
    this.newShards = new ShardCalls(copier.newRouter(), scope);
    this.obstacle =
        "the last changes of %s were not copied in time"
            .formatted(oldShards.nameOf(copier.source()));
  }

  /** Starts with the locks of all old shards. Without locks, it is a rehearsal at the present. */
  void start(List<LockPoint> locks) {
    copier.beginLastRound(timeout);
    scope.schedule(
        timeout,
        () -> {
          clockErrors.forEach(copier.shift()::missedBy);
          scope.fail(obstacle);
        });
    // With this entry, a replica that no longer leads also learns that the lock is committed.
    oldShards.send(
        copier.source(),
        COMMIT_TIME,
        now -> {
          if (locks.isEmpty()) {
            copyUpTo(new LockPoint(now.appliedIndex(), now.shardTime()), now.appliedIndex());
          }
        });
    if (!locks.isEmpty()) {
      copyUpTo(
          locks.get(copier.source()),
          locks.stream().mapToLong(LockPoint::index).max().orElseThrow());
    }
  }

  private void copyUpTo(LockPoint lock, long highest) {
    highestIndex = highest;
    copier.whenCopied(
        rules.follows(Rule.LAST_ROUND_REACHES_THE_LOCK) ? lock.index() : 0,
        scope,
        copied -> {
          if (copied.nextDeadline() <= lock.shardTime()
              && rules.follows(Rule.SLOW_CLOCKS_ARE_AWAITED)) {
            expiredUntil = lock.shardTime();
          }
          unconfirmed.putAll(copied.targets());
          unconfirmed.forEach((target, loaded) ->
              copier.newRouter().raise(target, new Revision(floor(loaded)), timeout, _ -> {}));
          obstacle = "a shard has not answered in time";
          check(
              copied.nextDeadline() != StoredValue.NO_DEADLINE
                  && rules.follows(Rule.FAST_CLOCKS_ARE_NOTICED));
        });
  }

  /** Rounded up, so that the copiers of a merge can share one skip. */
  private long floor(LoadStream.Position loaded) {
    long old = rules.follows(Rule.NEW_SHARDS_SKIP_OLD_REVISIONS) ? highestIndex + BEYOND_LOCKS : 0;
    return Math.max(old, (loaded.index() / BEYOND_LOADS + 2) * BEYOND_LOADS);
  }

  private void check(boolean hasDeadlines) {
    if (hasDeadlines) {
      oldShards.send(
          copier.source(),
          ShardStatus.QUERY,
          old -> checkNewShards(OptionalLong.of(old.shardTime())));
    } else {
      checkNewShards(OptionalLong.empty());
    }
  }

  private void checkNewShards(OptionalLong oldTime) {
    newShards.sendToAll(
        List.copyOf(unconfirmed.keySet()),
        COMMIT_TIME,
        statuses -> {
          clockErrors.clear();
          statuses.forEach((target, status) -> confirm(target, status, oldTime));
          if (unconfirmed.isEmpty()) {
            scope.end();
          } else {
            scope.schedule(
                ++checks < QUICK_CHECKS ? Duration.ZERO : BETWEEN_CHECKS,
                () -> check(oldTime.isPresent()));
          }
        });
  }

  private void confirm(int target, ShardStatus status, OptionalLong oldTime) {
    LoadStream.Position loaded = Objects.requireNonNull(unconfirmed.get(target));
    String name = newShards.nameOf(target);
    long time = status.shardTime() - loaded.shift();
    if (!status.lifecycle().isLoading()
        || status.lifecycle().lastLoad(copier.source()) < loaded.number()) {
      obstacle = name + " has lost copied data, or is no longer loading";
      copier.fail(obstacle);
      scope.fail(obstacle);
    } else if (status.appliedIndex() <= floor(loaded)) {
      obstacle = name + " has not raised its revisions and synced its log in time";
    } else if (time > oldTime.orElse(Long.MAX_VALUE)) {
      obstacle = "the clock of %s has run ahead, so keys could expire early".formatted(name);
      clockErrors.put(target, time - oldTime.orElseThrow());
    } else if (time < expiredUntil) {
      obstacle =
          "the clock of %s has fallen behind, so expired keys could reappear".formatted(name);
      clockErrors.put(target, time - oldTime.orElse(expiredUntil));
    } else {
      unconfirmed.remove(target);
    }
  }
}
