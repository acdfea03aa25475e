package dev.memdi.cluster.transport;

import dev.memdi.config.Address;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.apache.pekko.actor.AbstractActor;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.Props;
import org.apache.pekko.io.Inet.SocketOption;
import org.apache.pekko.io.Tcp;
import org.apache.pekko.io.TcpMessage;
import org.apache.pekko.io.TcpSO;
import org.jspecify.annotations.Nullable;
import scala.Option;

/**
 * Opens a TCP connection, sends nothing, and reports what happens to it. It is a classic actor
 * because Pekko's TCP extension identifies a connection by the sender of its messages. To close the
 * connection, stop the actor.
 */
public final class ProbeConnection extends AbstractActor {
  /** The first event is {@link Opened} or {@link Failed}. None follows a {@link Lost} or Failed. */
  public sealed interface Event {
    record Opened() implements Event {}

    /**
     * The other side closed an open connection or reset it. A system does the latter if a process
     * ends before it has accepted the connection. A firewall resets connections too, but only when
     * data is sent, and this actor sends none.
     */
    record Lost() implements Event {}

    record Failed(Failure failure) implements Event {}
  }

  /** The reason why a connection could not be opened. */
  public enum Failure {
    /**
     * Nothing listens at that port, or a firewall rejects the connection: the two look the same.
     */
    REFUSED,
    /** The host name has no address, or the name service is down: Java can't distinguish them. */
    UNRESOLVED,
    /** There was no answer, or the network is unreachable. */
    UNREACHED
  }

  /** A firewall that rejects connections would answer keep-alive packets. */
  private static final List<SocketOption> OPTIONS = List.of(TcpSO.keepAlive(false));

  private final Address address;
  private final Duration timeout;
  private final Consumer<Event> listener;
  private final boolean keep;
  private @Nullable ActorRef connection;

  private ProbeConnection(
      Address address, Duration timeout, Consumer<Event> listener, boolean keep) {
    this.address = address;
    this.timeout = timeout;
    this.listener = listener;
    this.keep = keep;
  }

  /**
   * Keeps the connection open.
   *
   * @param timeout for connecting
   * @param listener called on this actor's thread
   */
  public static Props lasting(Address address, Duration timeout, Consumer<Event> listener) {
    return Props.create(
        ProbeConnection.class, () -> new ProbeConnection(address, timeout, listener, true));
  }

  /** Closes the connection as soon as it is open, and reports nothing after that. */
  public static Props probe(Address address, Duration timeout, Consumer<Event> listener) {
    return Props.create(
        ProbeConnection.class, () -> new ProbeConnection(address, timeout, listener, false));
  }

  @Override
  public void preStart() {
    // Unresolved: the name may have another address the next time.
    InetSocketAddress remote = InetSocketAddress.createUnresolved(address.host(), address.port());
    Tcp.get(getContext().getSystem())
        .manager()
        .tell(TcpMessage.connect(remote, null, OPTIONS, timeout, false), getSelf());
  }

  @Override
  public Receive createReceive() {
    return receiveBuilder()
        .match(Tcp.Connected.class, this::open)
        .match(Tcp.CommandFailed.class, failed -> end(new Event.Failed(failure(failed.cause()))))
        .match(Tcp.ConnectionClosed.class, end -> end(new Event.Lost()))
        .match(Tcp.Received.class, unexpected -> {})
        .build();
  }

  private void open(Tcp.Connected connected) {
    connection = getSender();
    connection.tell(TcpMessage.register(getSelf()), getSelf());
    listener.accept(new Event.Opened());
    if (!keep) {
      getContext().stop(getSelf());
    }
  }

  @Override
  public void postStop() {
    if (connection != null) {
      // Otherwise Pekko resets the connection, which looks like a crash to the peer.
      connection.tell(TcpMessage.close(), ActorRef.noSender());
    }
  }

  private void end(Event event) {
    listener.accept(event);
    getContext().stop(getSelf());
  }

  private static Failure failure(Option<Throwable> cause) {
    @Nullable Throwable thrown = cause.isDefined() ? cause.get() : null;
    while (thrown != null) {
      if (thrown instanceof UnknownHostException) {
        return Failure.UNRESOLVED;
      }
      // Pekko's timeout is a ConnectException as well, with another message.
      String message = String.valueOf(thrown.getMessage());
      if (thrown instanceof ConnectException && message.startsWith("Connection refused")) {
        return Failure.REFUSED;
      }
      thrown = thrown.getCause();
    }
    return Failure.UNREACHED;
  }
}
