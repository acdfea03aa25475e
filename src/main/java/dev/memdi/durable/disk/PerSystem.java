package dev.memdi.durable.disk;

import java.util.function.Function;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;

/** Gives each actor system one object, which is created on first use. Keep it in a constant. */
public final class PerSystem<T> extends AbstractExtensionId<PerSystem.Holder<T>> {
  record Holder<T>(T value) implements Extension {}

  private final Function<ActorSystem, T> create;

  public PerSystem(Function<ActorSystem, T> create) {
    this.create = create;
  }

  public T of(ActorSystem system) {
    return get(system).value;
  }

  @Override
  public Holder<T> createExtension(ExtendedActorSystem system) {
    return new Holder<>(create.apply(system));
  }
}
