package dev.memdi.edge.grpc.server;

import dev.memdi.api.Refusal;
import dev.memdi.edge.grpc.call.CallFailure;
import dev.memdi.routing.memory.InputBudget;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Counts the bytes of a call's requests while they arrive. It limits them for the call, and for all
 * calls together: a thousand unfinished messages could otherwise fill the heap.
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
  private final AtomicLong ofAllCalls;
  private final AtomicLong ofEndedCalls;
  private final InputBudget.Part input;
  private Consumer<CallFailure> refuse = _ -> {};
  private long bytes;
  private long lateBytes;
  private boolean ended;
  private boolean released;
  private boolean isProbe;

  private RequestBytes(GrpcBackend backend, AtomicLong ofAllCalls, AtomicLong ofEndedCalls) {
    this.backend = backend;
    this.input = backend.memory().input().part();
    this.ofAllCalls = ofAllCalls;
    this.ofEndedCalls = ofEndedCalls;
  }

  static Factory factory(GrpcBackend backend) {
    AtomicLong ofAllCalls = new AtomicLong();
    AtomicLong ofEndedCalls = new AtomicLong();
    return new Factory() {
      @Override
      public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
        return new RequestBytes(backend, ofAllCalls, ofEndedCalls);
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
  void limit(boolean isProbe, Consumer<CallFailure> refuse) {
    this.isProbe = isProbe;
    this.refuse = refuse;
  }

  @Override
  public void inboundWireSize(long more) {
    if (released) {
      return;
    }
    if (ended) {
      lateBytes += more;
      if (ofEndedCalls.addAndGet(more) > OVERDRAFT) { // gRPC then resets the stream
        throw Status.RESOURCE_EXHAUSTED.asRuntimeException();
      }
      return;
    }
    bytes += more;
    if (isProbe) {
      if (bytes > MAX_PROBE) {
        refuse.accept(
            CallFailure.refused(
                Status.Code.RESOURCE_EXHAUSTED,
                "a health check is over the limit of " + MAX_PROBE + " bytes"));
      }
      return;
    }
    long over = ofAllCalls.addAndGet(more) - backend.requestMemory();
    if (bytes > backend.largestMessage()) {
      refuse.accept(
          CallFailure.refused(
              Status.Code.RESOURCE_EXHAUSTED,
              "the request is over the limit of %d bytes (memdi.limits.message)"
                  .formatted(backend.largestMessage())));
    } else if (over > 0 || !backend.memory().admits(input, bytes)) {
      refuse.accept(CallFailure.of(new Refusal.Busy("the memory for requests")));
    }
    if (over > OVERDRAFT) {
      throw Status.RESOURCE_EXHAUSTED.asRuntimeException();
    }
  }

  void callEnded() {
    ended = true;
  }

  void release() {
    if (!released) {
      released = true;
      input.holds(0);
      ofAllCalls.addAndGet(isProbe ? 0 : -bytes);
      if (lateBytes > 0) {
        ofEndedCalls.addAndGet(-lateBytes);
      }
    }
  }
}
