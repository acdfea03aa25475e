package shop;

import com.typesafe.config.Config;
import dev.memdi.Memdi;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.http.javadsl.Http;
import org.slf4j.LoggerFactory;

/** Runs one node of the shop. With numbers as arguments, it starts a process for each. */
public final class Main {
  private Main() {}

  public static void main(String[] numbers) throws Exception {
    if (numbers.length == 0) {
      runNode();
    } else {
      runProcesses(numbers);
    }
  }

  private static void runNode() {
    ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "shop");
    init(system);
    Config shop = system.settings().config().getConfig("shop");
    String host = shop.getString("host");
    int port = shop.getInt("http-port");
    Memdi.get(system)
        .whenReady()
        .thenCompose(_ -> Bootstrap.join(system))
        .thenCompose(_ -> Http.get(system).newServerAt(host, port).bind(new ShopRoutes(system).all()))
        .whenComplete((_, failure) -> {
          if (failure == null) {
            long pid = ProcessHandle.current().pid();
            LoggerFactory.getLogger(Main.class).info("ready: http://{}:{}, pid {}", host, port, pid);
          } else {
            LoggerFactory.getLogger(Main.class).error("can't start", failure);
            system.terminate();
          }
        });
  }

  /** Starts the actors of a node. The tests use it too. */
  static void init(ActorSystem<?> system) {
    Cart.init(system);
    new Sales(system).init();
  }

  private static void runProcesses(String[] numbers) throws Exception {
    List<Process> nodes = new ArrayList<>();
    for (String number : numbers) {
      List<String> command = new ArrayList<>();
      command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
      command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
      command.addAll(List.of("-Dshop.node=" + number, "-cp", System.getProperty("java.class.path")));
      command.add(Main.class.getName());
      nodes.add(new ProcessBuilder(command).inheritIO().start());
    }
    Runtime.getRuntime().addShutdownHook(new Thread(() -> nodes.forEach(Process::destroy)));
    for (Process node : nodes) {
      node.waitFor();
    }
  }
}
