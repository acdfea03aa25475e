package dev.memdi.cli.local;

import dev.memdi.api.Durability;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;

/**
 * {@code memdi rehearse}: runs a {@link TrainingCluster} to create the start cache. Meanwhile the
 * JVM records the loaded classes. With this cache, later nodes start faster.
 */
@Command(
    name = "rehearse",
    hidden = true,
    description = "Runs a cluster for a short time, so that the JVM can record its start cache.")
public final class RehearseCommand implements Callable<Integer> {
  private static final Duration LOAD = Duration.ofSeconds(15);

  /** Runs the beginning of a warm-up in the background, which has classes of its own. */
  public interface ShortWarmUp {
    void run() throws IOException;
  }

  private final TrainingCluster.Start start;
  private final ShortWarmUp warmUp;

  public RehearseCommand(TrainingCluster.Start start, ShortWarmUp warmUp) {
    this.start = start;
    this.warmUp = warmUp;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    LoggerFactory.getLogger(RehearseCommand.class); // before several threads need it
    new TrainingCluster(start, Durability.SYNC, /* loadsAllClasses= */ true).run(LOAD);
    try {
      warmUp.run();
    } catch (IOException e) { // as with a temporary directory whose path is too long for a socket
      LoggerFactory.getLogger(RehearseCommand.class).warn("the cache lacks the warm-up", e);
    }
    System.exit(ExitCode.OK); // the JVM writes the cache now, whatever threads are left
    return ExitCode.OK;
  }
}
