package dev.memdi.access;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.config.AccessSettings;
import dev.memdi.config.UserFeed;
import dev.memdi.edge.http.data.ManualClock;
import dev.memdi.testing.LogLines;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** The audit log has sign-ins, and the rules that users get. */
@ResourceLock("memdi.audit")
class AuditedAccessTest {
  private static final String NODE = "audited-node";
  private static final Origin HOME = new Origin("resp", "192.0.2.1");

  @TempDir private Path directory;

  private final LogLines log = new LogLines("memdi.audit");
  private final ManualClock clock = new ManualClock();
  private final UserFeed feed = new UserFeed();
  private final String secret = Secrets.generate();
  private AccessControl access;

  @BeforeEach
  void open() throws IOException {
    write("roles.till = [read]\nusers.ada.roles = [reader]");
    feed.follow(new TreeMap<>());
    access =
        new AccessControl(
            new AccessSettings(directory.resolve("users.conf").toString(), false, "", false, false),
            NODE,
            clock,
            new SimpleMeterRegistry(),
            new AccessControl.Cluster(feed, List::of, Duration.ZERO, Optional::empty));
  }

  @AfterEach
  void close() {
    access.close();
    log.close();
  }

  private void write(String more) throws IOException {
    Files.writeString(
        directory.resolve("users.conf"),
        "users.shop { roles = [till], secrets = [\"%s\"] }\n%s"
            .formatted(Secrets.storedGenerated(secret), more));
  }

  /** This node's new lines from the user on, with single quotes. */
  private List<String> lines() {
    List<String> own = log.lines().stream().filter(line -> line.contains(NODE)).toList();
    log.lines().clear();
    return own.stream().map(it -> it.substring(it.indexOf("\"user\"")).replace('"', '\'')).toList();
  }

  private void signIn(Origin origin) {
    assertThat(access.authenticate(origin, "shop", Bytes.utf8(secret)).toCompletableFuture().join())
        .isInstanceOf(Authentication.Accepted.class);
  }

  @Test
  void poolHasOneLineInEachPeriod() {
    for (int period = 0; period < 2; period++) {
      for (int i = 0; i < 1000; i++) {
        signIn(HOME);
        access.tick();
      }
      assertThat(lines())
          .containsExactly(
              "'user':'shop','address':'192.0.2.1','protocol':'resp','action':'sign-in',"
                  + "'target':'shop','outcome':'done'}");
      clock.advance(AuditTrail.SIGN_IN_PERIOD);
      access.tick();
    }
    assertThat(access.audit().denials()).as("ACL LOG").isEmpty();
  }

  @Test
  void crowdHidesNoUserOrHostAndIsNotRememberedWhole() {
    signIn(HOME);
    for (int i = 0; i < AuditTrail.MAX_SIGN_INS; i++) {
      signIn(new Origin("http", "host " + i));
    }
    assertThat(lines()).hasSize(AuditTrail.MAX_SIGN_INS + 1);

    signIn(HOME);
    signIn(HOME);
    access.callerOf(HOME, Optional.of("ada"));

    assertThat(lines())
        .satisfiesExactly(
            forgotten -> assertThat(forgotten).startsWith("'user':'shop'"),
            other -> assertThat(other).startsWith("'user':'ada'"));
  }

  @Test
  void certificateHasItsLineOnceItsUserExists() {
    Caller caller = access.callerOf(HOME, Optional.of("late"));
    assertThat(caller.user().isAnonymous()).isTrue();
    assertThat(lines()).isEmpty();

    feed.follow(new TreeMap<>(Map.of("late", new UserFeed.Stored("1", List.of("on"), true))));

    assertThat(caller.user().name()).isEqualTo("late");
    assertThat(lines()).singleElement().asString().contains("'user':'late'", "'sign-in'", "'done'");
  }

  @Test
  void rulesShowNoSecretAndForgeNothing() {
    String hash = "0".repeat(64);
    List<String> rules =
        List.of(">word", "<word", "#" + hash, "!" + hash, "word", "nopass", "~a\",\"+@all\n{");

    access.audit().record(access.anonymous(HOME), "change-user", "x", AuditLog.Outcome.DONE, rules);

    assertThat(lines())
        .singleElement()
        .asString()
        .endsWith("'rules':['>***','<***','>***','<***','***','nopass','~a\\',\\'+@all\\u000a{']}");
  }

  @Test
  void reloadOfTheFileHasALineForEachChangedUser() throws IOException {
    write("roles.till = [\"read,write default/a\"]\nusers.ada.roles = [reader]");
    access.tick();
    String file = "'user':'','address':'','protocol':'file','action':";
    assertThat(lines())
        .containsExactly(
            file
                + "'change-user','target':'shop','outcome':'done',"
                + "'rules':['reset','on','>***','grant=read,write default/a']}");

    write("roles.till = [\"read,write default/a\"]");
    assertThat(access.reload()).isEmpty();
    assertThat(lines()).containsExactly(file + "'remove-user','target':'ada','outcome':'done'}");
  }
}
