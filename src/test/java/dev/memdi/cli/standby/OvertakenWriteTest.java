package dev.memdi.cli.standby;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.cli.admin.Site;
import dev.memdi.cli.archive.ArchiverLog;
import dev.memdi.cli.backup.SetupChanges;
import dev.memdi.cli.client.NodeClient;
import dev.memdi.cli.client.NodesOption;
import dev.memdi.cli.terminal.ProgressPrinter;
import dev.memdi.recovery.archive.store.ArchiveStores;
import dev.memdi.testing.Await;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The write is retried for a minute, since a node may only be late to learn that it follows. */
@Tag("cluster")
@Tag("long")
@Timeout(300)
class OvertakenWriteTest {
  @TempDir Path archive;
  @TempDir Path scratch;

  private static NodeClient clientOf(Site site) throws IOException {
    return NodesOption.Nodes.anonymous(List.of(URI.create(site.urls()))).client();
  }

  private static boolean promote(StandbyContext context, Site site) {
    try {
      context.setStandby(false);
    } catch (IOException | InterruptedException e) {
      throw new AssertionError(e);
    }
    Await.value("a client's write", () -> site.call("SET at far"), "+OK"::equals);
    return true;
  }

  @Test
  void aPromotionBeforeAWriteEndsTheCommandWithoutAFailure() throws Exception {
    StringWriter output = new StringWriter();
    PrintWriter out = new PrintWriter(output, true);
    try (Site near = new Site(1, "");
        Site far = new Site(1, "");
        var _ = near.archive(archive, "1s");
        var store = ArchiveStores.open(archive.toString(), Map.of(), _ -> {})) {
      near.awaitArchived(archive);
      NodeClient node = clientOf(far);
      node.useAllDatabases();
      node.writeAsStandby(true);
      String cluster = SetupChanges.read(clientOf(near)).cluster();
      var log = new ArchiverLog(out);
      var progress = new ProgressPrinter(out);
      var context = new StandbyContext(store, node, "run", cluster, false, scratch, log, progress);
      try (Standby standby = new Standby(context)) {
        standby.begin(Optional.empty());

        assertThatThrownBy(() -> standby.follow(_ -> promote(context, far)))
            .isInstanceOf(StandbyContext.EndedException.class)
            .hasMessageContaining("is promoted");
      }
    }
    assertThat(output.toString()).doesNotContain("fails");
  }
}
