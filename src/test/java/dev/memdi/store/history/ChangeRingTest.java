package dev.memdi.store.history;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.Cause;
import dev.memdi.api.CollectionType;
import dev.memdi.table.StoredValue;
import dev.memdi.testing.TestProfile;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class ChangeRingTest {
  private record Added(StoredValue change, List<Cause> causes) {}

  static LongStream seeds() {
    return LongStream.rangeClosed(1, TestProfile.count(1, 3));
  }

  /** The ring grows, shrinks and runs empty, so it reuses chunks of many sizes. */
  @ParameterizedTest
  @MethodSource("seeds")
  void holdsWhatAListHolds(long seed) {
    Random random = new Random(seed);
    ChangeRing ring = new ChangeRing();
    List<Added> list = new ArrayList<>();
    long revision = 0;
    for (int phase = 0; phase < 30; phase++) {
      int max = random.nextInt(1 << random.nextInt(10));
      for (int step = 0; step < 300; step++) {
        Added added = any(random, ++revision);
        list.add(added);
        ring.add(added.change, added.causes, false, 0);
        while (list.size() > max) {
          assertHolds(ring, 0, list.removeFirst());
          ring.removeFirst();
        }
      }
      assertThat(ring.size()).isEqualTo(list.size());
      for (int i = 0; i < list.size(); i++) {
        assertHolds(ring, i, list.get(i));
      }
    }
  }

  @Test
  void fullRingReusesItsChunks() {
    var threads = (com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean();
    StoredValue change = StoredValue.of(Bytes.utf8("k"), Bytes.wrap(new byte[4000]), 1, 5);
    List<Cause> causes = List.of(Cause.SET);
    ChangeRing ring = new ChangeRing();
    long before = 0;
    for (int i = 0; i < 20_000; i++) {
      before = i == 10_000 ? threads.getCurrentThreadAllocatedBytes() : before;
      ring.add(change, causes, false, 0);
      if (ring.size() > 1000) {
        ring.removeFirst();
      }
    }

    assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(10_000 * 400);
  }

  private static Added any(Random random, long revision) {
    Bytes key = bytes(random, random.nextInt(1 << random.nextInt(12)));
    long deadline = random.nextBoolean() ? StoredValue.NO_DEADLINE : random.nextInt(1000);
    int length =
        random.nextInt(10) == 0
            ? HistoryRecord.MAX_COPY + random.nextInt(-1, 3)
            : random.nextInt(200);
    StoredValue change =
        switch (random.nextInt(5)) {
          case 0 -> StoredValue.removal(key, revision);
          case 1 -> StoredValue.collection(key, CollectionType.HASH, 7, revision, deadline);
          default -> StoredValue.of(key, bytes(random, length), revision, deadline);
        };
    Cause[] all = Cause.values();
    int causes = random.nextInt(50) == 0 ? 300 : random.nextInt(3);
    return new Added(change, random.ints(causes, 0, all.length).mapToObj(i -> all[i]).toList());
  }

  private static Bytes bytes(Random random, int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return Bytes.wrap(bytes);
  }

  private static void assertHolds(ChangeRing ring, int index, Added expected) {
    StoredValue change = expected.change;
    HistoryRecord stored = ring.get(index);
    boolean hasValue = !change.isRemoval() && !change.isCollection();
    assertThat(
            List.of(
                stored.revision(),
                stored.key().bytes(),
                stored.isRemoval(),
                stored.causes(),
                stored.valueLength(),
                ring.value(index),
                stored.startsWith(change.key()),
                stored.startsWith(change.key().concat(change.value()).concat(Bytes.utf8("x")))))
        .containsExactly(
            change.revision(),
            change.key(),
            change.isRemoval(),
            expected.causes,
            change.length(),
            hasValue ? Optional.of(change.value()) : Optional.empty(),
            true,
            false);
  }
}
