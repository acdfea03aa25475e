package dev.memdi.cli.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.memdi.admin.json.Endpoint;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Commands that describe a cluster, typed just while a shard changes its leader. */
@Tag("cluster")
class LeaderChangeTest {
  private static final String UNWELL = "{\"well\":false,\"summary\":\"Not well.\"}";

  private HttpServer node;

  @BeforeEach
  void start() throws IOException {
    node = HttpServer.create(new InetSocketAddress(InetAddress.getByName("127.0.0.1"), 0), 0);
    answer(Endpoint.RESHARDINGS.path(), "{}", "{}");
    node.start();
  }

  @AfterEach
  void stop() {
    node.stop(0);
  }

  @Test
  void statusIsWellIfTheShardHasALeaderAgain() {
    answer("/cluster/health", UNWELL, "{\"well\":true,\"summary\":\"All is well.\"}");

    assertThat(run(new MonitoringCommands.Health())).isEqualTo(new Ended(0, "All is well.\n", ""));
  }

  @Test
  @Tag("long")
  void statusReportsAProblemThatLasts() {
    answer("/cluster/health", UNWELL, UNWELL);

    assertThat(run(new MonitoringCommands.Health())).isEqualTo(new Ended(1, "Not well.\n", ""));
  }

  @Test
  void listHasTheSizeThatTheNextLeaderReports() {
    String keyspaces = "{\"keyspaces\":[{\"keyspace\":\"carts\",\"firstShard\":0,\"shards\":1}]}";
    answer("/cluster/keyspaces", keyspaces, keyspaces);
    // shard 1024 receives a copy in a resharding, and must not count
    String placement =
        """
        {"shards":[{"shard":0,"keyspace":"carts","keys":%s,"bytes":%s},
                   {"shard":1024,"keyspace":"carts","keys":2,"bytes":4}]}
        """;
    answer(
        Endpoint.PLACEMENT.path(), placement.formatted("null", "null"), placement.formatted(7, 13));

    assertThat(run(new KeyspaceCommand.ListAll()).out()).containsPattern("carts .* 7 +13 B");
  }

  @Test
  void listWarnsOfUnusedDataWithoutTheSizesOfShards() {
    String keyspaces = "{\"unused\":[{\"keyspace\":\"carts\",\"nodes\":[\"n1\",\"n2\"]}]}";
    answer("/cluster/keyspaces", keyspaces, keyspaces);

    assertThat(run(new KeyspaceCommand.ListAll()).out())
        .contains("keyspace carts has unused data on the disks of n1, n2", "keyspace drop carts");
  }

  private void answer(String route, String first, String later) {
    AtomicBoolean asked = new AtomicBoolean();
    node.createContext(
        route,
        exchange -> {
          byte[] body = (asked.getAndSet(true) ? later : first).getBytes(UTF_8);
          exchange.sendResponseHeaders(200, body.length);
          exchange.getResponseBody().write(body);
          exchange.close();
        });
  }

  private Ended run(Object command) {
    return Ended.run(command, "--at", "http://127.0.0.1:" + node.getAddress().getPort());
  }
}
