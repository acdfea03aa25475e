package dev.memdi.tls;

import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.remote.artery.tcp.SSLEngineProvider;
import scala.Option;

/**
 * Gives Pekko's remoting the certificates of the node, or its secret. Pekko creates it by its name
 * in the configuration. Pekko's own provider that follows files knows one CA only, so that a CA
 * could not be replaced while the cluster runs.
 */
public final class RemotingTls implements SSLEngineProvider {
  private final ActorSystem system;
  private final Tls tls;
  private final AtomicBoolean used = new AtomicBoolean();

  public RemotingTls(ActorSystem system) {
    this.system = system;
    this.tls = Tls.of(system);
  }

  /** Creates an engine without the peer's address, so that no session is resumed unchecked. */
  private SSLEngine engine() {
    if (used.compareAndSet(false, true)) { // not earlier: the system must have started
      RemotingEnd.watch((ExtendedActorSystem) system);
    }
    SSLEngine engine = tls.remoting().orElseThrow().createSSLEngine();
    engine.setEnabledProtocols(new String[] {TlsContexts.NEWEST}); // the context allows older ones
    return engine;
  }

  @Override
  public SSLEngine createServerSSLEngine(String host, int port) {
    SSLEngine engine = engine();
    engine.setUseClientMode(false);
    engine.setNeedClientAuth(true);
    return engine;
  }

  @Override
  public SSLEngine createClientSSLEngine(String host, int port) {
    SSLEngine engine = engine();
    engine.setUseClientMode(true);
    return engine;
  }

  /** {@link NodeTrust} or {@link SecretTls} has checked the certificate during the handshake. */
  @Override
  public Option<Throwable> verifyClientSession(String host, SSLSession session) {
    return Option.empty();
  }

  @Override
  public Option<Throwable> verifyServerSession(String host, SSLSession session) {
    return Option.empty();
  }
}
