package dev.memdi.tls;

import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import javax.net.ssl.ExtendedSSLSession;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the certificate that a port for clients shows, if the node has two. Nodes use the HTTP
 * port too, as a registry, and accept only a node's certificate. They ask for it by sending {@code
 * memdi.tls.node-name} as the server name (SNI).
 */
final class CertificateChoice extends X509ExtendedKeyManager {
  private static final String NODE = "node";
  private static final String SERVER = "server";

  private final CertificateSet node;
  private final CertificateSet server;
  private final String nodeName;

  CertificateChoice(CertificateSet node, CertificateSet server, String nodeName) {
    this.node = node;
    this.server = server;
    this.nodeName = nodeName;
  }

  private boolean asksForNode(SSLEngine engine) {
    return engine.getHandshakeSession() instanceof ExtendedSSLSession session
        && session.getRequestedServerNames().stream()
            .anyMatch(
                name -> name instanceof SNIHostName host && host.getAsciiName().equals(nodeName));
  }

  private CertificateSet set(String alias) {
    return alias.equals(NODE) ? node : server;
  }

  @Override
  public @Nullable String chooseEngineServerAlias(
      String keyType, Principal[] issuers, SSLEngine engine) {
    String alias = asksForNode(engine) ? NODE : SERVER;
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
