package dev.memdi.cli.admin;

import static java.util.stream.Collectors.toCollection;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.memdi.Ports;
import dev.memdi.access.FixedAccess;
import dev.memdi.api.ClusterPlacement;
import dev.memdi.api.ClusterSetting;
import dev.memdi.edge.resp.RawRespClient;
import dev.memdi.edge.resp.RespNode;
import dev.memdi.memory.ChildAccount;
import dev.memdi.memory.MemoryAccount;
import dev.memdi.memory.Use;
import dev.memdi.testing.Await;
import dev.memdi.testkit.MemdiTestKit;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/** The commands for operators, against four nodes with one shard of three replicas. */
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("cluster")
@Tag("long")
class ClusterCommandsTest {
  private static final Map<String, String> ALICE =
      Map.of("MEMDI_USER", "alice", "MEMDI_SECRET", "s3cret");

  private MemdiTestKit cluster;
  private String first = "";
  private String last = "";

  @BeforeAll
  void start() throws Exception {
    cluster = MemdiTestKit.start(4, ConfigFactory.parseString("memdi.cluster.shards = 1"));
    FixedAccess access =
        new FixedAccess().with("alice", "s3cret", "status", "operate").with("bob", "b0b", "status");
    first = HttpOf.url(cluster.node(0), access);
    last = HttpOf.url(cluster.node(3), access);
    Await.until(
        "all nodes in both copies",
        () -> Await.unless(hasWholeCatalog(first) && hasWholeCatalog(last), "one is missing"));
  }

