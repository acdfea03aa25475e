package dev.memdi.edge.grpc.server;

import dev.memdi.access.HeaderAuthentication;
import dev.memdi.access.Origin;
import dev.memdi.edge.grpc.call.CallFailure;
import dev.memdi.edge.output.PacedOutput;
import dev.memdi.routing.memory.InputBudget;
import dev.memdi.tls.ClientTls;
import io.grpc.Attributes;
import io.grpc.Status;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** A client's connection with its open calls. It is used only on its event loop. */
final class GrpcConnection {
  static final Attributes.Key<GrpcConnection> KEY = Attributes.Key.create("memdi-connection");

  private final EventLoop loop;
  private final PacedOutput output;
  private final InputBudget.Part input;
  private final HeaderAuthentication<GrpcBackend.Guarded> callers;
  private final BooleanSupplier draining;
  private final Set<ServedCall<?, ?>> calls = new HashSet<>();
  private long smallRequests; // bytes
  private long unsent; // bytes of responses
  private boolean checkScheduled;
  private boolean ended;

  GrpcConnection(Channel channel, GrpcBackend backend, BooleanSupplier draining) {
    this.loop = channel.eventLoop();
    this.draining = draining;
    this.output = PacedOutput.of(channel, "gRPC", backend.memory());
    this.input = backend.memory().input().part();
    channel.pipeline().addLast(output);
    this.callers =
        new HeaderAuthentication<>(
            backend.access(),
            Origin.of("grpc", channel.remoteAddress()),
            ClientTls.userOf(channel),
            loop,
            new HeaderAuthentication.Edge<>(
                backend::guardedFor,
                GrpcConnection::unauthenticated,
                why -> CallFailure.refused(Status.Code.RESOURCE_EXHAUSTED, why)));
  }

  static CallFailure unauthenticated(String why) {
    return CallFailure.refused(
        Status.Code.UNAUTHENTICATED,
        why
            + ": authenticate with the header 'authorization: Basic' and USER:SECRET in base64, or"
            + " with 'authorization: Bearer SECRET' for a generated secret");
  }

  EventLoop loop() {
    return loop;
  }

  HeaderAuthentication<GrpcBackend.Guarded> callers() {
    return callers;
  }

  boolean isDraining() {
    return draining.getAsBoolean();
  }

  /** Whether the node has stopped executing calls. */
  boolean hasEnded() {
    return ended;
  }

  long unsent() {
    return unsent;
  }

  void addUnsent(long bytes) {
    unsent += bytes;
    output.holdElsewhere(unsent, 0);
  }

  /**
   * Counts requests that are too small to count alone, since thousands of them could fill the heap.
   * Returns whether they fit.
   */
  boolean addSmallRequests(long bytes) {
    smallRequests += bytes;
    input.holds(smallRequests, 0);
    return !input.isTooMuch();
  }

  /** The number of calls, with cancelled ones whose handlers still run. */
  int size() {
    return calls.size();
  }

  void add(ServedCall<?, ?> call) {
    calls.add(call);
    scheduleCheck();
  }

  void remove(ServedCall<?, ?> call) {
    calls.remove(call);
  }

  /** One timer serves all calls, and a connection without calls has none. */
  private void scheduleCheck() {
    if (!checkScheduled && !calls.isEmpty()) {
      checkScheduled = true;
      Runnable tick =
          () -> {
            checkScheduled = false;
            check();
            scheduleCheck();
          };
      var _ = loop.schedule(tick, 1, TimeUnit.SECONDS);
    }
  }

  void check() {
    List.copyOf(calls).forEach(ServedCall::check);
  }

  void endCalls() {
    ended = true;
    List.copyOf(calls).forEach(ServedCall::endForShutdown);
  }
}
