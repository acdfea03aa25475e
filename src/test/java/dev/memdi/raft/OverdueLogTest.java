package dev.memdi.raft;

import static dev.memdi.raft.core.Message.SaveClaim.State.WAITING;
import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.config.RaftSettings;
import dev.memdi.durable.journal.RetainedSegments;
import dev.memdi.raft.core.Input;
import dev.memdi.raft.core.Message;
import dev.memdi.raft.core.log.Entry;
import dev.memdi.raft.core.log.Payload;
import dev.memdi.raft.environment.ReplicaBudget;
import dev.memdi.raft.environment.ReplicaEnvironment;
import dev.memdi.raft.storage.InitialState;
import dev.memdi.raft.storage.LogWriter;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A log waits for its turn to save only until it exceeds a limit by half. */
class OverdueLogTest {
  private static final ActorTestKit KIT = ActorTestKit.create();

  private final ReplicaEnvironment environment =
      Stage.environment(KIT.system(), new Stage.HandClock(), 1);
  private final InitialState blank =
      InitialState.blank(
          environment,
          Stage.created(Stage.SELF, Stage.initialVoters(Stage.SELF, Stage.OTHER, Stage.THIRD)));
  private final LogWriter writer =
      new LogWriter(
          KIT.system().ignoreRef(),
          KIT.system().ignoreRef(),
          RetainedSegments.by("log", KIT.system().classicSystem()),
          environment,
          0,
          blank,
          0,
          Optional.empty());

  @BeforeEach
  void retainNothing() {
    RetainedSegments.tell(Map.of(), KIT.system().classicSystem());
  }

  @AfterAll
  static void shutDown() {
    KIT.shutdownTestKit();
  }

  private void append(int bytes) {
    var entry = new Entry(1, 1, 0, new Payload.Commands(List.of(LoneReplicator.burst(bytes))));
    var append = new Message.Append(1, 0, 0, List.of(entry), 1, 10, 0, 0);
    writer.write(
        blank.core().step(0, new Input.Received(Stage.OTHER.id(), append)), Optional.empty());
  }

  @ParameterizedTest
  @CsvSource({"145, false", "155, true"})
  void byItsOwnBytes(int percent, boolean isOverdue) {
    var limits = new RaftSettings.Snapshot(100_000, 100_000, 1000, 1000);

    append(percent * 1000);

    assertThat(writer.claim(limits)).isEqualTo(WAITING);
    assertThat(writer.isOverdue(limits)).isEqualTo(isOverdue);
    assertThat(writer.wantsSnapshot(limits, 1)).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"1, 145, false", "1, 155, true", "4, 145, false", "4, 155, true"})
  void byTheSegmentsThatItRetains(long scale, int percent, boolean isOverdue) {
    RaftSettings.Snapshot limits =
        new ReplicaBudget(environment.caches(), 0, 1, true).share(scale * (128 << 20)).log();
    append(100);

    RetainedSegments.tell(
        Map.of("log", limits.logBytes() * percent / 100), KIT.system().classicSystem());

    assertThat(writer.claim(limits)).isEqualTo(WAITING);
    assertThat(writer.isOverdue(limits)).isEqualTo(isOverdue);
    assertThat(writer.wantsSnapshot(limits, 1)).isTrue();
  }
}
