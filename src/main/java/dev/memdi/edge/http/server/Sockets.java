package dev.memdi.edge.http.server;

import com.typesafe.config.Config;
import dev.memdi.edge.listen.Listeners;
import dev.memdi.edge.listen.PacedReads;
import dev.memdi.memory.MemoryAccount;
import dev.memdi.memory.Use;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import java.util.Map;
import org.apache.pekko.http.javadsl.settings.ServerSettings;

/** Configures the server's sockets from {@code pekko.http.server}. */
public final class Sockets {

  private static final Map<String, ChannelOption<Boolean>> SWITCHES =
      Map.of(
          "tcp-keep-alive", ChannelOption.SO_KEEPALIVE,
          "tcp-no-delay", ChannelOption.TCP_NODELAY);

  private static final Map<String, ChannelOption<Integer>> SIZES =
      Map.of(
          "so-receive-buffer-size", ChannelOption.SO_RCVBUF,
          "so-send-buffer-size", ChannelOption.SO_SNDBUF);

  private Sockets() {}

  /** {@code config} is the section that {@code server} was read from. */
  public static ServerBootstrap of(
      EventLoopGroup threads, ServerSettings server, Config config, MemoryAccount account) {
    ServerBootstrap sockets =
        new ServerBootstrap()
            .group(threads)
            .channel(Listeners.channel())
            .option(ChannelOption.SO_BACKLOG, server.getBacklog())
            .option(ChannelOption.SO_REUSEADDR, true)
            .option(Listeners.ACCEPTS, Listeners.manyPerTurn())
            .handler(
                new ConnectionLimit(server.getMaxConnections(), account.child(Use.CONNECTIONS)))
            .childOption(Listeners.READS, new PacedReads(account))
            .childOption(ChannelOption.TCP_NODELAY, true)
            .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true) // a client may only read on
            .childOption(ChannelOption.AUTO_READ, false); // until the stream is running
    Config options = config.getConfig("socket-options");
    SWITCHES.forEach((name, option) -> {
      if (isSet(options, name)) {
        sockets.childOption(option, options.getBoolean(name));
      }
    });
    SIZES.forEach((name, option) -> {
      if (isSet(options, name)) {
        sockets.childOption(option, Math.toIntExact(options.getBytes(name)));
      }
    });
    return sockets;
  }

  private static boolean isSet(Config options, String name) {
    return !options.getAnyRef(name).equals("undefined");
  }
}
