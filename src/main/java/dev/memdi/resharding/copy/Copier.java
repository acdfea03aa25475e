package dev.memdi.resharding.copy;

import dev.memdi.api.Operation;
import dev.memdi.api.resharding.ReshardingMessage;
import dev.memdi.api.resharding.ReshardingRules.Rule;
import dev.memdi.api.resharding.ShardStatus;
import dev.memdi.routing.Router;
import dev.memdi.store.PublishedTable;
import dev.memdi.store.WriteThrottle;
import dev.memdi.store.load.LoadPage;
import dev.memdi.store.load.TableCopy;
import dev.memdi.store.load.TableFeed;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs the rounds of a {@link TableCopy} on this node's replica of one old shard. A round ends when
 * the new shards have applied all its loads. Each load costs a commit, so until the scan has ended,
 * a small page waits for the rows of later rounds.
 *
 * <p>Only the table's initial size counts against the rate of moves. What clients write, behind the
 * scan or ahead of it, is sent as fast as possible. If they still outrun the copy, a {@link
 * WriteThrottle} slows them.
 */
final class Copier {
  private static final int MAX_PAGE_BYTES = 256 << 10;
  private static final int MIN_PAGE_BYTES = 16 << 10;
  private static final int ALL_PAGES_BYTES = 4 << 20;
  private static final long MIN_CHANGE_BYTES = 1 << 20;

  /**
   * Inserting a row takes CPU time whatever its size, so it counts as this much more against the
   * rate.
   */
  private static final int ROW_COST_BYTES = 128;

  /** Within these bounds, a round may scan for half as long as the previous round took. */
  private static final long MIN_SCAN_MILLIS = 200;

  private static final long MAX_SCAN_MILLIS = 2_000;

  /** A switch pauses clients for up to two rounds. */
  private static final long SHORT_ROUND_MILLIS = 200;

  /**
   * Rounds may never get short on a slow network. So the limit rises to this, by 10 ms a second.
   */
  private static final long MAX_ROUND_MILLIS = 700;

  private static final Duration BETWEEN_ROUNDS = Duration.ofMillis(20);
  private static final Duration WHILE_AWAITED = Duration.ofMillis(1);
  private static final Duration MAX_CATCH_UP = Duration.ofMinutes(5);
  private static final String OUTRUN =
      "clients write faster than the changes can be copied; retry at a lower load";

  /** What the new shards have after a round: the whole table at that index. */
  record Copied(long index, long nextDeadline, SortedMap<Integer, LoadStream.Position> targets) {}

  private record Waiter(long index, TaskScope scope, Consumer<Copied> then) {}

  /** The stages repeat from {@code CAPTURING} on, until the scope ends. */
  private enum Stage {
    MEASURING_CLOCKS,
    /** Waits for the store's view of the table. */
    CAPTURING,
    /** A round fills pages with changes and scanned rows. */
    WRITING,
    /** The round waits until the new shards have applied its loads. */
    DRAINING,
    PAUSED
  }

  private final int source;
  private final LocalGeneration from;
  private final LocalGeneration to;
  private final CopyWorker worker;
  private final CopyService.Setup setup;
  private final DeadlineShift shift;
  private final Collection<Copier> onThisNode; // of the same attempt, including this one
  private final TaskScope scope;
  private final ShardCalls newShards;
  private final TableFeed feed;
  private final List<Integer> targets;
  private final int pageBytes;
  private final SortedMap<Integer, LoadPage> pages = new TreeMap<>();
  private final SortedMap<Integer, LoadStream> streams = new TreeMap<>();
  private final TableCopy copy;
  private final WriteThrottle throttle;
  private final List<Waiter> waiters = new ArrayList<>();
  private Optional<PublishedTable> replica;
  private Stage stage = Stage.MEASURING_CLOCKS;
  private @Nullable Round round;
  private @Nullable Copied copied;
  private Optional<String> failure = Optional.empty();
  private long pauses; // a waiter may end a pause before its timer
  private boolean ready;
  private long readyAt = Long.MIN_VALUE;
  private long scannedAt;
  private long lastRoundMillis;
  private long tableBytes;
  private long initialBytes = -1;
  private int unpacedBytes; // scanned, and not yet counted against the rate

