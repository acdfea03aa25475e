package dev.memdi.cli.local;

import dev.memdi.api.jdk.Words;
import dev.memdi.cli.client.ClusterTls;
import dev.memdi.cli.client.NodesOption;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** Runs nodes as child processes on this machine, and stops them. */
final class LocalCluster {
  private static final Duration ASK_PAUSE = Duration.ofMillis(200);
  private static final Duration STOP_PATIENCE = Duration.ofSeconds(30); // a node needs up to 25

  /** The exit code after SIGKILL. */
  private static final int KILLED = 137;

  /** The exit codes after SIGINT, SIGKILL and SIGTERM, whose cause is not in the node's log. */
  private static final List<Integer> STOPPED_FROM_OUTSIDE = List.of(130, KILLED, 143);

  private final List<LocalNode> nodes;
  private final PrintWriter out;
  private final String memdi;
  private final Optional<LocalSecurity> security;
  private final ClusterTls tls;
  private final List<Running> running = new ArrayList<>();
  private final BlockingQueue<Running> ended = new LinkedBlockingQueue<>();
  private boolean stopping;

  private record Running(LocalNode node, Process process) {}

  /**
   * Creates a cluster whose nodes are not started yet.
   *
   * @param memdi the name of the command, for the examples in the output
   * @param security empty if clients need neither TLS nor a user
   */
  LocalCluster(
      List<LocalNode> nodes, PrintWriter out, String memdi, Optional<LocalSecurity> security)
      throws IOException {
    this.nodes = List.copyOf(nodes);
    this.out = out;
    this.memdi = memdi;
    this.security = security;
    this.tls =
        security.isPresent() ? security.get().tlsOf(nodes.getFirst().name()) : ClusterTls.SYSTEM;
  }

  /**
   * Starts the nodes, waits until all are ready, and then until all have ended.
   *
   * @return whether all nodes became ready, and then stopped cleanly
   */
  boolean run() throws IOException, InterruptedException {
    Runtime.getRuntime().addShutdownHook(new Thread(this::stop, "stop-nodes"));
    long begun = System.nanoTime();
    startAll();
    if (!awaitReady(begun)) {
      stop();
      return false;
    }
    print("ready in " + seconds(begun));
    print("");
    hints().forEach(this::print);
    for (int left = nodes.size(); left > 0; left--) {
      reportEnd(ended.take());
    }
    return endedCleanly();
  }

  private synchronized boolean endedCleanly() {
    return stopping || running.stream().allMatch(one -> one.process.exitValue() == 0);
  }

  private synchronized void startAll() throws IOException {
    print("starting " + Words.counted(nodes.size(), "node"));
    for (LocalNode node : nodes) {
      if (stopping) {
        return;
      }
      Running started = new Running(node, node.start());
      running.add(started);
      var _ = started.process.onExit().thenAccept(process -> ended.add(started));
      print(
          "  %-8s pid %-8d %s  redis port %d  grpc port %d  log %s"
              .formatted(
                  node.name(),
                  started.process.pid(),
                  node.url(),
                  node.respPort(),
                  node.grpcPort(),
                  node.log()));
    }
  }

  private boolean awaitReady(long begun) throws InterruptedException {
    List<LocalNode> waiting = new ArrayList<>(nodes);
    StartupReport slow = new StartupReport(nodes.size());
    while (true) {
      List<String> answers = new ArrayList<>();
      waiting.removeIf(node -> {
        ReadinessProbe readiness = ReadinessProbe.ask(node.url(), tls);
        if (!readiness.ready()) {
          answers.add("  %-8s %s".formatted(node.name(), readiness.answer()));
        }
        return readiness.ready();
      });
      if (waiting.isEmpty()) {
        return true;
      }
      slow.lines(Duration.ofNanos(System.nanoTime() - begun), answers).forEach(this::print);
      Running dead = ended.poll(ASK_PAUSE.toMillis(), TimeUnit.MILLISECONDS);
      if (dead != null) {
        reportEnd(dead);
        return false;
      }
    }
  }

