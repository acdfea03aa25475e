package dev.memdi.raft.environment;

import dev.memdi.api.Answers;
import dev.memdi.api.Burst;
import dev.memdi.api.Operation;
import org.apache.pekko.actor.typed.ActorRef;

/** Takes the requests that a leader passes to its shard's coordinator in place of the log. */
public interface ExecListener {
  /** The burst has {@link Operation.Exec}s, and has arrived at that shard time. */
  void arrived(Burst burst, long shardTime, ActorRef<Answers> replyTo);
}
