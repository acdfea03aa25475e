package dev.memdi.routing;

import dev.memdi.api.Consistency;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Request;
import dev.memdi.api.Result;
import dev.memdi.api.Revision;
import dev.memdi.command.registry.KeyUses;
import dev.memdi.raft.DirectReads;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads keys of several shards at one moment, without the log. It reads each shard, and then asks
 * each whether its keys have changed since. If none has, all had these values between the two
 * rounds. The second round waits for locked keys, so it misses no transaction that had committed.
 *
 * <p>A shard that is read after all others needs no second round: its read is that moment. No shard
 * needs one if all the values were applied before the first round began, by this node's replicas or
 * by the leaders that answered earlier reads. Its start is then that moment.
 */
final class DoubleRead {
  private static final int MAX_FAILURES = 2;

  /** The reads of one shard. The countdown of a round makes their outcomes visible. */
  private static final class ShardPart {
    final int shard;
    final List<Operation.Read> reads = new ArrayList<>();
    final List<Key> keys = new ArrayList<>();
    long appliedBefore; // by some replica, before any shard was read
    @Nullable Outcome first;
    @Nullable Outcome second;

    ShardPart(int shard) {
      this.shard = shard;
    }

    /** Also reads the shard's revision. */
    Operation.Read firstRead() {
      List<Operation.Read> all = new ArrayList<>(reads);
      all.add(new Operation.UnchangedSince(List.of(keys.getFirst()), Revision.NONE));
      return new Operation.ReadEach(all);
    }

    List<Result> results() {
      return first instanceof Outcome.Done(Result.Many(var all), _) ? all : List.of();
    }

    long revision() {
      return ((Result.Counted) results().getLast()).keys();
    }

    /** A result without a revision, such as an absent key, is only as old as the whole shard. */
    boolean isOlderThanRead() {
      if (appliedBefore >= revision()) {
        return appliedBefore == revision(); // a replica is ahead only after an accepted loss
      }
      for (Result result : results().subList(0, reads.size())) {
        if (!(result instanceof Result.Found found) || found.revision().index() > appliedBefore) {
          return false;
        }
      }
      return true;
    }

    Operation.Read secondRead() {
      return new Operation.UnchangedSince(keys, new Revision(revision()));
    }
  }

  private final ExecRouting routing;
  private final List<DirectReads> direct;
  private final AtomicLongArray reported;
  private final Request request;
  private final Submission submission;
  private final List<ShardPart> parts = new ArrayList<>();
  private final List<ShardPart> partOfRead = new ArrayList<>();
  private final AtomicInteger unanswered = new AtomicInteger();
  private int failures;

  /**
   * @param reported each shard's revision in a recent linearizable read. All reads of a router
   *     share it
   * @param submission one that this class {@link #takes}
   */
  DoubleRead(
      ExecRouting routing,
      List<DirectReads> direct,
      AtomicLongArray reported,
      Submission submission) {
    this.reported = reported;
    this.routing = routing;
    this.direct = direct;
    this.request = submission.request();
    this.submission = submission;
    @Nullable ShardPart[] byShard = new ShardPart[routing.shards()];
    for (Operation.Read read : ((Operation.ReadEach) request.operation()).reads()) {
      Key key = read.keys().getFirst();
      int shard = routing.shardOf(key);
      ShardPart part = byShard[shard];
      if (part == null) {
        part = new ShardPart(shard);
        byShard[shard] = part;
        parts.add(part);
      }
      part.reads.add(read);
      part.keys.addAll(read.keys());
      partOfRead.add(part);
    }
  }

  /** Whether an operation consists of reads that each name all their keys, and use one shard. */
  static boolean takes(Operation operation, int shards) {
    if (!(operation instanceof Operation.ReadEach(List<Operation.Read> reads))) {
      return false;
    }
    for (Operation.Read read : reads) {
      if (!(read instanceof Operation.Get
          || read instanceof Operation.Contains
          || read instanceof Operation.Elements
          || (read instanceof Operation.Call call && staysInShard(call, shards)))) {
        return false;
      }
    }
    return true;
  }

  private static boolean staysInShard(Operation.Call call, int shards) {
    return !call.keys().isEmpty()
        && KeyUses.find(call, (_, use) -> use == KeyUses.Use.READ ? null : use) == null
        && KeyUses.find(call, new KeyUses.BeyondShard(shards)) == null;
  }

  void start() {
    for (ShardPart part : parts) {
      part.appliedBefore =
          Math.max(direct.get(part.shard).appliedIndex(), reported.get(part.shard));
    }
    List<ShardPart> elsewhere = new ArrayList<>();
    for (ShardPart part : parts) {
      part.first = direct.get(part.shard).read(part.firstRead(), request.consistency());
      part.second = null;
      if (part.first == null) {
        elsewhere.add(part);
      }
    }
    List<ShardPart> earlier = new ArrayList<>(parts);
    if (request.consistency() == Consistency.LOCAL) {
      earlier.clear();
    } else if (elsewhere.size() <= 1) {
      earlier.remove(elsewhere.isEmpty() ? parts.getLast() : elsewhere.getFirst());
    }
    round(elsewhere, true, () -> verify(earlier));
  }

  private void round(List<ShardPart> asked, boolean isFirst, Runnable then) {
    unanswered.set(asked.size() + 1);
    for (ShardPart part : asked) {
      Submission read = submission.with(isFirst ? part.firstRead() : part.secondRead());
      Consumer<Outcome> answered =
          outcome -> {
            if (isFirst) {
              part.first = outcome;
            } else {
              part.second = outcome;
            }
            countDown(then);
          };
      routing.sender().send(part.shard, read.onOutcome(answered));
    }
    countDown(then);
  }

  private void countDown(Runnable then) {
    if (unanswered.decrementAndGet() == 0) {
      then.run();
    }
  }

  private void verify(List<ShardPart> earlier) {
    for (ShardPart part : parts) {
      if (!(part.first instanceof Outcome.Done)) {
        submission.complete(Objects.requireNonNull(part.first));
        return;
      }
      // not the maximum: after an accepted loss, the shard may be behind an earlier report
      if (request.consistency() == Consistency.LINEARIZABLE
          && part.revision() != part.appliedBefore) {
        reported.set(part.shard, part.revision());
      }
    }
    boolean needless = parts.stream().allMatch(ShardPart::isOlderThanRead);
    round(needless ? List.of() : earlier, false, this::end);
  }

  private void end() {
    boolean unchanged = true;
    for (ShardPart part : parts) {
      switch (part.second) {
        case null -> {}
        case Outcome.Done(Result.Counted(long revision), _) -> unchanged &= revision > 0;
        case Outcome.Done _, Outcome.Refused(Refusal.ConditionFailed _) -> unchanged = false;
        case Outcome.Refused _, Outcome.Unknown _ -> {
          submission.complete(part.second);
          return;
        }
      }
    }
    if (unchanged) {
      submission.complete(joined());
    } else if (++failures < MAX_FAILURES) {
      start();
    } else {
      routing.submit(submission);
    }
  }

  private Outcome joined() {
    int[] taken = new int[routing.shards()];
    List<Result> results = new ArrayList<>(partOfRead.size());
    partOfRead.forEach(part -> results.add(part.results().get(taken[part.shard]++)));
    return new Outcome.Done(
        new Result.Many(results),
        parts.stream()
            .map(part -> ((Outcome.Done) Objects.requireNonNull(part.first)).assurance())
            .reduce(OutcomeCollector::weaker)
            .orElseThrow());
  }
}
