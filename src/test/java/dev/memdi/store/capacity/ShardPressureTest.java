package dev.memdi.store.capacity;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.EvictionPolicy;
import dev.memdi.api.Quota;
import dev.memdi.store.capacity.ShardPressure.Admission;
import org.junit.jupiter.api.Test;

class ShardPressureTest {
  private final KeyspaceUse use = new KeyspaceUse(1, new Quota(0, 100, 0));
  private final ShardPressure pressure = new ShardPressure(0, new DataMemory(Long.MAX_VALUE), use);

  private Admission with(long keys, long waitedMillis, long nowMillis) {
    use.holds(0, keys, keys);
    return pressure.admission(waitedMillis * 1_000_000, nowMillis * 1_000_000);
  }

  @Test
  void writesWaitAtTheQuotaUntilEvictionIsStuck() {
    use.evictBy(() -> EvictionPolicy.ALLKEYS_LRU);
    assertThat(with(99, 0, 0)).isEqualTo(Admission.ACCEPT);
    assertThat(with(100, 0, 0)).isEqualTo(Admission.WAIT);
    assertThat(with(100, 2000, 2000)).isEqualTo(Admission.WAIT);
    assertThat(with(100, 3000, 3000)).isEqualTo(Admission.CHECK_ROOM);
  }

  @Test
  void writesPassDuringALongEvictionOnlyIfItHasGained() {
    use.evictBy(() -> EvictionPolicy.ALLKEYS_LRU);
    assertThat(with(900, 0, 0)).isEqualTo(Admission.WAIT);
    assertThat(with(800, 50, 50)).isEqualTo(Admission.WAIT);
    assertThat(with(700, 100, 100)).isEqualTo(Admission.ACCEPT);
    assertThat(with(750, 200, 300)).isEqualTo(Admission.WAIT);
    assertThat(with(699, 300, 400)).isEqualTo(Admission.ACCEPT);
  }

  @Test
  void writesPassWhenTheQuotaShrinksUnderOverload() {
    use.evictBy(() -> EvictionPolicy.ALLKEYS_LRU);
    assertThat(with(101, 0, 0)).isEqualTo(Admission.WAIT);
    use.limit(new Quota(0, 10, 0));
    assertThat(with(100, 2, 2)).isEqualTo(Admission.WAIT);
    assertThat(with(90, 100, 100)).isEqualTo(Admission.ACCEPT);
  }

  @Test
  void noWriteWaitsIfNoKeyHasATtl() {
    use.evictBy(() -> EvictionPolicy.VOLATILE_LRU);
    assertThat(with(100, 0, 0)).isEqualTo(Admission.CHECK_ROOM);
  }
}
