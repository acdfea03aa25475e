package dev.memdi.routing.command;

import dev.memdi.api.Assurance;
import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Request;
import dev.memdi.api.Result;
import dev.memdi.api.Step;
import dev.memdi.command.CommandException;
import dev.memdi.command.StepAnswers;
import dev.memdi.command.StepPlan;
import dev.memdi.command.registry.DataCommands;
import dev.memdi.command.registry.ScriptCommand;
import dev.memdi.routing.FeatureCheck;
import dev.memdi.routing.OutcomeCollector;
import dev.memdi.routing.Pacing;
import dev.memdi.routing.Router;
import dev.memdi.routing.Submission;
import dev.memdi.routing.guard.GuardedRouter;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** One command in a leaderless keyspace, whose partitions execute only planned steps. */
record LeaderlessCommand(Router router, List<Key> keys, long epochMillis, long seed)
    implements EdgeContext {

  @Override
  public int database() {
    return 0;
  }

  @Override
  public void requireCapacity() {
    CommandException.throwIf(router.lackOfRoom(keys.stream().mapToInt(router::shardOf)));
  }

  @Override
  public boolean allowsAnyKeys() {
    return false;
  }

  /** Throws {@link CommandException} if the keyspace or the caller can't run the command. */
  StepPlan checkedPlan(List<Bytes> arguments) {
    if (ScriptCommand.of(arguments).isPresent()) {
      throw new CommandException(FeatureCheck.CANNOT_MERGE);
    }
    StepPlan plan = plan(DataCommands.of(arguments), arguments);
    if (router instanceof GuardedRouter guard) { // no shard does its part of a denied command
      CommandException.throwIf(guard.checks().refuse(plan.steps()));
    }
    return plan;
  }

  /**
   * Sends each shard its steps. A {@link CommandBatch} would lose the assurance of a step whose
   * condition fails, and the reply needs one.
   */
  void submit(
      StepPlan plan,
      Function<Operation, Request> options,
      Pacing pacing,
      Consumer<Outcome> whenDone) {
    List<Step> steps = plan.steps();
    // The router splits one read of several values, and pays for the parts that wait.
    boolean isOneRead = steps.size() > 1 && steps.stream().allMatch(Step.Look.class::isInstance);
    var byShard =
        IntStream.range(0, steps.size())
            .boxed()
            .collect(
                Collectors.groupingBy(
                    at -> isOneRead ? 0 : shardOf(steps.get(at).keys().getFirst())));
    Router target =
        isOneRead && router instanceof GuardedRouter guard ? guard.ofCheckedCommands() : router;
    Outcome[] outcomes = new Outcome[steps.size()];
    AtomicInteger waiting = new AtomicInteger(byShard.size());
    for (List<Integer> numbers : byShard.values()) {
      List<Step> own = numbers.stream().map(steps::get).toList();
      Request request =
          options.apply(
              isOneRead
                  ? new Operation.GetMany(own.stream().map(CommandBatch::firstKey).toList())
                  : operation(own));
      Consumer<Outcome> whenPartDone =
          outcome -> {
            for (int i = 0; i < numbers.size(); i++) {
              outcomes[numbers.get(i)] =
                  outcome instanceof Outcome.Done(Result.Many(var results), Assurance assurance)
                      ? new Outcome.Done(results.get(i), assurance)
                      : outcome;
            }
            if (waiting.decrementAndGet() == 0) {
              whenDone.accept(reply(plan, outcomes));
            }
          };
      target.submit(new Submission(request, whenPartDone).with(pacing));
    }
  }

  private static Operation operation(List<Step> steps) {
    return steps.stream().allMatch(CommandBatch::isRead)
        ? CommandBatch.readEach(steps)
        : new Operation.Steps(List.of(), steps);
  }

  private static Outcome reply(StepPlan plan, Outcome[] outcomes) {
    Optional<Assurance> weakest =
        Arrays.stream(outcomes)
            .filter(Outcome.Done.class::isInstance)
            .map(done -> ((Outcome.Done) done).assurance())
            .reduce(OutcomeCollector::weaker);
    if (weakest.isEmpty()) {
      return Arrays.stream(outcomes)
          .filter(Outcome.Unknown.class::isInstance)
          .findAny()
          .orElse(outcomes[0]);
    }
    Arrays.setAll(
        outcomes,
        at ->
            outcomes[at] instanceof Outcome.Done(Result result, Assurance assurance)
                ? Outcome.of(result, assurance)
                : outcomes[at]);
    try {
      var reply = plan.reply().apply(new StepAnswers(outcomes, 0, outcomes.length));
      return new Outcome.Done(new Result.Replied(reply), weakest.get());
    } catch (CommandException e) {
      return e.outcome();
    }
  }
}
