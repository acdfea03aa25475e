package dev.memdi.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.api.Bytes;
import dev.memdi.config.AccessSettings;
import dev.memdi.config.UserFeed;
import dev.memdi.edge.http.data.ManualClock;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The users of the cluster, alone and beside those of a file. */
class JoinedUsersTest {
  private static final Origin HOME = new Origin("resp", "127.0.0.1");
  private static final Origin AFAR = new Origin("resp", "192.0.2.1");
  private static final List<RuledCommand> COMMANDS =
      List.of(new RuledCommand("get", Set.of("read"), Need.READ));

  private final UserFeed feed = new UserFeed();
  private final TreeMap<String, UserFeed.Stored> catalog = new TreeMap<>();
  private final String secret = Secrets.generate();
  private AccessControl access = open("");

  private AccessControl open(String file) {
    return open(file, "");
  }

  private AccessControl open(String file, String anonymous) {
    return new AccessControl(
        new AccessSettings(file, false, anonymous, false, false),
        "a",
        new ManualClock(),
        new SimpleMeterRegistry(),
        new AccessControl.Cluster(feed, () -> COMMANDS, Duration.ZERO, Optional::empty));
  }

  private void openWithReader(Path directory, String name) throws IOException {
    String user = "users.%s { roles = [reader], secrets = [\"%s\"] }";
    Path file = directory.resolve("users.conf");
    Files.writeString(file, user.formatted(name, Secrets.storedGenerated(secret)));
    access.close();
    access = open(file.toString());
  }

  @AfterEach
  void close() {
    access.close();
  }

  private static UserRules rules(String text) {
    return UserRules.initial("new").with(List.of(text.split(" ")), _ -> true);
  }

  private void store(String name, String rules) {
    store(name, name, rules);
  }

  private void store(String name, String id, String rules) {
    catalog.put(name, new UserFeed.Stored(id, rules(rules).rules(), true));
    feed.follow(new TreeMap<>(catalog));
  }

  private void delete(String name) {
    catalog.remove(name);
    feed.follow(new TreeMap<>(catalog));
  }

  private Optional<Caller> signIn(String name, String password) {
    return access.authenticate(HOME, name, Bytes.utf8(password)).toCompletableFuture().join()
            instanceof Authentication.Accepted(Caller caller)
        ? Optional.of(caller)
        : Optional.empty();
  }

  private static boolean reads(Caller caller) {
    return Need.READ.isMetBy(caller.user());
  }

  @Test
  void onlyAnEnabledUserIsAdmittedAndOnlyWithItsOwnPassword() {
    store("shop", "on >one role=reader");
    store("guest", "on nopass role=reader");
    store("former", "off >two role=admin");
    store("closed", "off nopass role=admin");
    store("new", "on role=admin");

    assertThat(signIn("shop", "one").orElseThrow().user().name()).isEqualTo("shop");
    assertThat(signIn("guest", "any").orElseThrow().user().name()).isEqualTo("guest");
    assertThat(signIn("shop", "two")).isEmpty();
    assertThat(signIn("former", "two")).isEmpty();
    assertThat(signIn("closed", "any")).isEmpty();
    assertThat(signIn("new", "")).isEmpty();
  }

  @Test
  void connectionFollowsItsUserUntilThatIsDisabled() {
    store("shop", "on >one role=writer");
    Caller caller = signIn("shop", "one").orElseThrow();
    Caller certified = access.callerOf(HOME, Optional.of("shop"));

    store("shop", "on >two role=reader");
    assertThat(signIn("shop", "one")).isEmpty();
    assertThat(caller.user().roles()).containsExactly("reader");
    assertThat(caller.user().isRemoved()).isFalse();

    store("shop", "off >two role=reader");
    assertThat(caller.user().isRemoved()).isTrue();
    assertThat(certified.user().isRemoved()).isTrue();
  }

  @Test
  void connectionOfADeletedUserDoesNotBecomeALaterUserOfThatName() {
    store("shop", "1", "on >one role=reader");
    Caller caller = signIn("shop", "one").orElseThrow();

    store("shop", "2", "on >one role=admin");
    assertThat(caller.user().isRemoved()).isTrue();
    delete("shop");
    assertThat(caller.user().isRemoved()).as("although the cluster is open").isTrue();
  }

