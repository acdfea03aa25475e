package dev.memdi.cli.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.admin.json.Endpoint;
import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Step;
import dev.memdi.cli.admin.Ended;
import dev.memdi.cli.admin.ReshardCommand;
import dev.memdi.cli.backup.BackupDownload;
import dev.memdi.cli.backup.RestoreCommand;
import dev.memdi.cli.client.NodeClient;
import dev.memdi.cli.client.NodesOption;
import dev.memdi.cli.terminal.ProgressPrinter;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** A keyspace is resharded after a command has listed its shards. */
@Tag("cluster")
@Tag("long")
class ReshardedToolsTest {
  private static final int KEYS = 50;
  private static ServedCluster memdi;

  private final StringWriter printed = new StringWriter();
  private final ProgressPrinter progress = new ProgressPrinter(new PrintWriter(printed, true));

  @TempDir Path directory;

  @BeforeAll
  static void start() throws Exception {
    memdi = new ServedCluster(1, "memdi.resharding.drop-after = 1s");
  }

  @AfterAll
  static void stop() {
    memdi.close();
  }

  @BeforeEach
  void flush() {
    assertThat(memdi.resp.call("FLUSHALL")).isEqualTo("+OK");
  }

  @ParameterizedTest
  @CsvSource({"3, 1", "1, 3"})
  void backupStartsAgainAndRestoresIntoOtherShards(int before, int after) throws Exception {
    reshard(before);
    IntStream.range(0, KEYS).forEach(i -> memdi.resp.call("SET", "key" + i, "v"));
    Path file = directory.resolve("backup");

    var backup =
        BackupDownload.run(
            node(),
            BackupDownload.Options.of(
                _ -> {
                  reshard(after);
                  return true;
                },
                (_, _) -> true),
            file,
            progress);

    assertThat(printed.toString()).containsOnlyOnce("starting the backup again");
    assertThat(backup.keyspaces().getFirst().shards()).isEqualTo(after);
    assertThat(backup.copiedInTurn()).isEmpty();
    flush();
    reshard(2);
    run(new RestoreCommand(), file);
    assertThat(memdi.resp.call("DBSIZE")).isEqualTo(":" + KEYS);
  }

  @ParameterizedTest
  @CsvSource({"3, 1", "1, 3"})
  void importContinuesInTheNewShards(int before, int after) throws IOException {
    reshard(before);
    RemoteKeyspace listed = RemoteKeyspace.find(node(), "default");
    ImportedKeyspace target = importInto(listed, ImportedKeyspace.Existing.REFUSED);
    reshard(after);

    fill(target);

    assertThat(run(new ExportCommand(), directory.resolve("dump.rdb"))).contains(KEYS + " keys");
    assertThatThrownBy(() -> listed.read((_, _, _, _) -> {})).hasMessageContaining("was resharded");
    target.clear(KeyScope.ALL);
    target.end();
    assertThat(memdi.resp.call("DBSIZE")).isEqualTo(":0");
  }

  @Test
  void reshardingWaitsUntilAnInterruptedImportIsEnded() throws IOException {
    reshard(3);
    fill(importInto(RemoteKeyspace.find(node(), "default"), ImportedKeyspace.Existing.KEPT));

    assertThat(run(new ReshardCommand(), "default", "--shards", 2))
        .contains("an import has not ended");
    run(new ImportCommand(), "--start-ttls");

    reshard(2);
    assertThat(memdi.resp.call("DBSIZE")).isEqualTo(":" + KEYS);
  }

  @ParameterizedTest
  @CsvSource({"true", "false"})
  void restoredKeyspaceKeepsItsShardsAndItsGrowth(boolean grows) throws Exception {
    String name = "grows-" + grows;
    Path file = directory.resolve("backup");
    node().send("PUT", "/cluster/keyspaces/" + name + "?shards=2&grow=" + grows);
    var _ =
        BackupDownload.run(
            node(),
            BackupDownload.Options.of(it -> it.name().equals(name), (_, _) -> true),
            file,
            progress);
    node().send("DELETE", "/cluster/keyspaces/" + name);

    run(new RestoreCommand(), "--create-keyspaces", file);

    var restored = node().get(Endpoint.RESHARDINGS).named(name).orElseThrow();
    node().send("DELETE", "/cluster/keyspaces/" + name);
    assertThat(restored.shards()).isEqualTo(2);
    assertThat(restored.auto()).isEqualTo(grows);
  }

  private ImportedKeyspace importInto(RemoteKeyspace keyspace, ImportedKeyspace.Existing existing) {
    return new ImportedKeyspace(keyspace, "source", KeyScope.ALL, existing, false, progress);
  }

  private static void fill(ImportedKeyspace target) {
    target.begin();
    IntStream.range(0, KEYS)
        .forEach(
            i -> target.add(new Step.Make(Operation.Set.of(Key.utf8("key" + i), Bytes.utf8("v")))));
    target.flush();
  }

  private static NodeClient node() throws IOException {
    CommandLine parent =
        Ended.with(Map.of("MEMDI_URL", memdi.urls.getFirst()), new ExportCommand());
    return ((NodesOption) parent.getSubcommands().get("export").getMixins().get("at"))
        .nodes()
        .client();
  }

  private static void reshard(int shards) {
    run(new ReshardCommand(), "default", "--shards", shards, "--wait");
  }

  private static String run(Object command, Object... arguments) {
    Ended ended = memdi.run(command, arguments);
    assertThat(ended.code()).as(ended.err()).isZero();
    return ended.out() + ended.err();
  }
}
