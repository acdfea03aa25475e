package dev.memdi.routing.generation;

import dev.memdi.api.Keyspace;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Revision;
import dev.memdi.api.codec.FreezeChange;
import dev.memdi.api.resharding.Continuation;
import dev.memdi.api.resharding.Retirement;
import dev.memdi.api.resharding.ShardGeneration;
import dev.memdi.command.Popped;
import dev.memdi.routing.BlockingCall;
import dev.memdi.routing.Delivery;
import dev.memdi.routing.PinnedRouter;
import dev.memdi.routing.Router;
import dev.memdi.routing.ShardCopy;
import dev.memdi.routing.ShardRouter;
import dev.memdi.routing.Submission;
import java.time.Duration;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The pinned view of one generation. Requests on keys go to the serving generation. Work on a whole
 * shard can't be forwarded: it gets the {@link Retirement} once the successor serves, so that its
 * caller can pin that and start again.
 */
final class GenerationRouter extends PinnedRouter {
  private final ShardRouter own;
  private final ShardGeneration generation;
  private final GenerationSwitch generations;
  private final RetiredMarks marks;
  private final AtomicInteger orderedWrites = new AtomicInteger();
  private volatile Keyspace keyspace;
  private volatile Router delegate;

  GenerationRouter(ShardRouter own, GenerationSwitch generations) {
    this.own = own;
    this.delegate = own;
    this.keyspace = own.keyspace();
    this.generation = ShardGeneration.of(keyspace);
    this.generations = generations;
    this.marks = new RetiredMarks(this, generations);
  }

  ShardRouter own() {
    return own;
  }

  ShardGeneration generation() {
    return generation;
  }

  RetiredMarks marks() {
    return marks;
  }

  /** Counts the writes in flight here that later writes must not overtake. */
  AtomicInteger orderedWrites() {
    return orderedWrites;
  }

  void changed(Keyspace changed) {
    keyspace = generation.applyTo(changed);
  }

  /** Keeps requests from sessions that have ended. A null refusal undoes that. */
  void refuseAll(@Nullable Refusal refusal) {
    delegate = refusal == null ? own : new RefusingRouter(keyspace, refusal);
  }

  boolean isRunning() {
    return delegate instanceof ShardRouter;
  }

  @Override
  protected Router delegate() {
    return delegate;
  }

  @Override
  public Keyspace keyspace() {
    return keyspace;
  }

  @Override
  public ShardGeneration initial() {
    return generations.initial();
  }

  @Override
  public NavigableSet<Integer> generations() {
    return generations.firstShards();
  }

  @Override
  public Optional<Router> pinnedAt(int first) {
    return generations.at(first).filter(GenerationRouter::isRunning).map(view -> view);
  }

  @Override
  public void continueAfter(ShardGeneration ended, Consumer<Optional<Continuation>> whenDone) {
    generations.continuations().find(ended, whenDone);
  }

  @Override
  public void submit(Submission submission) {
    RoutedRequest.submit(submission, this, generations);
  }

  @Override
  public void block(BlockingCall call) {
    new RoutedCall(call, generations).start();
  }

  /** Elements return to the serving generation, but a ticket stays where its pop was done. */
  @Override
  public void report(List<Popped> pops, Delivery delivery) {
    GenerationRouter serving = generations.serving();
    serving.delegate.report(pops, delivery);
    if (delivery != Delivery.FAILED) {
      generations.retired().forEach(retired -> retired.delegate.report(pops, delivery));
    }
  }

  @Override
  public void readOwnReplica(
      int shard, Operation.Read read, Duration timeout, Consumer<Outcome> whenDone) {
    Consumer<GenerationRouter> again =
        next -> {
          if (read.keys().size() == 1) {
            next.readOwnReplica(next.shardOf(read.keys().getFirst()), read, timeout, whenDone);
          } else {
            whenDone.accept(new Outcome.Refused(Refusal.Unavailable.NO_REPLICA));
          }
        };
    delegate.readOwnReplica(shard, read, timeout, ifRetired(timeout, again, whenDone));
  }

  @Override
  public void freeze(FreezeChange change, Duration timeout, Consumer<Outcome> whenDone) {
    delegate.freeze(
        change,
        timeout,
        ifRetired(timeout, next -> next.freeze(change, timeout, whenDone), whenDone));
  }

  @Override
  public void copyAll(
      Duration timeout, Consumer<List<ShardCopy>> whenOpen, Consumer<Refusal> whenRefused) {
    delegate.copyAll(timeout, whenOpen, refusal -> passOn(refusal, timeout, whenRefused));
  }

  @Override
  public void copy(int shard, Consumer<ShardCopy.Opening> whenDone) {
    new RetirementChecks(this).copy(shard, whenDone);
  }

  @Override
  public void raise(
      int shard, Revision floor, Duration timeout, Consumer<Optional<Refusal>> whenDone) {
    new RetirementChecks(this).raise(shard, floor, timeout, whenDone);
  }

  /** Passes a refusal on. A retirement first waits until the successor serves. */
  void passOn(Refusal refusal, Duration timeout, Consumer<Refusal> whenRefused) {
    Retirement.successorIn(refusal)
        .ifPresentOrElse(
            next -> generations.await(next, timeout, _ -> whenRefused.accept(refusal), whenRefused),
            () -> whenRefused.accept(refusal));
  }

  /** Runs {@code again} once the successor serves, if the outcome is a retirement. */
  Consumer<Outcome> ifRetired(
      Duration timeout, Consumer<GenerationRouter> again, Consumer<Outcome> otherwise) {
    return outcome ->
        Retirement.successorIn(outcome)
            .ifPresentOrElse(
                next ->
                    generations.await(
                        next, timeout, again, why -> otherwise.accept(new Outcome.Refused(why))),
                () -> otherwise.accept(outcome));
  }
}
