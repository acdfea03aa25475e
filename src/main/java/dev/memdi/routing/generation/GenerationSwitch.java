package dev.memdi.routing.generation;

import dev.memdi.api.Clock;
import dev.memdi.api.Keyspace;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Request;
import dev.memdi.api.resharding.ReshardingMessage;
import dev.memdi.api.resharding.ReshardingRules;
import dev.memdi.api.resharding.ReshardingRules.Rule;
import dev.memdi.api.resharding.Retirement;
import dev.memdi.api.resharding.ShardGeneration;
import dev.memdi.routing.BlockedClients;
import dev.memdi.routing.Router;
import dev.memdi.routing.ShardRouter;
import dev.memdi.routing.ShardSession;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Chooses the generation for each request of a keyspace, and queues the requests during a switch.
 * Thread-safe. No callback runs under its lock, and most requests do not take it.
 *
 * <ol>
 *   <li>A retired shard names its successor. All requests wait until the node has started and
 *       opened that generation, or the catalog says that it serves.
 *   <li>Ordered writes also wait until the old shards have answered those in flight. Then all go on
 *       in the order of their submission.
 *   <li>A write that its client has numbered waits for the {@link RetiredMarks} of its shards.
 * </ol>
 */
final class GenerationSwitch {
  private static final Logger LOG = LoggerFactory.getLogger(GenerationSwitch.class);

  /** Work that needs a generation. It is either sent or refused. */
  interface Routed {
    long UNORDERED = 0;

    void sendTo(GenerationRouter target);

    void queued(long now);

    boolean hasExpired(long now);

    void refuse(Refusal refusal);

    /** Its position among the ordered writes. Its sender must call {@link #answered}. */
    default long order() {
      return UNORDERED;
    }

    /** The memory that it takes in the queue, unless its edge has counted that. */
    default long bytes() {
      return 0;
    }

    default RetiredMarks.Coverage coverageBy(GenerationRouter retired) {
      return RetiredMarks.Coverage.NONE;
    }
  }

  private record Task(long deadline, Consumer<GenerationRouter> work, Consumer<Refusal> whenRefused)
      implements Routed {
    @Override
    public void sendTo(GenerationRouter target) {
      work.accept(target);
    }

    @Override
    public boolean hasExpired(long now) {
      return now - deadline >= 0;
    }

    @Override
    public void refuse(Refusal refusal) {
      whenRefused.accept(refusal);
    }

    @Override
    public void queued(long now) {}
  }

  private static final Refusal TIMED_OUT =
      new Refusal.Unavailable("the keyspace was resharded, and a shard did not answer in time");
  private static final Refusal FULL = new Refusal.Busy("this node's queue for the new shards");
  private static final Duration TICK = Duration.ofMillis(50);
  private static final Duration ATTEMPT = Duration.ofSeconds(5);
  private static final long MAX_BYTES = Math.min(64 << 20, Runtime.getRuntime().maxMemory() / 16);

  /** An old shard without a majority must not stop the writes to all other keys. */
  private static final long MAX_DRAIN_NANOS = 3_000_000_000L;

  private final ShardGeneration initial;
  private final ReshardingRules rules;
  private final Clock clock;
  private final BiConsumer<Duration, Runnable> timer;
  private final Consumer<ShardGeneration> whenNamed;
  private final Continuations continuations;
  private final AtomicLong lastOrder = new AtomicLong();

  // Written under the lock.
  private final NavigableMap<Integer, GenerationRouter> byFirst = new ConcurrentSkipListMap<>();
  private volatile GenerationRouter serving;
  private volatile List<GenerationRouter> retired = List.of(); // the oldest first
  private volatile @Nullable GenerationRouter direct; // null while a request might overtake others

  // Read and written under the lock.
  private final List<Routed> queue = new ArrayList<>();
  private long queuedBytes;
  private ShardGeneration latest; // known to serve; after the serving one during a switch
  private ShardGeneration opened; // the latest that is known to be open
  private @Nullable ShardGeneration opening;
  private final List<GenerationRouter> draining = new ArrayList<>(); // they have ordered writes
  private long switchedAt;
  private boolean releasing;
  private boolean ticking;
  private boolean refusing;

  GenerationSwitch(
      ShardRouter shards,
      ShardGeneration initial,
      ReshardingRules rules,
      Clock clock,
      BiConsumer<Duration, Runnable> timer,
      Consumer<ShardGeneration> whenNamed) {
    this.initial = initial;
    this.rules = rules;
    this.clock = clock;
    this.timer = timer;
    this.continuations = new Continuations(this, timer);
    this.whenNamed = whenNamed;
    this.serving = new GenerationRouter(shards, this);
    this.direct = serving;
    this.latest = serving.generation();
    this.opened = latest;
    byFirst.put(latest.first(), serving);
  }

