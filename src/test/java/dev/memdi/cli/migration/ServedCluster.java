package dev.memdi.cli.migration;

import com.typesafe.config.ConfigFactory;
import dev.memdi.cli.admin.Ended;
import dev.memdi.cli.admin.HttpOf;
import dev.memdi.edge.resp.RawRespClient;
import dev.memdi.testkit.MemdiTestKit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** A cluster in this JVM whose nodes serve HTTP. The last one also serves the Redis protocol. */
final class ServedCluster implements AutoCloseable {
  final MemdiTestKit kit;
  final List<String> urls = new ArrayList<>();
  final int respPort;
  final RawRespClient resp;

  ServedCluster(int nodes, String settings) throws Exception {
    kit =
        MemdiTestKit.start(
            nodes,
            ConfigFactory.parseString(
                """
                memdi.node.resp { enabled = on, host = "127.0.0.1", port = 0 }
                memdi.cluster.shards = 3
                """
                    + settings));
    for (int i = 0; i < nodes; i++) {
      urls.add(HttpOf.url(kit.node(i)));
    }
    respPort = kit.node(nodes - 1).serveResp().orElseThrow().getPort();
    resp = new RawRespClient(respPort);
  }

  Ended run(Object command, Object... arguments) {
    return run(Map.of(), command, arguments);
  }

  Ended run(Map<String, String> variables, Object command, Object... arguments) {
    Map<String, String> all = new HashMap<>(variables);
    all.putIfAbsent("MEMDI_URL", String.join(",", urls));
    return Ended.run(
        Ended.with(all, command),
        Stream.of(arguments).map(Object::toString).toArray(String[]::new));
  }

  @Override
  public void close() {
    resp.close();
    kit.close();
  }
}
