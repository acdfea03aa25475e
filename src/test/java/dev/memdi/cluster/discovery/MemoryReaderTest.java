package dev.memdi.cluster.discovery;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.LoggingTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.ManualTime;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

class MemoryReaderTest {
  private static final ActorTestKit KIT = ActorTestKit.create(ManualTime.config());
  private static final FormerCluster FORMER = new FormerCluster(7, 3, Optional.empty());

  @AfterAll
  static void shutDown() {
    KIT.shutdownTestKit();
  }

  @Test
  void logsWhyALogCannotBeReadAndReadsItAgain() {
    ArrayDeque<ClusterMemory.Answer> answers =
        new ArrayDeque<>(
            List.of(
                new ClusterMemory.Answer(FormerCluster.NONE, Optional.of("the disk is gone")),
                new ClusterMemory.Answer(FORMER, Optional.empty())));
    TestProbe<FormerCluster> told = KIT.createTestProbe();

    ActorRef<Object> reader =
        LoggingTestKit.warn("the disk is gone")
            .expect(
                KIT.system(),
                () ->
                    KIT.spawn(
                        MemoryReader.create(
                            receiver -> receiver.accept(answers.remove()), told.ref()::tell)));
    told.expectMessage(FormerCluster.NONE);
    told.expectNoMessage(Duration.ZERO);

    ManualTime.get(KIT.system()).timePasses(MemoryReader.PAUSE);
    told.expectMessage(FORMER);
    told.expectTerminated(reader);
  }
}
