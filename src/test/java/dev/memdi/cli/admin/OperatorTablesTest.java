package dev.memdi.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.admin.json.LoadJson;
import dev.memdi.admin.json.PlacementJson;
import dev.memdi.api.NodeId;
import dev.memdi.api.NodeLoad;
import dev.memdi.api.NodeUsage;
import dev.memdi.api.Status;
import dev.memdi.cli.backup.BackupText;
import dev.memdi.cli.client.ClusterCommand;
import dev.memdi.cli.terminal.TextTable;
import dev.memdi.placement.core.ShardAssignment;
import dev.memdi.recovery.backup.Part;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** The words in which the commands show nodes, shards and backups. */
class OperatorTablesTest {
  private static final String PLACEMENT =
      """
      {"nodes": [
        {"node": "a", "state": "in", "reachable": true,
         "memory": {"used": 1}, "disk": {}, "holds": 2},
        {"node": "b", "state": "in", "reachable": true,
         "memory": {"used": null}, "disk": {}, "holds": 2},
        {"node": "c", "state": "down", "reachable": false,
         "memory": {"used": null}, "disk": {}, "holds": 1},
        {"node": "d", "state": "draining", "drained": true, "reachable": true,
         "memory": {"used": 1}, "disk": {}, "holds": 1},
        {"node": "e", "state": "draining", "drained": true, "reachable": true,
         "memory": {"used": 1}, "disk": {}, "holds": 0}],
       "shards": [
        {"shard": 0, "seats": ["a", "b"], "members": ["a", "b"], "why": "adopted"},
        {"shard": 1, "seats": ["a", "b"], "members": ["a", "c"], "why": "space"}]}
      """;

  private static List<PlacementJson.Shard> shardOf(String keyspace) throws IOException {
    String json = "{\"keyspace\": \"%s\"}".formatted(keyspace);
    return List.of(ClusterCommand.parse(json, PlacementJson.Shard.class));
  }

  /** The cells of one column, with its title. */
  private static List<String> column(TextTable table, int index) {
    StringWriter text = new StringWriter();
    table.print(new PrintWriter(text));
    return text.toString().lines().map(line -> line.split(" {2,}", -1)[index]).toList();
  }

  @Test
  void nodesHaveTheStatesOfTheConsoleAndAnEmptyOneIsDrained() throws IOException {
    assertThat(
            column(
                MembershipCommands.Nodes.table(
                    ClusterCommand.parse(PLACEMENT, PlacementJson.class)),
                1))
        .containsExactly("STATE", "up", "no answer", "down, no answer", "draining", "drained");
  }

  @Test
  void shardsTableShowsWhereTheyMoveAndWhy() throws IOException {
    TextTable table =
        ShardCommands.Shards.table(ClusterCommand.parse(PLACEMENT, PlacementJson.class));

    assertThat(column(table, 4)).containsExactly("MOVING TO", "-", "a,b");
    assertThat(column(table, 7)).containsExactly("LAST CHANGE", "-", "more capacity elsewhere");
  }

  @Test
  void internalKeyspaceIsExplainedWhereItExists() throws IOException {
    StringWriter out = new StringWriter();
    ShardCommands.Shards.explainSequencer(shardOf("default"), new PrintWriter(out));
    assertThat(out.toString()).isEmpty();
    ShardCommands.Shards.explainSequencer(shardOf(".referee"), new PrintWriter(out));
    assertThat(out.toString()).contains("internal keyspace .referee", "conditional writes");
  }

  @Test
  void everyReasonOfTheBalancerHasWords() {
    for (ShardAssignment.Reason reason : ShardAssignment.Reason.values()) {
      String word = reason.name().toLowerCase(Locale.ROOT);
      assertThat(PlacementText.reason(word).equals(word))
          .as(word)
          .isEqualTo(reason == ShardAssignment.Reason.OPERATOR);
    }
  }

  @Test
  void topListsNodesThatDoNotAnswerAndGivesCpuAUnit() throws IOException {
    LoadJson load =
        LoadJson.of(
            List.of(
                new NodeUsage(
                    new NodeId("a", 1),
                    Status.Memory.UNKNOWN,
                    0,
                    List.of(),
                    List.of(),
                    new NodeLoad(
                        Duration.ofSeconds(1),
                        7,
                        Duration.ZERO,
                        Duration.ZERO,
                        Duration.ofMillis(20),
                        Status.Memory.UNKNOWN))));

    TextTable table =
        MonitoringCommands.Top.table(load, ClusterCommand.parse(PLACEMENT, PlacementJson.class));

    assertThat(column(table, 0)).containsExactly("NODE", "a", "b", "c", "d", "e");
    assertThat(column(table, 1)).startsWith("REQUESTS/S", "7", "no answer");
    assertThat(column(table, 4)).startsWith("CPU", "0.02 cores");
  }

  @Test
  void backupCountsShardsAndPartitionsApart() {
    List<Part.Keyspace> keyspaces =
        List.of(
            new Part.Keyspace("default", 8, new TreeMap<>()),
            new Part.Keyspace("carts", 16, new TreeMap<>(Map.of("mode", "leaderless"))));

    assertThat(BackupText.contents(keyspaces))
        .isEqualTo("8 shards and 16 partitions (default, carts)");
    assertThat(BackupText.part(keyspaces, 7)).isEqualTo("default, shard 8 of 8");
    assertThat(BackupText.part(keyspaces, 8)).isEqualTo("carts, partition 1 of 16");
  }
}
