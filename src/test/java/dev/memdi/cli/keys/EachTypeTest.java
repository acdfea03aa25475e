package dev.memdi.cli.keys;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.CollectionType;
import dev.memdi.cli.admin.Ended;
import dev.memdi.cli.admin.HttpOf;
import dev.memdi.cli.backup.BackupCommand;
import dev.memdi.cli.backup.RestoreCommand;
import dev.memdi.command.KeyspaceState;
import dev.memdi.command.RandomState;
import dev.memdi.command.types.DataTypes;
import dev.memdi.edge.resp.RawRespClient;
import dev.memdi.edge.resp.RespNode;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Each collection type, also a new one, works with the commands and tools for all keys. */
@Tag("cluster")
class EachTypeTest {
  private static RespNode node;
  private static String url;

  @BeforeAll
  static void start() throws Exception {
    node = RespNode.start(1, "memdi.cluster.shards = 1");
    url = HttpOf.url(node.cluster().node(0));
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  @ParameterizedTest
  @EnumSource
  void valueSurvivesADumpAndABackupAndIsListed(CollectionType type, @TempDir Path directory) {
    try (RawRespClient client = node.raw(0)) {
      assertThat(client.call("FLUSHALL")).isEqualTo("+OK");
      RandomState.create(client, type, "sample");
      KeyspaceState state = KeyspaceState.read(client);
      assertThat(state.types()).containsExactly(type.text());
      assertThat(DataTypes.of(type).type()).isEqualTo(type);

      String dump = client.exactly(List.of("DUMP", "sample")).text();
      client.call("DEL", "sample");
      var _ = client.exactly(List.of("RESTORE", "sample", "0", dump));
      state.assertSameAs(KeyspaceState.read(client), "dump");

      String file = directory.resolve("backup").toString();
      succeed(new BackupCommand(), "--at", url, file);
      client.call("DEL", "sample");
      succeed(new RestoreCommand(), "--at", url, file);
      state.assertSameAs(KeyspaceState.read(client), "backup");

      assertThat(cli("keys", "--help")).contains(type.text());
      assertThat(cli("keys", "--type", type.text())).isEqualToIgnoringNewLines("sample");
      assertThat(cli("get", "sample")).isNotBlank();
    }
  }

  private static void succeed(Object command, String... arguments) {
    Ended ended = Ended.run(command, arguments);
    assertThat(ended.code()).as(ended.err()).isZero();
  }

  private static String cli(String... arguments) {
    StringWriter text = new StringWriter();
    PrintWriter out = new PrintWriter(text, true);
    var command = CliCommand.create(Map.of("MEMDI_URL", url), arguments[0]);
    assertThat(command.setOut(out).setErr(out).execute(arguments)).as("%s", text).isZero();
    return text.toString();
  }
}
