package dev.memdi.leaderless.core.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Durability;
import dev.memdi.api.Key;
import dev.memdi.leaderless.core.LeaderlessRules;
import dev.memdi.leaderless.core.NodeLives;
import dev.memdi.leaderless.core.PartitionState;
import dev.memdi.leaderless.core.version.DotSet;
import dev.memdi.leaderless.core.version.Version;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class OtherReplicasTest {
  private static final Key KEY = Key.utf8("k");

  private final PartitionState state =
      new PartitionState(1, 7_000, new TreeKeyTable(), LeaderlessRules.SOUND);
  private final OtherReplicas others =
      new OtherReplicas(state, true, new StoredWrites(Durability.MEMORY));

  private void isThere(long process) {
    others.changed(new NodeLives(Map.of("n2", List.of(process))));
    others.changed(List.of("n2"), Set.of("n2"), 2);
  }

  private static ReplicaStatus heard(long writer, DotSet clock) {
    return new ReplicaStatus(writer, clock, 0, true, 2);
  }

  /** Else it would delete its quarantined log, which is the only copy. */
  @Test
  void singleReplicaCannotCountOnOthers() {
    others.changed(List.of(), Set.of(), 1);

    assertThat(others.isComplete()).isTrue();
    assertThat(others.othersKeptAll()).isFalse();
  }

  /** Else a write would count as held by a node that has lost it. */
  @Test
  void lateMessageOfAnEarlierProcessChangesNothing() {
    DotSet write = DotSet.of(state.set(KEY, 1, Version.NO_DEADLINE, KEY.bytes()));
    isThere(70);
    others.heard("n2", heard(70, write));
    assertThat(others.holders(write, false)).isEqualTo(2);
    isThere(50);
    others.heard("n2", heard(50, DotSet.NONE));
    assertThat(others.holders(write, false)).isEqualTo(1);
    others.heard("n2", heard(70, write));
    assertThat(others.holders(write, false)).isEqualTo(1);
  }

  @Test
  void lateMessageFromBeforeAReplicaBeganAnewChangesNothing() {
    DotSet write = DotSet.of(state.set(KEY, 1, Version.NO_DEADLINE, KEY.bytes()));
    isThere(70);
    long second = LeaderlessRules.SOUND.nextWriter(70);
    long third = LeaderlessRules.SOUND.nextWriter(second);
    others.heard("n2", heard(third, DotSet.NONE));
    others.heard("n2", heard(second, write));
    assertThat(others.holders(write, false)).isEqualTo(1);
    others.heard("n2", heard(LeaderlessRules.SOUND.nextWriter(third), write));
    assertThat(others.holders(write, false)).isEqualTo(2);
  }

  /** Else a node that was away would get everything from each of the others. */
  @Test
  void leavesItToAnotherReplicaToSendWhatIsMissing() {
    for (int i = 0; i < 10; i++) {
      state.set(Key.utf8("k" + i), 1, Version.NO_DEADLINE, KEY.bytes());
    }
    others.changed(List.of("first", "away"), Set.of("first", "away"), 3);
    others.heard("first", heard(0, state.clock()));
    for (int got = 1; got < 10; got++) {
      others.heard("away", heard(7, DotSet.ofRun(1, 1, got)));
      assertThat(others.remedy("away", 100)).isEmpty();
    }
  }

  @Test
  void sendsWhatIsMissingIfNobodyElseDoes() {
    state.set(KEY, 1, Version.NO_DEADLINE, KEY.bytes());
    others.changed(List.of("first", "away"), Set.of("first", "away"), 3);
    others.heard("first", heard(0, state.clock()));
    others.heard("away", heard(7, DotSet.NONE));
    int looks = 1;
    while (others.remedy("away", 100).isEmpty()) {
      assertThat(looks++).isLessThan(10);
    }
  }

  /** Else a busy node would get more of what it already has, and be busier for it. */
  @Test
  void sendsAgainToASilentNodeLessAndLessOften() {
    state.set(KEY, 1, Version.NO_DEADLINE, KEY.bytes());
    isThere(70);
    others.heard("n2", heard(70, DotSet.NONE));
    int sent = 0;
    for (int looks = 0; looks < 100; looks++) {
      sent += others.remedy("n2", 100).isPresent() ? 1 : 0;
    }
    assertThat(sent).isBetween(5, 12);
  }
}
