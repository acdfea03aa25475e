package dev.memdi.edge.resp.client;

import dev.memdi.edge.resp.protocol.Reply;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/**
 * Passes a message to many clients, with one task for each of their threads. It counts what these
 * threads have yet to write, so that publishers can pause. Thread-safe.
 */
public final class PushQueue {
  private static final long FULL_BYTES = 4 << 20;

  private static final long TASK_BYTES = 256;

  /** More than its memory, so that a full queue delays other tasks by only about 100 ms. */
  private static final long RECEIVER_BYTES = 64;

  private final AtomicLong waiting = new AtomicLong();

  /**
   * @param bytes the heap of the message, which all clients share
   * @param message runs on the thread of each client
   */
  public void add(List<Client> clients, long bytes, Function<Client, Reply> message) {
    Map<Executor, List<Client>> byThread = new LinkedHashMap<>();
    for (Client client : clients) {
      byThread.computeIfAbsent(client.thread(), _ -> new ArrayList<>()).add(client);
    }
    byThread.forEach((thread, some) -> {
      long cost = TASK_BYTES + bytes + RECEIVER_BYTES * some.size();
      waiting.addAndGet(cost);
      thread.execute(() -> {
        waiting.addAndGet(-cost);
        some.forEach(client -> client.pushOnThread(message.apply(client)));
      });
    });
  }

  /** Whether that many times its limit waits. */
  public boolean isCongested(int times) {
    return waiting.get() > times * FULL_BYTES;
  }
}
