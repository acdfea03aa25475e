package dev.memdi.cli.admin;

import com.typesafe.config.ConfigFactory;
import dev.memdi.Memdi;
import dev.memdi.access.Access;
import dev.memdi.access.FixedAccess;
import dev.memdi.config.LiveSettings;
import dev.memdi.edge.http.HttpEdge;
import dev.memdi.link.LoopExecutor;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.util.concurrent.TimeUnit;

/** HTTP for a node of a test kit, which has none, until its actor system ends. */
public final class HttpOf {
  private static final String SETTINGS =
      """
      memdi { node.http { host = "127.0.0.1", port = 0 }, requests.timeout = 1m }
      """;

  private HttpOf() {}

  /** Where it is served. */
  public static String url(Memdi node) throws Exception {
    return url(node, FixedAccess.OPEN);
  }

  public static String url(Memdi node, Access access) throws Exception {
    return url(node, access, "");
  }

  /** The routes see these further settings, and of the node's only its number of shards. */
  public static String url(Memdi node, Access access, String settings) throws Exception {
    int port =
        HttpEdge.serve(
                node.system(),
                LoopExecutor.threadsOf(node.system()).toCompletableFuture().join(),
                LiveSettings.of(
                    ConfigFactory.parseString(SETTINGS + settings)
                        .withFallback(
                            node.system()
                                .settings()
                                .config()
                                .withOnlyPath("memdi.cluster.shards"))),
                node.routers(),
                node.clusterAdministration(),
                access,
                new PrometheusMeterRegistry(PrometheusConfig.DEFAULT))
            .toCompletableFuture()
            .get(60, TimeUnit.SECONDS)
            .getPort();
    return "http://127.0.0.1:" + port;
  }
}
