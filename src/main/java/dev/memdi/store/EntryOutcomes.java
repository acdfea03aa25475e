package dev.memdi.store;

import dev.memdi.api.Answers;
import dev.memdi.api.Outcome;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;

/** Passes the outcomes of one entry's commands to their requesters. */
final class EntryOutcomes implements StateMachine.OutcomeListener {
  private final AnswerBatcher replies;
  private final ExpiryScheduler expiry;
  private List<Optional<ActorRef<Answers>>> requesters = List.of();

  EntryOutcomes(AnswerBatcher replies, ExpiryScheduler expiry) {
    this.replies = replies;
    this.expiry = expiry;
  }

  /** Sets the requesters of the next entry: one for each burst, where known. */
  void begin(List<Optional<ActorRef<Answers>>> ofEntry) {
    requesters = ofEntry;
  }

  @Override
  public void answered(int burst, long sequence, Outcome outcome) {
    if (!requesters.isEmpty()) {
      requesters.get(burst).ifPresent(requester -> replies.add(requester, sequence, outcome));
    }
  }

  @Override
  public void expired(long untilMillis) {
    expiry.applied(untilMillis);
  }
}
