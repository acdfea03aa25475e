package dev.memdi.edge.http.route;

import dev.memdi.api.Bytes;
import dev.memdi.api.Refusal;
import dev.memdi.api.RefusalKind;
import dev.memdi.api.codec.DecodeBudget;
import dev.memdi.api.jdk.Failures;
import dev.memdi.config.RequestDefaults;
import dev.memdi.config.Settings;
import dev.memdi.memory.Intake;
import dev.memdi.memory.MemoryAccount;
import dev.memdi.memory.Reservation;
import dev.memdi.memory.Use;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.Done;
import org.apache.pekko.http.javadsl.model.HttpEntity;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.RequestEntity;
import org.apache.pekko.stream.ActorAttributes;
import org.apache.pekko.stream.javadsl.Keep;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * Reads the body of one request, within limits. A body that is too long is rejected by its {@code
 * Content-Length}, or as soon as it exceeds the limit. Unused input is read and dropped before the
 * response, up to a bound: a client that is still writing when the connection closes often misses
 * the response.
 */
public final class RequestBody {
  /** Above the largest message. The time limits it too. */
  private static final long DROPPED = 2L << 30;

  private static final Duration DROPPING = Duration.ofSeconds(10);

  private static final int UNCOUNTED_ITEMS = 64 * 1024;

  /** Joining a longer value would hold up the event loop. */
  private static final int MAX_ON_LOOP = 256 << 10;

  private final HttpRequest request;
  private final RequestEntity entity;
  private final HttpBackend backend;
  private final AtomicLong held = new AtomicLong();

  /** Pays for the body as it arrives, and pauses it. Null in an application's own server. */
  private final @Nullable ConnectionInput input;

  private final Reservation paid; // for what can't wait
  private boolean consumed;

  public RequestBody(HttpRequest request, HttpBackend backend) {
    this.request = request;
    this.entity = request.entity();
    this.backend = backend;
    this.input = request.getAttribute(ConnectionInput.KEY).orElse(null);
    this.paid = backend.memory().account().reserve(Use.REQUESTS);
  }

  /**
   * Reads the whole body, up to {@code limit} bytes, and decompresses gzip. {@code what} names the
   * body in error messages.
   */
  public CompletionStage<Bytes> read(String what, long limit) {
    return read(new BodyLimit(what, RefusalKind.OTHER, limit));
  }

  public CompletionStage<Bytes> readValue(long limit) {
    return read(BodyLimit.ofValue(limit));
  }

  private CompletionStage<Bytes> read(BodyLimit limit) {
    if (request.getHeader("Content-Range").isPresent()) {
      throw Rejection.invalid(limit.what() + " must be sent whole, without Content-Range");
    }
    return Gzip.isUsed(request)
        ? bytes(limit, Gzip.overhead(limit.bytes()))
            .thenApplyAsync(packed -> unpacked(packed, limit), backend.executor())
        : bytes(limit, 0);
  }

  private Bytes unpacked(Bytes packed, BodyLimit limit) {
    giveBack(); // the decompressed body replaces it
    return Gzip.unpack(packed, limit, this::take);
  }

  /** Limits the items of the body. They count as an upload, if they take more than the body. */
  public DecodeBudget decodeBudget() {
    long limit = backend.settings().limits().message();
    return new DecodeBudget(
        limit,
        refusal -> new Rejection(Problem.of(refusal)),
        total -> {
          long more = Math.min(total, limit) - held.get();
          if (more > UNCOUNTED_ITEMS && !take(more)) {
            throw new Rejection(noCapacity());
          }
        });
  }

  /** A restore or an import waits for the end of a loan, so it must learn of that. */
  private Problem noCapacity() {
    boolean isLent = backend.memory().account().hasLentMemoryFor(held.get());
    return isLent ? Problem.of(MemoryAccount.LENT) : Problem.noCapacity();
  }

  private synchronized boolean take(long bytes) {
    long size = held.addAndGet(bytes);
    paid.set(paid.bytes() + Intake.costOf(bytes));
    return !paid.child().refusesOverdraft(paid)
        && !backend.memory().account().guard().refuses(size);
  }

  private boolean takeArrived(int bytes) {
    return input == null
        ? take(bytes)
        : !backend.memory().account().guard().refuses(held.addAndGet(bytes));
  }

  private void expect(long length) {
    if (input != null) {
      input.expect(length);
    }
  }

  private void arrived() {
    if (input != null) {
      input.bodyEnded();
    }
  }

  private void drop(long bytes) {
    if (input != null) {
      input.dropped(bytes);
    }
  }

  /** Releases the memory of the body and its items. */
  public synchronized void giveBack() {
    if (held.getAndSet(0) > 0) {
      paid.close();
    }
  }

