package dev.memdi.durable.disk;

import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.actor.ActorSystem;

/** Counts what the logs of an actor system report to {@link LogWrites}. */
public final class ObservedWrites implements LogWrites.Observer {
  public final AtomicLong open = new AtomicLong();
  public final AtomicLong durable = new AtomicLong();
  public final AtomicLong bytes = new AtomicLong();

  public static ObservedWrites of(ActorSystem system) {
    ObservedWrites observed = new ObservedWrites();
    LogWrites.of(system).observeBy(observed);
    return observed;
  }

  @Override
  public LogWrites.Write begin() {
    open.incrementAndGet();
    return isDurable -> {
      durable.addAndGet(isDurable ? 1 : 0);
      open.decrementAndGet();
    };
  }

  @Override
  public void wrote(long more) {
    bytes.addAndGet(more);
  }
}
