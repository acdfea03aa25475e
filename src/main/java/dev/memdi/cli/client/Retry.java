package dev.memdi.cli.client;

import dev.memdi.admin.json.Endpoint;
import dev.memdi.api.jdk.IoSupplier;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/** Retries a request for a limited time while its error may be temporary. */
public final class Retry {
  public static final Retry FOR_A_MINUTE = new Retry(Duration.ofMinutes(1));

  private static final long FIRST_PAUSE_MILLIS = 100;
  private static final long MAX_PAUSE_MILLIS = 2_000;

  private final Duration patience;
  private final Consumer<String> notices;
  private final AtomicBoolean hasWaitedForLoan = new AtomicBoolean();

  public Retry(Duration patience) {
    this(patience, _ -> {});
  }

  /** {@code notices} learns once that requests wait for a resharding. */
  public Retry(Duration patience, Consumer<String> notices) {
    this.patience = patience;
    this.notices = notices;
  }

  /** Reads a route that a command polls. The node may restart meanwhile. */
  public static String poll(NodeClient node, Endpoint<?> route)
      throws IOException, InterruptedException {
    String[] answer = {""};
    new Retry(Duration.ofSeconds(30)).run(() -> answer[0] = node.send(route));
    return answer[0];
  }

  /** The request needs memory that a resharding has borrowed. */
  public static final class LoanException extends IOException {
    private static final long serialVersionUID = 1L;
  }

  /** The request to retry. It must be idempotent. */
  public interface Attempt {
    void run() throws IOException;
  }

  /** Like {@link #run}. An interruption is an {@link InterruptedIOException}. */
  public <T> T get(IoSupplier<T> query) throws IOException {
    List<T> answer = new ArrayList<>();
    try {
      run(() -> answer.add(query.get()));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted");
    }
    return answer.getFirst();
  }

  /** Runs {@code attempt} until it succeeds. Throws the last error if the time is over. */
  public void run(Attempt attempt) throws IOException, InterruptedException {
    long begun = System.nanoTime();
    long pause = FIRST_PAUSE_MILLIS;
    while (true) {
      try {
        attempt.run();
        return;
      } catch (IOException e) {
        boolean isPermanent = e instanceof NodeClient.RefusedException no && !no.isTransient();
        if (e instanceof LoanException
            || (e instanceof NodeClient.RefusedException refused && refused.isLent())) {
          begun = System.nanoTime(); // a resharding may take hours, but it ends by itself
          if (!hasWaitedForLoan.getAndSet(true)) {
            notices.accept(
                "a large value waits until a resharding returns its memory: see memdi status");
          }
        } else if (isPermanent || System.nanoTime() - begun > patience.toNanos()) {
          throw e;
        }
      }
      Thread.sleep(pause);
      pause = Math.min(2 * pause, MAX_PAUSE_MILLIS);
    }
  }
}