  /** Whether a node's cached catalog has all nodes. */
  private static boolean hasWholeCatalog(String url) {
    return run(Ended.with(ALICE, new MembershipCommands.Nodes()), url)
            .out()
            .lines()
            .filter(line -> line.matches("node-\\d +up .*"))
            .count()
        == 4;
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  private static Ended run(Object command, String url, String... arguments) {
    return Ended.run(
        command,
        Stream.concat(Stream.of("--at", url), Stream.of(arguments)).toArray(String[]::new));
  }

  /** Asks again while the cluster is not well: a busy node may report too late. */
  private static Ended whenWell(Object command, String url) {
    return Await.value(
        "the cluster is well",
        () -> run(command, url),
        ended -> !ended.out().startsWith("Not well"));
  }

  private Set<String> members() {
    return cluster
        .node(0)
        .clusterAdministration()
        .cluster()
        .toCompletableFuture()
        .join()
        .shard(0)
        .replicas()
        .stream()
        .map(replica -> replica.node().name())
        .collect(toCollection(TreeSet::new));
  }

  @Test
  void replicaMovesAndTheCommandWaitsForIt() {
    Set<String> before = members();
    String from = before.iterator().next();
    String to =
        Stream.of("node-0", "node-1", "node-2", "node-3")
            .filter(node -> !before.contains(node))
            .findFirst()
            .orElseThrow();

    assertThat(run(Ended.with(ALICE, new ShardCommands.Moves()), first).out())
        .startsWith("No replica is moving.\n");
    Ended order = run(Ended.with(ALICE, new ShardCommands.Move()), first, "0", from, to);
    assertThat(order)
        .isEqualTo(new Ended(0, "shard 0 moves from %s to %s\n".formatted(from, to), ""));

    Ended wait = run(Ended.with(ALICE, new ShardCommands.Moves()), last, "--wait");
    assertThat(wait.code()).as(wait.err()).isZero();
    assertThat(wait.out()).isEqualTo("All moves have ended.\n");

    assertThat(members()).contains(to).doesNotContain(from).hasSize(3);
    assertThat(run(Ended.with(ALICE, new MonitoringCommands.Operations()), first).out().lines())
        .anyMatch(line ->
            line.matches(
                "\\d+ +\\S+Z +node-0 +alice +move-replica +shard 0 from %s to %s"
                    .formatted(from, to)));
  }

  @Test
  void topShowsWhatEachNodeDoes() {
    Ended top = whenWell(Ended.with(ALICE, new MonitoringCommands.Top()), first);

    assertThat(top.err()).isEmpty();
    assertThat(top.out().lines().findFirst().orElseThrow()).startsWith("All is well");
    assertThat(top.out())
        .contains("NODE    REQUESTS/S")
        .containsPattern("node-3 +\\d+ .* of .* of .* \\d\n");
    assertThat(run(Ended.with(ALICE, new MonitoringCommands.Top()), first, "--json").out())
        .startsWith("{\"nodes\":[");
  }

  @Test
  void topShowsHotKeysAndHeavyClientsOfOtherNodes() throws Exception {
    try (RespNode nodes = RespNode.start(2, "");
        RawRespClient worker = nodes.raw(1)) {
      String url = HttpOf.url(nodes.cluster().node(0));
      assertThat(worker.call("CLIENT", "SETNAME", "worker")).isEqualTo("+OK");
      var top = CompletableFuture.supplyAsync(() -> run(new MonitoringCommands.Top(), url));
      while (!top.isDone()) {
        assertThat(worker.call("SET", "hot\u001b[J", "1")).isEqualTo("+OK");
      }

      assertThat(top.join().out())
          .containsPattern("HOT KEY +KEYSPACE +DATABASE +REQUESTS/S\nhot.+ +default +0 +\\d+\n")
          .containsPattern("\n\\d+ +node-1 +127.0.0.1:\\d+ +worker +default +\\d+ +.*B +.*B\n")
          .doesNotContain("\u001b");
    }
  }

  @Test
  void nodesListsTheMemoryAccountOfEachNode() {
    ChildAccount tracking = MemoryAccount.of(cluster.node(2).system()).child(Use.TRACKING);
    tracking.waited();
    tracking.waited();
    tracking.refused();

    Ended nodes =
        Await.value(
            "all four nodes answer",
            () -> run(Ended.with(ALICE, new MembershipCommands.Nodes()), first, "--memory"),
            ended -> ended.out().lines().count() == 1 + 4 * (1 + Use.values().length));

    assertThat(nodes.err()).isEmpty();
    assertThat(nodes.out())
        .containsPattern("^NODE +USE +USED +LIMIT +WAITS +REFUSALS\n")
        .containsPattern("node-3 +data +[\\d.]+ \\w*B +[\\d.]+ [MG]iB +- +-\n")
        .containsPattern("node-0 +tracking +0 B +[\\d.]+ [MG]iB +0 +0\n")
        .containsPattern("node-2 +tracking +0 B +[\\d.]+ [MG]iB +2 +1\n");
    assertThat(
            run(Ended.with(ALICE, new MembershipCommands.Nodes()), first, "--memory", "--json")
                .out())
        .startsWith("{\"nodes\":[{\"node\":\"node-0\",\"data\":{\"used\":");
  }

  @Test
  void statusIsASentenceAndNamesThePrimaryThatAnOperatorChose() {
    for (String node : List.of("node-1", "node-2")) {
      assertThat(run(Ended.with(ALICE, new ShardCommands.ChangePrimary()), last, node).out())
          .contains(node + " is the primary");
      assertThat(whenWell(Ended.with(ALICE, new MonitoringCommands.Health()), last))
          .isEqualTo(
              new Ended(
                  0,
                  "All is well: 4 nodes, 1 shard; every shard has a leader and 3 replicas.\n"
                      + ("Primary: " + node + "\n"),
                  ""));
    }
    assertThat(run(Ended.with(ALICE, new ShardCommands.ChangePrimary()), last, "nobody").err())
        .isEqualTo("memdi: there is no node nobody\n");
  }

  @Test
  void theFirstNodeThatCanBeReachedIsAsked() {
    String dead = "http://127.0.0.1:" + Ports.free();

    assertThat(
            whenWell(Ended.with(ALICE, new MonitoringCommands.Health()), dead + "," + last).code())
        .isZero();
    assertThat(run(Ended.with(ALICE, new MonitoringCommands.Health()), dead + "," + dead).err())
        .startsWith("memdi: %s/, %s/: cannot connect: ".formatted(dead, dead));
  }

  @Test
  void anotherNodeLeadsAShardWhenAskedTo() {
    String next = members().iterator().next();
    assertThat(run(Ended.with(ALICE, new ShardCommands.Lead()), first, "0", next).out())
        .contains(next)
        .contains("shard 0");
    assertThat(run(Ended.with(ALICE, new ShardCommands.Lead()), first, "0", "nobody").err())
        .isEqualTo("memdi: there is no node nobody\n");
  }

  @Test
  void nodesAndShardsAreTables() {
    List<String> nodes =
        run(Ended.with(ALICE, new MembershipCommands.Nodes()), first).out().lines().toList();
    assertThat(nodes.getFirst()).matches("NODE +STATE +ZONE +MEMORY +DISK +REPLICAS +LEADERS");
    assertThat(nodes.subList(1, 5))
        .allMatch(line -> line.matches("node-\\d +up +\\S+ +\\S+ \\w+ of .*iB +.* [01] +[01]"));
    assertThat(nodes.subList(1, 5)).filteredOn(line -> line.matches(".* 1 +1")).hasSize(1);
    assertThat(run(Ended.with(ALICE, new ShardCommands.Shards()), last).out())
        .matches(
            "SHARD +KEYSPACE +LEADER +REPLICAS +MOVING TO +KEYS +SIZE +LAST CHANGE\n"
                + "0 +default +node-\\d +node-\\d,node-\\d,node-\\d +\\S+ +0 +0 B +\\S.*\n");
  }

  /**
   * It may have a replica of the cluster's catalog, which can't move before the others have been in
   * the cluster for half a minute: {@code RemovalIT} waits for the end of a drain.
   */
  @Test
  void aNodeWithoutReplicasIsDrainedAndBack() throws Exception {
    Set<String> holders = members();
    String spare =
        Stream.of("node-0", "node-1", "node-2", "node-3")
            .filter(node -> !holders.contains(node))
            .findFirst()
            .orElseThrow();

    assertThat(run(Ended.with(ALICE, new DrainCommand()), first, spare))
        .isEqualTo(new Ended(0, spare + " has no replicas, and gets none\n", ""));
    assertThat(draining()).containsExactly(spare);
    assertThat(run(Ended.with(ALICE, new DrainCommand()), first, "--undo", spare).out())
        .isEqualTo(spare + " keeps its replicas, and may get others\n");
    assertThat(draining()).isEmpty();
    assertThat(run(Ended.with(ALICE, new DrainCommand()), first, "--undo", spare))
        .isEqualTo(new Ended(1, "", "memdi: %s is not draining\n".formatted(spare)));
  }

  private List<String> draining() {
    return cluster
        .node(0)
        .clusterAdministration()
        .placement()
        .toCompletableFuture()
        .join()
        .nodes()
        .stream()
        .filter(node -> node.state().equals("draining"))
        .map(ClusterPlacement.Node::name)
        .toList();
  }

  @Test
  void settingIsChangedListedAndReset() {
    String timeout = "memdi.requests.timeout";
    assertThat(run(Ended.with(ALICE, new SettingCommands.Show()), last).out())
        .isEqualTo("No setting was changed for the cluster.\n");
    assertThat(run(Ended.with(ALICE, new SettingCommands.Change()), first, timeout, "9s"))
        .isEqualTo(new Ended(0, timeout + " = 9s for the cluster\n", ""));
    String table = "SETTING                 VALUE  DIFFERS\n" + timeout + "  9s     -\n";
    Await.until(
        "the setting at another node",
        () -> {
          String shown = run(Ended.with(ALICE, new SettingCommands.Show()), last).out();
          return Await.unless(shown.equals(table), shown);
        });
    assertThat(cluster.node(3).clusterAdministration().settings().toCompletableFuture().join())
        .containsExactly(new ClusterSetting(timeout, "9s", new TreeMap<>()));

    assertThat(run(Ended.with(ALICE, new SettingCommands.Change()), first, timeout, "61s").err())
        .startsWith(
            "memdi: %s = \"61s\": must be positive and at most 1 minute".formatted(timeout));
    assertThat(
            run(Ended.with(ALICE, new SettingCommands.Change()), first, "memdi.raft.lease", "1s")
                .err())
        .contains("can't change while nodes run");
    assertThat(run(Ended.with(ALICE, new SettingCommands.Change()), first, timeout).code())
        .isEqualTo(2);

    assertThat(
            run(Ended.with(ALICE, new SettingCommands.Change()), last, timeout, "--default").code())
        .isZero();
    assertThat(run(Ended.with(ALICE, new SettingCommands.Show()), last).out())
        .startsWith("No setting was changed");
    assertThat(
            run(Ended.with(ALICE, new SettingCommands.Change()), last, timeout, "--default").err())
        .isEqualTo("memdi: " + timeout + " is not set for the cluster\n");
  }

  @Test
  void answersCanBePrintedAsTheNodeGaveThem() {
    assertThat(run(Ended.with(ALICE, new ShardCommands.Moves()), first, "--json").out())
        .isEqualTo("{\"moves\":[]}\n");
    assertThat(
            run(
                    Ended.with(ALICE, new MonitoringCommands.Operations()),
                    first,
                    "--json",
                    "--from",
                    "1000000000")
                .out())
        .isEqualTo("{\"operations\":[],\"next\":1000000000}\n");
  }

  @Test
  void impossibleCommandsAreExplained() {
    for (Ended refused :
        List.of(
            run(Ended.with(ALICE, new ShardCommands.Move()), first, "7", "node-0", "node-1"),
            run(Ended.with(ALICE, new ShardCommands.Move()), first, "--undo", "0"),
            run(Ended.with(ALICE, new MembershipCommands.Remove()), first, ""),
            run(Ended.with(ALICE, new MembershipCommands.Remove()), first, "node-9"))) {
      assertThat(refused.code()).isEqualTo(1);
      assertThat(refused.out()).isEmpty();
      assertThat(refused.err())
          .matches(
              "memdi: (there is no shard 7|shard 0 is not moving|there is no node (node-9)?)\n");
    }
  }

  /** Nodes name the parameters of their routes. */
  @Test
  void aRefusedRemovalNamesTheOptionOfTheCommand() {
    Ended alive =
        run(Ended.with(ALICE, new MembershipCommands.Remove()), first, "node-1", "--gone");
    assertThat(alive.code()).isEqualTo(1);
    assertThat(alive.err())
        .isEqualTo("memdi: node-1 answers, so its process is running: remove it without --gone\n");
  }

  @Test
  void userWithoutThePermissionGetsAdvice() {
    Map<String, String> bob = Map.of("MEMDI_USER", "bob", "MEMDI_SECRET", "b0b");
    assertThat(run(Ended.with(bob, new ShardCommands.Moves()), first).code()).isZero();
    assertThat(run(Ended.with(bob, new MembershipCommands.Remove()), first, "node-1").err())
        .contains("bob does not have the permission 'operate'", "authenticate as another user");
    Ended nobody = run(new ShardCommands.Moves(), first);
    assertThat(nobody.code()).isEqualTo(1);
    assertThat(nobody.err()).contains("set MEMDI_USER and MEMDI_SECRET");
  }

  @Test
  void urlCanComeFromTheEnvironment() {
    Map<String, String> environment = Map.of("MEMDI_URL", first.replace("//", "//alice:s3cret@"));
    assertThat(Ended.run(Ended.with(environment, new ShardCommands.Moves())).code()).isZero();
    Ended wrong =
        Ended.run(Ended.with(Map.of("MEMDI_URL", "localhost"), new ShardCommands.Moves()));
    assertThat(wrong.code()).isEqualTo(2);
    assertThat(wrong.err()).contains("MEMDI_URL localhost: expected the address of a node");

    String address = first.replace("http://", "");
    assertThat(Ended.run(new ShardCommands.Moves(), "--at", address).err()).doesNotContain(address);
    Map<String, String> secret = Map.of("MEMDI_URL", address, "MEMDI_SECRET", "s3cret");
    assertThat(Ended.run(Ended.with(secret, new ShardCommands.Moves())).err())
        .as("a secret is not sent without TLS by a guess")
        .contains("write https://" + address);
  }

  @Test
  void nodeThatIsNotThereIsNamed() throws Exception {
    String nowhere = "http://127.0.0.1:" + Ports.free();
    Ended ended = run(new ShardCommands.Moves(), nowhere, "--wait");
    assertThat(ended.code()).isEqualTo(1);
    assertThat(ended.err()).contains(nowhere, "cannot connect", "name a running node with --at");
  }

  @Test
  void wrongCommandLinesAreExplained() {
    assertThat(run(Ended.with(ALICE, new ShardCommands.Move()), first, "0", "node-0"))
        .satisfies(ended -> assertThat(ended.code()).isEqualTo(2))
        .satisfies(ended -> assertThat(ended.err()).contains("name the shard and two nodes"));
    assertThat(
            run(
                    Ended.with(ALICE, new ShardCommands.Move()),
                    first,
                    "--undo",
                    "0",
                    "node-0",
                    "node-1")
                .err())
        .contains("--undo takes a shard and no nodes");
  }
}
