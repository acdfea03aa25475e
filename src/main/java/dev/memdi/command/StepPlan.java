package dev.memdi.command;

import dev.memdi.api.Outcome;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Step;
import java.util.List;
import java.util.function.Function;

/** The steps of a command, and the reply to their outcomes. */
public record StepPlan(List<Step> steps, Function<StepAnswers, ReplyValue> reply) {
  public static StepPlan one(Step step, Function<StepAnswers, ReplyValue> reply) {
    return new StepPlan(List.of(step), reply);
  }

  /** Runs the steps within a command. */
  public ReplyValue runOn(Keys keys) {
    Outcome[] outcomes = new Outcome[steps.size()];
    for (int i = 0; i < outcomes.length; i++) {
      outcomes[i] = keys.run(steps.get(i));
    }
    return reply.apply(new StepAnswers(outcomes, 0, outcomes.length));
  }
}
