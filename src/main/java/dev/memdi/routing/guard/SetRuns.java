package dev.memdi.routing.guard;

import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.Consistency;
import dev.memdi.api.Database;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Request;
import dev.memdi.api.Result;
import dev.memdi.api.SetRun;
import dev.memdi.api.codec.Freeze;
import dev.memdi.routing.Router;
import dev.memdi.routing.Submission;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Joins the plain sets that the connections of one event loop receive. Each shard gets one {@link
 * SetRun}, instead of a request from each connection. Only the loop's thread may use it.
 */
public final class SetRuns {
  /** A run of this size takes no further pipelines. */
  private static final int FULL_BYTES = 32 << 10;

  private final Executor loop;
  private final long fullBytes;
  private @Nullable Group open;

  /**
   * @param loop executes a task after the input of all connections
   * @param pendingBytes the most bytes that may wait for one shard
   */
  public SetRuns(Executor loop, long pendingBytes) {
    this.loop = loop;
    this.fullBytes = Math.min(FULL_BYTES, pendingBytes / 4);
  }

  /**
   * Submits the sets of one pipeline, or returns false if they must take the general path.
   *
   * @param givesUp see {@link Submission#givesUp}
   * @param whenDone runs later on the loop. It gets no outcomes if all sets were done, and
   *     otherwise one for each set
   */
  public boolean submit(
      GuardedRouter guard,
      int database,
      PlainSets sets,
      Ack ack,
      Duration timeout,
      BooleanSupplier givesUp,
      Consumer<List<Outcome>> whenDone) {
    Router router = routerFor(guard, sets, ack);
    if (router == null) {
      return false;
    }
    Group group = open;
    if (group == null || !group.isFor(router, ack, timeout)) {
      flush();
      group = new Group(router, ack, timeout);
      open = group;
      loop.execute(this::flush);
    }
    if (group.add(Database.prefix(database), sets, givesUp, whenDone) >= fullBytes) {
      flush();
    }
    return true;
  }

  /**
   * Submits a page of a restore at once, or nothing if it must take the general path.
   *
   * @param submission gets the run of each shard that has one
   */
  public static void submitPage(
      GuardedRouter guard, PlainSets sets, Ack ack, Function<SetRun, Submission> submission) {
    Router router = routerFor(guard, sets, ack);
    if (router == null) {
      return;
    }
    int[] shards = new int[sets.count()];
    int[] bytes = new int[router.shards()];
    for (int i = 0; i < shards.length; i++) {
      shards[i] = sets.shardOf(i, bytes.length);
      bytes[shards[i]] += SetRun.sizeOf(sets.nameLength(i), sets.valueLength(i));
    }
    var runs = Arrays.stream(bytes).mapToObj(SetRun.Builder::new).toList();
    for (int i = 0; i < shards.length; i++) {
      sets.addTo(runs.get(shards[i]), Bytes.EMPTY, i);
    }
    for (int shard = 0; shard < bytes.length; shard++) {
      if (bytes[shard] > 0) {
        router.submit(submission.apply(runs.get(shard).build()).inShard(shard));
      }
    }
  }

  private static @Nullable Router routerFor(GuardedRouter guard, PlainSets sets, Ack ack) {
    Router router = guard.pinned().unguardedFor(sets);
    return router == null
            || ack == Ack.LEADER // only a single set is answered before its commit
            || !router.knowsCluster() // plain sets need not wait for that
            || router.isMemoryFull() // a leader can't leave a run's refused parts out of its log
            || !router.hasLeaders()
        ? null
        : router;
  }

  private void flush() {
    Group group = open;
    open = null;
    if (group != null) {
      group.submit();
    }
  }

  /** The runs that are being collected for one keyspace. */
  private final class Group {
    final Router router;
    final Ack ack;
    final Duration timeout;
    final @Nullable Run[] runs; // by shard

    Group(Router router, Ack ack, Duration timeout) {
      this.router = router;
      this.ack = ack;
      this.timeout = timeout;
      this.runs = new Run[router.shards()];
    }

    @SuppressWarnings("ReferenceEquality") // a generation has one router
    boolean isFor(Router otherRouter, Ack otherAck, Duration otherTimeout) {
      return router == otherRouter && ack == otherAck && timeout.equals(otherTimeout);
    }

