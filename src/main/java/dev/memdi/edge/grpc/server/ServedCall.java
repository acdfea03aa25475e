package dev.memdi.edge.grpc.server;

import com.google.protobuf.MessageLite;
import dev.memdi.access.Caller;
import dev.memdi.access.Need;
import dev.memdi.access.User;
import dev.memdi.api.Refusal;
import dev.memdi.api.jdk.Failures;
import dev.memdi.edge.grpc.call.CallFailure;
import dev.memdi.edge.grpc.call.GrpcCall;
import dev.memdi.edge.grpc.call.ResponseSource;
import dev.memdi.edge.grpc.call.Rpc;
import dev.memdi.grpc.v1.RunCommandResponse;
import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The life of one call: authentication, the check of its permission, its request, its handler and
 * its status. All of it runs on the event loop of the connection.
 */
final class ServedCall<Q, R> extends ServerCall.Listener<byte[]> {
  private static final Logger LOG = LoggerFactory.getLogger(ServedCall.class);
  private static final Metadata.Key<String> AUTHORIZATION =
      Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);
  private static final int ARRIVES_WITHIN_SECONDS = 60;
  private static final int MAX_WAITING_REQUESTS = 1000;

  private final ServedMethod<Q, R> method;
  private final Rpc<Q, R> rpc;
  private final GrpcBackend backend;
  private final ServerCall<byte[], R> call;
  private final GrpcConnection connection;
  private final RequestBytes bytes = Objects.requireNonNull(RequestBytes.KEY.get());
  private final @Nullable Deadline deadline = Context.current().getDeadline();
  private final long began = System.nanoTime();
  private final Queue<byte[]> requests = new ArrayDeque<>(1);
  private GrpcBackend.@Nullable Guarded node;
  private @Nullable ResponseSource<R> source;
  private Rpc.Waiting waiting = () -> {};
  private long unsent;
  private boolean received; // the client has sent everything
  private boolean executing; // a unary handler has begun, and not answered
  private boolean asking; // the source has not answered
  private boolean sentHeaders;
  private boolean ended; // the status is decided
  private boolean closed; // gRPC has sent everything, or given up

  ServedCall(ServedMethod<Q, R> method, GrpcBackend backend, ServerCall<byte[], R> call) {
    this.method = method;
    this.rpc = method.rpc();
    this.backend = backend;
    this.call = call;
    this.connection = Objects.requireNonNull(call.getAttributes().get(GrpcConnection.KEY));
  }

  ServedCall<Q, R> start(Metadata headers) {
    boolean fits = connection.add(this);
    bytes.limit(connection, rpc.needs() == Need.NOTHING, this::fail);
    call.request(Integer.MAX_VALUE); // bytes that waited in the transport would not be counted
    if (!fits) {
      fail(CallFailure.of(new Refusal.Busy("the memory for open calls")));
    }
    attempt(() -> authenticate(headers));
    return this;
  }

  private void authenticate(Metadata headers) {
    Iterable<String> given = rpc.needs() == Need.NOTHING ? null : headers.getAll(AUTHORIZATION);
    Optional<String> header = Optional.ofNullable(given).map(all -> String.join(",", all));
    var caller = connection.callers().nodeFor(header, rpc.needs()).toCompletableFuture();
    if (caller.state() == Future.State.SUCCESS) { // all but the first call of a user
      authenticated(caller.resultNow());
    } else {
      var _ =
          caller.whenCompleteAsync(
              (guarded, failure) -> settle(guarded, failure, this::authenticated),
              connection.loop());
    }
  }

  private void authenticated(GrpcBackend.Guarded guarded) {
    node = guarded;
    requirePermission(guarded.caller());
    proceed();
  }

  private void requirePermission(Caller caller) {
    User user = caller.user();
    if (!user.grants().isUnlimited() && !rpc.needs().isMetBy(user)) {
      throw CallFailure.of(rpc.needs().deny(caller, user, rpc.name(), backend.access().audit()));
    }
  }

  @Override
  public void onMessage(byte[] request) {
    attempt(() -> {
      int max = rpc.handler() instanceof Rpc.Dialogue ? MAX_WAITING_REQUESTS : 1;
      if (requests.size() == max) {
        throw CallFailure.invalid("the call has too many request messages: it takes " + max);
      }
      requests.add(request);
      proceed();
    });
  }

  @Override
  public void onHalfClose() {
    received = true;
    attempt(this::proceed);
    releaseIfOver();
  }

  /** A handler begins only after the whole request, so that no later input can fail its call. */
  private void proceed() {
    if (node == null) {
      return;
    }
    switch (rpc.handler()) {
      case Rpc.Dialogue<Q, R> dialogue -> {
        while (!requests.isEmpty()) {
          respond(dialogue.answer().apply(method.parse(requests.remove())));
        }
        if (received) {
          end(Status.OK, new Metadata());
        }
      }
      case Rpc.Unary<Q, R> unary when received -> execute(unary, context(node), request());
      case Rpc.Streaming<Q, R> streaming when received -> {
        source = streaming.open().apply(context(node), request());
        releaseIfOver();
        pull();
      }
      default -> {}
    }
  }

  private Q request() {
    if (requests.isEmpty()) {
      throw CallFailure.invalid("the call has no complete request message");
    }
    if (connection.hasEnded()) {
      throw stopping();
    }
    requirePermission(
        Objects.requireNonNull(node).caller()); // again: a request may come much later
    if (connection.size() > 2L * backend.settings().get().node().grpc().maxCalls()) {
      throw CallFailure.of(new Refusal.Busy("the queue of cancelled calls that still run"));
    }
    if (rpc.needs() == Need.READ_OR_WRITE) {
      requireCapacity(); // the response of a write is never refused, and may be large
    }
    return method.parse(requests.remove());
  }

  private GrpcCall context(GrpcBackend.Guarded guarded) {
    return new GrpcCall(
        guarded.caller(),
        guarded.routers(),
        guarded.administration(),
        backend.settings(),
        backend.memory().account(),
        connection.loop(),
        backend.executor(),
        deadline);
  }

  private void execute(Rpc.Unary<Q, R> unary, GrpcCall context, Q request) {
    CompletionStage<R> answer = unary.answer().apply(context, request);
    executing = true;
    if (answer instanceof Rpc.Waiting mayWait) {
      waiting = mayWait;
    }
    connection.addExecuting(1, waiting.blocks());
    if (connection.isDraining()) {
      waiting.stopWaiting();
    }
    var _ = answer.whenComplete(this::answered);
  }

  private void answered(R response, @Nullable Throwable failure) {
    if (!connection.loop().inEventLoop()) {
      connection.loop().execute(() -> answered(response, failure));
      return;
    }
    executing = false;
    connection.addExecuting(-1, waiting.blocks());
    releaseIfOver();
    settle(response, failure, this::respond);
    end(Status.OK, new Metadata());
  }

  /** Sends a response, unless too many wait. That of a write is never refused. */
  private void respond(R response) {
    boolean mayBeDone =
        rpc.needs() == Need.WRITE
            || rpc.needs() == Need.OPERATE
            || (response instanceof RunCommandResponse command && command.getAckValue() != 0);
    if (!mayBeDone) {
      requireCapacity();
    }
    int size = ((MessageLite) response).getSerializedSize();
    unsent += size;
    connection.addUnsent(size);
    if (!sentHeaders) {
      sentHeaders = true;
      call.sendHeaders(new Metadata());
    }
    call.sendMessage(response);
  }

  private void requireCapacity() {
    if (connection.unsent() > backend.largestMessage()) {
      throw CallFailure.of(
          new Refusal.Busy("the memory for the unread responses of this connection"));
    }
  }

  @Override
  public void onReady() {
    attempt(this::pull);
  }

  private void pull() {
    if (source == null || asking || !call.isReady()) {
      return;
    }
    connection.addUnsent(-unsent); // the previous response has left
    unsent = 0;
    requireStreamMayContinue();
    asking = true;
    // in a task of its own, or a source that always has a response would never leave the loop
    var _ =
        source
            .next()
            .whenCompleteAsync(
                (next, failure) -> settle(next, failure, this::pulled), connection.loop());
  }

  private void pulled(Optional<R> next) {
    asking = false;
    requireStreamMayContinue();
    next.ifPresentOrElse(this::respond, () -> end(Status.OK, new Metadata()));
    pull();
  }

  private void requireStreamMayContinue() {
    requirePermission(Objects.requireNonNull(node).caller());
    if (connection.isDraining()) {
      throw stopping();
    }
  }

  /** Ends a stream that may not continue, and a call whose request does not arrive. */
  void check() {
    if (connection.isDraining()) {
      waiting.stopWaiting();
    }
    attempt(() -> {
      if (source != null || (node != null && rpc.handler() instanceof Rpc.Dialogue)) {
        requireStreamMayContinue();
      } else if (!received
          && TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - began) >= ARRIVES_WITHIN_SECONDS) {
        throw CallFailure.refused(
            Status.Code.DEADLINE_EXCEEDED,
            "the request did not arrive within " + ARRIVES_WITHIN_SECONDS + "s");
      }
    });
  }

  void endForShutdown() {
    fail(
        executing
            ? CallFailure.unknown("the node stopped before it knew the outcome")
            : stopping());
  }

  private static CallFailure stopping() {
    return CallFailure.refused(Status.Code.UNAVAILABLE, "the node is stopping: ask another one");
  }

  private <T> void settle(T value, @Nullable Throwable failure, Consumer<T> then) {
    if (failure == null) {
      attempt(() -> then.accept(value));
    } else {
      fail(failure);
    }
  }

  /** Runs {@code step} unless the call has ended. An exception ends the call. */
  private void attempt(Runnable step) {
    try {
      if (!ended) {
        step.run();
      }
    } catch (RuntimeException e) {
      fail(e);
    }
  }

  private void fail(Throwable thrown) {
    if (ended) {
      return;
    }
    Throwable cause = Failures.causeOf(thrown);
    if (!(cause instanceof CallFailure failure)) {
      LOG.error("{} failed with an internal error", rpc.name(), cause);
      fail(CallFailure.unknown("an internal error; see the log of the node for details"));
    } else if (failure.status().getCode() == Status.Code.PERMISSION_DENIED
        && node != null
        && node.caller().user().isAnonymous()) {
      fail(GrpcConnection.unauthenticated(String.valueOf(failure.getMessage())));
    } else {
      end(failure.status(), failure.trailers());
    }
  }

  private void end(Status status, Metadata trailers) {
    if (ended) {
      return;
    }
    ended = true;
    waiting.abandon();
    requests.clear();
    bytes.callEnded();
    releaseIfOver();
    method.record(status.getCode(), System.nanoTime() - began);
    if (!closed) {
      call.close(status, trailers);
    }
    if (source != null) {
      source.close();
      source = null;
    }
  }

  @Override
  public void onComplete() {
    if (waiting instanceof Rpc.Followed response) {
      response.wasSent();
    }
    onCancel();
  }

  @Override
  public void onCancel() {
    closed = true;
    connection.addUnsent(-unsent);
    releaseIfOver();
    if (!ended) {
      end(Status.CANCELLED, new Metadata());
    }
  }

  /**
   * A request takes memory until its handler is done, even if the call is cancelled. It must not
   * count for longer: a client that reads no responses would keep the memory from all others.
   */
  private void releaseIfOver() {
    if (executing) {
      return;
    }
    if (closed || (received && requests.isEmpty())) {
      bytes.release();
    }
    if (closed) {
      connection.remove(this);
    }
  }
}
