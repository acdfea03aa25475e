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

/** Random crowds at three nodes, also through stops and reshardings, and at four during a loan. */
@Tag("long")
class CrowdsIT extends ServingCrowds {
  private enum Kind {
    PLAIN(""),
    DURING_A_LOAN("DuringALoan"),
    /** Its nodes are patient, so that only a stop can leave an outcome unknown. */
    WITH_AN_OPERATOR("WithAnOperator");

    final String endOfTestName;

    Kind(String endOfTestName) {
      this.endOfTestName = endOfTestName;
    }
  }

  @TestFactory
  Stream<DynamicTest> nodesSurviveRandomCrowds() {
    return draw(TestProfile.size(2, 30), Kind.PLAIN);
  }

  @TestFactory
  Stream<DynamicTest> nodesSurviveRandomCrowdsDuringALoan() {
    return draw(TestProfile.size(1, 10), Kind.DURING_A_LOAN);
  }

  @TestFactory
  Stream<DynamicTest> nodesSurviveRandomCrowdsWithAnOperator() {
    return draw(TestProfile.size(1, 6) * Event.OF_OPERATORS.size(), Kind.WITH_AN_OPERATOR);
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

  private static Stream<DynamicTest> draw(long usualCount, Kind kind) {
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
                  serve(seed, kind);
                  failed.set(failedEarlier);
                }));
  }

  private static void serve(long seed, Kind kind) throws Exception {
    long heap = (long) HEAP_MIB * MIB;
    Crowd crowd =
        switch (kind) {
          case PLAIN -> CrowdGenerator.draw(seed, heap);
          case DURING_A_LOAN -> CrowdGenerator.drawDuringLoan(seed, heap);
          case WITH_AN_OPERATOR -> CrowdGenerator.drawWithOperator(seed, heap);
        };
    Duration time = Duration.ofSeconds(Math.round(7 * Math.sqrt(HEAP_MIB / 256.0)));
    String what =
        ("seed %d (%s). To repeat it, run CrowdsIT#nodesSurviveRandomCrowds%s with -Dcrowd.seed=%d"
                + " -Dcrowd.count=1 -Dcrowd.heap=%s -Dtest.loops=%d")
            .formatted(seed, crowd, kind.endOfTestName, seed, HEAP, CrowdCluster.LOOPS);
    on(
        new Shape(kind == Kind.DURING_A_LOAN ? 4 : 3, HEAP_MIB, kind == Kind.WITH_AN_OPERATOR),
        what,
        nodes -> CrowdRun.serve(nodes, "seed " + seed, crowd, time));
  }
}
