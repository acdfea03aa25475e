package dev.memdi.routing.guard;

import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.Clock;
import dev.memdi.api.ClusterView;
import dev.memdi.api.Consistency;
import dev.memdi.api.Database;
import dev.memdi.api.HashSlot;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Request;
import dev.memdi.api.Result;
import dev.memdi.api.SetRun;
import dev.memdi.routing.Router;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Joins the plain sets that the connections of one event loop receive in one turn. Each shard gets
 * one {@link SetRun}, where it would get a request from each connection. Only the loop's thread may
 * use it.
 */
public final class SetRuns {
  /** A run of this size takes no further pipelines. */
  private static final int FULL_BYTES = 32 << 10;

  private final Executor loop;
  private final Clock clock;
  private final long fullBytes;
  private final List<SetRun.Builder> builders = new ArrayList<>(); // by shard
  private @Nullable Turn open;

  /**
   * @param loop runs a task after the input of all connections
   * @param pendingBytes the most bytes that may wait for one shard
   */
  public SetRuns(Executor loop, Clock clock, long pendingBytes) {
    this.loop = loop;
    this.clock = clock;
    this.fullBytes = Math.min(FULL_BYTES, pendingBytes / 4);
  }

  /**
   * Submits the sets of one pipeline, or returns false if they must take the general path.
   *
   * @param whenDone runs later on the loop. It gets no outcomes if all sets were done, and
   *     otherwise one for each set
   */
  @SuppressWarnings("ReferenceEquality") // a keyspace has one router
  public boolean submit(
      GuardedRouter guard,
      int database,
      PlainSets sets,
      Ack ack,
      Duration timeout,
      Consumer<List<Outcome>> whenDone) {
    Router router = guard.unguardedFor(sets);
    if (router == null
        || ack == Ack.LEADER // only a single set is answered before its commit
        || router.keyspace().isLeaderless()
        || router.level() < ClusterView.Node.SET_RUNS) {
      return false;
    }
    Turn turn = open;
    if (turn == null || turn.router != router || turn.ack != ack || !turn.timeout.equals(timeout)) {
      flush();
      turn = new Turn(router, ack, timeout);
      open = turn;
      loop.execute(this::flush);
    }
    if (turn.add(Database.prefix(database), sets, whenDone) >= fullBytes) {
      flush();
    }
    return true;
  }

  private void flush() {
    Turn turn = open;
    open = null;
    if (turn != null) {
      turn.submit();
    }
  }

  /** The runs that are being collected for one keyspace. */
  private final class Turn {
    final Router router;
    final Ack ack;
    final Duration timeout;
    final long began = clock.nanos();
    final @Nullable Run[] runs; // by shard

    Turn(Router router, Ack ack, Duration timeout) {
      this.router = router;
      this.ack = ack;
      this.timeout = timeout;
      this.runs = new Run[router.shards()];
      while (builders.size() < runs.length) {
        builders.add(new SetRun.Builder());
      }
    }

    /** Returns the bytes of the largest run that it has added to. */
    @SuppressWarnings("ReferenceEquality") // pipelines have no value
    int add(Bytes prefix, PlainSets sets, Consumer<List<Outcome>> whenDone) {
      Pipeline pipeline = new Pipeline(sets, runs, whenDone);
      int largest = 0;
      for (int i = 0; i < sets.count(); i++) {
        int shard = pipeline.shardOf(i);
        SetRun.Builder builder = builders.get(shard);
        Run run = runs[shard];
        if (run == null) {
          run = new Run(this, shard, 0);
          runs[shard] = run;
        }
        if (run.pipelines.isEmpty() || run.pipelines.getLast() != pipeline) {
          run.pipelines.add(pipeline);
          builder.beginWrite();
          pipeline.missing++;
        }
        pipeline.places[i] = run.sets++;
        builder.add(
            prefix,
            sets.array(),
            sets.nameAt(i),
            sets.nameLength(i),
            sets.valueAt(i),
            sets.valueLength(i));
        largest = Math.max(largest, builder.sizeInBytes());
      }
      return largest;
    }

    void submit() {
      for (int shard = 0; shard < runs.length; shard++) {
        Run run = runs[shard];
        if (run != null) {
          run.submit(builders.get(shard).build(), timeout);
        }
      }
    }
  }

  private final class Run {
    final Turn turn;
    final int shard;
    final int firstPlace; // above 0 in a part of a run that was split
    final List<Pipeline> pipelines = new ArrayList<>();
    int sets;
    @Nullable Outcome outcome;

    Run(Turn turn, int shard, int firstPlace) {
      this.turn = turn;
      this.shard = shard;
      this.firstPlace = firstPlace;
    }

    void submit(SetRun run, Duration timeout) {
      turn.router.submit(
          shard,
          new Request(run, turn.ack, Consistency.LINEARIZABLE, timeout),
          ofAll -> loop.execute(() -> end(run, ofAll)));
    }

    void submitEach(List<SetRun> writes, Duration timeLeft) {
      int place = 0;
      for (int i = 0; i < writes.size(); i++) {
        Pipeline pipeline = pipelines.get(i);
        Run part = new Run(turn, shard, place);
        part.pipelines.add(pipeline);
        pipeline.runs = pipeline.runs.clone();
        pipeline.runs[shard] = part;
        part.submit(writes.get(i), timeLeft);
        place += writes.get(i).keys().size();
      }
    }

    void end(SetRun run, Outcome ofAll) {
      if (ofAll instanceof Outcome.Done done && done.result().equals(SetRun.LOCKED)) {
        Duration timeLeft = turn.timeout.minusNanos(clock.nanos() - turn.began);
        if (timeLeft.isPositive()) {
          submitEach(run.split(), timeLeft);
        } else {
          end(run, new Outcome.Refused(new Refusal.Unavailable("a transaction has locked a key")));
        }
        return;
      }
      outcome = ofAll;
      boolean allDone = ofAll instanceof Outcome.Done(Result.Counted _, _);
      for (Pipeline pipeline : pipelines) {
        pipeline.allDone &= allDone;
        if (--pipeline.missing == 0) {
          loop.execute(pipeline::end); // a fault of one connection must not stop the others
        }
      }
    }

    Outcome outcomeAt(int place) {
      return outcome instanceof Outcome.Done(Result.Many(List<Result> results), _)
              && results.get(place - firstPlace) instanceof Result.Failed(Refusal refusal)
          ? new Outcome.Refused(refusal)
          : Objects.requireNonNull(outcome);
    }
  }

  private static final class Pipeline {
    final PlainSets sets;
    final Consumer<List<Outcome>> whenDone;
    final int[] places; // of each set in its run
    @Nullable Run[] runs; // by shard; shared with the turn until a run is split
    int missing; // runs without an outcome
    boolean allDone = true;

    Pipeline(PlainSets sets, @Nullable Run[] runs, Consumer<List<Outcome>> whenDone) {
      this.sets = sets;
      this.runs = runs;
      this.whenDone = whenDone;
      this.places = new int[sets.count()];
    }

    /** A name has the same slot in each database. */
    int shardOf(int set) {
      int at = sets.nameAt(set);
      return HashSlot.shardOf(
          HashSlot.of(sets.array(), at, at + sets.nameLength(set)), runs.length);
    }

    void end() {
      whenDone.accept(allDone ? List.of() : outcomes());
    }

    List<Outcome> outcomes() {
      Outcome[] outcomes = new Outcome[places.length];
      Arrays.setAll(outcomes, i -> Objects.requireNonNull(runs[shardOf(i)]).outcomeAt(places[i]));
      return List.of(outcomes);
    }
  }
}
