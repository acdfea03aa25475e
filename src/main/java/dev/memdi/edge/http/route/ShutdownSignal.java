package dev.memdi.edge.http.route;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.http.javadsl.model.AttributeKey;

/** Signals the end of the server or of a client to code that waits for it. */
public final class ShutdownSignal {
  /** Attribute of a request: the signal that the client has closed its side of the connection. */
  public static final AttributeKey<ShutdownSignal> CLIENT =
      AttributeKey.create("client", ShutdownSignal.class);

  private final Set<Runnable> waiting = ConcurrentHashMap.newKeySet();
  private volatile boolean triggered;

  /**
   * Runs {@code then} at the end, or at once if it has come. It may run twice.
   *
   * @return cancels the registration
   */
  public Runnable whenTriggered(Runnable then) {
    waiting.add(then);
    if (triggered) {
      then.run();
    }
    return () -> waiting.remove(then);
  }

  public void trigger() {
    triggered = true;
    waiting.forEach(Runnable::run);
  }

  public boolean isTriggered() {
    return triggered;
  }
}
