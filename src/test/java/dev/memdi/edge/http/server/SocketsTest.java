package dev.memdi.edge.http.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.memdi.memory.Accounts;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.http.javadsl.settings.ServerSettings;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SocketsTest {
  private static final int CLIENTS = 20;

  private final AtomicInteger accepted = new AtomicInteger();
  private final CompletableFuture<Integer> inFirstTurn = new CompletableFuture<>();

  @ParameterizedTest
  @CsvSource({"1024, 20", "12, 12"})
  void oneTurnAcceptsAllWaitingClientsUpToTheLimit(int limit, int expected) throws Exception {
    assumeTrue(Epoll.isAvailable());
    EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());
    List<Socket> clients = new ArrayList<>();
    try {
      int port = listen(loop, limit);

      loop.submit(() -> connect(port, clients)).sync(); // the loop accepts nothing meanwhile

      assertThat(inFirstTurn.get(1, TimeUnit.MINUTES)).isEqualTo(expected);
    } finally {
      loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).sync();
      for (Socket client : clients) {
        client.close();
      }
    }
  }

  private int listen(EventLoopGroup loop, int limit) throws InterruptedException {
    Config config =
        ConfigFactory.parseString("pekko.http.server.max-connections = " + limit)
            .withFallback(ConfigFactory.load());
    Channel listening =
        Sockets.of(
                loop,
                ServerSettings.create(config),
                config.getConfig("pekko.http.server"),
                Accounts.ample())
            .childHandler(
                new ChannelInitializer<>() {
                  @Override
                  protected void initChannel(Channel client) {
                    accepted.addAndGet(ConnectionLimit.isSurplus(client) ? 0 : 1);
                    loop.execute(() -> inFirstTurn.complete(accepted.get()));
                  }
                })
            .bind(InetAddress.getLoopbackAddress(), 0)
            .sync()
            .channel();
    return ((InetSocketAddress) listening.localAddress()).getPort();
  }

  private static List<Socket> connect(int port, List<Socket> clients) throws Exception {
    while (clients.size() < CLIENTS) {
      clients.add(new Socket(InetAddress.getLoopbackAddress(), port));
    }
    return clients;
  }
}
