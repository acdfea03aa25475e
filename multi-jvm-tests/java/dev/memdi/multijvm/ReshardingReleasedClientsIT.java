package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The Java clients of earlier releases write and watch after a split and after a merge. */
@Tag("long")
class ReshardingReleasedClientsIT {
  private static final Path SOURCE = Path.of("multi-jvm-tests/projects/ReleasedWatches.java");

  @RegisterExtension
  static final RealCluster CLUSTER = RealCluster.direct(2).preparing(Node::serveResp);

  @Test
  void newWatchesGetAllChangesWithoutAGap() throws Exception {
    Node node = CLUSTER.nodes().getFirst();
    List<Process> clients = new ArrayList<>();
    try {
      for (Release release : Release.ALL) {
        release.build();
        clients.add(release.client(SOURCE, List.of("127.0.0.1:" + node.respPort())).start());
      }
      check(clients, "2");
      for (String shards : List.of("5", "1")) {
        ReshardingCommands.command(node, "reshard", "--shards", shards, "--wait");
        check(clients, shards);
      }
    } finally {
      clients.forEach(Process::destroyForcibly);
    }
  }

  private static void check(List<Process> clients, String shards) throws IOException {
    for (Process client : clients) {
      String round = "client %d with %s shards:".formatted(clients.indexOf(client), shards);
      client.outputWriter().append(round).append('\n').flush();
      assertThat(client.inputReader().readLine()).isEqualTo(round);
    }
  }
}
