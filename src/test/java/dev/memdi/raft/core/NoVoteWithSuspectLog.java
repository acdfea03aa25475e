package dev.memdi.raft.core;

import dev.memdi.api.NodeId;
import java.util.Map;
import java.util.TreeMap;

/**
 * A voter that reports a complete log has one: it holds all that it acknowledged to a leader of its
 * term.
 */
final class NoVoteWithSuspectLog implements CoreInvariant {
  private record Told(long term, long match) {}

  private final Map<NodeId, Told> told = new TreeMap<>();

  @Override
  public void stepped(Host host, RaftCore before, Input input, StepResult step) {
    boolean replaced =
        step.persist().stream()
            .anyMatch(change ->
                change instanceof DurableChange.TailRemoved
                    || change instanceof DurableChange.SnapshotInstalled);
    if (replaced) {
      told.remove(host.id); // by a leader who has all that is committed
    }
  }

  @Override
  public void acting(Host host, Effect effect) {
    if (effect instanceof Effect.Send send && send.message() instanceof Message.Appended appended) {
      told.merge(
          host.id,
          new Told(appended.term(), appended.match()),
          (old, now) -> old.term() == now.term() && old.match() > now.match() ? old : now);
    } else if (effect instanceof Effect.Answer answer
        && answer.granted()
        && !answer.preVote()
        && answer.logComplete()) {
      Told last = told.getOrDefault(host.id, new Told(0, 0));
      CoreInvariant.require(
          host.core().log().lastIndex() >= last.match(),
          this,
          "%s votes with the log %s and %s",
          host.id,
          host.core().log(),
          last);
    }
  }
}
