package dev.memdi.access;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.api.Bytes;
import dev.memdi.api.Clock;
import dev.memdi.config.AccessSettings;
import dev.memdi.config.InvalidConfigException;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AccessControlTest {
  private static final int ROUNDS = 1_000;
  private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
  private static final Origin HOME = new Origin("http", "192.0.2.1");
  private static final Origin AWAY = new Origin("resp", "192.0.2.2");

  @TempDir private Path directory;

  private final List<AccessControl> opened = new ArrayList<>();
  private final SimpleMeterRegistry meters = new SimpleMeterRegistry();
  private final String secret = Secrets.generate();
  private final AtomicLong nanos = new AtomicLong();
  private final List<Long> pauses = new CopyOnWriteArrayList<>(); // that passwords have waited for

  private final Clock clock =
      new Clock() {
        @Override
        public long nanos() {
          return nanos.get();
        }

        @Override
        public long epochMillis() {
          return 0;
        }
      };

  private Path file() {
    return directory.resolve("users.conf");
  }

  private void write(String users) throws IOException {
    Files.writeString(file(), users);
  }

  private String shop(String role) {
    return "users.shop { roles = [%s], secrets = [\"%s\"] }\n"
        .formatted(role, Secrets.storedGenerated(secret));
  }

  private static String ada(String password) {
    return "users.ada { roles = [admin], secrets = [\"%s\"] }\n"
        .formatted(Secrets.storedPassword(password, ROUNDS));
  }

  private AccessControl open(String anonymous, UserList.Hashing hashing) {
    return open(new AccessSettings(file().toString(), false, anonymous, false, false), hashing);
  }

  private AccessControl open(AccessSettings settings, UserList.Hashing hashing) {
    AccessControl access =
        new AccessControl(
            settings, "a", clock, meters, AccessControl.Cluster.none(), hashing, this::pass);
    opened.add(access);
    return access;
  }

  private void pass(long pause, Runnable task) {
    pauses.add(pause);
    nanos.addAndGet(pause);
    task.run();
  }

  private AccessControl open() {
    return open("", Secrets::pbkdf2);
  }

  @AfterEach
  void close() {
    opened.forEach(AccessControl::close);
  }

  private static Authentication answer(CompletionStage<Authentication> authentication) {
    return authentication.toCompletableFuture().orTimeout(30, TimeUnit.SECONDS).join();
  }

  private static Authentication authenticate(
      AccessControl access, Origin origin, String user, String secret) {
    return answer(access.authenticate(origin, user, Bytes.utf8(secret)));
  }

  private static Caller accepted(Authentication authentication) {
    assertThat(authentication).isInstanceOf(Authentication.Accepted.class);
    return ((Authentication.Accepted) authentication).caller();
  }

  @Test
  void aGeneratedSecretAuthenticatesWithAndWithoutTheName() throws IOException {
    write(shop("writer") + ada("correct horse"));
    AccessControl access = open();

    Caller caller = accepted(authenticate(access, HOME, "shop", secret));
    assertThat(caller.user().name()).isEqualTo("shop");
    assertThat(caller.user().roles()).containsExactly("writer");
    assertThat(caller.origin()).isEqualTo(HOME);
    assertThat(accepted(answer(access.authenticate(HOME, Bytes.utf8(secret)))).user().name())
        .isEqualTo("shop");
    assertThat(authenticate(access, HOME, "ada", secret))
        .isInstanceOf(Authentication.Rejected.class);
  }

  @Test
  void aPasswordAuthenticatesOnlyWithItsName() throws IOException {
    write(shop("writer") + ada("correct horse"));
    AccessControl access = open();

    assertThat(
            accepted(authenticate(access, HOME, "ada", "correct horse"))
                .user()
                .grants()
                .isUnlimited())
        .isTrue();
    assertThat(authenticate(access, HOME, "shop", "correct horse"))
        .isInstanceOf(Authentication.Rejected.class);
    assertThat(answer(access.authenticate(AWAY, Bytes.utf8("correct horse"))))
        .isInstanceOf(Authentication.Rejected.class);
  }

  @Test
  void aWrongSecretCostsItsAddressASecond() throws IOException {
    write(shop("writer") + ada("correct horse"));
    AccessControl access = open();
    authenticate(access, HOME, "ada", "correct horse");
    assertThat(authenticate(access, AWAY, "ada", "wrong"))
        .isInstanceOf(Authentication.Rejected.class);
    assertThat(authenticate(access, HOME, "ada", "wrong"))
        .isInstanceOf(Authentication.Rejected.class);

    assertThat(answer(access.authenticate(HOME, Bytes.utf8(Secrets.generate()))))
        .isInstanceOf(Authentication.Busy.class);

    // neighbours with a generated secret, or a password that this node knows, are let in
    accepted(authenticate(access, HOME, "ada", "correct horse"));
    accepted(authenticate(access, HOME, "shop", secret));

    assertThat(pauses).isEmpty();

    assertThat(authenticate(access, HOME, "ada", "wrong again"))
        .isInstanceOf(Authentication.Rejected.class);
    assertThat(authenticate(access, HOME, "nobody", "wrong"))
        .isInstanceOf(Authentication.Rejected.class);
    assertThat(pauses).containsExactly(SECOND, SECOND);
    nanos.addAndGet(SECOND);
    assertThat(authenticate(access, HOME, "ada", "wrong again"))
        .isInstanceOf(Authentication.Rejected.class);
    assertThat(pauses).hasSize(2);
    assertThat(meters.counter("memdi.access.sign.ins", "outcome", "busy").count()).isEqualTo(1);
  }

  @Test
  void aFirstAuthenticationSucceedsAfterAWrongPasswordOfTheSameAddress() throws IOException {
    write(ada("correct horse"));
    AccessControl access = open();
    assertThat(authenticate(access, HOME, "ada", "wrong"))
        .isInstanceOf(Authentication.Rejected.class);

    accepted(authenticate(access, HOME, "ada", "correct horse"));

    assertThat(pauses).containsExactly(SECOND);
  }

  @Test
  void anAddressHasOneWrongPasswordHashedEachSecond() throws IOException {
    write(ada("correct horse"));
    CountDownLatch allSent = new CountDownLatch(1);
    List<Long> hashedAt = new CopyOnWriteArrayList<>();
    AccessControl access =
        open(
            "",
            (password, salt, rounds) -> {
              awaitQuietly(allSent);
              hashedAt.add(nanos.get());
              return Secrets.pbkdf2(password, salt, rounds);
            });
    List<CompletionStage<Authentication>> answers = new ArrayList<>();
    for (String password : List.of("one", "two", "three", "correct horse", "too many")) {
      answers.add(access.authenticate(HOME, "ada", Bytes.utf8(password)));
    }
    allSent.countDown(); // the refusal of the last one has taken a second

    accepted(answer(answers.get(3)));
    assertThat(answer(answers.get(4))).isInstanceOf(Authentication.Busy.class);
    assertThat(hashedAt).containsExactly(SECOND, 2 * SECOND, 3 * SECOND, 4 * SECOND);
  }

  /** Otherwise the speed of an answer would tell a guess from the password. */
  @Test
  void knownPasswordAndBusyTakeASecondWhileTheAddressHasNoTurnLeft() throws IOException {
    write(ada("correct horse"));
    List<Runnable> timers = new CopyOnWriteArrayList<>();
    AccessControl access =
        new AccessControl(
            new AccessSettings(file().toString(), false, "", false, false),
            "a",
            clock,
            meters,
            AccessControl.Cluster.none(),
            Secrets::pbkdf2,
            (pause, task) -> {
              pauses.add(pause);
              timers.add(task);
            });
    opened.add(access);
    accepted(authenticate(access, AWAY, "ada", "correct horse"));
    assertThat(authenticate(access, HOME, "ada", "wrong"))
        .isInstanceOf(Authentication.Rejected.class);
    for (int i = 0; i < AddressLimits.MAX_IN_FLIGHT; i++) {
      var _ = access.authenticate(HOME, "ada", Bytes.utf8("guess " + i));
    }
    timers.clear();
    pauses.clear();

    CompletionStage<Authentication> wrong =
        access.authenticate(HOME, "ada", Bytes.utf8("one more"));
    CompletionStage<Authentication> right =
        access.authenticate(HOME, "ada", Bytes.utf8("correct horse"));

    assertThat(wrong).isNotDone();
    assertThat(right).isNotDone();
    assertThat(access.authenticate(AWAY, "ada", Bytes.utf8("correct horse"))).isDone();
    assertThat(pauses).containsExactly(SECOND, SECOND);
    timers.forEach(Runnable::run);
    assertThat(answer(wrong)).isInstanceOf(Authentication.Busy.class);
    accepted(answer(right));
  }

  @Test
  void filesFromWindowsAreReadOrRefusedWithTheCause() throws IOException {
    String text = "# für den Laden\nroles.shop = [\"read default/größe:\"]\n" + shop("shop");
    for (String saved :
        List.of("\uFEFF" + text, text.replace("\n", "\r\n"), text.replace("\n", "\r"))) {
      write(saved);
      assertThat(accepted(authenticate(open(), HOME, "shop", secret)).user().grants().list())
          .containsExactly(Grant.parse("read default/größe:"));
    }

    for (var other : List.of(StandardCharsets.ISO_8859_1, StandardCharsets.UTF_16)) {
      Files.writeString(file(), text, other);
      assertThatThrownBy(this::open).hasMessageContaining(file() + " is not UTF-8 text");
    }
  }

  /** A program with an old secret may try it all the time, at the address of a proxy. */
  @Test
  void aWrongGeneratedSecretKeepsNoPasswordWaiting() throws IOException {
    write(shop("writer") + ada("correct horse"));
    AccessControl access = open();
    String old = Secrets.generate();
    assertThat(authenticate(access, HOME, "shop", old)).isInstanceOf(Authentication.Rejected.class);
    assertThat(authenticate(access, HOME, "shop", old)).isInstanceOf(Authentication.Busy.class);

    accepted(authenticate(access, HOME, "ada", "correct horse"));
  }

  @Test
  void anUnknownUserCostsAsManyRoundsAsAWrongPasswordAndGetsTheSameAnswer() throws IOException {
    write(shop("writer") + ada("correct horse") + ada("another").replace("users.ada", "users.bob"));
    Files.writeString(
        file(),
        Files.readString(file())
            + "users.eve.secrets = [\"%s\", \"%s\"]"
                .formatted(
                    Secrets.storedPassword("one", ROUNDS), Secrets.storedPassword("two", ROUNDS)));
    List<Integer> rounds = new ArrayList<>();
    AccessControl access =
        open(
            "",
            (password, salt, number) -> {
              rounds.add(number);
              return Bytes.EMPTY;
            });
    List<Integer> sums = new ArrayList<>();
    List<Authentication> answers = new ArrayList<>();
    for (String user : List.of("ada", "shop", "eve", "nobody", "")) {
      answers.add(authenticate(access, HOME, user, "wrong"));
      sums.add(rounds.stream().mapToInt(number -> number).sum());
      rounds.clear();
      nanos.addAndGet(SECOND);
    }
    assertThat(sums).containsOnly(2 * ROUNDS);
    assertThat(answers)
        .containsOnly(new Authentication.Rejected("the user or the secret is wrong"));
  }

  @Test
  void theSamePasswordIsCheckedOnceUntilItChanges() throws IOException {
    String ada = ada("correct horse");
    write(ada);
    List<Integer> checks = new ArrayList<>();
    AccessControl access =
        open(
            "",
            (password, salt, rounds) -> {
              checks.add(rounds);
              return Secrets.pbkdf2(password, salt, rounds);
            });
    accepted(authenticate(access, HOME, "ada", "correct horse"));
    accepted(authenticate(access, AWAY, "ada", "correct horse"));
    assertThat(checks).hasSize(1);

    // else all clients would wait for each other whenever someone adds a user
    write(shop("writer") + ada.replace("admin", "reader"));
    access.tick();
    assertThat(accepted(authenticate(access, HOME, "ada", "correct horse")).user().roles())
        .containsExactly("reader");
    assertThat(checks).hasSize(1);

    write(ada("battery staple"));
    access.tick();
    assertThat(authenticate(access, HOME, "ada", "correct horse"))
        .isInstanceOf(Authentication.Rejected.class);
    write(shop("writer"));
    access.tick();
    write(ada);
    access.tick();
    accepted(authenticate(access, AWAY, "ada", "correct horse"));
    assertThat(checks).hasSize(3);
  }

  @Test
  void addressesOfOneIpv6NetworkWaitTogether() throws IOException {
    write(ada("correct horse"));
    AccessControl access = open();
    Origin one = new Origin("http", "2001:db8:0:1:0:0:0:1");
    Origin neighbour = new Origin("http", "2001:db8:0:1:a:b:c:d%eth0");
    Origin other = new Origin("http", "2001:db8:0:2:0:0:0:1");
    assertThat(authenticate(access, one, "ada", "wrong"))
        .isInstanceOf(Authentication.Rejected.class);
    assertThat(authenticate(access, other, "ada", "wrong"))
        .isInstanceOf(Authentication.Rejected.class);
    assertThat(pauses).isEmpty();
    assertThat(authenticate(access, neighbour, "ada", "wrong"))
        .isInstanceOf(Authentication.Rejected.class);
    assertThat(pauses).containsExactly(SECOND);
  }

  @Test
  void tooManyPasswordsAtATimeAreRefused() throws Exception {
    write(ada("correct horse"));
    CountDownLatch busy = new CountDownLatch(1);
    CountDownLatch free = new CountDownLatch(1);
    AccessControl access =
        open(
            "",
            (password, salt, rounds) -> {
              busy.countDown();
              awaitQuietly(free);
              return Bytes.EMPTY;
            });
    List<CompletionStage<Authentication>> waiting = new ArrayList<>();
    for (int i = 0; i <= PasswordChecker.MAX_WAITING; i++) {
      Origin origin = new Origin("http", "192.0.2." + i / AddressLimits.MAX_IN_FLIGHT);
      waiting.add(access.authenticate(origin, "ada", Bytes.utf8("guess " + i)));
      assertThat(busy.await(30, TimeUnit.SECONDS)).isTrue();
    }
    Authentication greedy =
        authenticate(access, new Origin("http", "192.0.2.0"), "ada", "one more");
    Authentication tooMany =
        authenticate(access, new Origin("http", "192.0.2.99"), "ada", "one more");
    free.countDown();

    assertThat(greedy)
        .isInstanceOfSatisfying(
            Authentication.Busy.class,
            busyOne -> assertThat(busyOne.message()).contains("other attempts"));
    assertThat(tooMany).isInstanceOf(Authentication.Busy.class).isNotEqualTo(greedy);
    assertThat(waiting)
        .allSatisfy(one -> assertThat(answer(one)).isInstanceOf(Authentication.Rejected.class));
    assertThat(authenticate(access, new Origin("http", "192.0.2.99"), "ada", "one more"))
        .as("afterwards")
        .isInstanceOf(Authentication.Rejected.class);
  }

  @Test
  void passwordThatIsReplacedDuringItsCheckIsRejected() throws IOException {
    write(ada("correct horse"));
    CountDownLatch replaced = new CountDownLatch(1);
    AccessControl access =
        open(
            "",
            (password, salt, rounds) -> {
              awaitQuietly(replaced);
              return Secrets.pbkdf2(password, salt, rounds);
            });
    var attempt = access.authenticate(HOME, "ada", Bytes.utf8("correct horse"));

    write(ada("battery staple"));
    access.tick();
    replaced.countDown();

    assertThat(answer(attempt)).isInstanceOf(Authentication.Rejected.class);
  }

  private static void awaitQuietly(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Test
  void aChangeOfTheFileAppliesAtOnceToAuthenticatedClients() throws IOException {
    write(shop("writer"));
    AccessControl access = open();
    Caller caller = accepted(authenticate(access, HOME, "shop", secret));
    Caller certified = access.callerOf(HOME, Optional.of("shop"));

    write(shop("reader"));
    assertThat(caller.user().grants().allows(Verb.WRITE)).isTrue();
    access.tick();
    assertThat(caller.user().grants().allows(Verb.WRITE)).isFalse();
    assertThat(caller.user().grants().allows(Verb.READ)).isTrue();

    write("users.shop { roles = [reader], secrets = [] }");
    access.tick();
    assertThat(caller.user()).isEqualTo(User.NOBODY);
    assertThat(certified.user().name()).isEqualTo("shop");

    write(ada("correct horse"));
    access.tick();
    assertThat(certified.user()).isEqualTo(User.NOBODY);
    assertThat(access.callerOf(HOME, Optional.of("shop")).user()).isEqualTo(User.NOBODY);
  }

  /** Its connection may live long, and be there first. */
  @Test
  void aCertificateCountsAsSoonAsThereIsItsUser() throws IOException {
    write(shop("writer"));
    AccessControl access = open("reader", Secrets::pbkdf2);
    Caller certified = access.callerOf(HOME, Optional.of("late"));
    assertThat(certified.user().isAnonymous()).isTrue();
    assertThat(certified.user().roles()).containsExactly("reader");

    write(shop("writer") + "users.late { roles = [writer], secrets = [] }");
    access.tick();
    assertThat(certified.user().name()).isEqualTo("late");

    write(shop("writer"));
    access.tick();
    assertThat(certified.user()).isEqualTo(access.anonymous(HOME).user());
  }

  @Test
  void aReplacedLinkIsNoticed() throws IOException {
    // Kubernetes links users.conf to a directory, and replaces the link to that
    Path one = Files.createDirectory(directory.resolve("one"));
    Path two = Files.createDirectory(directory.resolve("two"));
    Files.writeString(one.resolve("users.conf"), shop("reader"));
    Files.writeString(two.resolve("users.conf"), shop("writer"));
    Files.setLastModifiedTime(
        two.resolve("users.conf"), Files.getLastModifiedTime(one.resolve("users.conf")));
    Path data = Files.createSymbolicLink(directory.resolve("data"), one);
    Files.createSymbolicLink(file(), data.resolve("users.conf"));
    AccessControl access = open();

    Path next = Files.createSymbolicLink(directory.resolve("next"), two);
    Files.move(next, data, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    access.tick();
    assertThat(access.users().getFirst().roles()).containsExactly("writer");
  }

  @Test
  void aBadFileLeavesTheUsersAsTheyWere() throws IOException {
    write(shop("writer"));
    AccessControl access = open();
    for (String bad :
        List.of(
            "users {",
            "users.shop.roles = [nothing]",
            "users.shop = removed",
            "",
            "include \"more\"",
            "users = " + "[".repeat(100_000))) {
      write(bad);
      assertThat(access.reload()).isPresent();
      access.tick();
      accepted(authenticate(access, HOME, "shop", secret));
    }
    Files.delete(file());
    assertThat(access.reload().orElseThrow()).contains("there is no such file");
    accepted(authenticate(access, HOME, "shop", secret));

    write(shop("reader"));
    assertThat(access.reload()).isEmpty();
    assertThat(access.users().getFirst().roles()).containsExactly("reader");
  }

  @Test
  void withoutAFileEveryoneMayDoEverything() {
    AccessSettings none = new AccessSettings("", false, "admin", false, false);
    User anybody = open(none, Secrets::pbkdf2).anonymous(HOME).user();
    assertThat(anybody.grants().isUnlimited()).isTrue();
  }

  /** A full disk or a power failure leaves such files. */
  @Test
  void aFileWithoutUsersStopsTheStart() throws IOException {
    write("");
    assertThatThrownBy(this::open)
        .hasMessageContaining(file() + ": the file has no users")
        .hasMessageEndingWith("memdi user add admin --role admin --file " + file());
  }

  @Test
  void anAnonymousClientHasTheAnonymousRole() throws IOException {
    write("roles.guest = [\"read default/public:\"]\n" + shop("writer"));
    User guest = open("guest", Secrets::pbkdf2).anonymous(HOME).user();
    assertThat(guest.grants().list()).containsExactly(Grant.parse("read default/public:"));

    write("");
    assertThat(open("none", Secrets::pbkdf2).anonymous(HOME).user()).isEqualTo(User.NOBODY);
    assertThatThrownBy(() -> open("guest", Secrets::pbkdf2))
        .hasMessageContaining("memdi.access.anonymous = guest: choose one of reader, writer");
  }

  @Test
  void aBadFileStopsTheStartAndAllItsProblemsAreNamedButNoSecret() throws IOException {
    write(
        """
        roles {
          admin = [read]
          shop = ["raed default/a", "write default/b"]
        }
        users {
          shop { roles = [shop, boss], secrets = ["hunter2"], password = hunter2 }
          "a b" { roles = admin }
          one.secrets = ["%s"]
          two.secrets = ["%s"]
        }
        groups = []
        """
            .formatted(Secrets.storedGenerated(secret), Secrets.storedGenerated(secret)));

    assertThatThrownBy(this::open)
        .isInstanceOfSatisfying(
            InvalidConfigException.class,
            invalid -> {
              String place = file() + ": ";
              assertThat(invalid.problems())
                  .hasSize(9)
                  .anySatisfy(line -> assertThat(line).startsWith(place + "2: roles.admin: "))
                  .anySatisfy(line -> assertThat(line).contains("'raed' is not one of"))
                  .anySatisfy(line ->
                      assertThat(line).startsWith(place + "6: users.shop.roles: there is no role"))
                  .anySatisfy(line -> assertThat(line).startsWith(place + "6: users.shop.secrets"))
                  .anySatisfy(line -> assertThat(line).startsWith(place + "6: users.shop.password"))
                  .anySatisfy(line -> assertThat(line).startsWith(place + "7: users.a b: a name"))
                  .anySatisfy(
                      line -> assertThat(line).startsWith(place + "7: users.a b.roles: must"))
                  .anySatisfy(line -> assertThat(line).contains("already in this file"))
                  .anySatisfy(
                      line -> assertThat(line).startsWith(place + "11: groups: is unknown"));
              assertThat(invalid.getMessage()).doesNotContain("hunter2");
            });

    write("users.ada.secrets = [\"hunter2]");
    assertThatThrownBy(this::open)
        .isInstanceOf(InvalidConfigException.class)
        .hasMessageContaining("users.conf: 1")
        .hasMessageNotContaining("hunter2");
    Files.delete(file());
    assertThatThrownBy(this::open).hasMessageContaining("memdi user add NAME --role admin --file");
  }

  @Test
  void aSecretIsNeverPrinted() {
    String stored = Secrets.storedPassword("correct horse", ROUNDS);
    StoredSecret password = StoredSecret.parse(stored).orElseThrow();
    assertThat(password.text()).isEqualTo(stored);
    assertThat(password).hasToString("pbkdf2-sha256:…");
    assertThat(secret).matches("mdi_[A-Za-z0-9_-]{43}");
    assertThat(Secrets.isGenerated(Bytes.wrap(secret.getBytes(UTF_8)))).isTrue();
  }
}