  ShardGeneration initial() {
    return initial;
  }

  boolean follows(Rule rule) {
    return rules.follows(rule);
  }

  Continuations continuations() {
    return continuations;
  }

  long now() {
    return clock.nanos();
  }

  long nextOrder() {
    return lastOrder.incrementAndGet();
  }

  GenerationRouter serving() {
    return serving;
  }

  List<GenerationRouter> retired() {
    return retired;
  }

  Optional<GenerationRouter> at(int first) {
    return Optional.ofNullable(byFirst.get(first));
  }

  NavigableSet<Integer> firstShards() {
    return byFirst.navigableKeySet();
  }

  // What the node and the shards report

  void add(ShardRouter shards) {
    GenerationRouter added = new GenerationRouter(shards, this);
    change(() -> {
      byFirst.putIfAbsent(added.generation().first(), added);
      byFirst
          .values()
          .forEach(
              each -> each.own().tellSessions(new BlockedClients.Resharding(each, this::follow)));
    });
    if (added.generation().isAfter(serving.generation())) {
      if (!follows(Rule.MARKS_ARE_READ_AFTER_RETIREMENT)) {
        serving.marks().load();
      }
      if (!follows(Rule.ROUTERS_SWITCH_AFTER_THE_COMMIT)) {
        follow(added.generation());
      }
    }
  }

  /** Only a retired shard may name a successor: one that is opened too early lacks data. */
  void follow(ShardGeneration successor) {
    synchronized (this) {
      if (!successor.isAfter(latest)) {
        return;
      }
      direct = null;
      latest = successor;
    }
    whenNamed.accept(successor);
    release();
  }

  void serve(ShardGeneration open) {
    change(() -> {
      latest = open.isAfter(latest) ? open : latest;
      opened = open.isAfter(opened) ? open : opened;
    });
  }

  void remove(ShardGeneration generation) {
    change(() -> {
      GenerationRouter removed = byFirst.remove(generation.first());
      if (removed != null) {
        Refusal refusal =
            latest.isAfter(generation)
                ? Retirement.refusal(latest)
                : new Refusal.Unavailable("the shards " + generation + " were dropped");
        removed.refuseAll(refusal);
        removed.own().tellSessions(new ShardSession.Removed(refusal));
      }
    });
  }

  synchronized void changed(Keyspace keyspace) {
    byFirst.values().forEach(each -> each.changed(keyspace));
  }

  void refuseAll(@Nullable Refusal refusal) {
    change(() -> {
      refusing = refusal != null;
      byFirst.values().forEach(each -> each.refuseAll(refusal));
    });
  }

  /** Makes a change under the lock, and sends the requests that have waited for it. */
  void change(Runnable change) {
    synchronized (this) {
      direct = null;
      change.run();
      listRetired(serving);
    }
    release();
  }

  // Requests

  /** Sends work to its generation, now or when it may. */
  @SuppressWarnings("ReferenceEquality") // a generation has one router
  void route(Routed work, boolean isNumbered) {
    GenerationRouter target = direct;
    if (target == null || (isNumbered && !retired.isEmpty())) {
      routeUnderLock(work);
    } else if (work.order() == Routed.UNORDERED) {
      work.sendTo(target);
    } else {
      target.orderedWrites().incrementAndGet();
      if (direct == target) { // so a later switch sees the count
        work.sendTo(target);
      } else {
        answered(target);
        routeUnderLock(work);
      }
    }
  }

  /** An ordered write has its outcome, or is queued again. */
  void answered(GenerationRouter target) {
    if (target.orderedWrites().decrementAndGet() == 0 && direct == null) {
      release();
    }
  }

  /** Runs work once that successor, or a later generation, serves. */
  void await(
      ShardGeneration successor,
      Duration timeout,
      Consumer<GenerationRouter> work,
      Consumer<Refusal> whenRefused) {
    follow(successor);
    route(new Task(now() + timeout.toNanos(), work, whenRefused), false);
  }

  private void routeUnderLock(Routed work) {
    GenerationRouter target;
    synchronized (this) {
      target = direct == null && work.order() != Routed.UNORDERED ? null : admit(work);
      if (target == null && (queuedBytes < MAX_BYTES || work.bytes() == 0)) {
        queuedBytes += work.bytes();
        queue.add(work);
        work.queued(now());
        tickSoon();
        return;
      }
    }
    if (target == null) {
      work.refuse(FULL);
    } else {
      work.sendTo(target);
    }
  }

