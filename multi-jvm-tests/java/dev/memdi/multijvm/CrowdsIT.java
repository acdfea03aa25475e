package dev.memdi.multijvm;

import static dev.memdi.multijvm.CrowdGenerator.GET;
import static dev.memdi.multijvm.CrowdGenerator.PUBLISH;
import static dev.memdi.multijvm.CrowdGenerator.SET;
import static dev.memdi.multijvm.CrowdGenerator.SUBSCRIBE;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import dev.memdi.multijvm.Crowd.Event;
import dev.memdi.multijvm.Crowd.Group;
import dev.memdi.multijvm.Crowd.Layout;
import dev.memdi.multijvm.CrowdCall.Data;
import dev.memdi.multijvm.CrowdCall.Template;
import dev.memdi.multijvm.CrowdCluster.Shape;
import dev.memdi.testing.TestProfile;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/** Random crowds at three nodes with default settings, and at four during a resharding. */
@Tag("long")
class CrowdsIT extends ServingCrowds {
  @TestFactory
  Stream<DynamicTest> nodesSurviveRandomCrowds() {
    return draw(TestProfile.size(4, 30), false);
  }

  @TestFactory
  Stream<DynamicTest> nodesSurviveRandomCrowdsDuringALoan() {
    return draw(TestProfile.size(1, 10), true);
  }

  @Test
  @Tag("soak")
  void nodesSurviveHugeRepliesAndMessagesDuringALoan() throws Exception {
    Crowd crowd =
        Crowd.of(
                Layout.ONE_SHARD_IN_MEMORY,
                90,
                Group.of(40, GET, 15_000_000).times(10),
                Group.of(40, PUBLISH, 15_000_000).times(10),
                Group.of(60, PUBLISH, 5_000_000).times(10),
                Group.of(50, SUBSCRIBE, 0).thatRead(Crowd.Reading.SLOWLY))
            .with(Event.RETIRED_SHARD);
    serveAtFourNodes(crowd);
  }

  @Test
  @Tag("soak")
  void nodesSurviveWatchersAndPublishingScriptsDuringALoan() throws Exception {
    Crowd crowd =
        Crowd.of(
                Layout.ONE_SHARD_IN_MEMORY,
                90,
                Group.of(20, PUBLISH, 4_000_000).in(Crowd.Form.SCRIPT, 1).times(10),
                Group.of(40, PUBLISH, 600_000).in(Crowd.Form.SCRIPT, 4).times(10),
                Group.of(50, SUBSCRIBE, 0).thatRead(Crowd.Reading.SLOWLY),
                Group.of(2, SET, 1_500_000).times(10),
                Group.of(100, new Template(Data.NONE, CrowdCall.WATCH_CHANGES), 0)
                    .over(Crowd.Protocol.HTTP)
                    .thatRead(Crowd.Reading.SLOWLY))
            .with(Event.RETIRED_SHARD);
    serveAtFourNodes(crowd);
  }

  private void serveAtFourNodes(Crowd crowd) throws IOException {
    on(
        new Shape(4, HEAP_MIB, false),
        crowd.toString(),
        nodes -> CrowdRun.serve(nodes, test, crowd, Duration.ofSeconds(7)));
  }

  private static Stream<DynamicTest> draw(long usualCount, boolean duringLoan) {
    long first = Long.getLong("crowd.seed", TestProfile.firstSeed());
    long minutes = Long.getLong("crowd.minutes", 0);
    long count = Long.getLong("crowd.count", minutes > 0 ? Long.MAX_VALUE : usualCount);
    long end = System.nanoTime() + Duration.ofMinutes(minutes).toNanos();
    String listed = System.getProperty("crowd.seeds", "");
    AtomicBoolean failed = new AtomicBoolean();
    LongStream seeds =
        listed.isEmpty()
            ? LongStream.iterate(first, seed -> seed + 1).limit(count)
            : Stream.of(listed.split(",")).mapToLong(Long::parseLong);
    return seeds
        .takeWhile(_ -> minutes == 0 || System.nanoTime() < end)
        .takeWhile(_ -> !failed.get() || Boolean.getBoolean("crowd.keep-going"))
        .mapToObj(seed ->
            dynamicTest(
                "seed " + seed,
                () -> {
                  boolean failedEarlier = failed.getAndSet(true);
                  serve(seed, duringLoan);
                  failed.set(failedEarlier);
                }));
  }

  private static void serve(long seed, boolean duringLoan) throws Exception {
    long heap = (long) HEAP_MIB * MIB;
    Crowd crowd =
        duringLoan ? CrowdGenerator.drawDuringLoan(seed, heap) : CrowdGenerator.draw(seed, heap);
    Duration time = Duration.ofSeconds(Math.round(7 * Math.sqrt(HEAP_MIB / 256.0)));
    String what =
        ("seed %d (%s). To repeat it, run CrowdsIT#nodesSurviveRandomCrowds%s with -Dcrowd.seed=%d"
                + " -Dcrowd.count=1 -Dcrowd.heap=%s -Dtest.loops=%d")
            .formatted(
                seed, crowd, duringLoan ? "DuringALoan" : "", seed, HEAP, CrowdCluster.LOOPS);
    on(
        new Shape(duringLoan ? 4 : 3, HEAP_MIB, false),
        what,
        nodes -> CrowdRun.serve(nodes, "seed " + seed, crowd, time));
  }
}
