package dev.memdi.store.capacity;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Quota;
import org.junit.jupiter.api.Test;

/** A node's account of a keyspace with four shards. */
class KeyspaceUseTest {
  private static final long SECOND = 1_000_000_000L;

  private static KeyspaceUse use(Quota quota) {
    return new KeyspaceUse(0, 4, quota);
  }

  @Test
  void aKeyspaceIsFullWhenAllItsShardsTogetherHoldTheQuota() {
    KeyspaceUse use = use(new Quota(1_000, 0, 0));
    use.holds(0, 900, 1);
    use.holds(1, 50, 1);
    use.holds(2, 10, 1);
    use.holds(3, 39, 1);
    assertThat(use.isFull()).isFalse();

    use.holds(3, 40, 1);
    assertThat(use.isFull()).isTrue();

    use.limit(new Quota(0, 5, 0));
    assertThat(use.isFull()).isFalse();
    use.holds(1, 50, 2);
    assertThat(use.isFull()).isTrue();
  }

  @Test
  void shardsWithoutAReplicaHereCountAsTheMeanOfTheOthers() {
    KeyspaceUse use = use(new Quota(1_000, 0, 0));
    use.holds(0, 300, 1);
    use.holds(1, 200, 1);
    assertThat(use.isFull()).isTrue();

    use.left(0);
    assertThat(use.isFull()).isFalse();
  }

  @Test
  void aNodeTakesThePartOfTheWritesThatItsLeadersHave() {
    KeyspaceUse use = use(new Quota(0, 0, 100));
    use.leads(0, true);
    use.leads(1, true);

    assertThat(use.admits(50, 7 * SECOND)).isTrue();
    assertThat(use.admits(1, 7 * SECOND)).isFalse();
    assertThat(use.admits(1, 8 * SECOND)).isTrue();

    assertThat(use.admits(200, 8 * SECOND)).as("a large burst, paid for later").isTrue();
    assertThat(use.admits(1, 10 * SECOND)).isFalse();
    assertThat(use.admits(1, 12 * SECOND)).isTrue();
  }

  @Test
  void withoutAQuotaNothingIsLimited() {
    KeyspaceUse use = KeyspaceUse.unlimited();
    use.holds(0, Long.MAX_VALUE / 2, 1);

    assertThat(use.isFull()).isFalse();
    assertThat(use.admits(Integer.MAX_VALUE, 0)).isTrue();
    assertThat(use.admits(Integer.MAX_VALUE, 0)).isTrue();
  }
}
