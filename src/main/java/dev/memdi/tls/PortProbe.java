package dev.memdi.tls;

import dev.memdi.config.Address;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;

/** Finds out what the cluster port of another node asks for. It sends no data, and blocks. */
public final class PortProbe {
  private static final int TIMEOUT_MILLIS = 2000;

  /** What a port asks for. */
  public enum Result {
    /** It does not answer. */
    UNKNOWN,
    NO_PROOF,
    SAME_SECRET,
    /** Another secret, or a certificate. */
    OTHER_PROOF
  }

  private final SSLContext context;

  public PortProbe(Tls tls) {
    this.context = tls.remoting().orElseGet(() -> SecretTls.context(ClusterSecret.random()));
  }

  public Result of(Address node) {
    try (Socket plain = connect(node);
        SSLSocket socket =
            (SSLSocket) context.getSocketFactory().createSocket(plain, null, node.port(), true)) {
      socket.startHandshake();
      return Result.SAME_SECRET;
    } catch (SocketTimeoutException e) {
      return Result.UNKNOWN;
    } catch (IOException e) {
      if (e.getCause() instanceof SecretTls.OtherKeyException) {
        return Result.OTHER_PROOF;
      }
      return staysOpen(node) ? Result.NO_PROOF : Result.UNKNOWN;
    }
  }

  /** A node without TLS closes the connection at a handshake, but so does a proxy without node. */
  private static boolean staysOpen(Address node) {
    try (Socket silent = connect(node)) {
      try {
        var _ = silent.getInputStream().read();
        return false;
      } catch (SocketTimeoutException e) {
        return true;
      }
    } catch (IOException e) {
      return false;
    }
  }

  private static Socket connect(Address node) throws IOException {
    Socket socket = new Socket();
    try {
      socket.connect(new InetSocketAddress(node.host(), node.port()), TIMEOUT_MILLIS);
      socket.setSoTimeout(TIMEOUT_MILLIS);
      return socket;
    } catch (IOException e) {
      socket.close();
      throw e;
    }
  }
}
