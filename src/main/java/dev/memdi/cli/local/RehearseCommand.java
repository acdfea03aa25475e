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

  private final TrainingCluster.Start start;

  public RehearseCommand(TrainingCluster.Start start) {
    this.start = start;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    LoggerFactory.getLogger(RehearseCommand.class); // before several threads need it
    new TrainingCluster(start, Durability.SYNC, /* loadsAllClasses= */ true).run(LOAD);
    System.exit(ExitCode.OK); // the JVM writes the cache now, whatever threads are left
    return ExitCode.OK;
  }
}
