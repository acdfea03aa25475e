package dev.memdi.cluster.transport;

import dev.memdi.api.Bytes;
import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.api.codec.MalformedBytesException;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.jspecify.annotations.Nullable;

/**
 * Serializes references to actors: their paths with the address of their node. It caches the last
 * few references, because most messages use the same ones. Thread-safe.
 */
public final class RefCodec {
  private static final int REMEMBERED = 256;
  private static final int MAX_SHOWN = 200;

  private record Written(ActorRef<?> ref, Bytes path) {}

  private record Services(ActorRefResolver resolver, Relays relays) {}

  private final ExtendedActorSystem system;
  private final AtomicReferenceArray<@Nullable Written> remembered =
      new AtomicReferenceArray<>(REMEMBERED);
  private volatile @Nullable Services services;

  public RefCodec(ExtendedActorSystem system) {
    this.system = system;
  }

  public void write(ActorRef<?> ref, ByteWriter out) {
    int slot = Math.floorMod(ref.hashCode(), REMEMBERED);
    Written last = remembered.get(slot);
    if (last == null || !last.ref.equals(ref)) {
      last = new Written(ref, Bytes.utf8(services().resolver.toSerializationFormat(ref)));
      remembered.set(slot, last);
    }
    out.putBytes(last.path);
  }

  public <T> ActorRef<T> read(ByteReader in) {
    String path = in.takeText();
    ActorRef<T> ref;
    try {
      ref = services().resolver.resolveActorRef(path);
    } catch (RuntimeException e) {
      throw notAPath(path);
    }
    // Pekko resolves invalid paths to dead letters.
    if (Adapter.toClassic(ref).equals(system.deadLetters()) && !path.endsWith("/deadLetters")) {
      throw notAPath(path);
    }
    return services().relays.ifNeeded(ref);
  }

  private static MalformedBytesException notAPath(String path) {
    String shown = path.length() > MAX_SHOWN ? path.substring(0, MAX_SHOWN) + "…" : path;
    return new MalformedBytesException("not the path of an actor: '" + shown + "'");
  }

  // Created on demand: serializers are created while their actor system still starts.
  private Services services() {
    Services known = services;
    if (known == null) {
      var typed = Adapter.toTyped(system);
      known = new Services(ActorRefResolver.get(typed), Relays.of(typed));
      services = known;
    }
    return known;
  }
}
