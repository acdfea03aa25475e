package dev.memdi.admin;

import dev.memdi.access.Caller;
import dev.memdi.api.Bytes;
import dev.memdi.config.PerSystem;
import java.util.Optional;
import java.util.function.Predicate;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;

/** Lets HTTP and the Java API reach the Redis server of their node, which may start later. */
public final class RedisGateway {
  private static final PerSystem<RedisGateway> INSTANCE = new PerSystem<>(_ -> new RedisGateway());

  /** A connection without a socket. Thread-safe. */
  public interface Connection {
    /** Sends more requests. It does not wait, so the caller bounds those without a reply. */
    void send(Bytes requests);

    /** Like a half-close: the requests so far run and get their replies, but none blocks. */
    void closeOutput();

    void close();
  }

  /** Opens connections for callers that have already authenticated. */
  public interface Server {
    /**
     * Opens a connection, and sends the first requests.
     *
     * @param replies gets the bytes of the replies; returns false to close the connection
     * @param whenClosed runs after the last reply
     */
    Connection connect(
        Caller caller,
        String keyspace,
        int database,
        Bytes requests,
        Predicate<byte[]> replies,
        Runnable whenClosed);
  }

  private volatile @Nullable Server server;

  private Runnable start = () -> {};

  private RedisGateway() {}

  public static RedisGateway of(ActorSystem<?> system) {
    return INSTANCE.of(system);
  }

  public void register(Server started) {
    server = started;
  }

  /** Sets what starts and registers a server, if a request finds none. */
  public synchronized void startOnDemand(Runnable how) {
    start = how;
  }

  /** Empty if this is no node of a cluster. It may block, so no event loop may call it. */
  public synchronized Optional<Server> server() {
    if (server == null) {
      start.run();
    }
    return Optional.ofNullable(server);
  }
}
