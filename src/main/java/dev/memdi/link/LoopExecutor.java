package dev.memdi.link;

import com.typesafe.config.Config;
import dev.memdi.config.Settings;
import io.netty.channel.EventLoopGroup;
import java.lang.Thread.UncaughtExceptionHandler;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.dispatch.DispatcherPrerequisites;
import org.apache.pekko.dispatch.ExecutorServiceConfigurator;
import org.apache.pekko.dispatch.ExecutorServiceFactory;

/** Makes {@link EventLoops} available as the {@code executor} of a Pekko dispatcher. */
public final class LoopExecutor extends ExecutorServiceConfigurator {
  /**
   * The dispatcher of the data path does the work, so a few threads are enough for reading and
   * writing.
   */
  private static final int MAX_OWN_THREADS = 4;

  private final int threads;

  /** Called by Pekko with the configuration of the dispatcher. */
  public LoopExecutor(Config config, DispatcherPrerequisites prerequisites) {
    super(config, prerequisites);
    int configured = config.getInt("threads");
    threads =
        configured > 0 ? configured : Math.max(1, Runtime.getRuntime().availableProcessors() / 2);
  }

  /**
   * The threads for channels. They are those of {@link Settings#DATA_PATH}, so that neither has to
   * wake the other. If that dispatcher uses another executor, they are {@link #ownThreads}.
   */
  public static CompletionStage<EventLoopGroup> threadsOf(ActorSystem<?> system) {
    CompletableFuture<Optional<EventLoops>> found = new CompletableFuture<>();
    system
        .dispatchers()
        .lookup(DispatcherSelector.fromConfig(Settings.DATA_PATH))
        .execute(() -> found.complete(EventLoops.ofThisThread()));
    return found.thenApply(
        loops -> loops.map(EventLoops::group).orElseGet(() -> ownThreads(system)));
  }

  /**
   * Runs a task when the calling event loop has done the work that waits for it. Another thread
   * passes it to {@code otherwise}.
   */
  public static void atEndOfTurn(Runnable task, Executor otherwise) {
    EventLoops.current()
        .ifPresentOrElse(loop -> EventLoops.atEndOfTurn(loop, task), () -> otherwise.execute(task));
  }

  /** Separate threads for channels, which stop with the actor system. */
  public static EventLoopGroup ownThreads(ActorSystem<?> system) {
    EventLoops own =
        new EventLoops(
            Math.min(MAX_OWN_THREADS, Runtime.getRuntime().availableProcessors()),
            "memdi-channels",
            errorHandler(classic(system).threadFactory()));
    var _ = system.getWhenTerminated().thenRun(own::shutdown);
    return own.group();
  }

  private static ExtendedActorSystem classic(ActorSystem<?> system) {
    return (ExtendedActorSystem) Adapter.toClassic(system);
  }

  @Override
  public ExecutorServiceFactory createExecutorServiceFactory(String id, ThreadFactory ofSystem) {
    return () -> new EventLoops(threads, id, errorHandler(ofSystem));
  }

  /**
   * Pekko's handler of uncaught errors, which stops the actor system after a fatal one. The factory
   * sets it on each thread that it creates. There is no other way to get it.
   */
  private static UncaughtExceptionHandler errorHandler(ThreadFactory ofSystem) {
    return ofSystem.newThread(() -> {}).getUncaughtExceptionHandler();
  }
}
