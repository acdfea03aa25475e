package shop;

import com.typesafe.config.Config;
import dev.memdi.Memdi;
import java.time.Duration;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.http.javadsl.Http;
import org.slf4j.LoggerFactory;

/** Runs one instance of the shop. */
public final class Main {
  private Main() {}

  public static void main(String[] arguments) {
    ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "shop");
    init(system);
    Config shop = system.settings().config().getConfig("shop");
    String host = shop.getString("host");
    int port = shop.getInt("http-port");
    Memdi.get(system)
        .whenReady()
        .thenCompose(_ -> Bootstrap.join(system))
        .thenCompose(_ -> Http.get(system).newServerAt(host, port).bind(new ShopRoutes(system).all()))
        .thenApply(binding -> binding.addToCoordinatedShutdown(Duration.ofSeconds(5), system))
        .whenComplete((_, failure) -> {
          if (failure == null) {
            long pid = ProcessHandle.current().pid();
            LoggerFactory.getLogger(Main.class).info("ready: http://{}:{}, pid {}", host, port, pid);
          } else if (CoordinatedShutdown.get(system).getShutdownReason().isEmpty()) {
            LoggerFactory.getLogger(Main.class).error("can't start", failure);
            Thread.startVirtualThread(() -> System.exit(1)); // it waits for the shutdown
          }
        });
  }

  /** Starts the actors of a node. The tests use it too. */
  static void init(ActorSystem<?> system) {
    Cart.init(system);
    Sales.init(system);
  }
}
