package dev.memdi.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.config.InvalidConfigException;
import io.netty.buffer.ByteBuf;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslHandler;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterSecretTest {
  private static final String SECRET = "mdi_" + "a".repeat(43);

  @TempDir Path directory;

  private ClusterSecret inFile(String text) throws Exception {
    return ClusterSecret.read(
        Optional.of(Files.writeString(directory.resolve("secret"), text)), Map.of());
  }

  /** Nodes of all releases must derive the same. The values are from Python's hashlib. */
  @Test
  void derivationNeverChanges() {
    assertThat(new ClusterSecret(SECRET).derivedText())
        .isEqualTo("mdk_n2r1_dijJQ3nzQc44BAA6S9cs5Wwc2T_XhQZ0SRMKAA");
    assertThat(new ClusterSecret("a password with an \u00e4").derivedText())
        .isEqualTo("mdk_NJnf0bdIet5TTifSFEE5mWw7D7vgdpnmdBlGszyaseg");
  }

  /** The first test of RFC 8032. */
  @Test
  void keyIsThePrivateKeyOfEd25519() throws Exception {
    HexFormat hex = HexFormat.of();
    byte[] key = hex.parseHex("9d61b19deffd5a60ba844af492ec2cc44449c5697b326919703bac031cae7f60");
    assertThat(hex.formatHex(SecretTls.keys(key).getPublic().getEncoded()))
        .endsWith("d75a980182b10ab7d54bfed3c964073a0ee172f3daa62325af021a68f707511a");
  }

  @Test
  void editorsAndDerivationDoNotChangeTheSecret() throws Exception {
    ClusterSecret secret = new ClusterSecret(SECRET);
    assertThat(inFile("\uFEFF" + SECRET + "\r\n").key()).isEqualTo(secret.key());
    assertThat(inFile(secret.derivedText() + "\n").key()).isEqualTo(secret.key());
  }

  @Test
  void shortSecretIsRefusedAndNotShown() {
    assertThatThrownBy(() -> inFile("sesame\n"))
        .isInstanceOf(InvalidConfigException.class)
        .hasMessageContaining("fewer than 16 characters")
        .hasMessageNotContaining("sesame");
  }

  @Test
  void nodeAcceptsOnlyAPeerWithItsSecret() throws Exception {
    SSLContext node = SecretTls.context(new ClusterSecret(SECRET).key());
    SSLContext other = SecretTls.context(new ClusterSecret(SECRET.replace('a', 'b')).key());
    assertThat(accepts(node, SecretTls.context(new ClusterSecret(SECRET).key()))).isTrue();
    assertThat(accepts(node, other)).isFalse();
  }

  /** These clients accept the node, so only the node's own check keeps them out. */
  @Test
  void nodeChecksItsClients() throws Exception {
    ClusterSecret secret = new ClusterSecret(SECRET);
    var trust = new SecretTls[] {new SecretTls(SecretTls.keys(secret.key()).getPublic())};
    SSLContext withoutKey = SSLContext.getInstance("TLS");
    withoutKey.init(null, trust, null);
    SSLContext otherKey = SSLContext.getInstance("TLS");
    otherKey.init(SecretTls.keyManagers(SecretTls.keys(new byte[32])), trust, null);
    assertThat(accepts(SecretTls.context(secret.key()), withoutKey)).isFalse();
    assertThat(accepts(SecretTls.context(secret.key()), otherKey)).isFalse();
  }

  private static boolean accepts(SSLContext node, SSLContext peer) {
    SSLEngine listening = node.createSSLEngine();
    listening.setUseClientMode(false);
    listening.setNeedClientAuth(true);
    SSLEngine connecting = peer.createSSLEngine();
    connecting.setUseClientMode(true);
    SslHandler handler = new SslHandler(listening);
    EmbeddedChannel server = new EmbeddedChannel(handler);
    EmbeddedChannel client = new EmbeddedChannel(new SslHandler(connecting));
    while (move(client, server) | move(server, client)) {
      // until the handshake has ended
    }
    assertThat(handler.handshakeFuture().isDone()).isTrue();
    return handler.handshakeFuture().isSuccess();
  }

  private static boolean move(EmbeddedChannel from, EmbeddedChannel to) {
    ByteBuf bytes = from.readOutbound();
    if (bytes != null) {
      to.pipeline().fireChannelRead(bytes).fireChannelReadComplete();
    }
    return bytes != null;
  }
}
