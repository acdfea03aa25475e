package dev.memdi.edge.http.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import dev.memdi.config.Settings;
import dev.memdi.edge.http.route.ProblemType;
import dev.memdi.edge.http.route.Rejection;
import java.util.Set;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CrossOriginGuardTest {
  private static final CrossOriginGuard ON_LOOPBACK =
      new CrossOriginGuard(Set.of("kv.example.com"), Set.of("kv.test"), true);

  private static final CrossOriginGuard ON_A_NETWORK =
      new CrossOriginGuard(Set.of(), Set.of(), false);

  /** {@code headers} are names and values by turns; one without a value is left out. */
  private static HttpRequest post(String... headers) {
    HttpRequest request = HttpRequest.create().withMethod(HttpMethods.POST);
    for (int i = 0; i < headers.length; i += 2) {
      if (headers[i + 1] != null) {
        request = request.addHeader(RawHeader.create(headers[i], headers[i + 1]));
      }
    }
    return request;
  }

  private static void rejects(CrossOriginGuard guard, HttpRequest request, String detail) {
    assertThatThrownBy(() -> guard.check(request))
        .isInstanceOfSatisfying(
            Rejection.class,
            rejection ->
                assertThat(rejection.problem().type()).isEqualTo(ProblemType.FOREIGN_ORIGIN))
        .hasMessageContaining(detail);
  }

  @Test
  void clientsThatAreNoBrowsersPass() {
    ON_LOOPBACK.check(post());
    ON_LOOPBACK.check(post("Host", ""));
    ON_LOOPBACK.check(post("Host", "localhost:3001", "Origin", ""));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "localhost",
        "localhost:3001",
        "LocalHost.",
        "a.localhost:3001",
        "127.0.0.1:3001",
        "127.1",
        "0x7f.0.0.1",
        "2130706433",
        "0.0.0.0:3001",
        "10.0.0.7:80",
        "[::1]",
        "[::1]:3001",
        "[::ffff:127.0.0.1]:3001",
        "memdi-1:3001",
        "my_memdi_1",
        "host.docker.internal:3001",
        "kv.test:3001",
        "KV.Example.COM.:443",
      })
  void aLoopbackPortServesLocalAndAllowedNames(String host) {
    ON_LOOPBACK.check(post("Host", host));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "evil.example",
        "evil.example:3001",
        "EVIL.example.:3001",
        "localhost.evil.example",
        "127.0.0.1.evil.example",
        "kv.example.com.evil.example",
        "example.com",
        "evil.example:x",
        "0x7f.example",
        "internal.evil.example",
      })
  void aLoopbackPortRejectsOtherNames(String host) {
    rejects(ON_LOOPBACK, post("Host", host), "memdi.node.http.allowed-hosts");
    ON_A_NETWORK.check(post("Host", host));
  }

  @ParameterizedTest
  @CsvSource({
    "http://localhost:3001, localhost:3001",
    "http://LOCALHOST:3001, localhost:3001",
    "http://localhost, localhost",
    "http://localhost, localhost:80",
    "http://localhost:80, localhost",
    "https://localhost, localhost",
    "https://localhost, localhost:443",
    "http://[::1]:3001, [::1]:3001",
    "http://my_memdi:3001, my_memdi:3001",
    "https://kv.example.com, 127.0.0.1:3001",
  })
  void aPageOfTheNodeItselfPasses(String origin, String host) {
    ON_LOOPBACK.check(post("Host", host, "Origin", origin));
  }

  @Test
  void aPageBehindAProxyThatChangesHostPassesAsItsBrowserKnowsIt() {
    String[] page = {"Host", "memdi:3001", "Origin", "https://shop.example", "Sec-Fetch-Site", ""};
    rejects(ON_LOOPBACK, post(page), "'https://shop.example'");
    page[5] = "same-site";
    rejects(ON_LOOPBACK, post(page), "'https://shop.example'");
    page[5] = "same-origin";
    ON_LOOPBACK.check(post(page));
    page[1] = "shop.example"; // by rebinding
    rejects(ON_LOOPBACK, post(page), "'shop.example'");
  }

  @ParameterizedTest
  @CsvSource(
      nullValues = "none",
      value = {
        "http://evil.example, localhost:3001",
        "http://localhost:8080, localhost:3001",
        "http://localhost, localhost:3001",
        "https://localhost, localhost:80",
        "http://localhost:3001, none",
        "http://localhost:3001.evil.example, localhost:3001",
        "null, localhost:3001",
        "null, ''",
        "file://, localhost:3001",
        "file://, ''",
        "chrome-extension://abcdef, localhost:3001",
        "nonsense, nonsense",
      })
  void aPageFromElsewhereIsRejected(String origin, String host) {
    rejects(ON_LOOPBACK, post("Host", host, "Origin", origin), "web pages of '" + origin + "'");
    rejects(ON_A_NETWORK, post("Host", host, "Origin", origin), "web pages of '" + origin + "'");
  }

  @Test
  void aCrossSiteRequestIsRejectedUnlessSomebodyFollowedALink() {
    HttpRequest image =
        HttpRequest.GET("/")
            .addHeader(RawHeader.create("Host", "localhost:3001"))
            .addHeader(RawHeader.create("Sec-Fetch-Site", "cross-site"));
    HttpRequest navigation = image.addHeader(RawHeader.create("Sec-Fetch-Mode", "navigate"));
    HttpRequest link = navigation.addHeader(RawHeader.create("Sec-Fetch-Dest", "document"));

    rejects(ON_LOOPBACK, image, "other sites");
    rejects(ON_LOOPBACK, navigation, "other sites"); // into a frame
    ON_LOOPBACK.check(link);
    rejects(ON_LOOPBACK, link.withMethod(HttpMethods.POST), "other sites"); // a form
  }

  private static CrossOriginGuard of(String http) {
    return CrossOriginGuard.of(
        Settings.from(ConfigFactory.parseString("memdi.node.http " + http)).node().http());
  }

  @Test
  void namesAreCheckedOnALoopbackAddressOnly() {
    HttpRequest other = post("Host", "other.example");
    rejects(of("{}"), other, "'other.example'");
    rejects(of("{ host = localhost }"), other, "'other.example'");
    rejects(of("{ host = \"::1\" }"), other, "'other.example'");
    of("{ host = \"0.0.0.0\" }").check(other);
    of("{ allowed-hosts = [ Other.example ] }").check(other);
    of("{ host = \"0.0.0.0\", allowed-hosts = [ kv.example ] }").check(other);
  }
}
