package dev.memdi.coordination;

import dev.memdi.api.Outcome;
import dev.memdi.raft.environment.CoordinatorEvent;
import dev.memdi.store.transaction.BatchAnswer;
import java.util.List;
import java.util.Map;

/** Removes answered requests from a coordinator's queue, and sends the outcomes to their edges. */
final class ExecReplies {
  private final int home;
  private final ExecQueue queue;
  private final CoordinatorHost host;

  /** The size of the requests and answers that wait for a {@link ReadCheck}. */
  long bytesInChecks;

  ExecReplies(int home, ExecQueue queue, CoordinatorHost host) {
    this.home = home;
    this.queue = queue;
    this.host = host;
  }

  void send(List<BatchAnswer> answers) {
    if (!answers.isEmpty()) {
      host.answer(dequeue(answers));
    }
  }

  /**
   * Omits the answers that the follower on node {@code edge} sends for the commit at this index.
   */
  void sendUnlessFollowerDoes(List<BatchAnswer> answers, long edge, long index) {
    Map<WaitingExec, Outcome> outcomes = dequeue(answers);
    if (host.replica(home).filter(table -> table.isAnsweredByFollower(index)).isPresent()) {
      outcomes.keySet().removeIf(request -> request.id.incarnation() == edge && !request.retried);
    }
    host.answer(outcomes);
  }

  private Map<WaitingExec, Outcome> dequeue(List<BatchAnswer> answers) {
    Map<WaitingExec, Outcome> outcomes = queue.remove(answers);
    host.count(CoordinatorEvent.REQUEST, outcomes.size());
    return outcomes;
  }
}
