package dev.memdi.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.NodeId;
import dev.memdi.raft.core.DurableState;
import dev.memdi.raft.core.Message;
import dev.memdi.raft.core.Parameters;
import dev.memdi.raft.core.RaftCore;
import dev.memdi.raft.core.SafetyRules;
import dev.memdi.raft.core.log.Entry;
import dev.memdi.raft.core.log.Log;
import dev.memdi.raft.core.log.Payload;
import dev.memdi.store.CommittedEntry;
import dev.memdi.store.DirectDelivery;
import dev.memdi.store.IndexHosts;
import dev.memdi.store.PublishedTable;
import dev.memdi.store.Store;
import dev.memdi.store.StoreBounds;
import dev.memdi.store.StoreListener;
import dev.memdi.store.StoreRules;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.testkit.typed.javadsl.BehaviorTestKit;
import org.junit.jupiter.api.Test;

/** A follower that was recovered with one entry in term 3. A replay of its store never ends. */
class ReplayHoldbackTest {
  private static final Message APPENDED = new Message.Appended(3, 1, 0);
  private static final Optional<NodeId> FOR_OTHER = Optional.of(Stage.OTHER.id());

  private final PublishedTable table = new PublishedTable();
  private final ReplayHoldback holdback = new ReplayHoldback(table, core(3, FOR_OTHER));
  private final BehaviorTestKit<Store.Command> store =
      BehaviorTestKit.create(
          Store.create(
              0,
              new Stage.HandClock(),
              StoreRules.SOUND,
              StoreBounds.DEFAULT,
              Optional.empty(),
              _ -> {},
              new DirectDelivery(),
              Optional.empty(),
              table,
              IndexHosts.unused(new Stage.HandClock()),
              new StoreListener() {}));

  @Test
  void followerAcknowledgesNothingWhileItReplaysItsLog() {
    assertThat(holdback.drops(APPENDED, core(3, FOR_OTHER))).isFalse();

    replayFrom(1);

    assertThat(holdback.drops(APPENDED, core(3, FOR_OTHER))).isTrue();
    assertThat(holdback.drops(APPENDED, core(4, Optional.empty()))).isTrue();
  }

  @Test
  void followerAcknowledgesIfItHasVotedSinceItsStart() {
    replayFrom(1);

    assertThat(holdback.drops(APPENDED, core(4, FOR_OTHER))).isFalse();
  }

  @Test
  void followerAcknowledgesWhileItAppliesLaterEntries() {
    store.run(new Store.Apply(List.of(CommittedEntry.empty(1, 0))));

    replayFrom(2);

    assertThat(table.isReplayingFrom(2)).isTrue();
    assertThat(holdback.drops(APPENDED, core(3, FOR_OTHER))).isFalse();
  }

  private void replayFrom(long index) {
    store.run(
        new Store.Apply(
            List.of(CommittedEntry.of(index, 0, List.of(LoneReplicator.burst(2 << 20))))));
  }

  private static RaftCore core(long term, Optional<NodeId> vote) {
    Log log =
        Log.startingAt(
                new Log.Base(0, 0, 0, Stage.initialVoters(Stage.SELF, Stage.OTHER).configuration()))
            .append(new Entry(3, 1, 0, Payload.NO_OP));
    DurableState state = new DurableState(Optional.empty(), false, term, vote, log, false);
    Parameters parameters =
        new Parameters(
            100_000_000, 0.01, true, 200_000_000, 150_000_000, 400, 800, 2, 3, false, false);
    return RaftCore.recovered(Stage.SELF.id(), parameters, SafetyRules.RAFT, state, 1, 0, 0);
  }
}
