package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.multijvm.CrowdCluster.Shape;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.function.ThrowingConsumer;

/**
 * Nodes with small heaps serve one {@link Crowd} after another, without a restart. {@link CrowdRun}
 * has the checks after each crowd, and docs/internals/verification.md the system properties. The
 * tests of a class share their nodes.
 */
abstract class ServingCrowds {
  static final int MIB = 1 << 20;
  static final String HEAP = System.getProperty("crowd.heap", "256m");
  static final int HEAP_MIB =
      Integer.parseInt(HEAP.replaceFirst("[mg]$", "")) * (HEAP.endsWith("g") ? 1024 : 1);

  /** Only ends a wait that would never end. */
  private static final Duration UNTIL_ANSWERED = Duration.ofMinutes(3);

  static Optional<CrowdCluster> running = Optional.empty();

  String test = "";

  @BeforeEach
  void noteName(TestInfo info) {
    test = info.getTestMethod().orElseThrow().getName();
  }

  @AfterAll
  static void stopNodes() throws IOException {
    stop(false);
  }

  /** Tests in which three nodes may refuse any request of a crowd. */
  final Stream<DynamicTest> survive(Stream<Crowd> crowds) {
    return crowds.map(crowd ->
        DynamicTest.dynamicTest(
            crowd.toString(),
            () ->
                on(
                    new Shape(3, HEAP_MIB, true),
                    crowd.toString(),
                    nodes -> CrowdRun.serve(nodes, test, crowd, Duration.ofSeconds(7)))));
  }

  final void assertAnswers(Shape shape, Crowd crowd, int count, String... kinds) throws Exception {
    on(
        shape,
        test + " (" + crowd + ")",
        nodes -> {
          CrowdAnswers answers = CrowdRun.serve(nodes, test, crowd, UNTIL_ANSWERED);
          assertThat(answers.counts().keySet()).as("%s", answers).isSubsetOf(kinds);
          assertThat(answers.counts().values().stream().mapToInt(n -> n).sum()).isEqualTo(count);
        });
  }

  /**
   * Uses the running nodes if they have that shape. After a failure, the next test gets new ones.
   */
  static void on(Shape shape, String what, ThrowingConsumer<CrowdCluster> use) throws IOException {
    boolean fresh = running.filter(cluster -> cluster.shape.equals(shape)).isEmpty();
    if (fresh) {
      stop(false);
      running = Optional.of(new CrowdCluster(shape));
    }
    CrowdCluster cluster = running.orElseThrow();
    try {
      if (fresh) {
        cluster.start();
      }
      use.accept(cluster);
      cluster.assertAlive();
    } catch (Throwable failure) {
      String reason = failure.toString();
      try {
        cluster.assertAlive();
      } catch (AssertionError ended) {
        reason = ended.getMessage(); // other failures follow from it
      } finally {
        stop(true);
      }
      throw new AssertionError(
          "%s%nin %s%nThe logs are in %s".formatted(reason, what, cluster.folder()), failure);
    }
  }

  static void stop(boolean failed) throws IOException {
    if (running.isPresent()) {
      CrowdCluster cluster = running.get();
      running = Optional.empty();
      cluster.stop(failed);
    }
  }
}
