package dev.memdi.edge.http.server;

import dev.memdi.edge.http.route.ConnectionInput;
import dev.memdi.edge.http.route.ShutdownSignal;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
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
 * connection, the stream still gets those bytes, and its output is dropped.
 */
final class ChannelFlow extends GraphStage<FlowShape<ByteString, ByteString>> {
  /** The pieces of larger output are not joined. */
  private static final int MAX_COPIED = 256 << 10;

  private final Inlet<ByteString> in = Inlet.create("Channel.in");
  private final Outlet<ByteString> out = Outlet.create("Channel.out");
  private final FlowShape<ByteString, ByteString> shape = FlowShape.of(in, out);
  private final Channel channel;
  private final Times times;
  private final ConnectionInput input;
  private final Supplier<ByteString> finalBytes;
  private final Framing framing;

  /** The client has closed its side. The stream's input may end earlier or later. */
  final ShutdownSignal clientGone = new ShutdownSignal();

  /** The flow holds no input any more. */
  final ShutdownSignal stopped = new ShutdownSignal();

  /** Decides how much of the input the stream gets at a time. */
  interface Framing {
    Part next(ByteString input);

    /** The last bytes for the stream, after the end of the input. */
    ByteString rest();
  }

  /** The stream gets {@code bytes} for the first {@code used} bytes of the input. */
  record Part(int used, ByteString bytes) {}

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
   * @param finalBytes supplies the bytes to write after the stream has completed
   */
  ChannelFlow(
      Channel channel,
      Times times,
      ConnectionInput input,
      Supplier<ByteString> finalBytes,
      Framing framing) {
    this.framing = framing;
    this.input = input;
    this.channel = channel;
    this.times = times;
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
      clientGone.trigger();
      stopped.trigger();
    }

    private void take() {
      if (!hasBeenPulled(in) && (closed || channel.isWritable())) {
        tryPull(in);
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
      if (next == null) {
        return;
      }
      Part part = framing.next(next);
      push(out, part.bytes());
      if (part.used() < next.size()) {
        waiting.addFirst(next.drop(part.used()));
        events.partTaken(part.used());
      } else {
        events.taken(next);
        endIfInputIsRead();
      }
    }

    private void onInputClosed() {
      if (!inputClosed) {
        inputClosed = true;
        clientGone.trigger();
        endIfInputIsRead();
      }
    }

    private void onClosed() {
      closed = true;
      scheduleOnce("linger", times.linger());
      onInputClosed();
      take();
    }

    private void endIfInputIsRead() {
      if (inputClosed && waiting.isEmpty()) {
        ByteString rest = framing.rest();
        emitMultiple(
            out,
            (rest.isEmpty() ? List.<ByteString>of() : List.of(rest)).iterator(),
            () -> complete(out));
      }
    }

    @Override
    public void onTimer(Object key) {
      completeStage();
    }
  }
}
