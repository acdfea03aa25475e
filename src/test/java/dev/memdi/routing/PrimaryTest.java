package dev.memdi.routing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.ClusterView;
import dev.memdi.api.NodeId;
import dev.memdi.api.Reach;
import dev.memdi.api.Sickness;
import dev.memdi.api.ViewNodes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PrimaryTest {
  private final Primary primary = new Primary();
  private final List<String> changes = new ArrayList<>();

  PrimaryTest() {
    primary.listen((before, now) -> changes.add(before.id().name() + ">" + now.id().name()));
  }

  private static ClusterView view(String... names) {
    return new ClusterView(
        Stream.of(names)
            .map(name -> ViewNodes.of(new NodeId(name, 1), name, true, false))
            .toList());
  }

  @Test
  void leaderOfTheFirstShardStandsInUnlessItIsSilent() {
    primary.firstShardIsLedBy("b");
    primary.viewChanged(view("a", "b", "c"));
    assertThat(primary.name()).hasValue("b");

    Reach silent = new Reach(List.of(new NodeId("b", 1)), List.of());
    primary.viewChanged(new ClusterView(view("a", "b", "c").nodes(), silent));
    assertThat(changes).containsExactly("b>a");
  }

  @Test
  void sickLeaderOfTheFirstShardDoesNotStandIn() {
    primary.firstShardIsLedBy("a");
    primary.viewChanged(view("a", "b", "c").withSick(Map.of("a", Sickness.HUNG_DISK)));

    assertThat(primary.name()).hasValue("b");
  }

  @Test
  void noStandInIsNamedBeforeOrBetweenThePrimariesOfTheCatalog() {
    primary.follow(_ -> {});
    primary.viewChanged(view("a", "b", "c"));
    assertThat(primary.name()).isEmpty();

    primary.catalogNames(Optional.of("b"));
    primary.viewChanged(view("a", "c"));
    primary.catalogNames(Optional.of("c"));
    assertThat(changes).containsExactly("b>c");
  }
}
