package dev.memdi.edge.http.server;

import dev.memdi.edge.http.route.ConnectionInput;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.FlowShape;
import org.apache.pekko.stream.Inlet;
import org.apache.pekko.stream.Outlet;
import org.apache.pekko.stream.stage.AbstractInHandler;
import org.apache.pekko.stream.stage.AbstractOutHandler;
import org.apache.pekko.stream.stage.AsyncCallback;
import org.apache.pekko.stream.stage.GraphStage;
import org.apache.pekko.stream.stage.GraphStageLogic;
import org.apache.pekko.stream.stage.TimerGraphStageLogic;
import org.apache.pekko.util.ByteString;

/**
 * Connects a Netty channel to a Pekko stream, with backpressure in both directions. It can be run
 * once. If the stream completes, the output is closed and the client gets time to read it; if it
 * fails, the connection is closed at once. If the client closes its output, the stream gets the
 * remaining bytes and then completion, and can still write. If the client closes the whole
 * connection, the stream ends.
 */
final class ChannelFlow extends GraphStage<FlowShape<ByteString, ByteString>> {
  /** The pieces of larger output are not joined. */
  private static final int MAX_COPIED = 256 << 10;

  private static final int PARSED_AT_ONCE = 4;
  private static final int MAX_SEARCHED = 2 << 10;

  private final Inlet<ByteString> in = Inlet.create("Channel.in");
  private final Outlet<ByteString> out = Outlet.create("Channel.out");
  private final FlowShape<ByteString, ByteString> shape = FlowShape.of(in, out);
  private final Channel channel;
  private final Times times;
  private final BooleanSupplier working;
  private final ConnectionInput input;
  private final Supplier<ByteString> finalBytes;

  /**
   * Time limits for inactive clients.
   *
   * @param idle a connection without traffic is closed after this time
   * @param linger how long a client may leave its side open after the server has closed its own;
   *     also how long a stream may take to read the rest after the client has closed the connection
   */
  record Times(Duration idle, Duration linger) {}

  /**
   * @param channel does not read by itself yet
   * @param working whether the client waits for the server, so that its silence is not idleness
   * @param finalBytes supplies the bytes to write after the stream has completed
   */
  ChannelFlow(
      Channel channel,
      Times times,
      BooleanSupplier working,
      ConnectionInput input,
      Supplier<ByteString> finalBytes) {
    this.input = input;
    this.channel = channel;
    this.times = times;
    this.working = working;
    this.finalBytes = finalBytes;
  }

  private static ByteBuf bufferOf(ByteString bytes) {
    if (bytes.size() <= MAX_COPIED) {
      return Unpooled.wrappedBuffer(bytes.toArrayUnsafe());
    }
    List<ByteBuffer> pieces = new ArrayList<>();
    bytes.getByteBuffers().forEach(pieces::add);
    return Unpooled.wrappedBuffer(pieces.toArray(ByteBuffer[]::new));
  }

  /**
   * Returns 0 unless the bytes begin with many requests. Pekko parses all that it gets at once, and
   * a short request then takes ten times its size. The part ends within an empty line, so that no
   * {@link RequestLine} takes a body for a request.
   */
  private static int lengthOfFewRequests(ByteString bytes) {
    int end = Math.min(bytes.size(), MAX_SEARCHED);
    int emptyLines = 0;
    for (int at = 0, lineEnd = -3; at < end; at++) {
      if (bytes.apply(at) == '\n') {
        if (at - lineEnd <= 2 && ++emptyLines == PARSED_AT_ONCE) {
          return at;
        }
        lineEnd = at;
      }
    }
    return 0;
  }

  @Override
  public FlowShape<ByteString, ByteString> shape() {
    return shape;
  }

  /** Runs on the channel's event loop, and nothing is read before the handler is in place. */
  @Override
  public GraphStageLogic createLogic(Attributes unused) {
    Logic logic = new Logic();
    channel.pipeline().addLast(logic.events);
    return logic;
  }

  /** Runs in the stream; the channel's handler calls it by callbacks. */
  private final class Logic extends TimerGraphStageLogic {
    private final Deque<ByteString> waiting = new ArrayDeque<>();

    /**
     * One callback for all events: those from before the start of the stream then keep their order.
     */
    private final AsyncCallback<Runnable> turn = createAsyncCallback(Runnable::run);

    private final ChannelEvents events =
        new ChannelEvents(
            bytes -> turn.invoke(() -> read(bytes)),
            () -> turn.invoke(this::take),
            () -> turn.invoke(this::onInputClosed),
            () -> turn.invoke(this::onClosed),
            working,
            input,
            times);
    private boolean ended;
    private boolean inputClosed;
    private boolean closed;

    Logic() {
      super(shape);
      setHandler(
          in,
          new AbstractInHandler() {
            @Override
            public void onPush() {
              var _ = channel.writeAndFlush(bufferOf(grab(in)), channel.voidPromise());
              take();
            }

            @Override
            public void onUpstreamFinish() {
              ended = true;
              byte[] bytes = finalBytes.get().toArrayUnsafe();
              var _ =
                  channel
                      .writeAndFlush(Unpooled.wrappedBuffer(bytes))
                      .addListener(written -> events.closeOutput());
              completeStage();
            }
          });
      setHandler(
          out,
          new AbstractOutHandler() {
            @Override
            public void onPull() {
              pushWaiting();
            }

            @Override
            public void onDownstreamFinish(Throwable cause) {
              // drop further input, but stay alive: a response may still have to be written
              while (!waiting.isEmpty()) {
                events.taken(waiting.remove());
              }
              endIfInputIsRead();
            }
          });
    }

    @Override
    public void preStart() {
      channel.config().setAutoRead(true);
      pull(in);
    }

    @Override
    public void postStop() {
      if (!ended) {
        var _ = channel.close();
      }
    }

    private void take() {
      if (hasBeenPulled(in) || isClosed(in)) {
        return;
      }
      if (channel.isWritable()) {
        pull(in);
      } else if (closed) {
        completeStage(); // the responses behind this one would stay in the heap
      }
    }

    private void read(ByteString bytes) {
      if (isClosed(out)) {
        events.taken(bytes);
        return;
      }
      waiting.add(bytes);
      if (isAvailable(out)) {
        pushWaiting();
      }
    }

    private void pushWaiting() {
      ByteString next = waiting.poll();
      int length = next == null || input.expectsBody() ? 0 : lengthOfFewRequests(next);
      if (next != null && length > 0) {
        waiting.addFirst(next.drop(length));
        push(out, next.take(length));
        events.partTaken(length);
      } else if (next != null) {
        push(out, next);
        events.taken(next);
        endIfInputIsRead();
      }
    }

    private void onInputClosed() {
      inputClosed = true;
      endIfInputIsRead();
    }

    private void onClosed() {
      closed = true;
      scheduleOnce("linger", times.linger());
      endIfInputIsRead();
      take();
    }

    private void endIfInputIsRead() {
      if (closed && waiting.isEmpty()) {
        completeStage();
      } else if (inputClosed && waiting.isEmpty()) {
        complete(out);
      }
    }

    @Override
    public void onTimer(Object key) {
      completeStage();
    }
  }
}
