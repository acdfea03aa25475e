package dev.memdi.node;

import dev.memdi.node.logging.LoggedErrors;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Halts a server after a fatal error, or if its stop hangs. An orderly stop needs the event loops,
 * so it can't be trusted then. Only for memdi's own process, never for an application's.
 */
public final class ProcessHalt {
  /** Less than the 30 s after which supervisors commonly kill a process. */
  public static final Duration STOPS_WITHIN = Duration.ofSeconds(25);

  /** As of {@code -XX:+ExitOnOutOfMemoryError}, which covers neither direct memory nor threads. */
  private static final int EXIT_CODE = 3;

  private static final Duration LOGS_WITHIN = Duration.ofSeconds(2);

  private final Duration stopsWithin;

  private ProcessHalt(Duration stopsWithin) {
    this.stopsWithin = stopsWithin;
  }

  public static ProcessHalt install(Duration stopsWithin) {
    ProcessHalt process = new ProcessHalt(stopsWithin);
    LoggedErrors.onOutOfMemory(error -> halt("out of memory", error));
    Thread.setDefaultUncaughtExceptionHandler(ProcessHalt::uncaught);
    Runtime.getRuntime().addShutdownHook(new Thread(process::exiting, "memdi-exit"));
    return process;
  }

  /** Also limits a stop that the node begins itself, as after its removal from the cluster. */
  public void limitStopOf(ActorSystem<?> system) {
    CoordinatedShutdown.get(system)
        .addTask(
            CoordinatedShutdown.PhaseBeforeServiceUnbind(),
            "memdi-limits-stop",
            () -> {
              limitStop();
              return CompletableFuture.completedStage(Done.getInstance());
            });
  }

  private static void uncaught(Thread thread, Throwable thrown) {
    String what = "thread " + thread.getName() + " has failed";
    if (thrown instanceof VirtualMachineError || thrown instanceof LinkageError) {
      halt(what, thrown);
    } else {
      LoggerFactory.getLogger(ProcessHalt.class).error(what, thrown);
    }
  }

  /** The handler of Pekko's threads can't be replaced. It prints a fatal error, and calls exit. */
  private void exiting() {
    Thread.getAllStackTraces()
        .forEach((thread, stack) -> {
          if (calls(stack, "uncaughtException") && calls(stack, "exit")) {
            halt("thread " + thread.getName() + " has failed", null);
          }
        });
    limitStop();
  }

  private static boolean calls(StackTraceElement[] stack, String method) {
    return Arrays.stream(stack).anyMatch(frame -> frame.getMethodName().equals(method));
  }

  private void limitStop() {
    Thread.ofPlatform()
        .daemon()
        .name("memdi-stop-limit")
        .start(() -> {
          try {
            Thread.sleep(stopsWithin);
            halt("the stop has not ended within " + stopsWithin.toSeconds() + " s", null);
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
          }
        });
  }

  /** Another thread logs, since the log may block. It passes text, or it would come here again. */
  private static synchronized void halt(String why, @Nullable Throwable cause) {
    try {
      StringWriter line = new StringWriter().append("ending with code " + EXIT_CODE + ": " + why);
      if (cause != null) {
        cause.printStackTrace(new PrintWriter(line.append(": ")));
      }
      Thread.ofPlatform()
          .start(() -> LoggerFactory.getLogger(ProcessHalt.class).error("{}", line))
          .join(LOGS_WITHIN);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      Runtime.getRuntime().halt(EXIT_CODE);
    }
  }
}