  /** The body as received; it may be {@code more} bytes longer than the limit. */
  private CompletionStage<Bytes> bytes(BodyLimit limit, long more) {
    if (length() > limit.bytes() + more) {
      throw new Rejection(
          Problem.of(new Refusal.TooLarge(limit.what(), length(), limit.bytes(), limit.kind())));
    }
    consumed = true;
    if (entity instanceof HttpEntity.Strict strict) { // arrived together with the headers
      return CompletableFuture.completedFuture(Bytes.wrap(strict.getData().toArrayUnsafe()));
    }
    Gathered gathered = new Gathered(limit, more);
    expect(length());
    boolean isQuick = limit.isOfValue() && length() > 0 && length() <= MAX_ON_LOOP;
    Executor rest = isQuick ? Runnable::run : Thread::startVirtualThread;
    CompletableFuture<Bytes> whole =
        gather(gathered)
            .handleAsync(
                (all, failure) -> {
                  arrived();
                  if (failure != null) {
                    throw new CompletionException(problem(failure));
                  }
                  return all.bytes();
                },
                rest) // by default, Pekko's stages use the common pool
            .toCompletableFuture();
    return untilTheEnd(
        whole, () -> whole.completeExceptionally(new Rejection(ShutdownReplies.refused())));
  }

  private CompletionStage<Gathered> gather(Gathered into) {
    try {
      return entity
          .withoutSizeLimit()
          .getDataBytes()
          .completionTimeout(RequestDefaults.MAX_TIMEOUT)
          .toMat(Sink.fold(into, Gathered::add), Keep.right())
          .withAttributes(ActorAttributes.dispatcher(Settings.DATA_PATH))
          .run(backend.system());
    } catch (IllegalStateException e) { // an actor system that terminates starts no stream
      return CompletableFuture.failedFuture(new Rejection(ShutdownReplies.refused()));
    }
  }

  /**
   * Runs {@code end} on shutdown. It must not cancel the stream: Pekko would then close the
   * connection before the response.
   */
  private <T> CompletableFuture<T> untilTheEnd(CompletableFuture<T> waiting, Runnable end) {
    Runnable over = backend.ending().whenTriggered(end);
    return waiting.whenComplete((value, failure) -> over.run());
  }

  private static Throwable problem(Throwable failure) {
    Throwable cause = Failures.causeOf(failure);
    if (cause instanceof Rejection) {
      return cause;
    }
    return cause instanceof TimeoutException
        ? new Rejection(
            ProblemType.BODY_TIMEOUT,
            "the body did not arrive within " + RequestDefaults.MAX_TIMEOUT.toSeconds() + "s")
        : Rejection.invalid("the body is incomplete: " + cause.getMessage());
  }

  /** Whether {@link #close} has nothing to do, as for an empty or short body. */
  public boolean isSettled() {
    return entity.isStrict() && request.getHeader("Content-Encoding").isEmpty();
  }

  /** Releases the memory, and reads and drops the rest of the body. */
  public CompletionStage<Done> close() {
    giveBack();
    // a client that expects "100 Continue" has not sent the body
    boolean awaited = request.getHeader("Expect").isPresent();
    if (consumed || awaited || entity.isStrict() || length() > DROPPED) {
      return CompletableFuture.completedFuture(Done.done());
    }
    consumed = true;
    expect(0);
    CompletableFuture<Done> dropped =
        entity
            .withSizeLimit(DROPPED)
            .getDataBytes()
            .completionTimeout(DROPPING)
            .runWith(Sink.foreach(chunk -> drop(chunk.size())), backend.system())
            .handleAsync(
                (_, _) -> {
                  arrived();
                  return Done.done();
                },
                Thread::startVirtualThread)
            .toCompletableFuture();
    return untilTheEnd(dropped, () -> dropped.complete(Done.done()));
  }

  private long length() {
    return entity.getContentLengthOption().orElse(0);
  }

  /** The part of a body that has arrived. */
  private final class Gathered {
    private final BodyLimit limit;
    private final long more;
    private BodyBuffer bytes = new BodyBuffer();
    private Optional<Problem> problem = Optional.empty();
    private long dropped;

    Gathered(BodyLimit limit, long more) {
      this.limit = limit;
      this.more = more;
    }

    Gathered add(ByteString chunk) {
      if (problem.isEmpty()) {
        problem = whyNot(chunk);
        if (problem.isPresent()) { // other uploads need the memory while the rest is dropped
          drop(bytes.size());
          bytes = new BodyBuffer();
          giveBack();
          expect(0);
        }
      }
      if (problem.isEmpty()) {
        bytes.write(chunk.toArrayUnsafe(), chunk.size());
      } else {
        dropped += chunk.size();
        drop(chunk.size());
        if (dropped > DROPPED) {
          throw new Rejection(problem.get());
        }
      }
      return this;
    }

    private Optional<Problem> whyNot(ByteString chunk) {
      if (bytes.size() + (long) chunk.size() > limit.bytes() + more) {
        return Optional.of(limit.exceeded());
      }
      return takeArrived(chunk.size()) ? Optional.empty() : Optional.of(noCapacity());
    }

    Bytes bytes() {
      if (problem.isPresent()) {
        throw new Rejection(problem.get());
      }
      Bytes whole = bytes.toBytes();
      bytes = new BodyBuffer(); // this object outlives the decoding of the body
      return whole;
    }
  }
}
