package dev.memdi.resharding.core;

import dev.memdi.api.resharding.ReshardingRecord;
import dev.memdi.api.resharding.ReshardingRecord.Progress;
import dev.memdi.api.resharding.ReshardingRules;
import dev.memdi.api.resharding.ReshardingRules.Rule;
import dev.memdi.api.resharding.ShardGeneration;
import dev.memdi.api.resharding.ShardLifecycle;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Chooses the steps that give one keyspace its target number of shards. Its own state is only
 * timers and counters, so another driver may take over at any time, or act at the same time: old
 * shard 0 decides each attempt, and the catalog follows by conditional writes.
 *
 * <p>Times are milliseconds of a monotonic clock.
 */
public final class KeyspaceDriver {
  /** While a copy runs, the driver checks the nodes' space this often. */
  public static final long POLL = 200;

  private static final long SECOND = 1_000;
  private static final long MINUTE = 60 * SECOND;
  private static final long MAX_BACKOFF = 5 * MINUTE;
  private static final long STALLED_AFTER = 10 * MINUTE;

  /** The large keys that a failed attempt has found may be gone after this time. */
  private static final long FORGET_SIZES_AFTER = 24 * 60 * MINUTE;

  /** Each try delays clients, and some causes, such as a clock's jump, last for the attempt. */
  private static final int MAX_SWITCHES = 5;

  /** Measures for how long a value has stayed the same. */
  private static final class Age {
    static final long NONE = -1;

    private long value = Long.MIN_VALUE;
    private long since;

    long of(long present, long now) {
      if (value != present) {
        value = present;
        since = now;
      }
      return now - since;
    }

    /** Notes that there is no value, so that the age of the next one starts at zero. */
    void reset(long now) {
      of(NONE, now);
    }
  }

  private static final class Attempt {
    final int first;
    final Age standstill = new Age();
    final Age blocked = new Age(); // from the first obstacle after the last try to switch
    final Age building = new Age();
    int built; // the highest progress of the indexes
    SortedMap<Integer, Integer> largeShards = new TreeMap<>(); // a failed index shrinks its shard
    boolean lacksSpace;
    int switches;
    long nextSwitch = Long.MIN_VALUE;
    String switchProblem = "";
    Optional<Long> pause = Optional.empty();
    Optional<String> failure = Optional.empty();

    Attempt(int first) {
      this.first = first;
    }
  }

  private final long growAfter;
  private final long dropAfter;
  private final ReshardingRules rules;
  private final Age backoff = new Age();
  private final Age need = new Age();
  private final Age silence = new Age();
  private final Age unanswered = new Age();
  private final SortedMap<Integer, Long> retiredAt = new TreeMap<>();
  private Attempt attempt = new Attempt(-1);
  private long nextReport = Long.MIN_VALUE;
  private String silenceWarning = "";

  public KeyspaceDriver(Duration growAfter, Duration dropAfter, ReshardingRules rules) {
    this.growAfter = growAfter.toMillis();
    this.dropAfter = dropAfter.toMillis();
    this.rules = rules;
  }

  public DriverStep next(Observation seen, long now) {
    silenceWarning = warnOfSilence(seen, now);
    if (seen.loading().isPresent()) {
      // No drop meanwhile: sessions must be closed in a generation before nodes cache its marks.
      silence.reset(now);
      return drive(seen, seen.loading().get(), now);
    }
    String kept = "";
    if (seen.retired().isPresent()) {
      Observation.Retired retired = seen.retired().get();
      if (retired.serving().stream().anyMatch(shard -> shard.lifecycle().isLoading())) {
        return new DriverStep.Reopen();
      }
      kept = whyKept(seen, retired, now);
      if (kept.isEmpty()) {
        return new DriverStep.Drop(retired.generation(), closedSessions(retired));
      } else if (maybeLost(seen, retired)) {
        // writes of Java clients may be waiting for the drop, which a new copy would postpone
        return report(seen, Progress.waiting(kept), POLL, now);
      }
    }
    return seen.record().target() == 0 ? rest(seen, kept, now) : begin(seen, now);
  }

