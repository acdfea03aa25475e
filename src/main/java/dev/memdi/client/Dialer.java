package dev.memdi.client;

import dev.memdi.api.Refusal;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import javax.net.ssl.SSLContext;

/** Connects to nodes in the background, one attempt at a time for each address. Thread-safe. */
final class Dialer {
  private final ClientUrl url;
  private final SSLContext tls;
  private final Consumer<NodeSocket.Opened> whenOpened;
  private final Map<NodeAddress, Backoff> backoffs = new ConcurrentHashMap<>();
  private final Map<NodeAddress, Boolean> dialing = new ConcurrentHashMap<>();
  private volatile String lastFailure = "";
  private volatile Optional<Refusal> denial = Optional.empty();

  Dialer(ClientUrl url, SSLContext tls, Consumer<NodeSocket.Opened> whenOpened) {
    this.url = url;
    this.tls = tls;
    this.whenOpened = whenOpened;
  }

  /** The cause of the last failed attempt, as the end of a sentence; empty if none has failed. */
  String lastFailure() {
    return lastFailure;
  }

  /** The refusal of the node that answered last; empty if it accepted this client. */
  Optional<Refusal> denial() {
    return denial;
  }

  /** Connects to a node, unless an attempt is running or the backoff has not ended. */
  void dial(NodeAddress address) {
    long now = System.nanoTime();
    Backoff backoff = backoffs.computeIfAbsent(address, first -> Backoff.none(now));
    if (backoff.isOver(now) && dialing.putIfAbsent(address, true) == null) {
      Thread.ofVirtual().name("memdi-client-connects").start(() -> attempt(address, backoff));
    }
  }

  private void attempt(NodeAddress address, Backoff backoff) {
    try {
      NodeSocket.Opened opened = NodeSocket.open(address, url, tls);
      backoffs.remove(address);
      denial = Optional.empty();
      whenOpened.accept(opened);
    } catch (NotConnectedException e) {
      denial = Optional.of(e.refusal());
      failed(address, backoff, e);
    } catch (IOException | RuntimeException e) {
      failed(address, backoff, e);
    } finally {
      dialing.remove(address);
    }
  }

  private void failed(NodeAddress address, Backoff backoff, Exception why) {
    lastFailure = "; the last one was " + address + ": " + why.getMessage();
    backoffs.put(address, backoff.longer(System.nanoTime()));
  }
}
