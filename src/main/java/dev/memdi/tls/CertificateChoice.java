package dev.memdi.tls;

import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the certificate that a port for clients shows, if the node has two. Nodes use the HTTP
 * port too, as a registry, and accept only a node's certificate. They ask for it by ALPN: a host
 * name would not tell, since both certificates may have it.
 */
final class CertificateChoice extends X509ExtendedKeyManager {
  /** The name in ALPN (RFC 7301) by which a node asks for the certificate of a node. */
  static final String NODE = "memdi-node";

  private static final String SERVER = "server";

  private final CertificateSet node;
  private final CertificateSet server;

  CertificateChoice(CertificateSet node, CertificateSet server) {
    this.node = node;
    this.server = server;
  }

  /** Lets {@code engine} accept a node's request. Other clients get no ALPN. */
  static void listenTo(SSLEngine engine) {
    engine.setHandshakeApplicationProtocolSelector(
        (_, offered) -> offered.contains(NODE) ? NODE : "");
  }

  private CertificateSet set(String alias) {
    return alias.equals(NODE) ? node : server;
  }

  @Override
  public @Nullable String chooseEngineServerAlias(
      String keyType, Principal[] issuers, SSLEngine engine) {
    String alias = NODE.equals(engine.getHandshakeApplicationProtocol()) ? NODE : SERVER;
    return set(alias).key().getAlgorithm().equals(keyType) ? alias : null;
  }

  @Override
  public X509Certificate[] getCertificateChain(String alias) {
    return set(alias).chain().toArray(X509Certificate[]::new);
  }

  @Override
  public PrivateKey getPrivateKey(String alias) {
    return set(alias).key();
  }

  @Override
  public String[] getServerAliases(String keyType, Principal[] issuers) {
    return new String[] {SERVER, NODE};
  }

  @Override
  public @Nullable String chooseServerAlias(String keyType, Principal[] issuers, Socket socket) {
    return null; // Netty uses engines only
  }

  @Override
  public String[] getClientAliases(String keyType, Principal[] issuers) {
    return new String[0];
  }

  @Override
  public @Nullable String chooseClientAlias(String[] keyTypes, Principal[] issuers, Socket socket) {
    return null;
  }
}
