package dev.memdi.leaderless.core.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Durability;
import dev.memdi.api.Key;
import dev.memdi.leaderless.core.Incarnations;
import dev.memdi.leaderless.core.LeaderlessRules;
import dev.memdi.leaderless.core.PartitionState;
import dev.memdi.leaderless.core.TestValues;
import dev.memdi.leaderless.core.version.DotSet;
import dev.memdi.leaderless.core.version.Version;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class OtherReplicasTest {
  private static final Key KEY = Key.utf8("k");

  private final PartitionState state =
      new PartitionState(1, () -> 7_000, new TreeKeyTable(), LeaderlessRules.SOUND);
  private final OtherReplicas others =
      new OtherReplicas(state, true, 0, new StoredWrites(Durability.MEMORY));

  private void isThere(long process) {
    others.changed(new Incarnations(Map.of("n2", List.of(process))));
    others.changed(List.of("n2"), Set.of("n2"), 2, true);
  }

  private static ReplicaStatus status(long writer, DotSet vector) {
    return TestValues.status(writer, vector, 0, true, 2);
  }

  /** Else it would delete its quarantined log, which is the only copy. */
  @Test
  void singleReplicaCannotCountOnOthers() {
    others.changed(List.of(), Set.of(), 1, true);

    assertThat(others.isComplete()).isTrue();
    assertThat(others.othersKeptAll()).isFalse();
  }

  /** Else a write would count as held by a node that has lost it. */
  @Test
  void lateMessageOfAnEarlierProcessChangesNothing() {
    DotSet write = DotSet.of(TestValues.set(state, KEY, 1, Version.NO_DEADLINE, KEY.bytes()));
    isThere(70);
    others.onStatus("n2", status(70, write));
    assertThat(others.holders(write, false)).isEqualTo(2);
    isThere(50);
    others.onStatus("n2", status(50, DotSet.NONE));
    assertThat(others.holders(write, false)).isEqualTo(1);
    others.onStatus("n2", status(70, write));
    assertThat(others.holders(write, false)).isEqualTo(1);
  }

  @Test
  void lateMessageFromBeforeAResetChangesNothing() {
    DotSet write = DotSet.of(TestValues.set(state, KEY, 1, Version.NO_DEADLINE, KEY.bytes()));
    isThere(70);
    long second = LeaderlessRules.SOUND.nextWriter(70);
    long third = LeaderlessRules.SOUND.nextWriter(second);
    others.onStatus("n2", status(third, DotSet.NONE));
    others.onStatus("n2", status(second, write));
    assertThat(others.holders(write, false)).isEqualTo(1);
    others.onStatus("n2", status(LeaderlessRules.SOUND.nextWriter(third), write));
    assertThat(others.holders(write, false)).isEqualTo(2);
  }

  /** Else a node that was away would get everything from each of the others. */
  @Test
  void leavesItToAnotherReplicaToSendWhatIsMissing() {
    for (int i = 0; i < 10; i++) {
      TestValues.set(state, Key.utf8("k" + i), 1, Version.NO_DEADLINE, KEY.bytes());
    }
    others.changed(List.of("first", "away"), Set.of("first", "away"), 3, true);
    others.onStatus("first", status(0, state.versionVector()));
    for (int got = 1; got < 10; got++) {
      others.onStatus("away", status(7, DotSet.ofRun(1, 1, got)));
      assertThat(others.repair("away", 100)).isEmpty();
    }
  }

  @Test
  void sendsWhatIsMissingIfNobodyElseDoes() {
    TestValues.set(state, KEY, 1, Version.NO_DEADLINE, KEY.bytes());
    others.changed(List.of("first", "away"), Set.of("first", "away"), 3, true);
    others.onStatus("first", status(0, state.versionVector()));
    others.onStatus("away", status(7, DotSet.NONE));
    int checks = 1;
    while (others.repair("away", 100).isEmpty()) {
      assertThat(checks++).isLessThan(10);
    }
  }

  /** Else a busy node would get more of what it already has, and be busier for it. */
  @Test
  void sendsAgainToASilentNodeLessAndLessOften() {
    TestValues.set(state, KEY, 1, Version.NO_DEADLINE, KEY.bytes());
    isThere(70);
    others.onStatus("n2", status(70, DotSet.NONE));
    int sent = 0;
    for (int checks = 0; checks < 100; checks++) {
      sent += others.repair("n2", 100).isPresent() ? 1 : 0;
    }
    assertThat(sent).isBetween(5, 12);
  }
}
