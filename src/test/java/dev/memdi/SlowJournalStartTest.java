package dev.memdi;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.cluster.discovery.Discovery;
import dev.memdi.durable.disk.Disk;
import dev.memdi.durable.disk.DiskFile;
import dev.memdi.durable.disk.DiskSetup;
import dev.memdi.durable.disk.FileDisk;
import dev.memdi.durable.disk.Stamps;
import dev.memdi.testing.LogLines;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import org.apache.pekko.actor.BootstrapSetup;
import org.apache.pekko.actor.setup.ActorSystemSetup;
import org.apache.pekko.actor.testkit.typed.javadsl.LoggingTestKit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.typed.Cluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A node that finds others by DNS reads its journal while it starts. That may take minutes. */
@Timeout(180)
@Tag("cluster")
@Tag("long")
class SlowJournalStartTest {
  private final CountDownLatch readable = new CountDownLatch(1);

  @TempDir private Path data;

  @Test
  void nodeStartsBeforeItsJournalIsRead() {
    int port = Ports.free();
    ActorSystem<Void> first = system(port, "", FileDisk::open);
    Memdi.get(first).whenReady().toCompletableFuture().join();
    stop(first);

    ActorSystem<Void> slow =
        system(port, "127.0.0.1:" + port, path -> withSlowJournal(FileDisk.open(path)));
    try {
      LogLines.enableInfo(Discovery.class);
      Memdi memdi = Memdi.get(slow);
      LoggingTestKit.info("this node still reads its log").expect(slow, () -> null);
      assertThat(Cluster.get(slow).selfMember().status()).isEqualTo(MemberStatus.removed());
      CompletionStage<Boolean> early =
          memdi
              .keyValues()
              .within(Duration.ofMinutes(2))
              .sets()
              .add(Key.utf8("early"), Bytes.EMPTY);

      readable.countDown();
      memdi.whenReady().toCompletableFuture().join();
      assertThat(early.toCompletableFuture().join()).as("requests may come earlier").isTrue();
    } finally {
      readable.countDown();
      stop(slow);
    }
  }

  private ActorSystem<Void> system(int port, String dns, DiskSetup.Opener opener) {
    Config config =
        ConfigFactory.parseString(
                """
                memdi.node { name = a, data = "%s", http.enabled = off }
                memdi.cluster { host = "127.0.0.1", port = %d, expect = 1, replicas = 1, shards = 1 }
                memdi.cluster { dns = "%s", durability = sync }
                """
                    .formatted(data, port, dns))
            .withFallback(ConfigFactory.parseResources("dev/memdi/testkit/testkit.conf"));
    return ActorSystem.create(
        Behaviors.<Void>empty(),
        "memdi",
        ActorSystemSetup.create(
            BootstrapSetup.create(Memdi.configure(config)),
            new DiskSetup(opener, Stamps.OF_PEKKO)));
  }

  private static void stop(ActorSystem<Void> system) {
    system.terminate();
    system.getWhenTerminated().toCompletableFuture().join();
  }

  private Disk withSlowJournal(Disk disk) {
    return proxy(
        Disk.class,
        (method, arguments) -> {
          Object result = call(disk, method, arguments);
          return result instanceof DiskFile file && file.name().startsWith("journal-")
              ? slow(file)
              : result;
        });
  }

  private DiskFile slow(DiskFile file) {
    return proxy(
        DiskFile.class,
        (method, arguments) -> {
          if (method.getName().equals("read")) {
            readable.await();
          }
          return call(file, method, arguments);
        });
  }

  private interface Handler {
    Object handle(Method method, Object[] arguments) throws Throwable;
  }

  private static <T> T proxy(Class<T> type, Handler handler) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (self, method, arguments) -> handler.handle(method, arguments)));
  }

  private static Object call(Object target, Method method, Object[] arguments) throws Throwable {
    try {
      return method.invoke(target, arguments);
    } catch (InvocationTargetException e) {
      throw e.getCause();
    }
  }
}