  /** Takes the result of a {@link DriverStep.Switch}. It is only a hint: old shard 0 decides. */
  public void switchEnded(Duration pause, Optional<String> problem, long now) {
    attempt.switches++;
    attempt.nextSwitch = now + attempt.switches * SECOND;
    attempt.switchProblem = problem.map("the last switch failed: "::concat).orElse("");
    attempt.pause = problem.isEmpty() ? Optional.of(pause.toMillis()) : Optional.empty();
  }

  private DriverStep begin(Observation seen, long now) {
    ReshardingRecord record = seen.record();
    Optional<String> obstacle = seen.cluster().obstacle().or(seen::obstacle);
    boolean isNeedless =
        !record.manual()
            && seen.cluster().obstacle().isEmpty()
            && (!seen.auto()
                || !new Growth(seen.cluster(), seen.generation()).stillNeeds(record.target()));
    isNeedless |= record.postponedUntil() > seen.epochMillis();
    if (isNeedless || record.target() == seen.serving().shards()) {
      return new DriverStep.Update(record.reached(record.target(), Optional.empty()));
    }
    int failures = record.failures().count();
    long delay = failures == 0 ? 0 : Math.min(MAX_BACKOFF, SECOND << Math.min(failures - 1, 20));
    long left = delay - backoff.of(failures, now);
    if (obstacle.isPresent()) {
      return report(seen, Progress.waiting(obstacle.get()), SECOND, now);
    } else if (left > 0) {
      return report(
          seen,
          Progress.waiting("it retries within %d s".formatted(delay / SECOND)),
          Math.min(left, 5 * SECOND),
          now);
    }
    CapacityPlan plan = CapacityPlan.of(seen.cluster(), seen.sizes());
    return plan.shortage()
        .map(why -> awaitSpace(seen, why, -left, now))
        .orElseGet(() -> new DriverStep.Begin(plan.assignments(), record.started(record.target())));
  }

  private DriverStep awaitSpace(Observation seen, String shortage, long waited, long now) {
    ReshardingRecord record = seen.record();
    boolean knowsSizes = !record.failures().largeShards().isEmpty();
    if (knowsSizes && waited >= FORGET_SIZES_AFTER) {
      return new DriverStep.Update(record.knowing(new TreeMap<>()));
    }
    Growth growth = new Growth(seen.cluster(), seen.generation());
    boolean mayTakeFewer = !record.manual() && !knowsSizes;
    int fewer = mayTakeFewer ? growth.fitting(record.target()) : 0;
    if (fewer > 0) {
      return new DriverStep.Update(record.started(fewer));
    }
    Remedy remedy =
        mayTakeFewer ? growth.remedy(record.target()) : Remedy.of(seen.cluster(), seen.sizes());
    return report(
        seen,
        Progress.waiting(shortage + ". " + remedy.text()).needing(remedy.nodes()),
        5 * SECOND,
        now);
  }

  private DriverStep drive(Observation seen, Observation.Loading loading, long now) {
    ShardGeneration to = loading.generation();
    ReshardingRecord record = seen.record();
    if (attempt.first != to.first()) {
      attempt = new Attempt(to.first());
    }
    Optional<ShardGeneration> successor = loading.decision().flatMap(ShardLifecycle::successor);
    if (successor.isPresent()) {
      retiredAt.put(seen.serving().first(), now);
      return successor.get().equals(to)
          ? new DriverStep.Finish(record.reached(to.shards(), attempt.pause))
          : new DriverStep.Adopt(successor.get()); // a rebuilt catalog had missed a switch
    }
    if (record.target() == to.shards()) {
      seen.sizes()
          .learn(seen.cluster(), to)
          .large()
          .forEach((shard, part) -> attempt.largeShards.merge(shard, part, Math::max));
    }
    IndexReadiness indexes = IndexReadiness.of(seen.cluster(), seen.generation(), to);
    attempt.failure =
        attempt
            .failure
            .or(() -> failure(seen, loading, now))
            .or(() -> failure(indexes, loading, now));
    if (loading.decision().filter(state -> state.hasCancelled(to)).isPresent()
        || (attempt.failure.isPresent() && !rules.follows(Rule.CANCEL_ASKS_THE_OLD_SHARD))) {
      return new DriverStep.Discard(
          record.target() == to.shards() ? failed(record) : record.with(Progress.NONE));
    }
    String silent = "shard %d does not answer".formatted(seen.serving().first());
    if (attempt.failure.isPresent()) {
      boolean explains =
          loading.decision().isEmpty()
              && loading.copy().isEmpty()
              && !record.progress().obstacle().equals(silent);
      return explains
          ? new DriverStep.Update(record.with(Progress.waiting(silent)))
          : new DriverStep.Cancel(to);
    }
    Observation.Copy copy = loading.copy().orElseThrow();
    Optional<String> obstacle =
        loading.decision().isEmpty()
            ? Optional.of(silent)
            : seen.obstacle().or(() -> copy.ready() ? indexes.obstacle() : Optional.empty());
    if (copy.ready() && obstacle.isEmpty() && now >= attempt.nextSwitch) {
      return new DriverStep.Switch();
    }
    return report(
        seen,
        new Progress(
            copy.copied(),
            copy.total(),
            copy.ready(),
            obstacle.orElse(attempt.switchProblem),
            "",
            0),
        POLL,
        now);
  }

