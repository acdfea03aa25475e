package dev.memdi.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Ack;
import dev.memdi.api.Consistency;
import dev.memdi.api.Durability;
import dev.memdi.api.Keyspace;
import dev.memdi.api.OnMajorityLoss;
import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ShardStatesTest {
  private final ShardStates states = new ShardStates();

  @Test
  void droppedKeyspacesShareOneRange() {
    for (int first = 1024; first < 1224; first += 2) {
      states.set(keyspace(first, 2), ShardState.SERVING);
      states.set(keyspace(first, 2), ShardState.DROPPED);
    }

    assertThat(states.of(1024)).isEqualTo(ShardState.DROPPED);
    assertThat(states.entries()).as("the range, and those before and after it").isEqualTo(3);
  }

  @Test
  void eachShardHasTheStateThatWasSetLast() {
    var random = new SplittableRandom(1);
    ShardState[] expected = new ShardState[16];
    Arrays.fill(expected, ShardState.SERVING);
    for (int i = 0; i < 200; i++) {
      Keyspace keyspace = keyspace(random.nextInt(12), 1 << random.nextInt(3));
      ShardState state = ShardState.values()[random.nextInt(ShardState.values().length)];
      states.set(keyspace, state);
      Arrays.fill(expected, keyspace.first(), keyspace.end(), state);

      assertThat(IntStream.range(0, 16).mapToObj(states::of)).containsExactly(expected);
    }
  }

  private static Keyspace keyspace(int first, int shards) {
    return new Keyspace(
        "k" + first,
        first,
        shards,
        Durability.MEMORY,
        OnMajorityLoss.WAIT,
        Ack.QUORUM,
        Consistency.LINEARIZABLE);
  }
}
