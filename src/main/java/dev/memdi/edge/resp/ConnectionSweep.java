package dev.memdi.edge.resp;

import io.netty.channel.Channel;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Runs a check for each connection, on its event loop. A check that still waits serves later runs
 * too. Else each command of a pipeline could queue a task for each connection. Thread-safe.
 */
final class ConnectionSweep implements Runnable {
  private final Iterable<Channel> channels;
  private final Consumer<Channel> check;
  private final Set<Channel> waiting = ConcurrentHashMap.newKeySet();

  ConnectionSweep(Iterable<Channel> channels, Consumer<Channel> check) {
    this.channels = channels;
    this.check = check;
  }

  @Override
  public void run() {
    for (Channel channel : channels) {
      if (waiting.add(channel)) {
        channel
            .eventLoop()
            .execute(() -> {
              waiting.remove(channel); // first, so that no change during the check is missed
              check.accept(channel);
            });
      }
    }
  }
}
