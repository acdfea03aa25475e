package dev.memdi.edge.resp.client;

import dev.memdi.api.Bytes;
import dev.memdi.client.protocol.NodeAnswer;
import dev.memdi.edge.resp.protocol.Reply;
import dev.memdi.routing.ClientMemory;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The answers to a Java client. They are pushed as soon as they are ready, in any order.
 * Thread-safe, but only the channel's thread takes messages.
 */
public final class PushedAnswers {
  private static final int SMALL = 1024;
  private static final int LARGE = 256 * 1024;

  /** The estimated size of an answer that may be large, until the first one is known. */
  private static final long FIRST_GUESS = 256 * 1024;

  /** A smaller answer lowers the estimate by the difference divided by this number. */
  private static final int SMOOTHING = 16;

  private final Runnable whenReady;
  private final PacedRequests requests;
  private final long limit;
  private final Queue<Bytes> ready = new ConcurrentLinkedQueue<>();
  private final AtomicInteger owed = new AtomicInteger();
  private final AtomicLong held = new AtomicLong();
  private final AtomicLong unsent = new AtomicLong();
  private final AtomicLong requestBytes = new AtomicLong();
  private final AtomicBoolean announced = new AtomicBoolean();
  private volatile long expected = FIRST_GUESS;
  private volatile boolean used;

  /**
   * @param limit the bytes that requests and answers may take before further requests wait
   * @param whenReady runs on any thread when there is something to take
   */
  public PushedAnswers(long limit, Runnable whenReady) {
    this.whenReady = whenReady;
    this.limit = limit;
    this.requests = new PacedRequests(this);
  }

  /** The requests that are to be answered. */
  public PacedRequests requests() {
    return requests;
  }

  /** The bytes of started requests, of their estimated answers, and of unsent answers. */
  public long held() {
    return held.get();
  }

  /** The bytes of the answers that are ready, without small ones. */
  public long unsent() {
    return unsent.get();
  }

  /** The bytes of the requests that wait or run, without polls. */
  public long requestBytes() {
    return requestBytes.get();
  }

  public void countRequest(long more) {
    requestBytes.addAndGet(more);
  }

  private void countUnsent(Bytes answer, long sign) {
    if (answer.length() > SMALL) {
      unsent.addAndGet(sign * answer.length());
    }
  }

  /** Whether the client waits for an answer. */
  public boolean areOwed() {
    return owed.get() > 0;
  }

  /** Counts a request, for which {@link #begin} and {@link #end} must follow. */
  public void owe() {
    used = true;
    owed.incrementAndGet();
  }

  /**
   * Stops counting a long poll, so that a shutdown does not wait for it. When its answer is ready,
   * {@link #owe} counts it again.
   */
  public void waive() {
    owed.decrementAndGet();
  }

  /** Whether there is free memory for an answer that may be large and has no reservation. */
  public boolean hasCapacity() {
    return held.get() <= limit;
  }

  /**
   * Counts the memory of a request that starts now.
   *
   * @param mayBeLarge whether its answer may be
   * @return what {@link #end} needs
   */
  public long begin(long bytes, boolean mayBeLarge) {
    long reserved = bytes + (mayBeLarge ? expected : 0);
    held.addAndGet(reserved);
    return reserved;
  }

  /** Answers a request for which {@link #begin} has returned {@code reserved}. */
  public void end(long reserved, boolean mayBeLarge, NodeAnswer answer) {
    Bytes encoded = answer.toBytes();
    if (mayBeLarge) {
      updateEstimate(encoded.length());
    }
    held.addAndGet(encoded.length() - reserved);
    countUnsent(encoded, 1);
    ready.add(encoded);
    if (announced.compareAndSet(false, true) || encoded.length() > ClientMemory.SMALL) {
      whenReady.run();
    }
  }

  /** Like {@link #end}, but a worker encodes the answer. Its estimated size counts meanwhile. */
  public void endOn(Executor worker, long reserved, long size, NodeAnswer answer) {
    countEstimate(size);
    worker.execute(() -> {
      end(reserved, true, answer);
      countEstimate(-size);
    });
  }

  private void countEstimate(long more) {
    held.addAndGet(more);
    unsent.addAndGet(more);
    whenReady.run();
  }

  /** Follows large answers at once and small ones slowly. A lost update does no harm. */
  private void updateEstimate(int size) {
    long before = expected;
    expected = size > before ? size : before - (before - size) / SMOOTHING;
  }

  /** Removes the next message from those to send; null if there is none. */
  public @Nullable Reply take() {
    announced.set(false);
    List<Bytes> answers = new ArrayList<>();
    long size = 0;
    while (size < LARGE) {
      Bytes answer = ready.poll();
      if (answer == null) {
        break;
      }
      countUnsent(answer, -1);
      answers.add(answer);
      size += answer.length();
    }
    held.addAndGet(-size);
    owed.addAndGet(-answers.size());
    return answers.isEmpty() ? null : message(answers);
  }

  /**
   * The last message, which promises that unanswered requests were not and will not be executed.
   * Null if this is no Java client, or if an answer is still owed.
   */
  public @Nullable Reply finalPush() {
    return used && !areOwed() ? message(List.of()) : null;
  }

  private static Reply message(List<Bytes> answers) {
    return out -> {
      out.push(1 + answers.size());
      out.bulk(NodeAnswer.PUSH);
      answers.forEach(out::bulk);
    };
  }
}
