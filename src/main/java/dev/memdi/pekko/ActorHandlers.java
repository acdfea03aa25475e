package dev.memdi.pekko;

import java.util.UUID;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.actor.PoisonPill;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.projection.javadsl.ActorHandler;
import org.apache.pekko.projection.javadsl.Handler;

/** Gives an {@link ActorHandler} of Pekko Projections its actor, until the handler stops. */
final class ActorHandlers {
  private ActorHandlers() {}

  /** Any other handler needs nothing. */
  static <E> Handler<E> runnable(Handler<E> handler, ActorSystem<?> system) {
    return handler instanceof ActorHandler<E, ?> ofActor ? withActor(ofActor, system) : handler;
  }

  private static <E, T> Handler<E> withActor(ActorHandler<E, T> handler, ActorSystem<?> system) {
    ActorRef<T> actor =
        system.systemActorOf(
            Behaviors.supervise(handler.behavior()).onFailure(SupervisorStrategy.restart()),
            "memdi-projection-" + UUID.randomUUID(),
            Props.empty());
    return new Handler<>() {
      @Override
      public CompletionStage<Done> process(E envelope) throws Exception {
        return handler.process(actor, envelope);
      }

      @Override
      public CompletionStage<Done> start() {
        return handler.start();
      }

      @Override
      public CompletionStage<Done> stop() {
        var classic = Adapter.toClassic(actor);
        return handler
            .stop()
            .whenComplete((done, failure) -> classic.tell(PoisonPill.getInstance(), classic));
      }
    };
  }
}
