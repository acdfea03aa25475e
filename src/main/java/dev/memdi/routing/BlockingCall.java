package dev.memdi.routing;

import dev.memdi.api.Ack;
import dev.memdi.api.Assurance;
import dev.memdi.api.Bytes;
import dev.memdi.api.CommandCall;
import dev.memdi.api.Consistency;
import dev.memdi.api.HashSlot;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.RefusalKind;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Request;
import dev.memdi.api.Result;
import dev.memdi.api.Step;
import dev.memdi.api.resharding.Retirement;
import dev.memdi.api.resharding.ShardGeneration;
import dev.memdi.command.DataCommand;
import dev.memdi.command.KeySpec;
import dev.memdi.command.registry.DataCommands;
import dev.memdi.raft.DirectReads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/**
 * A command such as {@code BLPOP}, for {@link Router#block}. It gets one outcome: a {@link
 * Result.Replied}, a refusal or, if its keyspace or node has gone, an unknown outcome. Once it is
 * submitted, any thread may end it. If an attempt has already taken an element by then, the outcome
 * is that element.
 */
public final class BlockingCall {
  /** The refusal of a call that was cancelled, and has taken nothing. */
  public static final Refusal CANCELLED = RefusalKind.WAIT_CANCELLED.unavailable();

  /** This node's access to the shards of a keyspace, for a call that waits in several of them. */
  record KeyShards(List<ActorRef<ShardSession.Command>> sessions, List<DirectReads> reads) {

    ActorRef<ShardSession.Command> sessionOf(Key key) {
      return sessions.get(HashSlot.shardOf(key, sessions.size()));
    }

    /** A revision that the key's shard has reached; -1 if this node has no replica of it. */
    long reached(Key key) {
      return reads.get(HashSlot.shardOf(key, sessions.size())).appliedIndex();
    }
  }

  /**
   * The state of a call that has found nothing. It outlasts a resharding, so that the call keeps
   * its deadline, and the stream IDs for which {@code $} stood.
   */
  record Wait(long sinceNanos, ReplyValue.Blocked blocked, Assurance assurance) {
    boolean hasTimedOut(long now) {
      return blocked.timeoutMillis() > 0
          && (now - sinceNanos) / 1_000_000 >= blocked.timeoutMillis();
    }
  }

  private final Step.Call step;
  private final Request request;
  private final DataCommand command;
  private final List<Key> keys = new ArrayList<>(1);
  private Consumer<Outcome> whenDone;
  private Supplier<Optional<Refusal>> guard = Optional::empty;
  private Submission.Listener listener = Submission.Listener.NONE;
  private @Nullable KeyShards shards;
  private LongSupplier homeRevision = () -> -1;
  private @Nullable Wait earlierWait; // in a retired shard
  private @Nullable Consumer<ShardGeneration> whenRetired;
  private Runnable whenWaiting = () -> {};
  private volatile Runnable whenEnding = () -> {};
  private volatile @Nullable Refusal ending;
  private volatile boolean waiting;

  /**
   * @param timeout of the only attempt, at a router that can't wait
   */
  public BlockingCall(
      Step.Call step,
      Ack ack,
      Consistency consistency,
      Duration timeout,
      Consumer<Outcome> whenDone) {
    this.step = step;
    this.request = new Request(DataCommands.operation(step), ack, consistency, timeout);
    this.command = DataCommands.of(step.call().words());
    this.whenDone = whenDone;
    for (KeySpec.Use use : command.keys().find(step.call().words())) {
      if (use.access() != KeySpec.Access.WRITE) {
        keys.add(step.call().key(use.position()));
      }
    }
  }

  /** Whether a step may have to wait. */
  public static boolean mayBlock(Step.Call step) {
    return mayBlock(step.call().words());
  }

  /** Whether a command on keys may have to wait. */
  public static boolean mayBlock(List<Bytes> arguments) {
    DataCommand command = DataCommands.of(arguments);
    return command.has(DataCommand.Trait.BLOCKING) && command.waits().mayWait(arguments);
  }

  /** The first attempt. */
  public Request request() {
    return request;
  }

  /** The keys that the call waits for, which do not include a destination. */
  public List<Key> keys() {
    return keys;
  }

  /** Whether an attempt has found no element, and the call has no outcome yet. */
  public boolean isWaiting() {
    return waiting;
  }

  /** Whether the call fails when its key is deleted or changes type. Others keep waiting. */
  public boolean needsKey() {
    return command.waits().needsKey();
  }

  /** Sets a listener for the start of the wait. Set it before the call is submitted. */
  public void whenWaiting(Runnable listener) {
    whenWaiting = listener;
  }

