package dev.memdi.node.partition;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.memdi.api.Ack;
import dev.memdi.api.Consistency;
import dev.memdi.api.Durability;
import dev.memdi.api.Keyspaces;
import dev.memdi.api.LeaderlessKeyspace;
import dev.memdi.api.Siblings;
import dev.memdi.config.Settings;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.junit.jupiter.api.Test;

/** However many leaderless keyspaces are created, what they keep beside their data is bounded. */
class PartitionBudgetTest {
  private static final long MIB = 1 << 20;

  private final Settings settings =
      Settings.from(
          ConfigFactory.parseString(
              """
              memdi.limits.memory = 1GiB
              memdi.keyspaces = [
                { name = default }, { name = a, mode = leaderless }, { name = b, mode = leaderless }
              ]
              """));
  private final PartitionBudget budget = new PartitionBudget(settings);

  private Supplier<PartitionBudget.Share> create(int number) {
    return budget.start(
        new LeaderlessKeyspace(
            "created",
            Keyspaces.FIRST_CREATED + number,
            Durability.MEMORY,
            Ack.QUORUM,
            Consistency.ONE,
            new Siblings(false, Siblings.Blind.REPLACE),
            LeaderlessKeyspace.EVERYWHERE));
  }

  private static long sum(
      List<Supplier<PartitionBudget.Share>> shares, ToLongFunction<PartitionBudget.Share> of) {
    return shares.stream().map(Supplier::get).mapToLong(of).sum() * LeaderlessKeyspace.PARTITIONS;
  }

  @Test
  void allKeyspacesTogetherStayWithinTheLimit() {
    List<Supplier<PartitionBudget.Share>> shares = new ArrayList<>();
    settings.cluster().leaderless().forEach(keyspace -> shares.add(budget.start(keyspace)));
    assertThat(shares).allMatch(share -> share.get().recentBytes() == 2 * MIB);

    for (int i = 0; i < 500; i++) {
      shares.add(create(i));
      assertThat(sum(shares, PartitionBudget.Share::recentBytes)).isLessThanOrEqualTo(128 * MIB);
      assertThat(sum(shares, PartitionBudget.Share::historyBytes)).isLessThanOrEqualTo(128 * MIB);
    }
    assertThat(sum(shares, PartitionBudget.Share::recentBytes)).isGreaterThan(120 * MIB);
    assertThat(shares).allMatch(share -> share.get().recentBytes() > 0);
  }

  @Test
  void createdKeyspacesHaveEqualShares() {
    Supplier<PartitionBudget.Share> first = create(0);
    assertThat(first.get().recentBytes()).isEqualTo(MIB);
    for (int i = 1; i < 8; i++) {
      assertThat(create(i).get().recentBytes()).isEqualTo(first.get().recentBytes());
    }
    assertThat(first.get().recentBytes()).isEqualTo(MIB / 2);
    budget.ended();
    assertThat(first.get().recentBytes()).isEqualTo(64 * MIB / 7 / LeaderlessKeyspace.PARTITIONS);
  }

  @Test
  void aLogIsNotReplacedAfterEachFewWrites() {
    for (int i = 0; i < 100; i++) {
      create(i);
    }
    assertThat(create(100).get().logBytes()).isEqualTo(settings.raft().windowBytes());
  }
}
