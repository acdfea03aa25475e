package dev.memdi.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.NodeId;
import dev.memdi.raft.core.log.Configuration;
import dev.memdi.raft.core.log.Log;
import dev.memdi.raft.core.log.Peer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

/** What a replica recovers from its durable changes. */
class DurableStateTest {
  private static final NodeId SELF = Given.id("a");
  private static final DurableChange.Created CREATED =
      new DurableChange.Created(
          SELF, new ShardBootstrap.InitialVoters(List.of(new Peer(SELF, "a"))), true);
  private static final DurableChange.Created ADDED =
      new DurableChange.Created(SELF, CREATED.initialVoters(), false);

  @Test
  void onlyAnInitialVoterStartsWithTheInitialVoters() {
    assertThat(DurableState.BLANK.apply(CREATED).log().configuration().isVoter(SELF)).isTrue();
    assertThat(DurableState.BLANK.apply(ADDED).log().configuration()).isEqualTo(Configuration.NONE);
  }

  @Test
  void onlyAnInitialVoterWithoutVoteOrEntryMayRollBackItsCreation() {
    DurableState created = DurableState.BLANK.apply(CREATED);
    assertThat(SafetyRules.RAFT.mayRollBackBootstrap(created)).isTrue();

    assertThat(
            List.of(
                DurableState.BLANK.apply(ADDED),
                created.apply(new DurableChange.TermAdvanced(1, Optional.of(SELF))),
                created.apply(new DurableChange.EntriesAppended(Given.entries(1, 1))),
                created.apply(
                    new DurableChange.SnapshotInstalled(new Log.Base(5, 1, 0, Given.voters("a"))))))
        .noneMatch(SafetyRules.RAFT::mayRollBackBootstrap);
  }

  @Property(tries = 60)
  void rewrittenChangesLeadToTheSameState(@ForAll long seed) {
    Random random = new Random(seed);
    DurableState state = DurableState.BLANK.apply(CREATED);
    List<DurableState> sinceSnapshot = new ArrayList<>(List.of(DurableState.BLANK, state));
    for (int i = 0; i < 40; i++) {
      if (random.nextInt(15) == 0 && state.log().lastIndex() > state.log().baseIndex()) {
        state = compacted(state, random);
        sinceSnapshot.clear();
      } else {
        state = state.apply(change(state, random));
      }
      sinceSnapshot.add(state);
      for (DurableState earlier : sinceSnapshot) {
        DurableState again = earlier;
        for (DurableChange change : state.changesSinceCompaction()) {
          again = again.apply(change);
        }
        assertThat(again).isEqualTo(state);
      }
    }
  }

  /** The head of a snapshot, which may have entries after it. */
  private static DurableState compacted(DurableState state, Random random) {
    Log log = state.log();
    long length = log.lastIndex() - log.baseIndex();
    return new DurableState(
        state.created(),
        false,
        state.term(),
        state.vote(),
        log.compactTo(log.floor(log.lastIndex() - random.nextInt((int) length))),
        state.exposed());
  }

  private static DurableChange change(DurableState state, Random random) {
    Log log = state.log();
    long next = log.lastIndex() + 1;
    return switch (random.nextInt(8)) {
      case 0 -> new DurableChange.TermAdvanced(state.term() + 1, Optional.of(SELF));
      case 1 -> new DurableChange.Exposed();
      case 2 -> new DurableChange.Settled();
      case 3 ->
          new DurableChange.TailRemoved(next - random.nextInt((int) (next - log.baseIndex())));
      default ->
          new DurableChange.EntriesAppended(
              List.of(Given.wide(state.term(), next, 1 + random.nextInt(3))));
    };
  }
}
