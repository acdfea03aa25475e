package dev.memdi.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.Ports;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class LocalCommandTest {
  private final StringWriter err = new StringWriter();

  @TempDir private Path directory;

  /** Scripts that start a second cluster were written before there was a gRPC port. */
  @Test
  void grpcPortFollowsTheRedisPortAndAvoidsTheOthers() {
    assertThat(plan("--base-resp-port=6481").getFirst().grpcPort()).isEqualTo(7481);
    assertThat(plan("--base-http-port=7382").getFirst().grpcPort()).isEqualTo(5381);
    assertThat(plan("--base-resp-port=65000").getFirst().grpcPort()).isEqualTo(64000);
  }

  @Test
  void replicaPortsFollowTheRedisPortAndAvoidThoseInUse() throws Exception {
    int port = Ports.free();
    String[] options = {"-n1", "--base-resp-port=" + (port - 2000)};
    assertThat(plan(options).getFirst().portOf("--resp-replica")).contains(port);
    try (ServerSocket taken = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      assertThat(plan(options).getFirst().portOf("--resp-replica").orElseThrow())
          .isNotEqualTo(port);
      assertThat(LocalNode.takenPorts(plan("-n1", "--base-replica-port=" + taken.getLocalPort())))
          .contains("port " + port + " (replica port of node-1) is in use");
      assertThat(LocalNode.takenPorts(plan("-n1", "--base-sentinel-port=" + port)))
          .contains("port " + port + " (Sentinel port of node-1) is in use");
    }
    assertThat(plan("--base-http-port=8382").getFirst().portOf("--resp-replica").orElseThrow())
        .isNotEqualTo(8381);
    assertThat(refuse(2, "--base-replica-port=6382")).contains("too close for 3 nodes");
    assertThat(plan("--set=memdi.node.resp-replica.enabled=off").getFirst().options())
        .doesNotContain("--resp-replica");
  }

  @Test
  void threeNodesAreTheDefault() {
    List<LocalNode> nodes = plan("--base-replica-port=8381");

    assertThat(nodes).extracting(LocalNode::name).containsExactly("node-1", "node-2", "node-3");
    assertThat(nodes).extracting(LocalNode::httpPort).containsExactly(3001, 3002, 3003);
    assertThat(nodes).extracting(LocalNode::respPort).containsExactly(6381, 6382, 6383);
    assertThat(nodes).extracting(LocalNode::grpcPort).containsExactly(7381, 7382, 7383);
    assertThat(nodes).extracting(LocalNode::clusterPort).containsExactly(25521, 25522, 25523);
    assertThat(nodes.get(1).commandLine("memdi"))
        .isEqualTo(
            "memdi node --name node-2 --http 127.0.0.1:3002 --resp 127.0.0.1:6382"
                + " --resp-replica 127.0.0.1:8382"
                + " --grpc 127.0.0.1:7382 --cluster 127.0.0.1:25522 --seeds"
                + " 127.0.0.1:25521,127.0.0.1:25522,127.0.0.1:25523 --data data/node-2"
                + " --secret-file data/cluster-secret --set memdi.cluster.authentication=on");
    assertThat(nodes.get(1).log()).isEqualTo(Path.of("logs", "node-2.log"));
  }

  @Test
  void anythingElseIsGivenToEveryNode() {
    List<LocalNode> nodes =
        plan(
            "-n2",
            "--base-http-port=5001",
            "--base-resp-port=7001",
            "--base-replica-port=9001",
            "--base-grpc-port=8001",
            "--base-cluster-port=6001",
            "--logs=l",
            "--data=d",
            "--config=a b.conf",
            "--set=memdi.raft.lease=200ms");

    assertThat(nodes).hasSize(2);
    assertThat(nodes.getLast().commandLine("./memdi"))
        .isEqualTo(
            "./memdi node --name node-2 --http 127.0.0.1:5002 --resp 127.0.0.1:7002"
                + " --resp-replica 127.0.0.1:9002"
                + " --grpc 127.0.0.1:8002 --cluster 127.0.0.1:6002 --seeds"
                + " 127.0.0.1:6001,127.0.0.1:6002 --set memdi.cluster.expect=2"
                + " --data d/node-2 --secret-file d/cluster-secret"
                + " --set memdi.cluster.authentication=on"
                + " --config 'a b.conf' --set memdi.raft.lease=200ms");
  }

  @Test
  void firstStartCreatesASecretThatOnlyItsOwnerReads() throws Exception {
    Path data = directory.resolve("data");
    Path file = data.resolve("cluster-secret");
    LocalCommand command = parsed("--in-memory", "--data=" + data);

    command.createData();
    String secret = Files.readString(file);
    command.createData();

    assertThat(file).hasContent(secret);
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
        .isEqualTo("rw-------");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(data)))
        .isEqualTo("rwx------");
    assertThat(command.plan().getFirst().commandLine("memdi"))
        .contains("--secret-file " + file)
        .doesNotContain(secret.strip());
    assertThat(plan("--secure").getFirst().options()).doesNotContain("--secret-file");
  }

  @Test
  void inMemoryClusterHasNoDataDirectory() {
    assertThat(plan("--in-memory").getFirst().options())
        .doesNotContain("--data")
        .containsSequence("--durability", "memory");
  }

  @Test
  void durabilityIsGivenToEveryNode() {
    assertThat(plan("--durability=async").getLast().options())
        .contains("--data", "--durability", "async");
    assertThat(plan("--durability=memory").getFirst().options())
        .doesNotContain("--data")
        .containsSequence("--durability", "memory");
    assertThat(refuse(2, "--durability=fast")).contains("'fast' is not memory or async or sync");
    assertThat(refuse(2, "--durability=async", "--in-memory")).contains("choose one");
  }

  @Test
  void fewNodesDoNotWaitForMore() {
    assertThat(plan("-n1").getFirst().options()).contains("memdi.cluster.expect=1");
    assertThat(plan("-n1", "--set=memdi.cluster.expect=3").getFirst().options())
        .contains("memdi.cluster.expect=3")
        .doesNotContain("memdi.cluster.expect=1");
    assertThat(plan("-n5").getFirst().options()).noneMatch(one -> one.contains("expect"));
  }

  @Test
  void impossiblePortsAreRefused() {
    assertThat(refuse(2, "-n0")).contains("--nodes 0: must be at least 1");
    assertThat(refuse(2, "--base-http-port=0")).contains("--base-http-port 0");
    assertThat(refuse(2, "--base-cluster-port=65534")).contains("--base-cluster-port 65534");
    assertThat(refuse(2, "--base-http-port=4000", "--base-cluster-port=4002"))
        .contains("too close for 3 nodes");
    assertThat(refuse(2, "--base-resp-port=0")).contains("--base-resp-port 0");
    assertThat(refuse(2, "--base-grpc-port=0")).contains("--base-grpc-port 0");
    for (int near : List.of(3002, 6382, 25522)) {
      assertThat(refuse(2, "--base-grpc-port=" + near)).contains("too close for 3 nodes");
    }
    assertThat(refuse(2, "--base-http-port=6380"))
        .contains("--base-http-port 6380 and --base-resp-port 6381 are too close for 3 nodes");
  }

  @Test
  void takenPortIsReportedBeforeAnyNodeStarts() throws Exception {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      int port = taken.getLocalPort();
      int elsewhere = port > 30000 ? 2000 : 40000;
      Path logs = directory.resolve("logs");

      String complaint =
          refuse(
              1,
              "-n1",
              "--base-http-port=" + port,
              "--base-cluster-port=" + elsewhere,
              "--logs=" + logs);

      assertThat(complaint)
          .contains("port " + port + " (HTTP of node-1) is in use")
          .contains("nothing was started");
      assertThat(logs).doesNotExist();
    }
  }

  private static List<LocalNode> plan(String... options) {
    return parsed(options).plan();
  }

  private static LocalCommand parsed(String... options) {
    LocalCommand command = new LocalCommand(LocalCommandTest.class);
    new CommandLine(command).parseArgs(options);
    return command;
  }

  private String refuse(int exitCode, String... options) {
    err.getBuffer().setLength(0);
    assertThat(
            new CommandLine(new LocalCommand(LocalCommandTest.class))
                .setErr(new PrintWriter(err, true))
                .execute(options))
        .isEqualTo(exitCode);
    return err.toString();
  }
}