  /** Adds a check that runs before each further attempt. For routers that pass the call on. */
  public void guard(Supplier<Optional<Refusal>> check) {
    var earlier = guard;
    guard = () -> earlier.get().or(check);
  }

  /** Sets the listener of each attempt. For routers that pass the call on. */
  public void reportTo(Submission.Listener other) {
    listener = other;
  }

  Submission.Listener listener() {
    return listener;
  }

  /** Wraps the receiver of the outcome. For routers that pass the call on. */
  public void observe(UnaryOperator<Consumer<Outcome>> wrapper) {
    whenDone = wrapper.apply(whenDone);
  }

  /** Ends the wait with {@link #CANCELLED}. */
  public void cancel() {
    end(CANCELLED);
  }

  /** Ends the wait as its timeout does. */
  public void timeOut() {
    end(RefusalKind.WAIT_TIMED_OUT.unavailable());
  }

  /** Ends the wait with that refusal. */
  public void end(Refusal refusal) {
    if (ending == null) {
      ending = refusal;
      whenEnding.run();
    }
  }

  /** Delivers the outcome. For routers. */
  public void complete(Outcome outcome) {
    Optional<ShardGeneration> successor = Retirement.successorIn(outcome);
    if (whenRetired != null && successor.isPresent()) {
      whenRetired.accept(successor.get());
      return;
    }
    waiting = false;
    whenDone.accept(ofStep(outcome));
  }

  /** The outcome of a call that has ended without an element. */
  Outcome outcomeAtEnd(@Nullable Wait wait) {
    Refusal why = Objects.requireNonNullElse(ending, CANCELLED);
    return why.kind() == RefusalKind.WAIT_TIMED_OUT && wait != null
        ? new Outcome.Done(new Result.Replied(wait.blocked().otherwise()), wait.assurance())
        : new Outcome.Refused(why);
  }

  /** Sets the router that takes the call over if its outcome is a {@link Retirement}. */
  public void whenRetired(Consumer<ShardGeneration> router) {
    whenRetired = router;
  }

  /** Whether a call that waits for the successor of its shard was ended, or has timed out. */
  public boolean hasExpired(long now) {
    return ending != null || (earlierWait != null && earlierWait.hasTimedOut(now));
  }

  /** Delivers the outcome of a call that has expired while no shard had it. */
  public void expire() {
    timeOut(); // unless it has another reason to end
    complete(outcomeAtEnd(earlierWait));
  }

  void leave(@Nullable Wait wait) {
    earlierWait = wait;
  }

  @Nullable Wait earlierWait() {
    return earlierWait;
  }

  /** The outcome of the only step of an attempt. */
  static Outcome ofStep(Outcome outcome) {
    if (outcome instanceof Outcome.Done(Result.Many(var all), var assurance) && all.size() == 1) {
      return Outcome.of(all.getFirst(), assurance);
    }
    return outcome;
  }

  /** Groups calls: if one finds no element at a key, neither will the others of its kind. */
  Object kind() {
    return command.waits().kind(step.call().words());
  }

  /** The pause between attempts while no key changes; 0 if there are none. */
  long retryMillis() {
    return command.waits().retryMillis(step.call().words());
  }

  /** Builds a further attempt. It is linearizable, since it must see the change that woke it. */
  Request retry(List<Bytes> arguments, long epochMillis) {
    CommandCall first = step.call();
    CommandCall again =
        new CommandCall(
            arguments,
            first.keyPositions(),
            first.database(),
            epochMillis,
            first.seed(),
            first.level(),
            first.touches());
    Operation operation = DataCommands.operation(new Step.Call(again, step.writes()));
    return new Request(operation, request.ack(), Consistency.LINEARIZABLE, request.timeout());
  }

  /** Marks the call as spanning several shards, so that a coordinator runs its attempts. */
  void span(@Nullable KeyShards ofKeyspace) {
    shards = ofKeyspace;
  }

  /** Null if all its keys are in one shard. */
  @Nullable KeyShards shards() {
    return shards;
  }

  void setHomeRevision(LongSupplier applied) {
    homeRevision = applied;
  }

  /** See {@link KeyShards#reached}. */
  long reached(Key key) {
    return shards == null ? homeRevision.getAsLong() : shards.reached(key);
  }

  Optional<Refusal> refusal() {
    return guard.get();
  }

  @Nullable Refusal ending() {
    return ending;
  }

  void whenEnding(Runnable listener) {
    whenEnding = listener;
  }

  void beginsToWait() {
    waiting = true;
    whenWaiting.run();
  }
}