  @Test
  void listenersSeeAUserAfterItsChange() {
    store("shop", "on >one role=reader");
    Caller caller = signIn("shop", "one").orElseThrow();
    List<Boolean> seen = new ArrayList<>();
    access.listen(() -> seen.add(reads(caller)));

    delete("shop");

    assertThat(seen).containsExactly(false);
  }

  @Test
  void passwordOfDefaultKeepsOutNewConnectionsOnly() {
    store("default", "on nopass role=reader");
    Caller early = access.authenticateByDefault(access.anonymous(HOME), Optional.empty());
    assertThat(access.expectsAuthentication()).isFalse();

    store("default", "on >one role=reader");
    Caller late = access.authenticateByDefault(access.anonymous(HOME), Optional.empty());
    assertThat(access.expectsAuthentication()).isTrue();
    assertThat(reads(early)).isTrue();
    assertThat(reads(late)).isFalse();
  }

  @Test
  void disablingDefaultEndsThePermissionsOfItsConnectionsForGood() {
    store("default", "on nopass role=reader");
    Caller early = access.authenticateByDefault(access.anonymous(HOME), Optional.empty());
    store("default", "on >one role=reader");
    Caller signedIn = signIn("default", "one").orElseThrow();
    store("default", "on nopass role=reader");
    assertThat(reads(signedIn)).isTrue();

    store("default", "off >one role=reader");
    assertThat(reads(early)).isFalse();
    assertThat(signedIn.user().isRemoved()).isTrue();
    store("default", "on >one role=reader");
    assertThat(reads(early)).isFalse();
  }

  @Test
  void connectionOfAnotherUserNeverGetsThePermissionsOfDefault() {
    store("shop", "on >one role=reader");
    Caller caller =
        access.authenticateByDefault(signIn("shop", "one").orElseThrow(), Optional.empty());
    assertThat(caller.user().name()).isEqualTo("shop");

    delete("shop");

    assertThat(reads(caller)).isFalse();
  }

  @Test
  void connectionFromBeforeTheUsersAreKnownIsNotAuthenticatedAsDefault() {
    Caller caller = access.authenticateByDefault(access.anonymous(HOME), Optional.empty());
    assertThat(reads(caller)).isFalse();
    assertThat(access.authenticate(HOME, Bytes.utf8(secret)).toCompletableFuture().join())
        .isInstanceOf(Authentication.Busy.class);

    store("default", "on >one role=admin");

    assertThat(reads(caller)).isFalse();
  }

  @Test
  void fileOverridesTheClustersUserOfTheSameName(@TempDir Path directory) throws IOException {
    openWithReader(directory, "shop");
    store("shop", "on >one role=admin");
    store("ada", "on >two role=admin");

    assertThat(signIn("shop", "one")).isEmpty();
    assertThat(signIn("shop", secret).orElseThrow().user().roles()).containsExactly("reader");
    assertThat(signIn("ada", "two")).isPresent();
    assertThat(access.rules("shop")).isEmpty();
    assertThatThrownBy(() -> access.check("shop", List.of("off")))
        .hasMessageContaining("change it there");
  }

  @Test
  void openDefaultDoesNotGetPastAFile(@TempDir Path directory) throws IOException {
    openWithReader(directory, "shop");
    store("default", "on nopass role=admin");

    assertThat(access.expectsAuthentication()).isTrue();
    assertThat(signIn("default", "any")).isEmpty();
    assertThat(reads(access.authenticateByDefault(access.anonymous(HOME), Optional.empty())))
        .isFalse();
  }

  @Test
  void checkAddsOnlyKnownCommandsToTheStoredRules() {
    store("default", "on role=reader");

    assertThat(access.check("default", List.of("-get")).rules())
        .containsExactly("on", "role=reader", "-get");
    assertThatThrownBy(() -> access.check("default", List.of("-gte")))
        .hasMessageContaining("Unknown command");
  }

  @Test
  void otherMachinesAreDeniedWhenTheLastPasswordIsRemoved() {
    store("default", "on >one ~* +@all");
    Caller waiting = access.anonymous(AFAR);
    Caller certified = access.callerOf(AFAR, Optional.of("unknown"));

    delete("default");

    assertThat(
            List.of(
                waiting,
                certified,
                access.authenticateByDefault(access.anonymous(AFAR), Optional.empty())))
        .noneMatch(JoinedUsersTest::reads);
    assertThat(reads(access.anonymous(new Origin("resp", "fe80:0:0:0:0:0:0:1%nic")))).isFalse();
    assertThat(reads(access.anonymous(Origin.of("resp", null)))).isFalse();
    assertThat(List.of("127.0.0.2", "::1", "::1%1", "::ffff:127.0.0.1")).allMatch(this::readsFrom);
    assertThat(List.of("1.127.0.1", "::10", "127::1", "::ffff:192.0.2.1"))
        .noneMatch(this::readsFrom);
    assertThat(new OpenPorts(List.of("port")).warnings(access))
        .singleElement()
        .asString()
        .contains("other machines are denied");
  }