  Copier(
      int source,
      LocalGeneration from,
      LocalGeneration to,
      CopyWorker worker,
      CopyService.Setup setup,
      DeadlineShift shift,
      Collection<Copier> onThisNode) {
    this.source = source;
    this.shift = shift;
    this.onThisNode = onThisNode;
    this.from = from;
    this.to = to;
    this.worker = worker;
    this.setup = setup;
    this.scope = new TaskScope(worker, this::ended);
    this.newShards = new ShardCalls(to.router(), scope);
    this.replica = from.tables().apply(source);
    this.throttle = new WriteThrottle(worker::millis);
    int shards = from.generation().shards();
    this.feed =
        new TableFeed(() -> Math.max(MIN_CHANGE_BYTES, setup.changeBytes().getAsLong() / shards));
    this.targets = TableCopy.targets(source, from.generation(), to.generation());
    this.pageBytes =
        Math.clamp(
            ALL_PAGES_BYTES / Math.max(from.generation().shards(), to.generation().shards()),
            MIN_PAGE_BYTES,
            MAX_PAGE_BYTES);
    this.copy = new TableCopy(to.generation(), pages, pageBytes, setup.rules());
  }

  void start() {
    shift.beginAttempt();
    replica.ifPresent(store -> store.throttleBy(throttle));
    scope.run(() -> measureClocks(DeadlineShift.SAMPLES, new TreeMap<>()));
  }

  void stop() {
    scope.end();
  }

  void fail(String why) {
    scope.fail(why);
  }

  int source() {
    return source;
  }

  DeadlineShift shift() {
    return shift;
  }

  Router oldRouter() {
    return from.router();
  }

  Router newRouter() {
    return to.router();
  }

  /** Also checks the replica, since a store that has stopped answers nothing. */
  CopyAttempt.Progress review() {
    if (replica.isEmpty() || !replica.equals(from.tables().apply(source))) {
      fail("the replica that was being copied has stopped or moved");
    }
    if (feed.isHalfFull()) {
      throttle.brake(MAX_ROUND_MILLIS);
    }
    long bytes = copy.isScanned() ? tableBytes : Math.min(tableBytes, copy.scannedBytes());
    return new CopyAttempt.Progress(bytes, tableBytes, ready, failure);
  }

  /** A switch needs short rounds and a short queue before its locks, which a crowd never leaves. */
  void beginLastRound(Duration timeout) {
    if (throttle.hasSlowed() || lastRoundMillis > SHORT_ROUND_MILLIS) {
      throttle.brake(timeout.toMillis());
    }
  }

  /**
   * Runs {@code then} in the caller's scope once the new shards have all changes up to an index.
   */
  void whenCopied(long index, TaskScope caller, Consumer<Copied> then) {
    if (scope.hasEnded()) {
      caller.fail(failure.orElse("the copy was stopped"));
      return;
    }
    waiters.add(new Waiter(index, caller, then));
    answerWaiters();
    resume();
  }

  /** Reads the old clock before the new ones, so that a delay can only overstate their lead. */
  private void measureClocks(int samples, Map<Integer, Long> leads) {
    Operation begin = new ReshardingMessage.BeginLoading().operation();
    new ShardCalls(from.router(), scope)
        .send(
            source,
            ShardStatus.QUERY,
            old ->
                newShards.sendToAll(
                    targets,
                    begin,
                    statuses -> {
                      statuses.forEach((target, status) ->
                          leads.merge(target, status.shardTime() - old.shardTime(), Math::min));
                      if (samples > 1) {
                        measureClocks(samples - 1, leads);
                      } else {
                        leads.forEach((target, lead) ->
                            openStream(target, lead, Objects.requireNonNull(statuses.get(target))));
                        scope.run(() -> capture(this::begin));
                      }
                    }));
  }

