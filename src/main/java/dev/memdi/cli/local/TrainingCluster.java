package dev.memdi.cli.local;

import com.typesafe.config.Config;
import dev.memdi.api.Durability;
import dev.memdi.api.jdk.Directories;
import dev.memdi.api.jdk.Words;
import dev.memdi.cli.client.ClusterTls;
import dev.memdi.cli.server.NodeOptions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * Three nodes in this process that serve a {@link TrainingLoad}, so that the JVM loads and compiles
 * the code of requests. They share nothing with other nodes: they have their own settings, free
 * ports on the loopback address, and a temporary directory.
 */
public final class TrainingCluster {
  /** Starts a node in this process. */
  public interface Start {
    Node start(Config config);
  }

  /** A node that runs. */
  public interface Node {
    /** Completes when the node has ended. */
    CompletionStage<?> stop();
  }

  private static final int NODES = 3;
  private static final int SHARDS = 8; // so that transactions over several shards are trained too
  private static final Duration PATIENCE = Duration.ofMinutes(1);
  private static final String ORIGIN = "the training run";

  /**
   * The nodes take little memory and disk space, and end without ending the process. Nobody waits
   * for their answers, and three cold nodes on a small machine may take long for the first ones.
   */
  private static final String SETTINGS =
      """
      memdi.node.resp.enabled = on
      memdi.node.grpc.port = 0
      memdi.requests.timeout = 25s
      memdi.store.history-bytes = 256KiB
      memdi.raft.snapshot { log-bytes = 4MiB, memory-log-bytes = 1MiB }
      memdi-journal.segment-bytes = 4MiB
      pekko.stdout-loglevel = OFF
      pekko.coordinated-shutdown {
        exit-jvm = off
        run-by-jvm-shutdown-hook = off
        run-by-actor-system-terminate = off
      }
      """;

  private final Start start;
  private final Durability durability;
  private final boolean loadsAllClasses;

  public TrainingCluster(Start start, Durability durability) {
    this(start, durability, false);
  }

  /**
   * With {@code loadsAllClasses}, the nodes also open a gRPC port, and begin with one shard like a
   * new cluster. They reshard after half of the time, so that no real switch loads classes while
   * clients wait.
   */
  TrainingCluster(Start start, Durability durability, boolean loadsAllClasses) {
    this.start = start;
    this.durability = durability;
    this.loadsAllClasses = loadsAllClasses;
  }

  /**
   * Starts the nodes, puts them under load for that time, and stops them.
   *
   * @throws IOException if they did not become ready, or a request failed
   */
  public void run(Duration time) throws IOException, InterruptedException {
    if (durability == Durability.MEMORY) {
      run(time, "");
      return;
    }
    Path data = Files.createTempDirectory("memdi-training");
    Thread atExit = new Thread(() -> Directories.deleteTemporary(data));
    Runtime.getRuntime().addShutdownHook(atExit);
    try {
      run(time, data.toString());
    } finally {
      Directories.deleteTemporary(data);
      Runtime.getRuntime().removeShutdownHook(atExit);
    }
  }

  private void run(Duration time, String data) throws IOException, InterruptedException {
    List<Integer> ports = freePorts(3 * NODES);
    List<Integer> http = ports.subList(0, NODES);
    List<Integer> redis = ports.subList(NODES, 2 * NODES);
    List<Integer> cluster = ports.subList(2 * NODES, 3 * NODES);
    List<Node> nodes = new ArrayList<>();
    try (TrainingLoad load = new TrainingLoad()) {
      for (int i = 0; i < NODES; i++) {
        nodes.add(start.start(config(i, http, redis, cluster, data)));
      }
      awaitReady(http);
      for (int i = 0; i < NODES; i++) {
        load.add(http.get(i), redis.get(i));
      }
      if (loadsAllClasses) {
        load.sendRoundsFor(time.dividedBy(2));
        load.reshard(http.getFirst(), SHARDS, PATIENCE);
      }
      load.sendRoundsFor(loadsAllClasses ? time.dividedBy(2) : time);
    } finally {
      List<? extends CompletableFuture<?>> stopped =
          nodes.stream().map(node -> node.stop().toCompletableFuture()).toList();
      stopped.forEach(end -> end.orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS).join());
    }
  }

  private Config config(
      int node, List<Integer> http, List<Integer> redis, List<Integer> cluster, String data) {
    String name = "training-" + node;
    return new NodeOptions()
        .with(SETTINGS, ORIGIN)
        .with("memdi.node.name", name, ORIGIN)
        .with("memdi.node.data", data.isEmpty() ? "" : Path.of(data, name).toString(), ORIGIN)
        .with("memdi.node.http.port", http.get(node), ORIGIN)
        .with("memdi.node.resp.port", redis.get(node), ORIGIN)
        .with("memdi.node.grpc.enabled", loadsAllClasses, ORIGIN)
        .with("memdi.cluster.shards", loadsAllClasses ? "auto" : SHARDS, ORIGIN)
        .with("memdi.cluster.port", cluster.get(node), ORIGIN)
        .with("memdi.cluster.seeds", cluster.stream().map(p -> "127.0.0.1:" + p).toList(), ORIGIN)
        .with("memdi.cluster.durability", Words.of(durability), ORIGIN)
        .readOverDefaults();
  }

  private static void awaitReady(List<Integer> http) throws IOException, InterruptedException {
    long begun = System.nanoTime();
    for (int port : http) {
      URI url = URI.create("http://127.0.0.1:" + port);
      while (!ReadinessProbe.ask(url, ClusterTls.SYSTEM).ready()) {
        if (System.nanoTime() - begun > PATIENCE.toNanos()) {
          throw new IOException("the nodes of the training run did not become ready in time");
        }
        Thread.sleep(20);
      }
    }
  }

  /**
   * Leaves the port in TIME_WAIT. For a minute, Linux then gives it to no socket that asks for any
   * port, but a server can still name it.
   */
  private static void reserve(ServerSocket server) throws IOException {
    try (var _ = new Socket(server.getInetAddress(), server.getLocalPort())) {
      server.accept().close();
    }
  }

  /** Opens all sockets at the same time, so that the ports differ. */
  private static List<Integer> freePorts(int count) throws IOException {
    List<ServerSocket> sockets = new ArrayList<>();
    try {
      for (int i = 0; i < count; i++) {
        sockets.add(new ServerSocket(0, 1, InetAddress.getLoopbackAddress()));
        reserve(sockets.getLast());
      }
      return sockets.stream().map(ServerSocket::getLocalPort).toList();
    } finally {
      for (ServerSocket socket : sockets) {
        socket.close();
      }
    }
  }
}
