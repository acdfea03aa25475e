package dev.memdi.coordination;

import java.util.concurrent.Executor;
import org.apache.pekko.actor.setup.Setup;

/**
 * Overrides the executor of an actor system's coroutines. The simulator kills a node without
 * stopping its actors, so it must interrupt the threads of suspended runs itself.
 */
public final class CoroutineSetup extends Setup {
  public final Executor threads;

  public CoroutineSetup(Executor threads) {
    this.threads = threads;
  }
}
