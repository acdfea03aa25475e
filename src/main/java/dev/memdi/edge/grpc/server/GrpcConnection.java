package dev.memdi.edge.grpc.server;

import dev.memdi.access.HeaderAuthentication;
import dev.memdi.access.Origin;
import dev.memdi.edge.grpc.call.CallFailure;
import dev.memdi.edge.output.PacedOutput;
import dev.memdi.memory.Intake;
import dev.memdi.memory.Reservation;
import dev.memdi.tls.ClientTls;
import io.grpc.Attributes;
import io.grpc.Status;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.EventLoop;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** A client's connection with its open calls. It is used only on its event loop. */
final class GrpcConnection implements Intake.Source {
  static final Attributes.Key<GrpcConnection> KEY = Attributes.Key.create("memdi-connection");

  /** The heap of an idle connection. */
  private static final int IDLE_BYTES = 14 << 10;

  /** The heap of a call that executes, beside its messages. */
  private static final long CALL_BYTES = 8 << 10;

  /** Calls are paid in groups, so a client with few of them never waits for memory. */
  private static final int PAID_AT_ONCE = 4;

  /** The heap of an open call, which may wait for its request or block. */
  private static final long OPEN_CALL_BYTES = 4 << 10;

  /** A connection may always have this many open calls. */
  private static final int FEW_CALLS = 16;

  private final Channel channel;
  private final EventLoop loop;
  private final PacedOutput output;
  private final Intake intake;
  private final Reservation ofCalls;
  private final HeaderAuthentication<GrpcBackend.Guarded> callers;
  private final BooleanSupplier draining;
  private final Set<ServedCall<?, ?>> calls = new HashSet<>();
  private long requests; // the cost of those of all calls
  private int executing; // calls
  private int queued; // those that execute and don't block
  private long unsent; // bytes of responses
  private boolean checkScheduled;
  private boolean ended;

  GrpcConnection(Channel channel, GrpcBackend backend, BooleanSupplier draining) {
    this.channel = channel;
    this.loop = channel.eventLoop();
    this.draining = draining;
    this.output = new PacedOutput(channel, "gRPC", IDLE_BYTES, backend.memory());
    this.intake = output.account().intakeOf(this);
    this.ofCalls = output.account().state(false);
    channel.closeFuture().addListener(_ -> intake.close());
    channel.pipeline().addFirst(new Pause()).addLast(output);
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

  /** Netty's HTTP/2 asks for more input after each read, even if the connection is paused. */
  private static final class Pause extends ChannelOutboundHandlerAdapter {
    @Override
    public void read(ChannelHandlerContext context) {
      if (context.channel().config().isAutoRead()) {
        context.read();
      }
    }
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
   * Counts a change of a call's request, and pauses the whole connection if memory is short.
   *
   * @param ofCall the cost of that request afterwards
   * @return false if the call must be refused. Calls of one connection arrive side by side, so it
   *     can't wait for the others.
   */
  boolean addRequest(long more, long ofCall) {
    requests += more;
    intake.holds(requests);
    if (more > 0) {
      intake.moved(more / 2);
    } else if (ofCall == 0) {
      intake.ended();
    }
    updateReading();
    return more <= 0 || requests <= Math.max(ofCall, Intake.FREE) || !intake.isFarOverLimit();
  }

  /**
   * A call has begun or ended its execution, which frees memory without further input.
   *
   * @param blocks whether it may wait for another client. It then counts as state.
   */
  void addExecuting(int calls, boolean blocks) {
    executing += calls;
    int before = queued / PAID_AT_ONCE;
    queued += blocks ? 0 : calls;
    requests += CALL_BYTES * PAID_AT_ONCE * (queued / PAID_AT_ONCE - before);
    intake.holds(requests);
    updateReading();
  }

  private void updateReading() {
    channel.config().setAutoRead(executing > 0 ? intake.mayReadAhead() : intake.mayRead(0));
  }

  @Override
  public void resume() {
    channel.config().setAutoRead(intake.mayRead(0));
  }

  @Override
  public boolean awaitsSender() {
    return executing == 0;
  }

  /** The number of calls, with cancelled ones whose handlers still run. */
  int size() {
    return calls.size();
  }

  /** Returns false if the call must be refused. Flow control does not delay the start of a call. */
  boolean add(ServedCall<?, ?> call) {
    calls.add(call);
    countCalls();
    scheduleCheck();
    return calls.size() <= FEW_CALLS || !ofCalls.child().refusesAtLimit(ofCalls);
  }

  private void countCalls() {
    ofCalls.set(OPEN_CALL_BYTES * FEW_CALLS * (calls.size() / FEW_CALLS));
  }

  void remove(ServedCall<?, ?> call) {
    calls.remove(call);
    countCalls();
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
    if (!channel.config().isAutoRead()) {
      resume(); // the calls that execute may block, and wait for the paused ones
    }
    List.copyOf(calls).forEach(ServedCall::check);
  }

  void endCalls() {
    ended = true;
    List.copyOf(calls).forEach(ServedCall::endForShutdown);
  }
}
