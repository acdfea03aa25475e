package dev.memdi.tls;

import dev.memdi.config.TlsSettings;
import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import io.netty.util.concurrent.ImmediateExecutor;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** Begins the connections of clients: with TLS, without, or as the client begins. */
public final class ClientTls {
  static final AttributeKey<String> USER = AttributeKey.valueOf(ClientTls.class, "user");

  private final TlsSettings settings;
  private final Optional<Certificates> certificates;
  private final Executor handshakes;

  ClientTls(TlsSettings settings, Optional<Certificates> certificates, Executor handshakes) {
    this.settings = settings;
    // A client that closes its side at once could be gone before its certificate is checked.
    this.handshakes =
        settings.clientCertificates() == TlsSettings.ClientCertificates.OFF
            ? handshakes
            : ImmediateExecutor.INSTANCE;
    this.certificates = certificates.filter(_ -> settings.clients() != TlsSettings.Clients.OFF);
  }

  /**
   * Calls {@code opened} on the channel's event loop as soon as the client can be served. With TLS,
   * that is after the handshake.
   *
   * @param refusal what to answer if the client does not use TLS, but must
   */
  public void begin(Channel channel, String refusal, Consumer<Channel> opened) {
    begin(channel, List.of(), refusal, opened);
  }

  /**
   * Begins a connection whose client may choose its protocol in the handshake (ALPN).
   *
   * @param protocols the names that the server offers, such as {@code h2}
   */
  public void begin(
      Channel channel, List<String> protocols, String refusal, Consumer<Channel> opened) {
    if (certificates.isEmpty()) {
      opened.accept(channel);
      return;
    }
    boolean plainToo = settings.clients() == TlsSettings.Clients.OPTIONAL;
    channel
        .pipeline()
        .addLast(
            new TlsDetector(
                certificates.get().current().clients(),
                protocols,
                handshakes,
                settings,
                plainToo ? Optional.empty() : Optional.of(refusal),
                opened));
  }

  /**
   * The user that the client's certificate names, if it has shown one. The certificate of a node
   * names none.
   */
  public static Optional<String> userOf(Channel channel) {
    return Optional.ofNullable(channel.attr(USER).get());
  }
}
