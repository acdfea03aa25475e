package dev.memdi.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Assurance;
import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Condition;
import dev.memdi.api.Element;
import dev.memdi.api.ElementEdit;
import dev.memdi.api.Expiry;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Result;
import dev.memdi.api.Revision;
import dev.memdi.api.Step;
import java.util.List;
import org.junit.jupiter.api.Test;

class RetryRulesTest {
  private static final Key KEY = Key.utf8("k");

  private static Operation setIf(Condition condition) {
    return new Operation.Set(KEY, Bytes.EMPTY, Expiry.NEVER, condition);
  }

  @Test
  void onlyIdempotentOperationsAreRetried() {
    assertThat(RetryRules.isIdempotent(new Operation.Get(KEY))).isTrue();
    assertThat(RetryRules.isIdempotent(setIf(new Condition.AtRevision(new Revision(1))))).isTrue();
    assertThat(RetryRules.isIdempotent(setIf(Condition.ALWAYS))).isFalse();
    assertThat(RetryRules.isIdempotent(setIf(Condition.ABSENT)))
        .as("it may be deleted in between")
        .isFalse();
    assertThat(RetryRules.isIdempotent(setIf(new Condition.Holds(Bytes.EMPTY)))).isFalse();
    assertThat(RetryRules.isIdempotent(new Operation.Increment(KEY, 1))).isFalse();
    Step add =
        new Step.Alter(
            KEY,
            CollectionType.SET,
            new ElementEdit.Put(List.of(Element.named(Bytes.EMPTY)), false));
    assertThat(RetryRules.isIdempotent(new Operation.Steps(List.of(), List.of(add))))
        .as("the member may be removed in between")
        .isFalse();
  }

  @Test
  void refusalOfARetriedWriteSaysNothingAboutTheFirstAttempt() {
    Outcome refused = new Outcome.Refused(new Refusal.ConditionFailed(KEY, new Revision(2)));
    Operation write = setIf(new Condition.AtRevision(new Revision(1)));
    assertThat(RetryRules.outcomeOfAllAttempts(write, false, refused))
        .isInstanceOf(Outcome.Unknown.class);
    assertThat(RetryRules.outcomeOfAllAttempts(write, true, refused))
        .as("with a number")
        .isEqualTo(refused);
    Outcome busy = new Outcome.Refused(new Refusal.Busy("a queue"));
    assertThat(RetryRules.outcomeOfAllAttempts(write, true, busy))
        .isInstanceOf(Outcome.Unknown.class);
    assertThat(RetryRules.outcomeOfAllAttempts(new Operation.Get(KEY), false, refused))
        .isEqualTo(refused);
    Outcome done =
        new Outcome.Done(new Result.Written(new Revision(2), false), new Assurance.Linearizable());
    assertThat(RetryRules.outcomeOfAllAttempts(write, false, done)).isEqualTo(done);
  }
}
