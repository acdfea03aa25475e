package dev.memdi.admin;

import dev.memdi.access.Caller;
import dev.memdi.api.Bytes;
import java.util.Optional;
import java.util.function.Predicate;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.jspecify.annotations.Nullable;

/** Lets the HTTP server of an actor system reach its Redis server, which may start later. */
public final class RedisGateway implements Extension {
  private static final ExtensionId<RedisGateway> ID =
      new ExtensionId<>() {
        @Override
        public RedisGateway createExtension(ActorSystem<?> system) {
          return new RedisGateway();
        }
      };

  /** Opens connections for callers that have already signed in. */
  public interface Server {
    /**
     * Opens a connection, sends the requests, and returns what closes the connection.
     *
     * @param replies gets the bytes of the replies; returns false to close the connection
     * @param whenClosed runs after the last reply
     */
    Runnable connect(
        Caller caller,
        String keyspace,
        Bytes requests,
        Predicate<byte[]> replies,
        Runnable whenClosed);
  }

  private volatile @Nullable Server server;

  private RedisGateway() {}

  public static RedisGateway of(ActorSystem<?> system) {
    return ID.apply(system);
  }

  public void register(Server started) {
    server = started;
  }

  /** Empty if the node does not serve the Redis protocol. */
  public Optional<Server> server() {
    return Optional.ofNullable(server);
  }
}
