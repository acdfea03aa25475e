package dev.memdi;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.memdi.admin.ClusterHealth;
import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.api.Quota;
import dev.memdi.api.admin.AdminCommand;
import dev.memdi.durable.disk.Disk;
import dev.memdi.durable.disk.DiskFile;
import dev.memdi.durable.disk.DiskSetup;
import dev.memdi.durable.disk.FileDisk;
import dev.memdi.durable.disk.Stamps;
import dev.memdi.routing.Administration.Verdict;
import dev.memdi.testing.Await;
import dev.memdi.testkit.MemdiTestKit;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.BootstrapSetup;
import org.apache.pekko.actor.setup.ActorSystemSetup;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Real nodes are well only while requests succeed, and say why they are not. */
@Timeout(180)
@Tag("cluster")
@Tag("long")
class HealthTest {
  private static final String LARGE = "v".repeat(50_000);

  private volatile CompletableFuture<Void> disk = CompletableFuture.completedFuture(null);

  private static ClusterHealth await(Memdi node, Predicate<ClusterHealth> wanted) {
    return Await.value(
        "the health",
        () -> node.clusterAdministration().health(1).toCompletableFuture().join(),
        wanted);
  }

  private static ClusterHealth awaitProblem(Memdi node, String text) {
    return await(node, health -> health.summary().contains(text));
  }

  /** Node 1 has little memory. It joins when all shards are on node 0, and gets none of them. */
  private static Config small(int node) {
    return ConfigFactory.parseString(
        """
        memdi.cluster { expect = 1, replicas = 1 }
        memdi.placement.balance = off
        memdi.limits.memory = %s
        """
            .formatted(node == 0 ? "4MiB" : "1MiB"));
  }

  @Test
  void onlyFullReplicasAndQuotasStopWrites() {
    try (MemdiTestKit cluster = MemdiTestKit.start(2, HealthTest::small)) {
      Memdi asked = cluster.node(1);
      Texts store = asked.keyValues().texts();
      for (int i = 0; i < 50; i++) {
        store.set("k" + i, LARGE);
      }
      await(asked, ClusterHealth::isWell);

      assertThatThrownBy(
              () -> {
                for (int i = 50; i < 100; i++) {
                  store.set("k" + i, LARGE);
                }
              })
          .isInstanceOf(RefusedException.class);
      assertThat(awaitProblem(asked, "memory").summary())
          .isEqualTo(
              "Not well: memory is full on node-0, so writes that add data are refused. Writes can"
                  + " fail in keyspace default; reads still work.");

      Quota oneKey = new Quota(0, 1, 0);
      assertThat(
              asked
                  .clusterAdministration()
                  .execute(new AdminCommand.LimitKeyspace("default", oneKey))
                  .toCompletableFuture()
                  .join())
          .as("a command while memory is full")
          .isInstanceOf(Verdict.Accepted.class);
      for (int i = 0; i < 10; i++) {
        store.delete("k" + i);
      }
      assertThat(awaitProblem(asked, "Not well: keyspace default has reached its quota").problems())
          .hasSize(1);
    }
  }

  @Test
  void hangingLogAndRejectedClientsAreProblems(@TempDir Path data) throws Exception {
    ActorSystem<Void> system = nodeOn(data);
    try {
      Memdi node = Memdi.get(system);
      await(node, ClusterHealth::isWell);

      disk = new CompletableFuture<>();
      var _ = node.keyValues().set(Key.utf8("k"), Bytes.EMPTY);
      var _ = node.keyspace("carts").set(Key.utf8("k"), Bytes.EMPTY);
      assertThat(await(node, health -> health.affected().size() == 2).summary())
          .isEqualTo(
              "Not well: a: a write to the log has been open for over 5 s; check the disk or the"
                  + " database. Reads and writes can fail in keyspaces carts, default; keyspace"
                  + " cache is still served.");
      disk.complete(null);
      await(node, ClusterHealth::isWell);

      InetSocketAddress resp = node.serveResp().orElseThrow();
      InetSocketAddress http = node.serveHttp().orElseThrow();
      try (Socket only = connect(resp);
          Socket _ = connect(http)) {
        // Otherwise a later connection, on another event loop, could take the only place first.
        only.getOutputStream().write("PING\r\n".getBytes(US_ASCII));
        assertThat(only.getInputStream().readNBytes(7)).asString(US_ASCII).isEqualTo("+PONG\r\n");
        Await.until(
            "both servers to be full",
            () -> {
              connect(resp).close();
              return Await.unless(await(node, _ -> true).problems().size() == 2, "they are not");
            });
      }
      await(node, ClusterHealth::isWell);
    } finally {
      disk.complete(null);
      system.terminate();
      system.getWhenTerminated().toCompletableFuture().join();
    }
  }

  private static Socket connect(InetSocketAddress address) throws IOException {
    return new Socket(address.getAddress(), address.getPort());
  }

  private ActorSystem<Void> nodeOn(Path data) {
    Config config =
        ConfigFactory.parseString(
                """
                memdi.node { name = a, data = "%s", http.port = 0 }
                memdi.node.resp { enabled = on, port = 0, max-clients = 1 }
                pekko.http.server.max-connections = 1
                memdi.cluster { host = "127.0.0.1", port = %d, expect = 1, replicas = 1, shards = 1 }
                memdi.keyspaces = [
                  { name = default, durability = sync }
                  { name = cache, durability = memory }
                  { name = carts, mode = leaderless, durability = sync }
                ]
                """
                    .formatted(data, Ports.free()))
            .withFallback(ConfigFactory.parseResources("dev/memdi/testkit/testkit.conf"));
    return ActorSystem.create(
        Behaviors.<Void>empty(),
        "memdi",
        ActorSystemSetup.create(
            BootstrapSetup.create(Memdi.configure(config)),
            new DiskSetup(path -> hanging(FileDisk.open(path)), Stamps.OF_PEKKO)));
  }

  /** Each use of a file returns only when {@link #disk} is complete. */
  private Disk hanging(Disk real) {
    return proxy(
        Disk.class,
        real,
        result ->
            result instanceof DiskFile file
                ? proxy(DiskFile.class, file, answer -> disk.thenApply(_ -> answer).join())
                : result);
  }

  private static <T> T proxy(Class<T> type, T real, UnaryOperator<Object> after) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (_, method, arguments) -> {
              try {
                return after.apply(method.invoke(real, arguments));
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            }));
  }
}
