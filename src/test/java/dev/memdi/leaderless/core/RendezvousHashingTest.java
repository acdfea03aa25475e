package dev.memdi.leaderless.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class RendezvousHashingTest {
  private static final int PARTITIONS = 16;
  private static final int COPIES = 3;

  private static List<List<String>> assignment(int nodes) {
    List<String> names = new ArrayList<>();
    for (int i = 1; i <= nodes; i++) {
      names.add("node-" + i);
    }
    return RendezvousHashing.of("carts", PARTITIONS, COPIES, names, Map.of());
  }

  @Test
  void noNodeHasMuchMoreThanItsShare() {
    for (int nodes = 1; nodes <= 20; nodes++) {
      Map<String, Integer> held = new TreeMap<>();
      for (List<String> partition : assignment(nodes)) {
        assertThat(partition).hasSize(Math.min(COPIES, nodes)).doesNotHaveDuplicates();
        partition.forEach(node -> held.merge(node, 1, Integer::sum));
      }
      int share = Math.ceilDiv(PARTITIONS * Math.min(COPIES, nodes), nodes);
      assertThat(held.values()).allMatch(assignment -> assignment <= share + 1);
    }
  }

  @Test
  void nodeThatJoinsMovesLittleElse() {
    for (int nodes = 3; nodes < 20; nodes++) {
      List<List<String>> before = assignment(nodes);
      List<List<String>> after = assignment(nodes + 1);
      int moved = 0;
      for (int i = 0; i < PARTITIONS; i++) {
        List<String> added = new ArrayList<>(after.get(i));
        added.removeAll(before.get(i));
        moved += added.size();
      }
      assertThat(moved).as("%d nodes", nodes).isLessThanOrEqualTo(PARTITIONS * COPIES / 2);
    }
  }
}