  private void openStream(int target, long lead, ShardStatus status) {
    if (!status.lifecycle().isLoading() || status.lifecycle().lastLoad(source) > 0) {
      fail(newShards.nameOf(target) + " was used by an earlier attempt");
    }
    long millis = shift.of(target, lead);
    LoadPage page = new LoadPage(follows(Rule.DEADLINES_ARE_SHIFTED) ? millis : 0, this::checkRow);
    pages.put(target, page);
    streams.put(
        target, new LoadStream(newShards, source, target, page, status.appliedIndex(), millis));
  }

  private void checkRow(long bytes) {
    if (!setup.holdsRow().test(bytes)) {
      throw new TaskScope.Failure(
          "a value of %d MiB does not fit beside the copy; add more nodes, or raise the heap (-Xmx)"
              .formatted(bytes >> 20));
    }
  }

  private void resume() {
    if (stage == Stage.PAUSED) {
      capture(this::begin);
    }
  }

  private void capture(Consumer<TableFeed.Capture> then) {
    stage = Stage.CAPTURING;
    replica.ifPresent(store ->
        store.withTable((table, index) -> {
          Optional<TableFeed.Capture> capture = feed.next(table, index);
          worker.execute(() -> captured(capture, then));
        }));
  }

  private void captured(Optional<TableFeed.Capture> capture, Consumer<TableFeed.Capture> then) {
    if (capture.isEmpty()) {
      fail("the replica that was being copied fell behind, and has installed a snapshot");
    } else if (scope.hasEnded() || capture.get().changes().hasOverflowed()) {
      capture.get().view().release();
      fail(OUTRUN);
    } else {
      scope.run(() -> then.accept(capture.get()));
    }
  }

  private void begin(TableFeed.Capture capture) {
    tableBytes = capture.bytes();
    initialBytes = initialBytes < 0 ? tableBytes : initialBytes;
    stage = Stage.WRITING;
    round = new Round(capture);
    round.proceed();
  }

  /** A load may outlast the copier, so its callback must not hold the round and its view. */
  private void loadApplied() {
    if (round != null) {
      round.proceed();
    }
  }

  private void pause() {
    stage = Stage.PAUSED;
    long pause = ++pauses;
    scope.schedule(
        waiters.isEmpty() ? BETWEEN_ROUNDS : WHILE_AWAITED,
        () -> {
          if (pause == pauses) {
            resume();
          }
        });
  }

  private void answerWaiters() {
    Copied last = copied;
    waiters.removeIf(waiter -> {
      if (last == null || last.index() < waiter.index()) {
        return waiter.scope().hasEnded();
      }
      waiter.scope().execute(() -> waiter.then().accept(last));
      return true;
    });
  }

  private void ended(Optional<String> why) {
    failure = why;
    ready = false;
    if (round != null) {
      round.capture.view().release();
      round = null;
    }
    replica.filter(store -> throttle.equals(store.throttle())).ifPresent(it -> it.throttleBy(null));
    replica.ifPresent(store -> store.withTable((table, _) -> feed.close(table)));
    replica = Optional.empty(); // if it was deleted, the account counts its heap as free
    waiters.forEach(waiter -> waiter.scope().fail(why.orElse("the copy was stopped")));
    waiters.clear();
  }

  /** A row is never split, and the heap may not hold one of the largest for each new shard. */
  private boolean holdsHugeRow() {
    return streams.values().stream().anyMatch(stream -> stream.heldBytes() > ALL_PAGES_BYTES);
  }

  private boolean follows(Rule rule) {
    return setup.rules().follows(rule);
  }

  private final class Round {
    private final TableFeed.Capture capture;
    private final TableCopy.Round rows;
    private final long startedAt = scope.millis();
    private final long scanMillis =
        Math.clamp(lastRoundMillis / 2, MIN_SCAN_MILLIS, MAX_SCAN_MILLIS);
    private long scanUntil = startedAt + scanMillis;
    private int steps; // each fills at most one page
    private int changeSteps;
    private boolean throttled;

