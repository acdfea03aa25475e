package dev.memdi.cli.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.MalformedURLException;
import java.net.URI;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

class NodeUrlTest {
  @Command
  private static final class Anything {}

  private final CommandSpec spec = new CommandLine(new Anything()).getCommandSpec();

  @ParameterizedTest
  @CsvSource({
    "http://127.0.0.1:3001, 127.0.0.1, 3001",
    "http://memdi-1, memdi-1, -1",
    "http://my_memdi_1:3001, my_memdi_1, 3001", // as Docker Compose names containers
    "HTTP://my_memdi_1:3001/, my_memdi_1, 3001",
    "http://[::1]:3001/, [::1], 3001",
    "http://shop:s%40%2F@my_memdi_1:3001, my_memdi_1, 3001",
    "http://shop@[::1]:3001/, [::1], 3001",
    "https://memdi-1:3001, memdi-1, 3001",
  })
  void aNodeIsReachedByWhateverNameItHas(String text, String host, int port)
      throws MalformedURLException {
    URI url = NodeUrl.of(text, "--from", spec).resolve("/kv?count=true");
    assertThat(url.toString()).doesNotContain("@");
    assertThat(url.toURL().getHost()).isEqualTo(host);
    assertThat(url.toURL().getPort()).isEqualTo(port);
    assertThat(url.toURL().getFile()).isEqualTo("/kv?count=true");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "ftp://shop:s3cret@memdi",
        "http://shop:s3cret@memdi/kv",
        "http://shop:s3cret%zz@[::1]:3001",
        "http://shop:s3cret/@memdi",
        "shop:s3cret@memdi:3001",
      })
  void aSecretIsNotRepeated(String text) {
    assertThatThrownBy(() -> NodeUrl.of(text, "--from", spec))
        .isInstanceOf(ParameterException.class)
        .hasMessageContaining("…@")
        .hasMessageNotContaining("s3cret");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "my_memdi_1",
        "my_memdi_1:3001",
        "http://",
        "http://:3001",
        "http://my_memdi_1:port",
        "http://memdi:99999",
        "http://my_memdi_1:3001/kv",
        "ftp://my_memdi_1",
      })
  void invalidAddressIsExplained(String text) {
    assertThatThrownBy(() -> NodeUrl.of(text, "--from", spec))
        .isInstanceOf(ParameterException.class)
        .hasMessageContaining("--from " + text + ": expected the address of a node");
  }
}
