package dev.memdi.routing.generation;

import dev.memdi.api.Assurance;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.OperationSize;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Request;
import dev.memdi.api.Result;
import dev.memdi.api.SetRun;
import dev.memdi.api.WriteNumber;
import dev.memdi.api.resharding.ReshardingRules.Rule;
import dev.memdi.api.resharding.Retirement;
import dev.memdi.api.resharding.ShardGeneration;
import dev.memdi.command.registry.KeyUses;
import dev.memdi.routing.OutcomeCollector;
import dev.memdi.routing.OutcomeCollector.Part;
import dev.memdi.routing.Pacing;
import dev.memdi.routing.Submission;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A request on its way through the generations of its keyspace. Only a {@link Retirement} moves it
 * on: without one, the old shard may still apply it.
 */
final class RoutedRequest implements GenerationSwitch.Routed, Consumer<Outcome> {
  /** The memory of a queued request, apart from its operation. */
  private static final int OVERHEAD_BYTES = 256;

  private final Submission submission;
  private final @Nullable GenerationRouter pinned; // whose shards the sender has assumed
  private final GenerationSwitch generations;
  private final long order;
  private @Nullable GenerationRouter asked; // the last generation that got it
  private long deadline;
  private boolean wasDelayed;

  private RoutedRequest(
      Submission submission,
      @Nullable GenerationRouter pinned,
      GenerationSwitch generations,
      long order) {
    this.submission = submission;
    this.pinned = pinned;
    this.generations = generations;
    this.order = order;
  }

  static void submit(
      Submission submission, @Nullable GenerationRouter pinned, GenerationSwitch generations) {
    if (submission.shard() != Submission.ANY_SHARD && isForWholeShard(submission.operation())) {
      submitToShard(submission, pinned == null ? generations.serving() : pinned);
      return;
    }
    long order = isOrdered(submission) ? generations.nextOrder() : UNORDERED;
    RoutedRequest routed = new RoutedRequest(submission, pinned, generations, order);
    if (submission.request().patience() == Request.Patience.NONE) {
      routed.startTimeout(generations.now());
    }
    routed.route();
  }

  private static boolean isForWholeShard(Operation operation) {
    return switch (operation) {
      case Operation.Steps all -> all.steps().isEmpty() && all.checks().isEmpty();
      case Operation.ReadEach(var reads) -> reads.isEmpty() || isForWholeShard(reads.getFirst());
      case Operation.Scan _, Operation.Names _, Operation.Count _ -> true;
      case Operation.Coordination _, Operation.Fetch _ -> true;
      default -> false;
    };
  }

  private static void submitToShard(Submission submission, GenerationRouter of) {
    of.delegate()
        .submit(
            submission.onOutcome(outcome -> {
              if (outcome instanceof Outcome.Refused(Refusal refusal)) {
                of.passOn(refusal, submission.request().timeout(), submission::refuse);
              } else {
                submission.complete(outcome);
              }
            }));
  }

  /** Whether its sender may submit further writes without waiting for it, as in the Java API. */
  private static boolean isOrdered(Submission submission) {
    return !submission.request().patient()
        && submission.pacing() == Pacing.ORDERED
        && submission.operation() instanceof Operation.Write
        && !(submission.operation() instanceof Operation.Exec);
  }

  private void startTimeout(long now) {
    deadline = now + submission.request().timeout().toNanos();
  }

  private void route() {
    generations.route(this, submission.request().number().isPresent());
  }

  @Override
  public long order() {
    return order;
  }

  /** A refused request has just left the window of a session, which bounds these. */
  @Override
  public long bytes() {
    return submission.request().patient() || asked != null
        ? 0
        : OVERHEAD_BYTES + (long) OperationSize.of(submission.operation());
  }

  @Override
  public void queued(long now) {
    wasDelayed = true;
    if (submission.request().patience() != Request.Patience.NONE) {
      startTimeout(now);
    }
  }

  @Override
  public boolean hasExpired(long now) {
    return now - deadline >= 0;
  }

  @Override
  public void refuse(Refusal refusal) {
    submission.refuse(refusal);
  }

