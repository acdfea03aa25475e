package dev.memdi;

import com.typesafe.config.ConfigFactory;
import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.testing.Await;
import dev.memdi.testkit.MemdiTestKit;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;

/** Three nodes with data in memory, for tests of orders to the cluster. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class OperatedCluster {
  static final Key KEY = Key.utf8("k");
  static final Bytes VALUE = Bytes.utf8("v");

  MemdiTestKit cluster;

  /** Further settings of the nodes. */
  String settings() {
    return "";
  }

  @BeforeAll
  void start() {
    cluster =
        MemdiTestKit.start(3, ConfigFactory.parseString(settings() + "memdi.cluster.shards = 1"));
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  /** Retries it until it neither fails nor throws. */
  <T> T eventually(Callable<T> look) {
    return Await.success("the cluster's state", look);
  }

  static <T> T get(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(30, TimeUnit.SECONDS);
  }
}