  /** The generation to which the caller must send the work; null if the work must wait. */
  private @Nullable GenerationRouter admit(Routed work) {
    GenerationRouter target = refusing ? serving : choose(work);
    if (target != null && work.order() != Routed.UNORDERED) {
      target.orderedWrites().incrementAndGet();
    }
    return target;
  }

  private @Nullable GenerationRouter choose(Routed work) {
    if (isSwitching() || (!draining.isEmpty() && work.order() != Routed.UNORDERED)) {
      return null;
    }
    for (GenerationRouter old : retired) {
      RetiredMarks.Coverage coverage = work.coverageBy(old);
      if (coverage != RetiredMarks.Coverage.NONE) {
        return coverage == RetiredMarks.Coverage.COVERED ? old : null;
      }
    }
    return serving;
  }

  private boolean isSwitching() {
    return latest.isAfter(serving.generation());
  }

  /** Does all that is due. One thread at a time does so, which keeps the order of the queue. */
  private void release() {
    synchronized (this) {
      if (releasing) {
        return;
      }
      releasing = true;
      direct = null;
    }
    for (List<Runnable> due = takeDue(); !due.isEmpty(); due = takeDue()) {
      for (Runnable action : due) {
        try {
          action.run();
        } catch (RuntimeException e) { // an application's callback must not stop the keyspace
          LOG.error("the callback of a forwarded request has failed", e);
        }
      }
    }
  }

  private synchronized List<Runnable> takeDue() {
    List<Runnable> due = new ArrayList<>();
    long now = now();
    advance(now, due);
    List<Routed> waiting = new ArrayList<>(queue);
    waiting.sort(Comparator.comparingLong(Routed::order));
    queue.clear();
    for (Routed work : waiting) {
      GenerationRouter target = admit(work);
      if (target == null && !work.hasExpired(now)) {
        queue.add(work);
      } else {
        queuedBytes -= work.bytes();
        due.add(target == null ? () -> work.refuse(TIMED_OUT) : () -> work.sendTo(target));
      }
    }
    if (due.isEmpty()) {
      releasing = false;
      direct = !refusing && (isSwitching() || !draining.isEmpty()) ? null : serving;
      if (!draining.isEmpty() || !queue.isEmpty()) {
        tickSoon();
      }
    }
    return due;
  }

  private void advance(long now, List<Runnable> due) {
    GenerationRouter next = isSwitching() ? byFirst.get(latest.first()) : null;
    if (next != null && latest.equals(opened)) {
      listRetired(next); // first, so that no report of a ticket misses the old generation
      GenerationRouter old = serving;
      serving = next;
      draining.add(old);
      switchedAt = now;
      Refusal refusal = Retirement.refusal(latest);
      old.own()
          .tellSessions(new BlockedClients.Retired(refusal, follows(Rule.UNANSWERED_WRITES_STAY)));
    } else if (next != null
        && !latest.equals(opening)
        && follows(Rule.ROUTERS_OPEN_THE_SUCCESSOR)) {
      opening = latest;
      due.add(() -> open(next));
    }
    retired.stream()
        .map(GenerationRouter::marks)
        .filter(RetiredMarks::isIdle)
        .forEach(marks -> due.add(marks::load));
    draining.removeIf(old -> old.orderedWrites().get() == 0 || now - switchedAt >= MAX_DRAIN_NANOS);
  }

  private void listRetired(GenerationRouter before) {
    retired = List.copyOf(byFirst.headMap(before.generation().first()).values());
  }

  private void tickSoon() {
    if (!ticking) {
      ticking = true;
      timer.accept(TICK, () -> change(() -> ticking = false));
    }
  }

  private void open(GenerationRouter next) {
    AtomicInteger missing = new AtomicInteger(next.shards());
    for (int shard = 0; shard < next.shards(); shard++) {
      askUntilAnswered(
          next,
          shard,
          new ReshardingMessage.Open().operation(),
          _ -> {
            if (missing.decrementAndGet() == 0) {
              serve(next.generation());
            }
          });
    }
  }

  /** Repeats an idempotent operation until it is done, or its shard is retired or dropped. */
  void askUntilAnswered(
      GenerationRouter of, int shard, Operation operation, Consumer<Outcome> then) {
    Request request = Router.ownRequest(operation, ATTEMPT);
    of.own()
        .submit(
            shard,
            request,
            outcome -> {
              if (!byFirst.containsKey(of.generation().first())) {
                return;
              }
              if (outcome instanceof Outcome.Done || Retirement.successorIn(outcome).isPresent()) {
                then.accept(outcome);
              } else { // the sessions of a dropped keyspace stop, which ends the retries
                timer.accept(TICK, () -> askUntilAnswered(of, shard, operation, then));
              }
            });
  }
}
