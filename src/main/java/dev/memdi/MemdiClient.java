package dev.memdi;

import dev.memdi.api.Changes;
import dev.memdi.client.ClusterClient;
import dev.memdi.client.NotConnectedException;
import java.security.NoSuchAlgorithmException;
import java.util.function.Consumer;
import javax.net.ssl.SSLContext;

/**
 * A connection to a memdi cluster over the network. Its {@link KeyValues} are used like those of an
 * embedded node. One client serves all threads of an application.
 */
public final class MemdiClient implements AutoCloseable {
  private final ClusterClient client;

  private MemdiClient(ClusterClient client) {
    this.client = client;
  }

  /**
   * Connects to the cluster of the given nodes; one that answers is enough. Waits until it does.
   *
   * @param url {@code memdi://user:secret@host:port,host:port}, or {@code memdis} for TLS with the
   *     certificates that this JVM trusts
   * @throws RefusedException if no node answers, or if the user or the secret is wrong
   */
  public static MemdiClient connect(String url) {
    try {
      return connect(url, SSLContext.getDefault());
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("this JVM has no TLS", e);
    }
  }

  /** Connects like {@link #connect(String)}, with the certificates and keys of {@code tls}. */
  public static MemdiClient connect(String url, SSLContext tls) {
    try {
      return new MemdiClient(ClusterClient.connect(url, tls));
    } catch (NotConnectedException e) {
      throw new RefusedException(e.refusal());
    }
  }

  /** Returns the default keyspace. */
  public KeyValues keyValues() {
    return keyValues(client.home());
  }

  /**
   * Returns a keyspace. Waits until a node has reported where its shards are.
   *
   * @throws IllegalArgumentException if there is no keyspace with that name
   * @throws RefusedException if no node answers
   */
  public KeyValues keyspace(String name) {
    try {
      client.open(name);
      return keyValues(name);
    } catch (NotConnectedException e) {
      throw e.isAboutKeyspace()
          ? new IllegalArgumentException(e.getMessage(), e)
          : new RefusedException(e.refusal());
    }
  }

  private KeyValues keyValues(String keyspace) {
    return new KeyValues(client.backend(keyspace));
  }

  /** Watches keys of the default keyspace; see {@link Texts#watch}. */
  public Watch watch(String prefix, Consumer<Texts.Change> change, Consumer<Changes.Gap> gap) {
    return keyValues().texts().watch(prefix, change, gap);
  }

  /** Closes all connections, and ends all watches and subscriptions. Pending requests fail. */
  @Override
  public void close() {
    client.close();
  }
}
