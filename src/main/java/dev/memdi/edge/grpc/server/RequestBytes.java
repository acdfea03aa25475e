package dev.memdi.edge.grpc.server;

import dev.memdi.api.Refusal;
import dev.memdi.edge.grpc.call.CallFailure;
import dev.memdi.memory.Intake;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Counts the bytes of a call's requests while they arrive. It limits them for the call, and charges
 * them to their connection.
 */
final class RequestBytes extends ServerStreamTracer {
  static final Context.Key<RequestBytes> KEY = Context.key("memdi-request-bytes");

  /**
   * Bytes continue arriving until the status of a refused call is sent. This many are tolerated.
   * They are counted apart, so that callers without a permission can't take the memory of the
   * others.
   */
  private static final long OVERDRAFT = 16 << 20;

  private static final int MAX_PROBE = 1024;

  private final GrpcBackend backend;
  private final AtomicLong ofEndedCalls;

  private Consumer<CallFailure> refuse = _ -> {};
  private @Nullable GrpcConnection connection;
  private long bytes;
  private long cost; // what the connection counts for this call
  private long lateBytes;
  private boolean ended;
  private boolean released;
  private boolean isProbe;

  private RequestBytes(GrpcBackend backend, AtomicLong ofEndedCalls) {
    this.backend = backend;

    this.ofEndedCalls = ofEndedCalls;
  }

  static Factory factory(GrpcBackend backend) {
    AtomicLong ofEndedCalls = new AtomicLong();
    return new Factory() {
      @Override
      public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
        return new RequestBytes(backend, ofEndedCalls);
      }
    };
  }

  @Override
  public Context filterContext(Context context) {
    return context.withValue(KEY, this);
  }

  /**
   * Sets what ends the call if it sends too much.
   *
   * @param isProbe whether the call needs no user. It then has a small limit of its own, so that
   *     strangers can't take the memory of users, and a busy node still answers health checks.
   */
  void limit(GrpcConnection connection, boolean isProbe, Consumer<CallFailure> refuse) {
    this.connection = connection;
    this.isProbe = isProbe;
    this.refuse = refuse;
  }

  @Override
  public void inboundWireSize(long more) {
    if (!ended && !released) {
      bytes += more;
      CallFailure failure = charge();
      if (failure == null) {
        return;
      }
      refuse.accept(failure);
    }
    if (!released) {
      lateBytes += more;
      if (ofEndedCalls.addAndGet(more) > OVERDRAFT) { // gRPC then resets the stream
        throw Status.RESOURCE_EXHAUSTED.asRuntimeException();
      }
    }
  }

  /** Returns why the request may not have its present size, or null if it may. */
  private @Nullable CallFailure charge() {
    if (isProbe) {
      return bytes > MAX_PROBE
          ? CallFailure.refused(
              Status.Code.RESOURCE_EXHAUSTED,
              "a health check is over the limit of " + MAX_PROBE + " bytes")
          : null;
    }
    if (bytes > backend.largestMessage()) {
      return CallFailure.refused(
          Status.Code.RESOURCE_EXHAUSTED,
          "the request is over the limit of %d bytes (memdi.limits.message)"
              .formatted(backend.largestMessage()));
    }
    return holds(Intake.costOf(bytes)) && !backend.memory().account().guard().refuses(bytes)
        ? null
        : CallFailure.of(new Refusal.Busy("the memory for requests"));
  }

  private boolean holds(long now) {
    long more = now - cost;
    cost = now;
    return connection == null || more == 0 || connection.addRequest(more, now);
  }

  void callEnded() {
    ended = true;
  }

  void release() {
    if (!released) {
      released = true;
      var _ = holds(0);
      if (lateBytes > 0) {
        ofEndedCalls.addAndGet(-lateBytes);
      }
    }
  }
}
