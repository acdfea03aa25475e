package dev.memdi.metrics;

import dev.memdi.api.NodeId;
import dev.memdi.raft.core.Input;
import dev.memdi.raft.core.Inputs;
import dev.memdi.raft.core.Message;
import dev.memdi.raft.core.Parameters;
import dev.memdi.raft.core.RaftCore;
import dev.memdi.raft.core.SafetyRules;
import dev.memdi.raft.core.log.Configuration;
import dev.memdi.raft.core.log.Log;
import dev.memdi.raft.core.log.Member;
import dev.memdi.raft.core.log.MembershipChange;
import dev.memdi.raft.core.log.Peer;
import java.util.List;

/** The only voter of a shard, which sends a snapshot of 100 chunks to a learner. */
final class CopyingLeader {
  static final long SECOND = 1_000_000_000;
  private static final Parameters PARAMETERS =
      new Parameters(SECOND, 0.1, true, 2 * SECOND, 2 * SECOND, 400, 800, 2, 3, false, false);

  private static final Peer LEADER = new Peer(new NodeId("a", 1), "127.0.0.1:1");
  private static final Peer LEARNER = new Peer(new NodeId("b", 2), "127.0.0.1:2");

  long now;
  RaftCore core =
      RaftCore.blank(
          LEADER.id(),
          PARAMETERS,
          SafetyRules.RAFT,
          Configuration.of(List.of(new Member(LEADER, true))),
          0,
          0);

  private void step(Input input) {
    core = core.step(now, input).next();
  }

  private void persisted() {
    step(new Input.Persisted(core.log().lastIndex(), core.log().lastTerm(), core.term()));
  }

  private void hear(Message message) {
    step(new Input.Received(LEARNER.id(), message));
  }

  void beginToCopy() {
    step(new Input.BeginTerm(core.term(), false));
    step(Inputs.becomeLeader(core.term(), List.of()));
    persisted();
    step(new Input.Compact(core.commit()));
    step(new Input.Change(new MembershipChange.AddLearner(LEARNER)));
    persisted();
    hear(new Message.Rejected(core.term(), core.log().lastIndex(), 0, 0, now));
    Log.Base base = new Log.Base(core.commit(), core.term(), 0, core.log().configuration());
    step(Inputs.snapshotTaken(base, 100));
  }

  /** A second later, the learner answers a heartbeat, and has that many chunks. */
  void afterASecond(int chunks) {
    now += SECOND + 1;
    step(new Input.Heartbeat());
    hear(new Message.SnapshotProgress(core.term(), core.commit(), chunks, now));
  }
}
