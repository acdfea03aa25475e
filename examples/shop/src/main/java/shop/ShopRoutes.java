package shop;

import static org.apache.pekko.http.javadsl.server.PathMatchers.segment;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.memdi.pekko.MemdiRoutes;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.server.AllDirectives;
import org.apache.pekko.http.javadsl.server.Route;
import org.apache.pekko.japi.function.Function;

/** The shop's HTTP API, with memdi's API and console below {@code /memdi}. */
final class ShopRoutes extends AllDirectives {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final ActorSystem<?> system;

  ShopRoutes(ActorSystem<?> system) {
    this.system = system;
  }

  Route all() {
    Route memdi = MemdiRoutes.of(system);
    return concat(
        pathPrefix(segment("carts").slash(segment()), this::cart),
        path("sales", () -> get(() -> json(Sales.counts(system)))),
        pathPrefix("memdi", () -> memdi));
  }

  private Route cart(String id) {
    if (id.contains("|")) { // Pekko separates the parts of a persistence ID with it
      return complete(StatusCodes.BAD_REQUEST, "a cart's name must not contain |\n");
    }
    return concat(
        pathEnd(() -> get(() -> ask(id, Cart.Get::new))),
        path("checkout", () -> post(() -> ask(id, Cart.CheckOut::new))),
        path(
            segment("items").slash(segment()),
            item -> post(() -> ask(id, replyTo -> new Cart.Add(item, replyTo)))));
  }

  private Route ask(String id, Function<ActorRef<Cart.State>, Cart.Command> command) {
    return json(Cart.of(id, system).ask(command, TIMEOUT));
  }

  private Route json(CompletionStage<?> answer) {
    return onComplete(
        answer,
        result ->
            result.isSuccess()
                ? complete(
                    HttpEntities.create(
                        ContentTypes.APPLICATION_JSON, JSON.valueToTree(result.get()) + "\n"))
                : complete(StatusCodes.SERVICE_UNAVAILABLE, "no answer yet: it may be done\n"));
  }
}
