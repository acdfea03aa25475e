package example;

import com.typesafe.config.ConfigFactory;
import dev.memdi.Memdi;
import dev.memdi.api.Key;
import dev.memdi.testkit.MemdiTestKit;
import javax.cache.Caching;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.slf4j.LoggerFactory;

/** Counts with an embedded node and with the test kit. Then prints which libraries it uses. */
public final class Counter {
  public static void main(String[] arguments) {
    ActorSystem<Void> system =
        ActorSystem.create(Behaviors.empty(), "counter", Memdi.configure(ConfigFactory.load()));
    try {
      var store = Memdi.get(system).keyValues();
      store.increment(Key.utf8("visits"), 1).toCompletableFuture().join();
      long count = store.increment(Key.utf8("visits"), 1).toCompletableFuture().join();
      System.out.println("counted to " + count);
    } finally {
      system.terminate();
    }
    try (MemdiTestKit cluster =
        MemdiTestKit.start(2, ConfigFactory.load().withOnlyPath("memdi.tls"))) {
      cluster.keyValues(0).texts().increment("visits", 1);
      System.out.println("test kit: " + cluster.keyValues(1).texts().increment("visits", 2));
    }
    System.out.println("cache: " + Caching.getCachingProvider().getClass().getSimpleName());
    System.out.println("log: " + LoggerFactory.getILoggerFactory().getClass().getSimpleName());
    System.out.println("libraries: " + System.getProperty("java.class.path"));
  }
}
