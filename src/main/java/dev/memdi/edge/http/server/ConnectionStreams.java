package dev.memdi.edge.http.server;

import dev.memdi.config.NodeSettings;
import dev.memdi.config.Settings;
import dev.memdi.edge.http.route.ConnectionInput;
import dev.memdi.edge.listen.ProtocolCheck;
import dev.memdi.edge.output.PacedOutput;
import dev.memdi.memory.Use;
import dev.memdi.routing.ClientMemory;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.event.BusLogging;
import org.apache.pekko.event.LoggingAdapter;
import org.apache.pekko.http.javadsl.Http;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.settings.ServerSettings;
import org.apache.pekko.stream.ActorAttributes;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.SystemMaterializer;
import org.apache.pekko.stream.TLSProtocol.SendBytes;
import org.apache.pekko.stream.TLSProtocol.SessionBytes;
import org.apache.pekko.stream.TLSProtocol.SslTlsInbound;
import org.apache.pekko.stream.TLSProtocol.SslTlsOutbound;
import org.apache.pekko.stream.javadsl.BidiFlow;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.util.ByteString;

/**
 * Runs a stream for each connection: Pekko HTTP between the channel and the request pipeline. The
 * streams run on the threads of the data path. If these threads also wait for the network, a
 * request is read, executed and answered without a context switch, and the requests of all
 * connections that one iteration of a thread reads are sent together.
 */
public final class ConnectionStreams {
  /** Longer than a node runs; Pekko's timers take no more than 248 days. */
  private static final Duration FOR_EVER = Duration.ofDays(200);

  /** The heap of an idle connection, which is mostly its stream. */
  static final int IDLE_BYTES = 18 << 10;

  private final Materializer materializer;
  private final BidiFlow<HttpResponse, ByteString, ByteString, HttpRequest, NotUsed> http;
  private final Function<Channel, Function<HttpRequest, CompletionStage<HttpResponse>>> answers;
  private final BooleanSupplier closing;
  private final ClientMemory memory;
  private final ProtocolCheck protocolCheck;
  private final int pipelining;
  private final long maxHead;
  private final ChannelFlow.Times times;

  /** {@code answers} creates what answers the requests of a connection. */
  public ConnectionStreams(
      ActorSystem<?> system,
      ServerSettings server,
      Function<Channel, Function<HttpRequest, CompletionStage<HttpResponse>>> answers,
      BooleanSupplier closing,
      ClientMemory memory,
      NodeSettings node) {
    this.protocolCheck = new ProtocolCheck(ProtocolCheck.Protocol.HTTP, node);
    this.memory = memory;
    this.materializer = SystemMaterializer.get(system).materializer();
    var layer = Http.get(system).serverLayer(server, Optional.empty(), errorsOnly(system));
    int off = Attributes.logLevelOff(); // invalid requests fail stages; the layer logs other causes
    this.http = layer.addAttributes(Attributes.createLogLevels(off, off, off)).atop(plain());
    this.answers = answers;
    this.closing = closing;
    this.pipelining = server.getPipeliningLimit();
    var parser = server.getParserSettings();
    long maxHeader = parser.getMaxHeaderNameLength() + 4L + parser.getMaxHeaderValueLength();
    this.maxHead = parser.getMaxUriLength() + parser.getMaxHeaderCount() * maxHeader;
    this.times =
        new ChannelFlow.Times(
            duration(server.getTimeouts().idleTimeout()),
            duration(server.getTimeouts().lingerTimeout()));
  }

  /**
   * Passes bytes through without a TLS session. Pekko's {@code TLSPlacebo} creates one, and reads
   * all the JVM's root certificates for it, which delays each start.
   */
  private static BidiFlow<SslTlsOutbound, ByteString, ByteString, SslTlsInbound, NotUsed> plain() {
    return BidiFlow.fromFunctions(
        outbound -> ((SendBytes) outbound).bytes(), // Pekko HTTP sends nothing else
        bytes -> new SessionBytes(null, bytes));
  }

  /** Pekko's warnings are about requests, and quote them, so any client could fill the log. */
  private static LoggingAdapter errorsOnly(ActorSystem<?> system) {
    return new BusLogging(system.classicSystem().eventStream(), "memdi-http", Http.class) {
      @Override
      public boolean isWarningEnabled() {
        return false;
      }
    };
  }

  private static Duration duration(scala.concurrent.duration.Duration time) {
    return time.isFinite() ? Duration.ofNanos(time.toNanos()) : FOR_EVER;
  }

  public RequestPipeline serve(Channel channel) {
    protocolCheck.addTo(channel);
    PacedOutput output = new PacedOutput(channel, "HTTP", IDLE_BYTES, memory);
    channel.pipeline().addLast(output);
    RequestFraming framing = new RequestFraming(maxHead);
    RequestPipeline pipeline =
        new RequestPipeline(
            answers.apply(channel),
            () ->
                closing.getAsBoolean()
                    || framing.hasAskedToClose()
                    || ConnectionLimit.isSurplus(channel),
            pipelining);
    var input = new ConnectionInput(output.account(), channel, pipeline::isWorking);
    pipeline.paidBy(input, task -> afterOutput(channel, output, task));
    var flow = new ChannelFlow(channel, times, input, pipeline::finalBytes, framing);
    pipeline.observe(flow.clientGone, channel::isOpen);
    channel
        .closeFuture()
        .addListener(_ -> flow.stopped.whenTriggered(() -> pipeline.afterWork(input::close)));
    Flow.fromGraph(flow)
        .join(Flow.fromGraph(pipeline).join(http))
        .withAttributes(ActorAttributes.dispatcher(Settings.DATA_PATH))
        .run(materializer);
    return pipeline;
  }

  /** A lone client need not wait, since it may read only after it has sent all requests. */
  private void afterOutput(Channel channel, PacedOutput output, Runnable task) {
    if (memory.used() > 0
        && memory.used() - output.account().bytes(Use.REPLIES) > memory.limit() / 8) {
      var _ = channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(_ -> task.run());
    } else {
      task.run();
    }
  }
}
