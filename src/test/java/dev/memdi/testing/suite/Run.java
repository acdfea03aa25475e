package dev.memdi.testing.suite;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Runs classes in lanes, each with one JVM at a time.
 *
 * @param options for the JVMs of the tests
 * @param logs the directory for the output of each class
 * @param limit the time after which a class counts as hung
 */
record Run(List<Lane> lanes, List<String> options, Path logs, Duration limit) {
  /** Returns when the queue is empty. The lanes report each result on their own threads. */
  void execute(ClassQueue queue, Consumer<ClassResult> results)
      throws IOException, InterruptedException, ExecutionException {
    Files.createDirectories(logs);
    List<Callable<Boolean>> tasks =
        IntStream.range(0, lanes.size())
            .<Callable<Boolean>>mapToObj(lane -> () -> work(lane, queue, results))
            .toList();
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      for (Future<Boolean> lane : threads.invokeAll(tasks)) {
        lane.get();
      }
    }
  }

  Path logOf(String name) {
    return logs.resolve(name + ".log");
  }

  private boolean work(int lane, ClassQueue queue, Consumer<ClassResult> results)
      throws IOException, InterruptedException {
    List<String> ofLane = new ArrayList<>(options);
    ofLane.add("-Dtest.lane=" + lane);
    Optional<TestClass> next = queue.take(lanes.get(lane));
    while (next.isPresent()) {
      Path output = logs.resolve("lane-" + lane + ".log");
      try (WorkerJvm jvm = new WorkerJvm(next.get().kind(), ofLane, output)) {
        boolean isClean;
        do {
          TestClass test = next.get();
          ClassResult result =
              jvm.run(test.name(), logOf(test.name()), limit, () -> queue.mayStarve(test));
          queue.finish(test);
          results.accept(result);
          isClean = !result.hasFailed(); // a failed test may leave nodes, or keys in shared ones
          next = queue.take(lanes.get(lane));
        } while (isClean && next.filter(jvm::canRun).isPresent());
      } catch (IOException e) {
        next.ifPresent(queue::finish); // or simulations would count as starved for ever
        throw e;
      }
    }
    return true;
  }
}
