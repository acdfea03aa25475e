package dev.memdi.raft;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.memdi.durable.DurableLog;
import dev.memdi.raft.core.DurableChange;
import dev.memdi.raft.core.DurableState;
import dev.memdi.raft.core.log.Entry;
import dev.memdi.raft.core.log.Payload;
import dev.memdi.raft.storage.DurableFold;
import dev.memdi.raft.storage.LogEvent;
import dev.memdi.sim.disk.SimDisk;
import dev.memdi.sim.engine.RunTrace;
import dev.memdi.sim.engine.SimNode;
import dev.memdi.sim.engine.World;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Test;

/**
 * A log whose entries are written again and again, so that older ones can be deleted: whatever
 * crash, nothing that was confirmed is missing.
 */
class RewrittenLogTest {
  private static final int RUNS = 3;
  private static final int CRASHES = 8;

  private static final Config CONFIG =
      ConfigFactory.parseString(
          """
          pekko.loglevel = OFF
          memdi-journal.segment-bytes = 4KiB
          """);

  @Test
  void nothingThatWasConfirmedIsMissingAfterAnyCrash() {
    int deleted = 0;
    for (int seed = 0; seed < RUNS; seed++) {
      deleted += new Run(seed).deletedSegments;
    }
    assertThat(deleted).as("old segments are deleted").isGreaterThan(RUNS);
  }

  /** One run after another, each of a random length. */
  private static final class Run {
    private final long seed;
    private DurableState confirmed = DurableState.BLANK;
    private boolean running;
    int deletedSegments;

    Run(long seed) {
      this.seed = seed;
      try (World world = new World(seed, RunTrace.ofHash())) {
        SimNode node = world.addNode("a");
        for (int i = 0; i < CRASHES; i++) {
          running = false;
          node.start(owner(), CONFIG);
          assertThat(world.runUntil(() -> running, Duration.ofMinutes(1)))
              .as("seed %s: recovery %s", seed, i)
              .isTrue();
          world.run(Duration.ofNanos(world.random().nextInt(40_000_000)));
          node.kill();
          deletedSegments += deletedFrom(node.disks().all().getFirst());
        }
      }
    }

    private static int deletedFrom(SimDisk disk) {
      TreeSet<String> segments = new TreeSet<>(disk.names());
      segments.removeIf(name -> !name.startsWith("journal-"));
      return !segments.isEmpty() && !segments.first().contains("-0000000000000001.") ? 1 : 0;
    }

    /** Writes one entry after the other, and all of them again after each sixth. */
    private Behavior<Object> owner() {
      return Behaviors.setup(context -> {
        ActorRef<DurableLog.Command<LogEvent>> log =
            context.spawn(
                DurableLog.create(
                    "log",
                    new DurableLog.Plugins("memdi-journal", "memdi-snapshot-store"),
                    DurableFold.INSTANCE,
                    context.getSelf().narrow(),
                    context.getSelf().narrow()),
                "log");
        return recovering(context, log);
      });
    }

    private Behavior<Object> recovering(
        ActorContext<Object> context, ActorRef<DurableLog.Command<LogEvent>> log) {
      return Behaviors.receiveMessage(message -> {
        if (!(message instanceof DurableLog.Recovered<?> recovered)) {
          throw new AssertionError("seed " + seed + ": " + message);
        }
        DurableState state = (DurableState) recovered.state();
        assertThat(state.log().lastIndex())
            .as("seed %s", seed)
            .isBetween(confirmed.log().lastIndex(), confirmed.log().lastIndex() + 1);
        assertThat(state.term()).isEqualTo(state.log().lastTerm());
        confirmed = state;
        running = true;
        return writing(log, context.getSelf().narrow(), write(log, context.getSelf().narrow()));
      });
    }

    private Behavior<Object> writing(
        ActorRef<DurableLog.Command<LogEvent>> log,
        ActorRef<DurableLog.Reply> self,
        DurableState next) {
      return Behaviors.receiveMessage(message -> {
        assertThat(message).isInstanceOf(DurableLog.Done.class);
        confirmed = next;
        return writing(log, self, write(log, self));
      });
    }

    /** Returns the state after what is being written. */
    private DurableState write(
        ActorRef<DurableLog.Command<LogEvent>> log, ActorRef<DurableLog.Reply> self) {
      long last = confirmed.log().lastIndex();
      List<DurableChange> changes =
          confirmed.created().isEmpty()
              ? List.of(Stage.created(Stage.SELF, Stage.initialVoters(Stage.SELF)))
              : List.of(
                  new DurableChange.TermAdvanced(last + 1, Optional.empty()),
                  new DurableChange.EntriesAppended(
                      List.of(new Entry(last + 1, last + 1, 0, Payload.NO_OP))));
      DurableState next = confirmed;
      for (DurableChange change : changes) {
        next = next.apply(change);
      }
      log.tell(
          last % 6 == 5
              ? new DurableLog.Rewrite<>(events(next.changesSinceCompaction()), 0, self)
              : new DurableLog.Append<>(events(changes), 0, self));
      return next;
    }

    private static List<LogEvent> events(List<DurableChange> changes) {
      return changes.stream().map(LogEvent::of).toList();
    }
  }
}