  private void reportEnd(Running one) {
    if (isStopping()) {
      return;
    }
    int code = one.process.exitValue();
    String end =
        "%s (pid %d) ended with exit code %d".formatted(one.node.name(), one.process.pid(), code);
    if (STOPPED_FROM_OUTSIDE.contains(code)) {
      print(
          "%s: it was %s; its log is %s"
              .formatted(end, code == KILLED ? "killed" : "stopped", one.node.log()));
    } else {
      print("%s; the end of its log %s:".formatted(end, one.node.log()));
      one.node.logTail().forEach(line -> print("  | " + line));
    }
    print("to start it again:\n  " + one.node.commandLine(memdi));
  }

  private synchronized boolean isStopping() {
    return stopping;
  }

  /** Stops all nodes and waits for their end. A shutdown hook calls this on another thread. */
  private synchronized void stop() {
    if (stopping) {
      return;
    }
    stopping = true;
    List<Process> alive = running.stream().map(Running::process).filter(Process::isAlive).toList();
    if (alive.isEmpty()) {
      return;
    }
    long begun = System.nanoTime();
    print("stopping " + Words.counted(alive.size(), "node"));
    alive.forEach(Process::destroy);
    for (Process process : alive) {
      awaitEnd(process, STOP_PATIENCE.toNanos() - (System.nanoTime() - begun));
    }
    print("stopped in " + seconds(begun));
  }

  private void awaitEnd(Process process, long nanos) {
    try {
      if (!process.waitFor(nanos, TimeUnit.NANOSECONDS)) {
        print("pid %d did not stop in time: killed".formatted(process.pid()));
        process.destroyForcibly();
      }
    } catch (InterruptedException e) {
      process.destroyForcibly();
      Thread.currentThread().interrupt();
    }
  }

  private List<String> hints() {
    LocalNode first = nodes.getFirst();
    LocalNode other = nodes.get(1 % nodes.size());
    String redisCli = security.map(LocalSecurity::redisCommand).orElse("redis-cli");
    String curl = security.map(LocalSecurity::curlCommand).orElse("curl");
    String grpcurl = security.map(LocalSecurity::grpcurlCommand).orElse("grpcurl -plaintext");
    List<String> hints = new ArrayList<>();
    security.ifPresent(files -> hints.add(files.description()));
    hints.add("web console: " + other.url());
    hints.add("try:");
    hints.add("  %s -X PUT %s/kv/hello -d world".formatted(curl, first.url()));
    hints.add("  %s %s/kv/hello".formatted(curl, other.url()));
    hints.add("  %s -p %d get hello".formatted(redisCli, first.respPort()));
    hints.add("  %s 127.0.0.1:%d list".formatted(grpcurl, first.grpcPort()));
    hints.add("  %s %s/status".formatted(curl, first.url()));
    hints.add("clients fail over by themselves with these Sentinels (docs/failover.md):");
    hints.add(
        "  %s, master name mymaster"
            .formatted(
                nodes.stream().map(LocalCluster::sentinel).collect(Collectors.joining(","))));
    hints.add("or, with memdi's own commands:");
    hints.add(
        "  export %s=%s%s"
            .formatted(
                NodesOption.VARIABLE,
                nodes.stream().map(node -> node.url().toString()).collect(Collectors.joining(",")),
                security.map(files -> " " + files.variables()).orElse("")));
    hints.add("  %s status".formatted(memdi));
    hints.add("  %s cli get hello".formatted(memdi));
    if (nodes.size() > 1) {
      hints.add("and after a node has failed:");
      hints.add("  kill -9 %d".formatted(running.getFirst().process.pid()));
      hints.add("  %s %s/kv/hello".formatted(curl, other.url()));
    }
    hints.add("Ctrl-C stops all nodes.");
    return hints;
  }

  private static String sentinel(LocalNode node) {
    return "127.0.0.1:" + node.portOf("--sentinel").orElse(node.respPort());
  }

  private static String seconds(long since) {
    return String.format(Locale.ROOT, "%.1f s", (System.nanoTime() - since) / 1e9);
  }

  private void print(String line) {
    out.println(line);
    out.flush();
  }
}
