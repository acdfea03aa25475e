package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.testing.TestProfile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * The shop's own script redeploys it by SIGTERM and scales it, under steady orders. The soak scales
 * to five instances, and redeploys once more.
 */
@Tag("long")
@Tag("release")
class ShopDeploymentIT {
  /** The shop's ports are fixed, so each run has a loopback address of its own. */
  private static final String HOST = "127.0.92." + (1 + ProcessHandle.current().pid() % 250);

  private static final int MAX_NODES = TestProfile.size(4, 5);

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  private final ShopClients clients =
      new ShopClients(
          IntStream.rangeClosed(1, MAX_NODES).mapToObj(n -> HOST + ":808" + n).toList());

  @AfterEach
  void stop() throws Exception {
    clients.stop();
    String kill = "kill -9 $(cat shop/data/*.pid) 2>/dev/null; rm -r repository";
    TestCommand.run(folder, List.of("sh", "-c", kill));
  }

  @Test
  void noStopIsACrashAndEachEventCountsOnce() throws Exception {
    Path shop = Maven.copy(Path.of("examples/shop"), folder.resolve("shop"));
    TestCommand.run(Maven.in(shop, Maven.repositoryWithMemdi(folder), "compile", "exec:exec"));
    deploy("scale 3");
    clients.start();

    List<String> steps = new ArrayList<>(List.of("redeploy", "scale " + MAX_NODES, "scale 3"));
    steps.addAll(TestProfile.size(List.of(), List.of("redeploy")));
    for (String step : steps) {
      deploy(step);
      clients.awaitProgress();
    }

    clients.check();
    for (int n = 1; n <= MAX_NODES; n++) {
      assertThat(Files.readString(shop.resolve("data/shop-" + n + ".log")))
          .as("the log of instance %d", n)
          .doesNotContain("has crashed", "interrupts memdi", "Coordinated shutdown phase");
    }
  }

  private void deploy(String arguments) throws Exception {
    var script = new ProcessBuilder(("sh deploy " + arguments).split(" "));
    script.environment().put("SHOP_HOST", HOST);
    script.environment().put("SHOP_JAVA_OPTS", "-Xmx320m -XX:+UseSerialGC -XX:TieredStopAtLevel=1");
    TestCommand.run(script.directory(folder.resolve("shop").toFile()));
  }
}