  private ReshardingRecord failed(ReshardingRecord record) {
    ReshardingRecord failed = record.failed(attempt.failure.orElse("another driver cancelled it"));
    return attempt.lacksSpace ? failed.knowing(attempt.largeShards) : failed;
  }

  private Optional<String> failure(Observation seen, Observation.Loading loading, long now) {
    if (seen.record().target() != loading.generation().shards()) {
      return Optional.of("an operator cancelled it");
    } else if (loading.copy().isEmpty()) {
      return Optional.of("the catalog's leader changed");
    } else if (attempt.switches >= MAX_SWITCHES) {
      return Optional.of(attempt.switchProblem);
    } else if (seen.obstacle().isPresent()
        && attempt.blocked.of(attempt.switches, now) >= STALLED_AFTER) {
      // a copy takes space and pauses the balancer; the next attempt waits without one
      return seen.obstacle().map("the switch waited for ten minutes, because "::concat);
    }
    Observation.Copy copy = loading.copy().get();
    long standstill =
        attempt.standstill.of(copy.ready() ? -1 : Math.min(copy.copied(), copy.total()), now);
    Optional<String> overflow =
        CapacityPlan.overflow(seen.cluster(), seen.sizes(), loading.generation())
            .filter(_ -> rules.follows(Rule.COPY_YIELDS_TO_MEMORY));
    attempt.lacksSpace = overflow.isPresent();
    return !copy.ready() && standstill >= STALLED_AFTER
        ? Optional.of(
            "the copy did not catch up with the writes: raise memdi.placement.rate, or write less")
        : overflow.or(copy::failure);
  }

  private Optional<String> failure(IndexReadiness indexes, Observation.Loading loading, long now) {
    boolean waits =
        loading.copy().filter(Observation.Copy::ready).isPresent()
            && indexes.obstacle().isPresent();
    attempt.lacksSpace |= indexes.failure().isPresent();
    attempt.built = waits ? Math.max(attempt.built, indexes.permille()) : 0;
    return attempt.building.of(waits ? attempt.built : -1, now) >= STALLED_AFTER && waits
        ? Optional.of("the indexes of the new shards did not catch up with the writes")
        : indexes.failure();
  }

  /** The cluster's health checks only the serving shards, so nothing else reports this. */
  private String warnOfSilence(Observation seen, long now) {
    int first =
        seen.retired()
            .filter(old -> old.answers().size() < old.generation().shards())
            .map(old -> old.generation().first())
            .orElse(-1);
    return unanswered.of(first, now) < MINUTE || first < 0
        ? ""
        : ("A retired shard of keyspace %s does not answer, so the old shards keep their space,"
                + " and writes of Java clients may wait. Start the nodes that had its replicas.")
            .formatted(seen.serving().name());
  }

  /** Retired shards in memory never return once their replicas have restarted. */
  private static boolean maybeLost(Observation seen, Observation.Retired retired) {
    return !seen.serving().isOnDisk() && retired.answers().size() < retired.generation().shards();
  }

