package dev.memdi.node.shard;

import com.typesafe.config.Config;
import dev.memdi.config.Settings;
import dev.memdi.coordination.CoroutineSetup;
import dev.memdi.lua.LuaLimits;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.dispatch.DispatcherPrerequisites;
import org.apache.pekko.dispatch.ExecutorServiceConfigurator;
import org.apache.pekko.dispatch.ExecutorServiceFactory;

/** The executor of {@link Settings#COORDINATORS}. Its threads have the stack that Lua needs. */
public final class CoordinatorThreads extends ExecutorServiceConfigurator {
  private static final int STACK_OF_ANY_THREAD = 1 << 20;

  /** For runs that pause. Each works only while a thread of the dispatcher waits for it. */
  private static final Executor OF_COROUTINES =
      new ThreadPoolExecutor(
          0,
          Integer.MAX_VALUE,
          1,
          TimeUnit.SECONDS,
          new SynchronousQueue<>(),
          Thread.ofPlatform()
              .daemon()
              .name("memdi-coroutine-", 1)
              .stackSize(LuaLimits.DEFAULT.stackBytes())
              .factory());

  private final int threads;

  /** Pekko calls it by reflection. */
  public CoordinatorThreads(Config config, DispatcherPrerequisites prerequisites) {
    super(config, prerequisites);
    int cores = Runtime.getRuntime().availableProcessors();
    this.threads = Math.max(2, Math.min(cores / 2, config.getInt("most-threads")));
  }

  /** With another executor, as in the simulator, scripts nest less deeply. */
  static LuaLimits limits(Config ofSystem) {
    String executor = ofSystem.getString(Settings.COORDINATORS + ".executor");
    return executor.equals(CoordinatorThreads.class.getName())
        ? LuaLimits.DEFAULT
        : LuaLimits.DEFAULT.withStackBytes(STACK_OF_ANY_THREAD);
  }

  static Executor ofCoroutines(ActorSystem<?> system) {
    return system
        .settings()
        .setup()
        .get(CoroutineSetup.class)
        .map(setup -> setup.threads)
        .orElse(OF_COROUTINES);
  }

  @Override
  public ExecutorServiceFactory createExecutorServiceFactory(String id, ThreadFactory usual) {
    ThreadFactory factory =
        task -> {
          Thread model = usual.newThread(task);
          Thread thread =
              new Thread(null, task, model.getName() + "-" + id, LuaLimits.DEFAULT.stackBytes());
          thread.setDaemon(model.isDaemon());
          thread.setContextClassLoader(model.getContextClassLoader());
          thread.setUncaughtExceptionHandler(model.getUncaughtExceptionHandler());
          return thread;
        };
    return () -> {
      var pool =
          new ThreadPoolExecutor(
              threads, threads, 1, TimeUnit.MINUTES, new LinkedBlockingQueue<>(), factory);
      pool.allowCoreThreadTimeOut(true);
      return pool;
    };
  }
}
