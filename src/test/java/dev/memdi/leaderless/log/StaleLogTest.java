package dev.memdi.leaderless.log;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.memdi.durable.DurableLog;
import dev.memdi.durable.LogTask;
import dev.memdi.leaderless.core.StoredChange;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StaleLogTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final StoredChange.Complete COMPLETE = new StoredChange.Complete(true, 1);
  private static final PartitionStorage LOG =
      new PartitionStorage(
          "carts",
          new DurableLog.Plugins("memdi-journal", "memdi-snapshot-store"),
          true,
          () -> Long.MAX_VALUE);

  /** Returns the state that the log has recorded, and then marks the log as complete. */
  private static StoredChange.Complete run(ActorTestKit kit) {
    TestProbe<PartitionLogMessage> partition = kit.createTestProbe();
    TestProbe<DurableLog.Reply> replies = kit.createTestProbe();
    ActorRef<Object> opener = kit.spawn(LogOpener.create(LOG, partition.getRef(), false));
    var opened = partition.expectMessageClass(PartitionLogMessage.Opened.class, PATIENCE);
    PartitionEvent event = new PartitionEvent.Forced(COMPLETE);
    opened.log().tell(new DurableLog.Append<>(List.of(event), 1, replies.getRef()));
    replies.receiveMessage(PATIENCE);
    kit.stop(opener, PATIENCE);
    return opened.found().state().complete();
  }

  @Test
  void markedLogCountsInNoQuorumAndQuarantineIsReported(@TempDir Path data) throws IOException {
    ActorTestKit kit =
        ActorTestKit.create(
            ConfigFactory.parseMap(
                    Map.of(
                        "memdi-journal.directory", data.toString(),
                        "memdi-journal.segment-bytes", "64KiB",
                        "memdi-snapshot-store.directory", data.toString()))
                .withFallback(ConfigFactory.load()));
    try {
      run(kit);
      assertThat(run(kit)).isEqualTo(COMPLETE);

      LogTask.<Boolean>await(
          kit.system(),
          done -> StaleLog.mark(LOG.name(), LOG.plugins(), () -> done.complete(true)));

      assertThat(run(kit)).isEqualTo(StoredChange.Complete.NOT);

      Path kept = Files.createDirectory(data.resolve("damaged-carts"));
      TestProbe<PartitionLogMessage> partition = kit.createTestProbe();
      kit.spawn(LogOpener.create(LOG, partition.getRef(), false));
      partition.awaitAssert(PATIENCE, () -> assertThat(LOG.health().quarantine()).isPresent());
      Files.delete(kept);
      partition.awaitAssert(PATIENCE, () -> assertThat(LOG.health().quarantine()).isEmpty());
    } finally {
      kit.shutdownTestKit();
    }
  }
}
