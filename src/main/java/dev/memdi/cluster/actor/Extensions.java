package dev.memdi.cluster.actor;

import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;

/** Declares the objects of which each actor system has one. */
public final class Extensions {
  private Extensions() {}

  /** Keep the ID in a constant: each ID creates an object of its own. */
  public static <T extends Extension> ExtensionId<T> id(Function<ActorSystem<?>, T> create) {
    return new ExtensionId<>() {
      @Override
      public T createExtension(ActorSystem<?> system) {
        return create.apply(system);
      }
    };
  }
}
