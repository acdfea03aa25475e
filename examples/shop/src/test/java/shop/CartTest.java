package shop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.memdi.testkit.MemdiCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class CartTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  /** Three nodes with the application.conf, but with ports and directories of their own. */
  @RegisterExtension
  static final MemdiCluster memdi = MemdiCluster.ofNodes(3).onStart(node -> Main.init(node.system()));

  @Test
  void cartsAndSalesSurviveTheLossOfANode() {
    List<String> carts = List.of("ada", "bob", "cy", "dee", "eve", "fay");
    for (String cart : carts) {
      ask(0, cart, replyTo -> new Cart.Add("tea", replyTo), TIMEOUT);
      ask(1, cart, Cart.CheckOut::new, TIMEOUT);
      ask(2, cart, replyTo -> new Cart.Add("milk", replyTo), TIMEOUT);
    }

    memdi.kill(0);

    TestProbe<Void> probe = memdi.actorTestKit(1).createTestProbe();
    for (String cart : carts) {
      // A message for a cart of the dead node is lost until the cart has moved.
      Cart.State state =
          probe.awaitAssert(TIMEOUT, () -> ask(1, cart, Cart.Get::new, Duration.ofSeconds(1)));
      assertEquals(new Cart.State(Map.of("milk", 1), Map.of("tea", 1)), state);
      ask(2, cart, Cart.CheckOut::new, TIMEOUT);
    }
    var system = memdi.node(1).system();
    probe.awaitAssert(
        TIMEOUT,
        () -> {
          assertEquals(Map.of("milk", 6L, "tea", 6L), Sales.counts(system).toCompletableFuture().join());
          return true;
        });
  }

  private static Cart.State ask(
      int node,
      String cart,
      Function<ActorRef<Cart.State>, Cart.Command> command,
      Duration timeout) {
    TestProbe<Cart.State> reply = memdi.actorTestKit(node).createTestProbe();
    Cart.of(cart, memdi.node(node).system()).tell(command.apply(reply.getRef()));
    return reply.receiveMessage(timeout);
  }
}