  /** Why a retired generation can't be dropped yet; empty if it can. */
  private String whyKept(Observation seen, Observation.Retired retired, long now) {
    ShardGeneration old = retired.generation();
    retiredAt.headMap(old.first()).clear();
    boolean isSilent = retired.answers().size() < old.shards();
    boolean othersAnswer =
        seen.cluster().isComplete() && retired.serving().size() == seen.serving().shards();
    boolean seemsLost = maybeLost(seen, retired) && othersAnswer && !seen.cluster().hasOutage();
    if (seemsLost
        && seen.cluster().hasReplicaOf(seen.generation())
        && !seen.cluster().hasReplicaOf(old)) {
      return ""; // nothing is left to wait for
    }
    boolean isLost = silence.of(seemsLost ? old.first() : Age.NONE, now) >= MINUTE && seemsLost;
    // The delay only spares slow watches a gap, and delayed writes an unknown outcome.
    boolean isRecalled = seen.cluster().borrowers().anyMatch(node -> node.ceiling() == 0);
    if (now - retiredAt.computeIfAbsent(old.first(), _ -> now) < dropAfter && !isRecalled) {
      return "the old shards stay for memdi.resharding.drop-after";
    } else if ((isSilent && !isLost) || !othersAnswer) {
      return "a shard or a node does not answer";
    } else if (retired.answers().stream().anyMatch(shard -> !shard.marks().open().isEmpty())) {
      return "the old shards have sessions of Java clients";
    } else if (retired.answers().stream().anyMatch(shard -> shard.unconfirmedPops() > 0)) {
      return "the old shards have unconfirmed pops";
    }
    return seen.cluster().hasBackup(old) ? "a backup reads the old shards" : "";
  }

  /** A late retry in one of these sessions would run again in shards that do not know it. */
  private List<Long> closedSessions(Observation.Retired retired) {
    return rules.follows(Rule.OLD_SESSIONS_ARE_CLOSED)
        ? retired.answers().stream()
            .flatMap(shard -> shard.marks().closed().stream())
            .distinct()
            .sorted()
            .toList()
        : List.of();
  }

  /** Without a target, only automatic growth and the drop of retired shards remain. */
  private DriverStep rest(Observation seen, String kept, long now) {
    ClusterSurvey cluster = seen.cluster();
    long whileKept = cluster.borrowers().findAny().isPresent() ? SECOND : 5 * SECOND;
    long sleep = kept.isEmpty() ? Math.min(growAfter, MINUTE) : Math.min(dropAfter, whileKept);
    if (!seen.auto()) {
      return report(seen, Progress.waiting(kept), sleep, now);
    }
    ReshardingRecord record = seen.record();
    Growth growth = new Growth(cluster, seen.generation());
    int target = growth.target();
    long age = need.of(target == 0 ? -1 : seen.serving().first(), now);
    long postponed = record.postponedUntil() - seen.epochMillis();
    if (postponed > 0) {
      String due =
          "Keyspace %1$s needs %2$d shards, but %3$s. To start it now, run memdi keyspace reshard %1$s --shards auto."
              .formatted(seen.serving().name(), target, record.postponement());
      return report(
          seen,
          Progress.warning(target > 0 ? due : "").because(record.postponement()),
          Math.min(sleep, postponed),
          now);
    }
    boolean isDue = target > 0 && (age >= growAfter || cluster.isEmpty(seen.generation()));
    int fitting = isDue ? growth.fitting(target) : 0;
    if (fitting > 0) {
      return new DriverStep.Update(record.started(fitting));
    }
    if (target > 0 || !cluster.isComplete()) {
      // a starting node or shard may report soon
      sleep = Math.min(sleep, target > 0 ? Math.max(SECOND, age) : SECOND);
    }
    return report(
        seen,
        kept.isEmpty() ? growth.warning(seen.serving().name()) : Progress.waiting(kept),
        sleep,
        now);
  }

  /** Every node saves each change of the catalog, so reports are at least a second apart. */
  private DriverStep report(Observation seen, Progress present, long sleep, long now) {
    Progress progress =
        silenceWarning.isEmpty()
            ? present
            : Progress.warning(silenceWarning).because(present.obstacle());
    if (progress.equals(seen.record().progress()) || now < nextReport) {
      return new DriverStep.Sleep(sleep);
    }
    nextReport = now + SECOND;
    return new DriverStep.Update(seen.record().with(progress));
  }
}
