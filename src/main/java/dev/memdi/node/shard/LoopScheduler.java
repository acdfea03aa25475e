package dev.memdi.node.shard;

import dev.memdi.link.LoopExecutor;
import dev.memdi.raft.environment.GroupCommit;
import java.time.Duration;
import org.apache.pekko.actor.typed.Scheduler;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import scala.concurrent.ExecutionContextExecutor;

/** Runs the tasks of a {@link GroupCommit} on the threads of the data path. */
record LoopScheduler(Scheduler timers, ExecutionContextExecutor threads)
    implements GroupCommit.Scheduler {
  LoopScheduler(ActorContext<?> ofDataPath) {
    this(ofDataPath.getSystem().scheduler(), ofDataPath.getExecutionContext());
  }

  @Override
  public void atEndOfTurn(Runnable task) {
    LoopExecutor.atEndOfTurn(task, threads);
  }

  @Override
  public void schedule(Duration delay, Runnable task) {
    var _ = timers.scheduleOnce(delay, task, threads);
  }
}
