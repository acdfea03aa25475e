package dev.memdi.coordination;

import java.util.concurrent.Executor;
import org.apache.pekko.actor.setup.Setup;

/**
 * Gives an actor system other threads for the runs that pause. The simulator needs that, since it
 * stops no actor when it kills a node. It ends the paused runs by an interrupt.
 */
public final class CoroutineSetup extends Setup {
  public final Executor threads;

  public CoroutineSetup(Executor threads) {
    this.threads = threads;
  }
}
