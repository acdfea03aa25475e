package dev.memdi.raft.core;

import static dev.memdi.raft.core.Message.SaveClaim.State.IDLE;
import static dev.memdi.raft.core.Message.SaveClaim.State.SAVING;
import static dev.memdi.raft.core.Message.SaveClaim.State.WAITING;
import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.raft.core.Message.SaveClaim;
import org.junit.jupiter.api.Test;

/** When a replica on node a, which has waited since time 0 with ticket 5, may save. */
class SaveTurnsTest {
  private static final long SECOND = 1_000_000_000;

  private RaftCore core = Subject.leader("b", "c").core;
  private SaveTurns turns = SaveTurns.NONE;

  private void hear(String node, int shard, SaveClaim.State state, long ticket) {
    turns = turns.with(new SaveTurns.Heard(node, shard, new SaveClaim(1, state, ticket), 0));
  }

  private boolean hasTurn() {
    return turns.isTurnOf(core, 5, 0, SECOND);
  }

  @Test
  void replicaListensBeforeItBegins() {
    assertThat(turns.isTurnOf(core, 5, 0, SECOND / 4)).isFalse();
    assertThat(hasTurn()).isTrue();
  }

  @Test
  void earlierTicketGoesFirstAndThenTheEarlierName() {
    hear("b", 0, WAITING, 5);
    assertThat(hasTurn()).isTrue();
    hear("b", 0, WAITING, 4);
    assertThat(hasTurn()).isFalse();
  }

  @Test
  void nodeIsBusyUntilItHasSavedAllShards() {
    hear("b", 0, SAVING, 9);
    hear("b", 1, SAVING, 9);
    hear("b", 0, IDLE, 9);
    assertThat(hasTurn()).isFalse();
    assertThat(turns.saving(core, SECOND)).containsExactly(Given.id("b"));
    hear("b", 1, IDLE, 9);
    assertThat(hasTurn()).isTrue();
  }

  @Test
  void ownNodeAndNodesWithoutAVoteDelayNobody() {
    hear("a", 1, SAVING, 1);
    hear("x", 1, SAVING, 1);
    assertThat(hasTurn()).isTrue();
  }

  @Test
  void claimEndsUnlessItIsRepeated() {
    hear("b", 0, SAVING, 1);
    assertThat(turns.isTurnOf(core, 5, 0, 3 * SECOND)).isTrue();
    assertThat(turns.saving(core, 3 * SECOND)).isEmpty();
  }

  @Test
  void twoOfFiveSaveAtOnce() {
    core = Subject.leader("b", "c", "d", "e").core;
    hear("b", 0, SAVING, 1);
    assertThat(hasTurn()).isTrue();
    hear("c", 0, WAITING, 1);
    assertThat(hasTurn()).isFalse();
  }

  @Test
  void onlyLargeTablesWithThreeVotersTakeTurns() {
    assertThat(SaveTurns.areTakenBy(core, 1 << 30)).isTrue();
    assertThat(SaveTurns.areTakenBy(core, 1 << 20)).isFalse();
    assertThat(SaveTurns.areTakenBy(Subject.leader("b").core, 1 << 30)).isFalse();
  }
}
