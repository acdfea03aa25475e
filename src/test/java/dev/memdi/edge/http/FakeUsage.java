package dev.memdi.edge.http;

import dev.memdi.api.NodeLoad;
import dev.memdi.api.NodeUsage;
import dev.memdi.api.Status;
import dev.memdi.testing.Usages;
import java.time.Duration;
import java.util.List;

/** What the nodes of the {@link FakeAdministration} do; the second is idle. */
final class FakeUsage {
  private static final NodeLoad LOAD =
      new NodeLoad(
          Duration.ofSeconds(2),
          2501,
          Duration.ofNanos(416_000),
          Duration.ofNanos(3_072_000),
          Duration.ofMillis(700),
          new Status.Memory(40_000, 90_000));

  static final List<NodeUsage> NODES =
      List.of(
          new NodeUsage(
              FakeAdministration.N1,
              new Status.Memory(1200, 5000),
              900,
              List.of(new NodeUsage.ShardSize(0, 7, 800)),
              List.of(),
              LOAD),
          Usages.idle(FakeAdministration.N2, Status.Memory.UNKNOWN, 0, List.of()));

  private FakeUsage() {}
}