  @Override
  public RetiredMarks.Coverage coverageBy(GenerationRouter retired) {
    Optional<WriteNumber> number = submission.request().number();
    return number.isPresent()
            && (asked == null || retired.generation().isAfter(asked.generation()))
            && generations.follows(Rule.NUMBERED_WRITES_ASK_THE_OLD_GENERATION)
        ? retired.marks().coverage(submission.operation(), number.get())
        : RetiredMarks.Coverage.NONE;
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // a generation has one router
  public void sendTo(GenerationRouter target) {
    boolean isForwarded = asked != null;
    asked = target;
    Submission sent = submission.onOutcome(this);
    if ((wasDelayed || isForwarded) && sent.request().patience() == Request.Patience.NONE) {
      sent = sent.within(Duration.ofNanos(Math.max(1, deadline - generations.now())));
    }
    if (isForwarded || (target != pinned && sent.shard() != Submission.ANY_SHARD)) {
      sendByKeys(sent, target);
    } else {
      target.delegate().submit(sent);
    }
  }

  /** A request for one shard takes effect at one moment, also if its keys now span several. */
  private static void sendByKeys(Submission sent, GenerationRouter target) {
    Operation operation = sent.operation();
    boolean wasInShard = sent.shard() != Submission.ANY_SHARD;
    Submission anywhere = sent.inShard(Submission.ANY_SHARD);
    if (KeyUses.find(operation, new KeyUses.BeyondShard(target.shards())) == null) {
      List<Key> keys = wasInShard ? operation.keys() : List.of();
      target
          .delegate()
          .submit((keys.isEmpty() ? anywhere : sent.inShard(target.shardOf(keys.getFirst()))));
    } else if (operation instanceof SetRun run && SetRun.indicesOf(run) > 1) {
      sent.complete(
          new Outcome.Done(SetRun.LOCKED, new Assurance.Acknowledged(sent.request().ack())));
    } else {
      target.delegate().submit(anywhere.with(overShards(sent, wasInShard)));
    }
  }

  private static Operation overShards(Submission sent, boolean wasInShard) {
    return switch (sent.operation()) {
      case SetRun run -> new Operation.Exec(run.asSteps().getFirst(), false);
      case Operation.GetMany(List<Key> keys) when wasInShard ->
          new Operation.ReadEach(keys.stream().<Operation.Read>map(Operation.Get::new).toList());
      // Redis clients need no revisions. Requests that do can't share a batch if they share a key.
      case Operation.Steps steps when sent.request().patient() && sent.pacing().delaysWrites() ->
          new Operation.Exec(steps, false);
      default -> sent.operation();
    };
  }

  @Override
  public void accept(Outcome outcome) {
    GenerationRouter answering = Objects.requireNonNull(asked);
    // The switch must find a refused write in its queue when the write no longer counts.
    boolean isForwarded =
        (submission.operation() instanceof Operation.SetMany many && !many.sets().isEmpty())
            ? forwardRefusedSets(many.sets(), outcome, answering)
            : forward(outcome);
    if (order != UNORDERED) {
      generations.answered(answering);
    }
    if (!isForwarded) {
      submission.complete(outcome);
    }
  }

  private boolean forward(Outcome outcome) {
    Optional<ShardGeneration> successor = Retirement.successorIn(outcome);
    if (successor.isPresent()) {
      generations.follow(successor.get());
      route();
    }
    return successor.isPresent();
  }

  /**
   * Forwards the sets that retired shards have refused as one write. Two parts with a client's
   * number might meet in one new shard, which would take the second for a retry of the first.
   */
  private boolean forwardRefusedSets(
      List<Operation.Set> sets, Outcome outcome, GenerationRouter old) {
    List<Result> results =
        switch (outcome) {
          case Outcome.Done(Result.Many(var all), _) -> all;
          case Outcome.Refused(Refusal why) ->
              Collections.nCopies(sets.size(), new Result.Failed(why));
          default -> List.of();
        };
    if (results.stream().noneMatch(result -> successorIn(result).isPresent())) {
      return false;
    }
    int done = -1;
    boolean together = generations.follows(Rule.REFUSED_PARTS_ARE_FORWARDED_TOGETHER);
    Map<Integer, List<Integer>> groups = new TreeMap<>();
    for (int i = 0; i < sets.size(); i++) {
      Optional<ShardGeneration> successor = successorIn(results.get(i));
      successor.ifPresent(generations::follow);
      int group = successor.isEmpty() ? done : together ? 0 : old.shardOf(sets.get(i).key());
      groups.computeIfAbsent(group, _ -> new ArrayList<>()).add(i);
    }
    List<Part> parts = new ArrayList<>();
    groups.forEach(
        (group, at) -> parts.add(new Part(group, new Operation.SetMany(pick(sets, at)), at)));
    new OutcomeCollector(submission.operation(), parts, Long.MAX_VALUE, submission.whenDone())
        .start((part, whenDone) -> {
          if (part.shard() == done && outcome instanceof Outcome.Done(_, Assurance assurance)) {
            whenDone.accept(
                new Outcome.Done(new Result.Many(pick(results, part.positions())), assurance));
          } else {
            var rest =
                new RoutedRequest(
                    submission.part(part.operation(), whenDone), pinned, generations, order);
            rest.asked = old;
            rest.deadline = deadline;
            rest.route();
          }
        });
    return true;
  }

  private static Optional<ShardGeneration> successorIn(Result result) {
    return result instanceof Result.Failed(Refusal why)
        ? Retirement.successorIn(why)
        : Optional.empty();
  }

  private static <T> List<T> pick(List<T> all, List<Integer> positions) {
    return positions.stream().map(all::get).toList();
  }
}
