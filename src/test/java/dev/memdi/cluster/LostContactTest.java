package dev.memdi.cluster;

import dev.memdi.MachineClock;
import dev.memdi.Ports;
import dev.memdi.api.NodeId;
import dev.memdi.config.Address;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A node joins through another one, which dies before it has told the others. */
@Timeout(180)
@Tag("cluster")
@Tag("long")
class LostContactTest {
  private static final NodeId A = new NodeId("a", 1);
  private static final NodeId B = new NodeId("b", 1);
  private static final NodeId C = new NodeId("c", 1);
  private static final NodeId NEXT_A = new NodeId("a", 2);

  private final List<RealNode> nodes = new ArrayList<>();
  private final List<Address> seeds =
      Stream.generate(Ports::free).limit(3).map(port -> new Address("127.0.0.1", port)).toList();

  @AfterEach
  void stop() {
    nodes.forEach(node -> node.kit.shutdownTestKit());
  }

  @Test
  void theOthersHearOfTheNodeAllTheSame() {
    MachineClock clock = new MachineClock();
    RealNode a = add(RealNode.startSilent(A, seeds.get(0).port(), List.of(), clock));
    RealNode b = add(RealNode.startSilent(B, seeds.get(1).port(), List.of(a.address()), clock));
    b.awaitMembers(2);
    RealNode c = add(RealNode.start(C, seeds.get(2).port(), List.of(a.address()), clock));
    c.sees(A, B, C);

    a.die();
    b.follow();

    RealNode nextA = add(RealNode.start(NEXT_A, seeds.get(0).port(), seeds, clock));
    nextA.sees(NEXT_A, B, C);
    b.sees(NEXT_A, B, C);
    c.sees(NEXT_A, B, C);
  }

  private RealNode add(RealNode node) {
    nodes.add(node);
    return node;
  }
}
