package dev.memdi.config;

import java.util.function.Function;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;
import org.apache.pekko.actor.typed.javadsl.Adapter;

/** Gives each actor system one object, which is created on first use. Keep it in a constant. */
public final class PerSystem<T> extends AbstractExtensionId<PerSystem.Holder<T>> {
  record Holder<T>(T value) implements Extension {}

  private final Function<ActorSystem, T> create;

  public PerSystem(Function<ActorSystem, T> create) {
    this.create = create;
  }

  /** For an object that needs the typed view of its system. */
  public static <T> PerSystem<T> typed(
      Function<org.apache.pekko.actor.typed.ActorSystem<?>, T> create) {
    return new PerSystem<>(system -> create.apply(Adapter.toTyped(system)));
  }

  public T of(ClassicActorSystemProvider system) {
    return get(system.classicSystem()).value;
  }

  @Override
  public Holder<T> createExtension(ExtendedActorSystem system) {
    return new Holder<>(create.apply(system));
  }
}