  private boolean readsFrom(String address) {
    var socket = new InetSocketAddress(InetAddress.ofLiteral(address), 1);
    return reads(access.anonymous(Origin.of("resp", socket)));
  }

  @Test
  void applicationOfAnEmbeddedNodeKeepsAllPermissions() {
    Caller application = new Caller(Origin.EMBEDDED, () -> User.ANYBODY);
    cache("default", "on nopass");
    Caller connection = access.authenticateByDefault(application, Optional.empty());
    boolean readsAtFirst = reads(connection);

    store("default", "on >word ~* +@all");

    assertThat(List.of(readsAtFirst, reads(connection))).containsOnly(true);
  }

  @Test
  void fileUserWithAPasswordOutlastsTheRecheck(@TempDir Path directory) throws IOException {
    String user = "users.ada { roles = [reader], secrets = [\"%s\"] }";
    Path file = directory.resolve("users.conf");
    Bytes salt = Bytes.utf8("sixteen bytes ok");
    Bytes hash = Secrets.pbkdf2(Bytes.utf8("word"), salt, 1000);
    Files.writeString(file, user.formatted(new StoredSecret.Password(1000, salt, hash).text()));
    access.close();
    access = open(file.toString());
    cache("shop", "on");
    Caller ada = signIn("ada", "word").orElseThrow();

    store("default", "off");

    assertThat(reads(ada)).isTrue();
  }

  @Test
  void anonymousAdminAdmitsOtherMachinesUntilDefaultHasAPassword() {
    access.close();
    access = open("", "admin");
    delete("default");
    Caller early = access.authenticateByDefault(access.anonymous(AFAR), Optional.empty());

    store("default", "on >one ~* +@all");

    assertThat(reads(early)).isTrue();
    assertThat(reads(access.anonymous(AFAR))).isFalse();
  }

  private void cache(String name, String rules) {
    catalog.put(name, new UserFeed.Stored(name, rules(rules).rules(), true));
    feed.assume(new TreeMap<>(catalog));
  }

  private Caller asDefault(Optional<String> password) {
    return access.authenticateByDefault(access.anonymous(HOME), password.map(Bytes::utf8));
  }

  @Test
  void signInAgainstCachedUsersIsCheckedOnceAgainstTheCurrentOnes() {
    cache("shop", "on >old >kept role=reader");
    Caller withdrawn = signIn("shop", "old").orElseThrow();
    Caller right = signIn("shop", "kept").orElseThrow();
    assertThat(List.of(withdrawn, right)).allMatch(JoinedUsersTest::reads);

    store("shop", "created again", "on >kept role=reader");
    store("shop", "created again", "on >later role=reader");

    assertThat(withdrawn.user().isRemoved()).isTrue();
    assertThat(reads(right)).isTrue();
  }

  @Test
  void defaultOfCachedUsersEndsUnlessItHasSentThePassword() {
    cache("shop", "on role=reader");
    Caller silent = asDefault(Optional.empty());
    Caller wrong = asDefault(Optional.of("guess"));
    Caller right = asDefault(Optional.of("word"));
    Caller certified =
        access.authenticateByDefault(access.callerOf(HOME, Optional.of("shop")), Optional.empty());
    assertThat(List.of(silent, wrong, right)).allMatch(JoinedUsersTest::reads);

    store("default", "on >word ~* +@all");

    assertThat(List.of(silent, wrong)).allMatch(caller -> caller.user().isRemoved());
    assertThat(List.of(right, certified)).allMatch(JoinedUsersTest::reads);
  }

  @Test
  void defaultOfCachedUsersThatWereCurrentOutlastsALaterPassword() {
    cache("shop", "on role=reader");
    Caller early = asDefault(Optional.empty());
    feed.follow(new TreeMap<>(catalog));

    store("default", "on >word ~* +@all");

    assertThat(reads(early)).isTrue();
  }
}
