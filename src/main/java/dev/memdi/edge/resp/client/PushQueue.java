package dev.memdi.edge.resp.client;

import dev.memdi.edge.resp.protocol.Reply;
import dev.memdi.pubsub.Channels.Origin;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/**
 * Passes a message to many clients, with one task for each of their threads. Adjacent messages for
 * the same clients share a write. It counts by origin what these threads have yet to write, so that
 * publishers can pause. Thread-safe.
 */
public final class PushQueue {
  private static final long FULL_BYTES = 4 << 20;

  private static final long TASK_BYTES = 256;

  /** More than its memory, so that a full queue delays other tasks by only about 100 ms. */
  private static final long RECEIVER_BYTES = 64;

  /** Each client gets its own copy of messages that share a write. */
  private static final long SHARED_BYTES = 16 << 10;

  private record Push(
      List<Client> clients, long bytes, Function<Client, Reply> message, AtomicLong counter) {
    long cost() {
      return bytes + RECEIVER_BYTES * clients.size();
    }
  }

  private final Map<Origin, AtomicLong> waiting = new EnumMap<>(Origin.class);
  private final Map<Executor, Queue<Push>> threads = new ConcurrentHashMap<>();

  public PushQueue() {
    EnumSet.allOf(Origin.class).forEach(origin -> waiting.put(origin, new AtomicLong()));
  }

  /**
   * @param bytes the heap of the message, which all clients share
   * @param message runs on the thread of each client
   */
  public void add(
      Origin origin, List<Client> clients, long bytes, Function<Client, Reply> message) {
    Map<Executor, List<Client>> byThread = new LinkedHashMap<>();
    for (Client client : clients) {
      byThread.computeIfAbsent(client.thread(), _ -> new ArrayList<>()).add(client);
    }
    byThread.forEach((thread, some) -> {
      Push push = new Push(some, TASK_BYTES + bytes, message, waitingOf(origin));
      push.counter.addAndGet(push.cost());
      Queue<Push> queue = threads.computeIfAbsent(thread, _ -> new ConcurrentLinkedQueue<>());
      queue.add(push);
      thread.execute(() -> writeNext(queue));
    });
  }

  /** An earlier task may have written the message of this one. */
  private static void writeNext(Queue<Push> queue) {
    List<Push> all = new ArrayList<>();
    long bytes = 0;
    for (Push next = queue.peek(); next != null; next = queue.peek()) {
      bytes += next.bytes;
      if (!all.isEmpty()
          && (bytes > SHARED_BYTES || !next.clients.equals(all.getFirst().clients))) {
        break;
      }
      all.add(queue.remove());
      next.counter.addAndGet(-next.cost());
    }
    for (Client client : all.isEmpty() ? List.<Client>of() : all.getFirst().clients) {
      client.pushOnThread(out -> all.forEach(push -> push.message.apply(client).write(out)));
    }
  }

  private AtomicLong waitingOf(Origin origin) {
    return Objects.requireNonNull(waiting.get(origin));
  }

  /** Whether that many times its limit waits. */
  public boolean isCongested(Origin origin, int times) {
    return waitingOf(origin).get() > times * FULL_BYTES;
  }
}