    Round(TableFeed.Capture capture) {
      this.capture = capture;
      this.rows = copy.begin(capture);
    }

    /** Fills at most one page, so that the node's other copiers get their turns. */
    void proceed() {
      if (!equals(round)) {
        return;
      }
      send(pageBytes);
      if (stage == Stage.WRITING && onThisNode.stream().anyMatch(Copier::holdsHugeRow)) {
        scope.schedule(BETWEEN_ROUNDS, this::proceed);
      } else if (stage == Stage.WRITING
          && streams.values().stream().allMatch(stream -> stream.unsentBytes() < pageBytes)) {
        if (write()) {
          scope.execute(this::proceed);
        } else {
          stage = Stage.DRAINING;
        }
      }
      if (stage == Stage.DRAINING) {
        send(copy.isScanned() ? 1 : MIN_PAGE_BYTES);
        if (streams.values().stream().noneMatch(LoadStream::isInFlight)) {
          end();
        }
      }
    }

    private void send(int minBytes) {
      streams.values().forEach(stream -> stream.send(minBytes, Copier.this::loadApplied));
    }

    /** Returns false if this round has nothing more to write. */
    private boolean write() {
      if (rows.hasChanges()) {
        rows.writeChanges();
        changeSteps++;
        scanUntil = scope.millis() + scanMillis;
      } else if (copy.isScanned() || scope.millis() > scanUntil) {
        return false;
      } else if (copy.scannedBytes() > initialBytes || setup.pace().allows(unpacedBytes)) {
        int before = unsentBytes();
        long rowsBefore = copy.scannedRows();
        rows.scan();
        unpacedBytes =
            unsentBytes() - before + (int) (copy.scannedRows() - rowsBefore) * ROW_COST_BYTES;
        scannedAt = scope.millis();
      } else {
        throttled = true;
        return false;
      }
      steps++;
      return true;
    }

    private int unsentBytes() {
      return streams.values().stream().mapToInt(LoadStream::unsentBytes).sum();
    }

    /**
     * Whether changes have dominated a second long round, which is hardly shorter: one may follow
     * from an election. Clients may also add keys ahead of the scan faster than it moves.
     */
    private boolean wasOutrun(long took) {
      return (Math.min(took, lastRoundMillis) > MAX_ROUND_MILLIS
              && took > lastRoundMillis * 3 / 4
              && changeSteps > Math.max(1, steps - changeSteps))
          || (!copy.isScanned()
              && copy.scannedBytes() > 2 * initialBytes
              && throttle.admittedBytes() > (long) steps * pageBytes / 2);
    }

    private void end() {
      round = null;
      capture.view().release();
      long took = scope.millis() - startedAt;
      throttle.roundEnded(took, wasOutrun(took));
      lastRoundMillis = took;
      if (copy.isScanned()) {
        SortedMap<Integer, LoadStream.Position> positions = new TreeMap<>();
        streams.forEach((target, stream) -> positions.put(target, stream.applied()));
        copied = new Copied(capture.index(), capture.nextDeadline(), positions);
        long limit = SHORT_ROUND_MILLIS + (scope.millis() - scannedAt) / 100;
        ready = steps <= 1 || (took <= MAX_ROUND_MILLIS && (took <= limit || throttle.hasSlowed()));
        readyAt = ready ? scope.millis() : readyAt;
      }
      answerWaiters();
      if (copy.isScanned()
          && scope.millis() - Math.max(scannedAt, readyAt) > MAX_CATCH_UP.toMillis()) {
        fail(OUTRUN);
      } else if (steps > 0 && !follows(Rule.CHANGES_DURING_A_ROUND_ARE_KEPT)) {
        capture(dropped -> {
          dropped.view().release();
          pause();
        });
      } else if (throttled || steps == 0 || (ready && waiters.isEmpty())) {
        pause();
      } else {
        capture(Copier.this::begin);
      }
    }
  }
}
