package dev.memdi.client;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The unsent and the unanswered calls of one connection. Thread-safe. */
final class Outbox {
  private static final int MAX_BATCH = 1024;

  /** A command that has a reply. */
  record RedisCommand(List<String> words, Consumer<RespMessage> whenAnswered) {}

  /** A call with the number that its answer will have. */
  record Numbered(long sequence, PendingCall call) {}

  /** Commands and calls that are sent together. */
  record Work(List<RedisCommand> commands, List<Numbered> calls) {}

  private final Queue<PendingCall> waiting = new ConcurrentLinkedQueue<>();
  private final Queue<RedisCommand> commands = new ConcurrentLinkedQueue<>();
  private final Map<Long, PendingCall> sent = new ConcurrentHashMap<>();
  private final Doorbell bell = new Doorbell();
  private final ReentrantLock moving =
      new ReentrantLock(); // calls that wait; to add one needs none
  private long sequence;
  private volatile boolean closed;

  /** Returns false if it is closed. */
  boolean add(PendingCall call) {
    if (closed) {
      return false;
    }
    waiting.add(call);
    if (closed && waiting.remove(call)) {
      return false; // else it was withdrawn
    }
    bell.ring();
    return true;
  }

  void add(RedisCommand command) {
    commands.add(command);
    bell.ring();
  }

  private boolean hasWork() {
    return closed || hasCalls() || hasCommands();
  }

  /** Waits until there is something to send, and counts it as sent; null if it is closed. */
  @Nullable Work take() throws InterruptedException {
    if (!hasWork()) {
      bell.await(this::hasWork);
      gather();
    }
    moving.lock();
    try {
      return closed ? null : new Work(takeAll(commands), number());
    } finally {
      moving.unlock();
    }
  }

  /**
   * Lets more calls gather. Callers get their answers together, and then call again one after the
   * other. One message with all their calls costs client and node much less than one for each.
   */
  @SuppressWarnings("ThreadPriorityCheck") // it is only slower if the scheduler does nothing
  private void gather() {
    if (isOwed()) {
      Thread.yield();
    }
  }

  private List<Numbered> number() {
    List<Numbered> calls = new ArrayList<>();
    while (calls.size() < MAX_BATCH) {
      PendingCall call = waiting.poll();
      if (call == null) {
        break;
      }
      sent.put(++sequence, call);
      calls.add(new Numbered(sequence, call));
    }
    return calls;
  }

  private static <T> List<T> takeAll(Queue<T> queue) {
    List<T> all = new ArrayList<>();
    for (T next = queue.poll(); next != null; next = queue.poll()) {
      all.add(next);
    }
    return all;
  }

  /** Removes a call that was sent; null if it is not here any more. */
  @Nullable PendingCall answered(long number) {
    return sent.remove(number);
  }

  /** Whether the node owes a prompt answer. */
  boolean isOwed() {
    return sent.values().stream().anyMatch(PendingCall::expectsPromptAnswer);
  }

  /** Whether all sent calls are answered. */
  boolean isEmpty() {
    return sent.isEmpty();
  }

  /** Whether no call waits to be sent or expects a prompt answer. */
  boolean isIdle() {
    moving.lock(); // a call that is being taken is in neither collection
    try {
      return !hasCalls() && !isOwed();
    } finally {
      moving.unlock();
    }
  }

  /** Whether calls wait to be sent. */
  boolean hasCalls() {
    return !waiting.isEmpty();
  }

  /** Whether commands wait to be sent. */
  boolean hasCommands() {
    return !commands.isEmpty();
  }

  /**
   * Removes the calls that another node can execute.
   *
   * @param all whether this node has promised not to execute unanswered calls
   */
  List<PendingCall> withdraw(boolean all) {
    moving.lock();
    try {
      List<PendingCall> calls = takeAll(waiting);
      sent.forEach((number, call) -> {
        boolean mayLeave = all || call.mayBeRetried();
        if (mayLeave && sent.remove(number) != null) { // else it has just been answered
          if (!all) {
            call.markMaybeDone();
          }
          calls.add(call);
        }
      });
      return calls;
    } finally {
      moving.unlock();
    }
  }

  /** Accepts nothing more. Returns false if it was closed before. */
  boolean close() {
    moving.lock();
    try {
      boolean first = !closed;
      closed = true;
      return first;
    } finally {
      moving.unlock();
      bell.ring();
    }
  }

  /** Ends the calls that were sent and will have no answer. */
  void giveUp(String why) {
    sent.forEach((number, call) -> {
      if (sent.remove(number) != null) {
        call.giveUp(true, why);
      }
    });
  }

  /** Ends the calls whose timeout has passed. */
  void expire(long now, String node, boolean responds) {
    List<PendingCall> unsent;
    moving.lock();
    try {
      List<PendingCall> late = waiting.stream().filter(call -> call.isExpired(now)).toList();
      unsent = late.stream().filter(waiting::remove).toList();
    } finally {
      moving.unlock();
    }
    unsent.forEach(call -> call.giveUp(false, node + " has not taken the request in time"));
    sent.forEach((number, call) -> {
      if (responds) {
        call.nodeResponds(now);
      }
      if (call.isExpired(now) && sent.remove(number) != null) {
        call.giveUp(true, node + " has not answered in time");
      }
    });
  }
}
