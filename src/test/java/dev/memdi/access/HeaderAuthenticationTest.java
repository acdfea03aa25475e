package dev.memdi.access;

import static dev.memdi.edge.http.HttpAuthenticationTest.basic;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.config.AccessSettings;
import dev.memdi.config.UserFeed;
import dev.memdi.edge.http.data.ManualClock;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HeaderAuthenticationTest {
  private final UserFeed feed = new UserFeed();
  private final SimpleMeterRegistry meters = new SimpleMeterRegistry();
  private volatile Runnable duringCheck = () -> {};
  private final AccessControl access =
      new AccessControl(
          new AccessSettings("", false, "admin", false, false),
          "a",
          new ManualClock(),
          meters,
          new AccessControl.Cluster(feed, List::of, Duration.ZERO, Optional::empty),
          (password, salt, rounds) -> {
            duringCheck.run();
            return Secrets.pbkdf2(password, salt, rounds);
          },
          (_, task) -> task.run());
  private final HeaderAuthentication<Caller> connection =
      new HeaderAuthentication<>(
          access,
          new Origin("http", "192.0.2.1"),
          Optional.empty(),
          Runnable::run,
          new HeaderAuthentication.Edge<>(
              caller -> caller, SecurityException::new, IllegalStateException::new));

  @AfterEach
  void close() {
    access.close();
  }

  private void storeShop(String hash) {
    var shop = new UserFeed.Stored("1", List.of("on", "role=reader", "#" + hash), true);
    feed.follow(new TreeMap<>(Map.of("shop", shop)));
  }

  private User userOf(Optional<String> header) {
    CompletableFuture<Caller> caller = connection.nodeFor(header, Need.READ).toCompletableFuture();
    return caller.orTimeout(30, TimeUnit.SECONDS).join().user();
  }

  private User userOf(String header) {
    return userOf(Optional.of(header));
  }

  private void assertRejected(String header) {
    assertThatThrownBy(() -> userOf(header)).hasRootCauseInstanceOf(SecurityException.class);
  }

  @Test
  void eachRequestOfAConnectionNeedsItsOwnSecret() {
    String secret = Secrets.generate();
    storeShop(Secrets.storedGenerated(secret));

    assertThat(userOf(basic("shop", secret)).name()).isEqualTo("shop");
    assertRejected(basic("shop", "wrong"));
    assertRejected(basic("", secret));
    assertThat(userOf(Optional.empty()).isAnonymous()).isTrue();
    assertThat(userOf("Bearer " + secret).name()).isEqualTo("shop");
    assertRejected("Bearer " + Secrets.generate());
  }

  @Test
  void nameMayHaveColonsBeforeAGeneratedSecret() {
    String uri = "spiffe://example.org/till";
    String secret = Secrets.generate();
    var till = new UserFeed.Stored("1", List.of("on", "#" + Secrets.storedGenerated(secret)), true);
    feed.follow(new TreeMap<>(Map.of(uri, till)));

    assertThat(userOf(basic(uri, secret)).name()).isEqualTo(uri);
    assertRejected(basic(uri + "2", secret));
  }

  @Test
  void secretIsCheckedOnceForAConnectionUntilItIsReplaced() {
    storeShop(Secrets.storedGenerated("grün:blau"));
    assertThat(userOf(basic("shop", "grün:blau"))).isSameAs(userOf(basic("shop", "grün:blau")));
    assertThat(meters.counter("memdi.access.sign.ins", "outcome", "accepted").count()).isOne();

    storeShop(Secrets.storedGenerated("new"));

    assertRejected(basic("shop", "grün:blau"));
  }

  @Test
  void passwordThatIsReplacedDuringItsCheckAdmitsNoRequest() {
    storeShop(QuickPasswords.stored("old"));
    String replacement = QuickPasswords.stored("new");
    duringCheck = () -> storeShop(replacement);

    assertRejected(basic("shop", "old"));
    duringCheck = () -> {};
    assertRejected(basic("shop", "old"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "Basic", "Basic c2hvcA==", "Basic a", "Digest username=shop"})
  void malformedHeaderIsRejectedOnlyIfThereAreUsers(String header) {
    assertThat(userOf(header).isWaiting()).isTrue();
    feed.follow(new TreeMap<>());
    assertThat(userOf(header)).isEqualTo(User.ANYBODY);

    storeShop(Secrets.storedGenerated("one"));

    assertThatThrownBy(() -> userOf(header)).isInstanceOf(SecurityException.class);
  }
}
