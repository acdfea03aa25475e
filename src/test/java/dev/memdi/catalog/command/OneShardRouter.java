package dev.memdi.catalog.command;

import dev.memdi.api.Bytes;
import dev.memdi.api.Changes;
import dev.memdi.api.Key;
import dev.memdi.api.Keyspace;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Request;
import dev.memdi.routing.FakeRouter;
import dev.memdi.routing.PlainRouter;
import dev.memdi.routing.ShardCopy;
import dev.memdi.routing.Submission;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** A keyspace of one shard for several nodes. Like a real one, it answers who waits for changes. */
public final class OneShardRouter extends FakeRouter {
  private final PlainRouter plain = new PlainRouter();
  private final List<Runnable> waiting = new ArrayList<>();
  private volatile Duration lastTimeout = Duration.ZERO;
  private int lostAnswers;
  private volatile boolean hasJoined = true;
  private Runnable inBetween = () -> {};
  private Optional<Runnable> beforeRefusal = Optional.empty();

  /** The next writes are done, but nobody hears of it. */
  public synchronized void loseAnswers(int writes) {
    lostAnswers = writes;
  }

  /** Somebody else does this just before the next write. */
  synchronized void beforeNextWrite(Runnable work) {
    inBetween = work;
  }

  private synchronized Runnable takeInBetween() {
    Runnable work = inBetween;
    inBetween = () -> {};
    return work;
  }

  void leaveCluster() {
    hasJoined = false;
  }

  @Override
  public boolean knowsCluster() {
    return hasJoined;
  }

  /** How long the last request would have waited for a leader. */
  Duration lastTimeout() {
    return lastTimeout;
  }

  void refuseReads() {
    refuseReadsAfter(() -> {});
  }

  synchronized void answerReads() {
    beforeRefusal = Optional.empty();
  }

  /** Each read is refused after that has happened. */
  synchronized void refuseReadsAfter(Runnable event) {
    beforeRefusal = Optional.of(event);
  }

  @Override
  public void submit(Submission submission) {
    Request request = submission.request();
    lastTimeout = request.timeout();
    if (request.operation() instanceof Operation.Write) {
      takeInBetween().run();
    }
    List<Runnable> woken;
    synchronized (this) {
      boolean isWrite = request.operation() instanceof Operation.Write;
      if (!isWrite && beforeRefusal.isPresent()) {
        beforeRefusal.get().run();
        submission.complete(new Outcome.Refused(new Refusal.Unavailable("no leader")));
        return;
      }
      boolean isLost = isWrite && lostAnswers > 0;
      plain.submit(
          request,
          outcome -> submission.complete(isLost ? new Outcome.Unknown("no answer") : outcome));
      lostAnswers -= isLost ? 1 : 0;
      woken = isWrite ? List.copyOf(waiting) : List.of();
      waiting.removeAll(woken);
    }
    woken.forEach(Runnable::run);
  }

  @Override
  public void changes(int shard, Bytes prefix, long from, Consumer<Changes> whenDone) {
    synchronized (this) {
      plain.changes(
          shard,
          prefix,
          from,
          changes -> {
            if (from == 0) {
              whenDone.accept(new Changes(shard, 0, changes.next(), false, List.of()));
            } else if (changes.events().isEmpty()) {
              waiting.add(() -> changes(shard, prefix, from, whenDone));
            } else {
              whenDone.accept(changes);
            }
          });
    }
  }

  @Override
  public Keyspace keyspace() {
    return plain.keyspace();
  }

  @Override
  public int shardOf(Key key) {
    return 0;
  }

  @Override
  public void copy(int shard, Consumer<ShardCopy.Opening> whenDone) {
    plain.copy(shard, whenDone);
  }
}