    /** Returns the bytes of the largest run that it has added to. */
    @SuppressWarnings("ReferenceEquality") // pipelines are compared by identity
    int add(
        Bytes prefix, PlainSets sets, BooleanSupplier givesUp, Consumer<List<Outcome>> whenDone) {
      Pipeline pipeline = new Pipeline(prefix, sets, runs, givesUp, whenDone);
      int largest = 0;
      for (int i = 0; i < sets.count(); i++) {
        int shard = pipeline.shardOf(i);
        Run run = runs[shard];
        if (run == null) {
          run = new Run(this, shard, 0);
          runs[shard] = run;
        }
        if (run.pipelines.isEmpty() || run.pipelines.getLast() != pipeline) {
          run.pipelines.add(pipeline);
          run.firstSets.add(i);
          pipeline.missing++;
        } else {
          pipeline.nexts[run.lastSet] = i;
        }
        run.lastSet = i;
        pipeline.places[i] = run.sets++;
        run.bytes += SetRun.sizeOf(prefix.length() + sets.nameLength(i), sets.valueLength(i));
        largest = Math.max(largest, run.bytes);
      }
      return largest;
    }

    void submit() {
      for (int shard = 0; shard < runs.length; shard++) {
        Run run = runs[shard];
        if (run != null) {
          run.submit(run.build());
        }
      }
    }
  }

  private final class Run {
    final Group group;
    final int shard;
    final int firstPlace; // above 0 in a part of a run that was split
    final List<Pipeline> pipelines = new ArrayList<>();
    final List<Integer> firstSets = new ArrayList<>(); // of each of these, in this run
    int lastSet; // of the last of them
    int sets;
    int bytes;
    @Nullable Outcome outcome;

    Run(Group group, int shard, int firstPlace) {
      this.group = group;
      this.shard = shard;
      this.firstPlace = firstPlace;
    }

    /** Copies its sets from the input into the array that the log will keep. */
    SetRun build() {
      SetRun.Builder builder = new SetRun.Builder(bytes);
      for (int i = 0; i < pipelines.size(); i++) {
        builder.beginWrite();
        pipelines.get(i).addTo(builder, firstSets.get(i));
      }
      return builder.build();
    }

    void submit(SetRun run) {
      Request request = new Request(run, group.ack, Consistency.LINEARIZABLE, group.timeout);
      group.router.submit(
          new Submission(request.patiently(), ofAll -> loop.execute(() -> end(run, ofAll)))
              .inShard(shard)
              .abandonedIf(this::hasLostClient));
    }

    boolean hasLostClient() {
      return pipelines.stream().anyMatch(pipeline -> pipeline.givesUp.getAsBoolean());
    }

    void submitEach(List<SetRun> writes, Outcome ofAll) {
      int place = 0;
      for (int i = 0; i < writes.size(); i++) {
        Pipeline pipeline = pipelines.get(i);
        Run part = new Run(group, shard, place);
        part.pipelines.add(pipeline);
        pipeline.runs = pipeline.runs.clone();
        pipeline.runs[shard] = part;
        if (Freeze.isPaused(ofAll) && pipeline.givesUp.getAsBoolean()) {
          part.end(writes.get(i), ofAll); // it would follow what its client has written since
        } else {
          part.submit(writes.get(i));
        }
        place += writes.get(i).keys().size();
      }
    }

    void end(SetRun run, Outcome ofAll) {
      if (ofAll instanceof Outcome.Done done && done.result().equals(SetRun.LOCKED)) {
        submitEach(run.split(), ofAll); // the shard has answered, so the timeout begins again
        return;
      }
      if (Freeze.isPaused(ofAll) && pipelines.size() > 1) {
        submitEach(run.split(), ofAll); // the clients that have not left keep waiting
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
    final Bytes prefix;
    final PlainSets sets;
    final BooleanSupplier givesUp;
    final Consumer<List<Outcome>> whenDone;
    final int[] places; // of each set in its run
    final int[] nexts; // by set, the next one of its shard, or 0
    @Nullable Run[] runs; // by shard; shared with the group until a run is split
    int missing; // runs without an outcome
    boolean allDone = true;

    Pipeline(
        Bytes prefix,
        PlainSets sets,
        @Nullable Run[] runs,
        BooleanSupplier givesUp,
        Consumer<List<Outcome>> whenDone) {
      this.givesUp = givesUp;
      this.sets = sets;
      this.runs = runs;
      this.whenDone = whenDone;
      this.prefix = prefix;
      this.places = new int[sets.count()];
      this.nexts = new int[sets.count()];
    }

    void addTo(SetRun.Builder run, int first) {
      int i = first;
      do {
        sets.addTo(run, prefix, i);
        i = nexts[i];
      } while (i > 0);
    }

    int shardOf(int set) {
      return sets.shardOf(set, runs.length);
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
