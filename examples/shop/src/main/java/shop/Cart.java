package shop;

import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.sharding.typed.javadsl.Entity;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityRef;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.EventSourcedBehavior;
import org.apache.pekko.persistence.typed.javadsl.RetentionCriteria;

/** A shopping cart: an event-sourced entity that may run on any node. Nothing in it names memdi. */
public final class Cart extends EventSourcedBehavior<Cart.Command, Cart.Event, Cart.State> {
  static final String SALES_TAG = "sales";

  private static final EntityTypeKey<Command> TYPE = EntityTypeKey.create(Command.class, "cart");

  public sealed interface Command extends Stored {}

  public record Add(String item, ActorRef<State> replyTo) implements Command {}

  public record CheckOut(ActorRef<State> replyTo) implements Command {}

  public record Get(ActorRef<State> replyTo) implements Command {}

  public sealed interface Event extends Stored {}

  public record Added(String item) implements Event {}

  public record CheckedOut(Map<String, Integer> items) implements Event {}

  /** The items in the cart, and all that it has bought. */
  public record State(Map<String, Integer> items, Map<String, Integer> bought) implements Stored {}

  private Cart(String id) {
    super(
        PersistenceId.of(TYPE.name(), id),
        SupervisorStrategy.restartWithBackoff(Duration.ofMillis(200), Duration.ofSeconds(2), 0.2));
  }

  static void init(ActorSystem<?> system) {
    ClusterSharding.get(system).init(Entity.of(TYPE, entity -> new Cart(entity.getEntityId())));
  }

  static EntityRef<Command> of(String id, ActorSystem<?> system) {
    return ClusterSharding.get(system).entityRefFor(TYPE, id);
  }

  @Override
  public State emptyState() {
    return new State(Map.of(), Map.of());
  }

  @Override
  public CommandHandler<Command, Event, State> commandHandler() {
    return (state, command) ->
        switch (command) {
          case Add(var item, var replyTo) ->
              Effect().persist(new Added(item)).thenReply(replyTo, next -> next);
          case CheckOut(var replyTo) ->
              Effect().persist(new CheckedOut(state.items())).thenReply(replyTo, next -> next);
          case Get(var replyTo) -> Effect().reply(replyTo, state);
        };
  }

  @Override
  public EventHandler<State, Event> eventHandler() {
    return (state, event) ->
        switch (event) {
          case Added(var item) -> new State(sum(state.items(), Map.of(item, 1)), state.bought());
          case CheckedOut(var items) -> new State(Map.of(), sum(state.bought(), items));
        };
  }

  private static Map<String, Integer> sum(Map<String, Integer> some, Map<String, Integer> more) {
    Map<String, Integer> all = new TreeMap<>(some);
    more.forEach((item, count) -> all.merge(item, count, Integer::sum));
    return all;
  }

  @Override
  public Set<String> tagsFor(Event event) {
    return event instanceof CheckedOut ? Set.of(SALES_TAG) : Set.of();
  }

  @Override
  public RetentionCriteria retentionCriteria() {
    return RetentionCriteria.snapshotEvery(20, 2).withDeleteEventsOnSnapshot();
  }
}
