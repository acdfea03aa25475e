package dev.memdi.catalog.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.Changes;
import dev.memdi.api.ClusterPlacement;
import dev.memdi.api.Key;
import dev.memdi.api.NodeId;
import dev.memdi.api.NodeUsage;
import dev.memdi.api.Revision;
import dev.memdi.api.Status;
import dev.memdi.catalog.entry.ClusterCatalog;
import dev.memdi.catalog.entry.TestCatalogs;
import dev.memdi.testing.Usages;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Nodes a and b, and one shard that a leads. */
class PlacementViewTest {
  private static final String PARTITION = "partition/carts/3";
  private static final Status.Cluster CLUSTER =
      new Status.Cluster(
          Stream.of("a", "b")
              .map(name ->
                  new Status.Member(id(name), "", Optional.empty(), "up", name.equals("a"), true))
              .toList(),
          List.of(
              new Status.Shard(
                  0,
                  Optional.of(id("a")),
                  1,
                  1,
                  List.of(
                      new Status.Peer(id("b"), true, Optional.empty()),
                      new Status.Peer(id("a"), true, Optional.empty())))));

  private static NodeId id(String name) {
    return new NodeId(name, 1);
  }

  /** {@code entries} are keys and values by turns. */
  private static ClusterPlacement view(List<NodeUsage> usage, String... entries) {
    List<Changes.Event> events = new ArrayList<>();
    for (int i = 0; i < entries.length; i += 2) {
      events.add(
          new Changes.Event(
              Key.utf8(entries[i]),
              new Revision(1 + i),
              Optional.of(Bytes.utf8(entries[i + 1])),
              List.of()));
    }
    ClusterCatalog catalog =
        ClusterCatalog.NONE.after(new Changes(0, 1, 1 + entries.length, false, events));
    return new PlacementView(catalog, CLUSTER, usage, TestCatalogs.carts(2)).placement();
  }

  /** Node c has no shard any more, and a partition has these nodes. */
  private static ClusterPlacement draining(String c, String b, String key, String partition) {
    return view(
        List.of(),
        "node/a",
        "state=in\n",
        "node/b",
        b,
        "node/c",
        "state=draining\ndrained=yes\n" + c,
        "balancer",
        "cause=idle\n",
        key,
        partition);
  }

  private static boolean isDrained(String c, String key, String partition) {
    return draining(c, "state=in\n", key, partition).nodes().getLast().drained();
  }

  @Test
  void aNodeIsDrainedOnlyWhenItHasHandedOverItsPartitions() {
    assertThat(isDrained("", PARTITION, "seats=a,c\n")).isFalse();
    assertThat(isDrained("", PARTITION, "seats=a,b,c\n")).isFalse();
    assertThat(isDrained("", PARTITION, "seats=a,b\nformer=c\n")).isFalse();
    assertThat(isDrained("", PARTITION, "seats=a,b\n")).isTrue();
  }

  @Test
  void theDrainOfADeadNodeEndsWhenNoQuorumCountsIt() {
    assertThat(isDrained("away=down\n", PARTITION, "seats=a,c\n")).isFalse();
    assertThat(isDrained("away=down\n", PARTITION, "seats=a,b\nformer=c\n")).isTrue();
  }

  @Test
  void aKeyspaceThatIsNotConfiguredAnyMoreBlocksNoDrain() {
    assertThat(isDrained("", "partition/old/3", "seats=a,c\n")).isTrue();
  }

  @Test
  void aDrainSaysWhyPartitionsCanNotMove() {
    assertThat(obstacles("state=in\n")).isEmpty();
    assertThat(obstacles("state=gone\n"))
        .containsExactly(
            "keyspace carts keeps 1 of 16 partitions on c: too few nodes stay for copies = 2, so add a node");
    assertThat(obstacles("state=down\n"))
        .containsExactly(
            "keyspace carts keeps 1 of 16 partitions on c: moves may wait until b is back or removed");
  }

  private static List<String> obstacles(String b) {
    return draining("", b, PARTITION, "seats=a,c\n").balancer().orElseThrow().obstacles();
  }

  @Test
  void nodeThatDoesNotReportIsUnreachableBeforeTheMembershipKnows() {
    NodeUsage ofA = Usages.idle(id("a"), Status.Memory.UNKNOWN, 0, List.of());

    assertThat(view(List.of(ofA)).nodes().getFirst().reachable()).isTrue();
    assertThat(view(List.of()).nodes().getFirst().reachable()).isFalse();
  }

  @Test
  void entriesAndReportsAreCombined() {
    NodeUsage usage =
        Usages.idle(
            id("a"), new Status.Memory(10, 20), 30, List.of(new NodeUsage.ShardSize(0, 5, 6)));
    ClusterPlacement placement =
        view(
            List.of(usage),
            "node/a",
            "state=draining\nsince=7\nzone=east\nmemory=99\ndisk=40\n",
            "node/c",
            "state=restarting\n",
            "shard/0",
            "seats=b,c\nwas=a,b\nlead=b\nwhy=drain\nsince=8\n",
            "balancer",
            "node=a\ncause=blocked\ndetail=not all can move\nobstacles=one;two; \n");

    assertThat(placement.epoch()).isEqualTo(9);
    assertThat(placement.nodes().getFirst())
        .isEqualTo(
            new ClusterPlacement.Node(
                "a",
                "east",
                "draining",
                Optional.of(7L),
                true,
                new ClusterPlacement.Space(Optional.of(10L), Optional.of(20L)),
                new ClusterPlacement.Space(Optional.of(30L), Optional.of(40L)),
                1,
                1,
                false,
                true));
    assertThat(placement.nodes())
        .extracting(ClusterPlacement.Node::name)
        .containsExactly("a", "b", "c");
    assertThat(placement.shards())
        .containsExactly(
            new ClusterPlacement.Shard(
                0,
                List.of("b", "c"),
                List.of("a", "b"),
                Optional.of("a"),
                "drain",
                Optional.of(8L),
                Optional.of(new NodeUsage.ShardSize(0, 5, 6))));
    assertThat(placement.balancer())
        .contains(
            new ClusterPlacement.Balancer(
                "a", "blocked", "not all can move", List.of("one", "two")));
  }

  @Test
  void whatIsMissingOrMalformedIsUnknown() {
    ClusterPlacement placement = view(List.of(), "node/b", "since=soon\nmemory=-1\n");

    assertThat(placement.nodes().getLast())
        .isEqualTo(
            new ClusterPlacement.Node(
                "b",
                "",
                "",
                Optional.empty(),
                false,
                ClusterPlacement.Space.UNKNOWN,
                ClusterPlacement.Space.UNKNOWN,
                1,
                0,
                false,
                true));
    assertThat(placement.shards().getFirst().seats()).isEmpty();
    assertThat(placement.shards().getFirst().size()).isEmpty();
    assertThat(placement.balancer()).isEmpty();
  }

  @Test
  void aNodeThatIsGoneIsListedWhileItIsAMember() {
    ClusterPlacement placement =
        view(List.of(), "node/b", "state=gone\n", "node/old", "state=gone\n");

    assertThat(placement.nodes()).extracting(ClusterPlacement.Node::name).containsExactly("a", "b");
  }
}
