package dev.memdi.leaderless.data;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.Durability;
import dev.memdi.api.Key;
import dev.memdi.leaderless.core.LeaderlessRules;
import dev.memdi.leaderless.core.PartitionState;
import dev.memdi.leaderless.core.Put;
import dev.memdi.leaderless.core.TestValues;
import dev.memdi.leaderless.core.replication.OtherReplicas;
import dev.memdi.leaderless.core.replication.Repair;
import dev.memdi.leaderless.core.replication.StoredWrites;
import dev.memdi.leaderless.core.version.Timing;
import dev.memdi.leaderless.core.version.Version;
import dev.memdi.leaderless.message.PartitionMessage;
import dev.memdi.leaderless.message.PartitionSerializer;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A node that was away gets what it has missed, and little else. */
class MissedWritesTest {
  private static final int KEYS = 150_000;
  private static final int CHANGED = 100_000;
  private static final Bytes VALUE = Bytes.wrap(new byte[500]);

  private final PartitionState here = state(1);
  private final OtherReplicas others = replicas(here, "away");
  private final PartitionState away = state(2);
  private final OtherReplicas ofAway = replicas(away, "here");
  private long bytes;

  private static PartitionState state(long writer) {
    return new PartitionState(
        writer, () -> 16 << 20, SharedTable.of(new PublishedKeys()), LeaderlessRules.SOUND);
  }

  private static OtherReplicas replicas(PartitionState state, String other) {
    OtherReplicas others = new OtherReplicas(state, true, 0, new StoredWrites(Durability.MEMORY));
    others.changed(List.of(other), Set.of(other), 2, true);
    return others;
  }

  private void write(int keys) {
    for (int i = 0; i < keys; i++) {
      TestValues.set(here, Key.utf8("key " + i), i, Version.NO_DEADLINE, VALUE);
    }
  }

  private void send(Put put) {
    bytes +=
        PartitionSerializer.toBytes(new PartitionMessage.Replicate("here", others.ownStatus(), put))
            .length;
    away.merge(put);
    assertThat(away.openHash()).as("open context would take more time with each key").isZero();
    others.onStatus("away", ofAway.ownStatus());
  }

  /**
   * Returns the number of anti-entropy rounds that were needed. Real nodes run one every 500 ms.
   */
  private int repair() {
    others.onStatus("away", ofAway.ownStatus());
    int checks = 0;
    for (; !others.isInSync("away") && checks < 20; checks++) {
      Optional<Repair> repair = others.repair("away", 500);
      if (repair.isPresent()) {
        assertThat(repair.get()).isInstanceOf(Repair.Send.class);
        send(((Repair.Send) repair.get()).put());
        for (Optional<Put> next = others.next("away", 500);
            next.isPresent();
            next = others.next("away", 500)) {
          send(next.get());
        }
      }
    }
    return checks;
  }

  @Test
  @Tag("long")
  void nodeThatWasAwayGetsOnlyTheKeysThatHaveChanged() {
    write(KEYS);
    repair();
    assertThat(here.recentWrites()).isZero();
    write(CHANGED);
    bytes = 0;
    assertThat(repair()).isLessThan(5);
    assertThat(away.versionVector()).isEqualTo(here.versionVector());
    assertThat(bytes).isLessThan(CHANGED * (VALUE.length() + "key 12345".length()) * 12L / 10);
    assertThat(here.recentWrites()).isZero();
  }

  /** As in a rolling restart: it leaves the cluster, and comes back with what it had. */
  @Test
  void nodeThatHasLeftAndReturnsGetsOnlyTheKeysThatHaveChanged() {
    others.changed(List.of("away", "third"), Set.of("away", "third"), 3, true);
    write(2_000);
    repair();
    hearOfThird();
    assertThat(here.recentWrites()).isZero();
    others.changed(List.of("third"), Set.of("third"), 2, true);
    write(1_000);
    hearOfThird();
    others.changed(List.of("away", "third"), Set.of("away", "third"), 3, true);
    bytes = 0;
    repair();
    assertThat(away.versionVector()).isEqualTo(here.versionVector());
    assertThat(bytes).isLessThan(1_200L * (VALUE.length() + "key 123".length()));
    hearOfThird();
    assertThat(here.recentWrites()).isZero();
  }

  /** Else they would take memory for ever if the node does not come back. */
  @Test
  void deletedCountersAreForgottenAlsoIfANodeHasLeft() {
    others.changed(List.of("away", "third"), Set.of("away", "third"), 3, true);
    others.onStatus("away", ofAway.ownStatus());
    hearOfThird();
    others.changed(List.of("third"), Set.of("third"), 2, true);
    Key counter = Key.utf8("counter");
    here.add(counter, 1, new Timing(Version.NO_DEADLINE, 0), 5);
    here.delete(counter, here.context(counter));
    assertThat(here.get(counter).versions()).isNotEmpty();
    hearOfThird();
    assertThat(here.get(counter).versions()).isEmpty();
  }

  private void hearOfThird() {
    others.onStatus("third", TestValues.status(3, here.versionVector(), 0, true, 3));
  }
}
