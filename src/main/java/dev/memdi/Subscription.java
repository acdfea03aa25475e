package dev.memdi;

import dev.memdi.api.Bytes;
import dev.memdi.api.Refusal;
import dev.memdi.client.Subscriber;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.BlockingDeque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingDeque;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/** Reports published messages until it is closed; see {@link PubSub#subscribe}. */
public final class Subscription implements AutoCloseable {
  private static final long MAX_QUEUED_BYTES = 16 << 20;
  private static final int MESSAGE_OVERHEAD = 200;

  private final Consumer<PubSub.Message> listener;
  private final Runnable lost;
  private final BlockingDeque<Runnable> callbacks = new LinkedBlockingDeque<>();
  private final AtomicLong queuedBytes = new AtomicLong();
  private final CompletableFuture<Subscription> begun = new CompletableFuture<>();
  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private final CompletableFuture<Void> closed = new CompletableFuture<>();

  private Subscription(Consumer<PubSub.Message> listener, Runnable lost) {
    this.listener = Objects.requireNonNull(listener, "listener");
    this.lost = Objects.requireNonNull(lost, "lost");
  }

  static CompletionStage<Subscription> begin(
      KeyValues store,
      boolean patterns,
      List<Bytes> names,
      Consumer<PubSub.Message> listener,
      Runnable lost) {
    if (names.isEmpty()) {
      throw new IllegalArgumentException("a subscription needs a channel or a pattern");
    }
    Subscription subscription = new Subscription(listener, lost);
    Runnable unsubscribe =
        store
            .redis()
            .subscribe(
                patterns, List.copyOf(names), store.effectiveTimeout(), subscription.new Inbox());
    var ignored = subscription.closed.thenRun(unsubscribe);
    Thread.ofVirtual().name("memdi-subscription").start(subscription::run);
    return subscription.begun;
  }

  private void run() {
    try {
      for (Runnable next = callbacks.take(); !closed.isDone(); next = callbacks.take()) {
        next.run();
      }
      ended.complete(null); // unless it has failed
    } catch (InterruptedException e) {
      end(e);
    } catch (RuntimeException | Error e) {
      end(e);
      throw e; // a callback has failed: the JVM's handler logs it
    } finally {
      callbacks.clear();
    }
  }

  private void end(Throwable why) {
    close();
    ended.completeExceptionally(why);
    begun.completeExceptionally(why);
  }

  /** Queues the callbacks, so that the connection is read while one of them blocks. */
  private final class Inbox implements Subscriber.Events {
    private boolean hasSubscribed;

    @Override
    public void subscribed() {
      if (hasSubscribed) {
        reportLoss();
      } else {
        hasSubscribed = true;
        callbacks.add(this::begin);
      }
    }

    private void begin() {
      if (!begun.complete(Subscription.this)) {
        close(); // the caller has given up, so nobody else could
      }
    }

    @Override
    public void received(Optional<Bytes> pattern, Bytes channel, Bytes body) {
      if (queuedBytes.get() >= MAX_QUEUED_BYTES) {
        reportLoss();
        return;
      }
      long bytes =
          (long) MESSAGE_OVERHEAD
              + channel.length()
              + body.length()
              + pattern.map(Bytes::length).orElse(0);
      queuedBytes.addAndGet(bytes);
      callbacks.add(() -> {
        queuedBytes.addAndGet(-bytes);
        listener.accept(new PubSub.Message(channel, body, pattern));
      });
    }

    /** A report at the end of the queue has not begun yet, so it covers this loss too. */
    private void reportLoss() {
      if (!lost.equals(callbacks.peekLast())) {
        callbacks.add(lost);
      }
    }

    @Override
    public void refused(Refusal why) {
      callbacks.addFirst(() -> end(new RefusedException(why)));
    }
  }

  /**
   * Completes when the subscription has ended. Fails if that was not by {@link #close}: with {@link
   * RefusedException} if the user may not subscribe any more, or if the client or the embedded node
   * was closed; else with what a callback has thrown.
   */
  public CompletionStage<Void> ended() {
    return ended.minimalCompletionStage();
  }

  /** Ends the subscription. A callback that is running finishes, and is the last one. */
  @Override
  public void close() {
    closed.complete(null);
    callbacks.addFirst(() -> {}); // wakes the thread
  }
}
