package dev.memdi.edge.http.route;

import dev.memdi.memory.ConnectionAccount;
import dev.memdi.memory.Intake;
import io.netty.channel.Channel;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.apache.pekko.http.javadsl.model.AttributeKey;

/**
 * Pays for what an HTTP connection has received since its last response. The channel counts the
 * bytes, and the {@link RequestBody} says what it expects and what it drops. Thread-safe.
 */
public final class ConnectionInput implements Intake.Source {
  /** Requests to an application's own server have none. */
  public static final AttributeKey<ConnectionInput> KEY =
      AttributeKey.create("memdi-input", ConnectionInput.class);

  private static final long NO_BODY = -1;

  private final Channel channel;
  private final Intake intake;
  private final BooleanSupplier working;
  private final AtomicLong bytes = new AtomicLong();
  private volatile long expected = NO_BODY;
  private volatile Runnable resume = () -> {};
  private boolean closed;

  /** {@code working} tells whether a request is open. */
  public ConnectionInput(ConnectionAccount account, Channel channel, BooleanSupplier working) {
    this.channel = channel;
    this.intake = account.intakeOf(this);
    this.working = working;
  }

  /** {@code task} runs on the event loop when {@link #mayRead} may have another result. */
  public void onResume(Runnable task) {
    resume = task;
  }

  public void received(int length) {
    bytes.addAndGet(length);
    intake.moved(length);
  }

  /** Only that many bytes of later requests remain. */
  public void responded(long remaining) {
    bytes.set(remaining);
    count(remaining);
    intake.ended();
  }

  /**
   * Whether the connection may read. If it must wait for memory, it resumes later.
   *
   * @param isParsed whether the stream has seen all input, so that it is known if more is needed
   */
  public boolean mayRead(boolean isParsed) {
    count(bytes.get());
    return (isParsed && lacksInput())
        ? intake.mayRead(Intake.costOf(Math.max(0, expected)))
        : intake.mayReadAhead();
  }

  public boolean isOverdrawn() {
    return intake.isOverdrawn();
  }

  /** Frees its memory. Its last request must have ended. */
  public synchronized void close() {
    closed = true;
    intake.close();
    intake.holds(0);
  }

  /** A late response may follow the close, and nothing would free what it counts. */
  private synchronized void count(long received) {
    if (!closed) {
      intake.holds(Intake.costOf(Math.max(0, received)));
    }
  }

  /** A route has begun to read a body; its length is 0 if that is unknown. */
  void expect(long length) {
    expected = length;
    channel.eventLoop().execute(resume);
  }

  void bodyEnded() {
    expected = NO_BODY;
  }

  void dropped(long length) {
    bytes.addAndGet(-length);
    channel
        .eventLoop()
        .execute(() -> {
          intake.ended();
          resume();
        });
  }

  @Override
  public void resume() {
    resume.run();
  }

  /** Whether the client waits for the server, so that its silence is not idleness. */
  public boolean isWorking() {
    return working.getAsBoolean();
  }

  private boolean lacksInput() {
    return expected != NO_BODY || !isWorking();
  }

  @Override
  public boolean awaitsSender() {
    return channel.isOpen() && lacksInput() && channel.config().isAutoRead();
  }
}
