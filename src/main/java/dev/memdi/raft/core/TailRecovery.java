package dev.memdi.raft.core;

import dev.memdi.api.NodeId;
import java.util.Optional;

/**
 * Brings a replica with a suspect log up to date, so that it counts in elections and commits again.
 *
 * <pre>
 *   replica (Partial, after a restart)            leader of its term
 *     ── AskCatchUpIndex(runId) ─────────────────►  ignores what earlier runs acknowledged
 *     ◄─ CatchUpIndex(runId, its last index) ─────
 *     ◄─ entries … ───────────────────────────────
 *     its log matches up to there: Complete
 * </pre>
 *
 * <p>Why that is enough: terms and votes are fsynced before they are sent, together with everything
 * before them. So the missing entries were acknowledged to the leader of the term with which the
 * replica restarted. If that leader still leads, its log has them, below the goal. A leader of a
 * later term was elected without counting this replica's log. So the voters that elected it have
 * everything that is committed.
 */
final class TailRecovery {
  private TailRecovery() {}

  /** Asks the leader for a goal, at each of its messages until there is one. */
  static void ask(StepBuilder s, NodeId leader) {
    if (s.tailState instanceof TailState.Partial partial && goal(s, partial).isEmpty()) {
      s.reply(leader, new Message.AskCatchUpIndex(s.term, partial.runId()));
    }
  }

  private static Optional<TailState.Goal> goal(StepBuilder s, TailState.Partial partial) {
    return partial.goal().filter(goal -> goal.term() == s.term);
  }

  /** The leader learns of a new run, and ignores what earlier ones acknowledged. */
  static void asked(StepBuilder s, NodeId from, Message.AskCatchUpIndex message) {
    if (!LeaderReplication.accepts(s, from, message.term())) {
      return;
    }
    Progress known = s.progress(from);
    if (known.runId() != message.runId()) {
      s.progress(from, known.inRun(message.runId(), s.log.lastIndex() + 1, s.now));
      Snapshotting.releaseIfUnused(s);
    }
    s.send(
        from,
        new Message.CatchUpIndex(
            s.term, message.runId(), s.rules.catchUpIndex(s.log.lastIndex(), s.commit)));
    LeaderReplication.send(s, from, true);
  }

  static void told(StepBuilder s, NodeId from, Message.CatchUpIndex message) {
    if (message.term() == s.term
        && s.role instanceof Role.Follower follower
        && follower.leader().filter(from::equals).isPresent()
        && s.tailState instanceof TailState.Partial partial
        && partial.runId() == message.runId()) {
      TailState.Goal goal = new TailState.Goal(s.term, message.index());
      s.tailState = new TailState.Partial(partial.runId(), Optional.of(goal));
    }
  }

  /** This log matches the leader's up to {@code agreed}. */
  static void agreed(StepBuilder s, long agreed) {
    if (s.tailState instanceof TailState.Partial partial
        && goal(s, partial).filter(goal -> agreed >= goal.index()).isPresent()) {
      s.tailState = TailState.COMPLETE;
    }
  }
}
