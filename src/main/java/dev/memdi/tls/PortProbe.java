package dev.memdi.tls;

import dev.memdi.config.Address;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.security.cert.CertificateException;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;

/** What the cluster port of another node asks for. */
public enum PortProbe {
  /** This node's own secret, or the port does not answer. */
  NO_MISMATCH,
  NO_PROOF,
  /** Another secret, or a certificate. */
  OTHER_PROOF;

  private static final int TIMEOUT_MILLIS = 2000;

  /** Sends no data, and blocks. */
  public static PortProbe of(Address node, Tls own) {
    SSLContext context = own.remoting().orElseGet(() -> SecretTls.context(new byte[32]));
    Socket plain = new Socket();
    try (plain) {
      connect(plain, node);
      try (var socket = context.getSocketFactory().createSocket(plain, null, node.port(), true)) {
        ((SSLSocket) socket).startHandshake();
      }
      return NO_MISMATCH;
    } catch (IOException e) {
      if (e.getCause() instanceof CertificateException) {
        return OTHER_PROOF;
      }
      boolean wasClosed = plain.isConnected() && !(e instanceof SocketTimeoutException);
      return wasClosed && staysOpen(node) ? NO_PROOF : NO_MISMATCH;
    }
  }

  /** A node without TLS closes the connection at a handshake, but so does a proxy without node. */
  private static boolean staysOpen(Address node) {
    Socket silent = new Socket();
    try (silent) {
      connect(silent, node);
      var _ = silent.getInputStream().read();
      return false;
    } catch (IOException e) {
      return silent.isConnected() && e instanceof SocketTimeoutException;
    }
  }

  private static void connect(Socket socket, Address node) throws IOException {
    socket.connect(new InetSocketAddress(node.host(), node.port()), TIMEOUT_MILLIS);
    socket.setSoTimeout(TIMEOUT_MILLIS);
  }
}
