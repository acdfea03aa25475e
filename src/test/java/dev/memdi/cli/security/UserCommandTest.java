package dev.memdi.cli.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.memdi.Main;
import dev.memdi.access.AccessControl;
import dev.memdi.access.Authentication;
import dev.memdi.access.Grant;
import dev.memdi.access.Origin;
import dev.memdi.access.Secrets;
import dev.memdi.api.Bytes;
import dev.memdi.cli.admin.Ended;
import dev.memdi.cli.client.NodesOption.Nodes;
import dev.memdi.config.AccessSettings;
import dev.memdi.node.parts.SystemClock;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class UserCommandTest {
  /** It is slow to build, and resets its options for each run. */
  private static final CommandLine MEMDI = Main.commandLine(_ -> {});

  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  @TempDir private Path directory;

  private Path file() {
    return directory.resolve("users.conf");
  }

  private int user(String... arguments) {
    out.getBuffer().setLength(0);
    err.getBuffer().setLength(0);
    List<String> all = new ArrayList<>(List.of("user"));
    all.addAll(List.of(arguments));
    all.addAll(List.of("--file", file().toString()));
    return MEMDI
        .setOut(new PrintWriter(out, true))
        .setErr(new PrintWriter(err, true))
        .execute(all.toArray(String[]::new));
  }

  private Authentication authenticate(String name, String secret) {
    AccessSettings settings = new AccessSettings(file().toString(), false, "", false, false);
    try (AccessControl access =
        new AccessControl(
            settings,
            "a",
            new SystemClock(),
            new SimpleMeterRegistry(),
            AccessControl.Cluster.none())) {
      return access
          .authenticate(new Origin("http", "192.0.2.1"), name, Bytes.utf8(secret))
          .toCompletableFuture()
          .join();
    }
  }

  /** Gives each request the same answer. */
  private static HttpServer server(int status, String answer) throws IOException {
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          byte[] body = answer.getBytes(UTF_8);
          exchange.getRequestBody().readAllBytes();
          exchange.sendResponseHeaders(status, body.length);
          exchange.getResponseBody().write(body);
          exchange.close();
        });
    server.start();
    return server;
  }

  private static Nodes at(HttpServer server) {
    return Nodes.anonymous(
        List.of(URI.create("http://127.0.0.1:" + server.getAddress().getPort())));
  }

  private Ended withoutFile(Nodes local, Map<String, String> variables, String arguments) {
    return Ended.run(Ended.with(variables, new UserCommand(file(), local)), arguments.split(" "));
  }

  @Test
  void fileIsCreatedUnlessANodeIsNamedOrAnswers() throws IOException {
    HttpServer node = server(200, "{\"open\":false,\"message\":\"user ada is added\"}");
    HttpServer other = server(200, "{}");
    try {
      Map<String, String> named = Map.of("MEMDI_URL", at(node).toString());
      assertThat(withoutFile(at(other), named, "add ada --role=admin").err())
          .isEqualTo("Cluster at " + at(node) + "/: user ada is added\n");
      assertThat(file()).doesNotExist();

      // a script may set the name before it has the secret
      Ended added = withoutFile(at(other), Map.of("MEMDI_USER", "ada"), "add ada --role=admin");
      assertThat(added.code()).isZero();
      assertThat(added.err()).startsWith("Added user ada to " + file());
      assertThat(authenticate("ada", added.out().strip()))
          .isInstanceOf(Authentication.Accepted.class);

      assertThat(withoutFile(at(node), named, "secret ada").err())
          .endsWith("Changed the file " + file() + ".\n");
      assertThat(withoutFile(at(other), Map.of(), "remove ada --at " + at(node)).err())
          .startsWith("Cluster at ");
      assertThat(ClusterUsers.areAt(at(node))).isTrue();
    } finally {
      node.stop(0);
      other.stop(0);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "401, {\"type\":\"urn:memdi:unauthenticated\"}, true",
    "403, {\"type\":\"urn:memdi:denied\"}, true",
    "404, {\"type\":\"urn:memdi:no-such-route\"}, false",
    "401, sign in, false",
    "200, <html>, false"
  })
  void onlyANodeWithUsersCountsAsAnAnswer(int status, String answer, boolean counts)
      throws IOException {
    HttpServer server = server(status, answer);
    try {
      assertThat(ClusterUsers.areAt(at(server))).isEqualTo(counts);
    } finally {
      server.stop(0);
    }
  }

  @Test
  void aNewUserAuthenticatesWithThePrintedSecret() throws IOException {
    assertThat(user("add", "shop", "--role", "writer", "--role", "monitor")).isZero();
    String secret = out.toString().strip();

    assertThat(authenticate("shop", secret)).isInstanceOf(Authentication.Accepted.class);
    assertThat(Files.readString(file())).doesNotContain(secret);
    assertThat(err.toString()).contains("memdi.access.file = \"" + file() + "\"");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file())))
        .isEqualTo("rw-------");
    assertThat(user("list")).isZero();
    assertThat(out.toString()).matches("shop +writer,monitor +secret\n");
  }

  @Test
  @ResourceLock("System.in")
  @Tag("long")
  void aPasswordIsReadFromStandardInput() {
    InputStream before = System.in;
    try {
      System.setIn(new ByteArrayInputStream("correct horse\n".getBytes(UTF_8)));
      assertThat(user("add", "ada", "--role=admin", "--password")).isZero();
      System.setIn(new ByteArrayInputStream("short\n".getBytes(UTF_8)));
      assertThat(user("add", "bob", "--role=admin", "--password")).isEqualTo(1);
    } finally {
      System.setIn(before);
    }
    assertThat(err.toString()).isEqualTo("memdi: a password needs at least 8 characters\n");
    assertThat(authenticate("ada", "correct horse")).isInstanceOf(Authentication.Accepted.class);
  }

  @Test
  void userOfAFileMayBeNamedByAUri() throws IOException {
    String uri = "spiffe://example.org/ns/shop/sa/till";
    assertThat(user("add", "ada", "--role", "admin")).isZero();
    String before = Files.readString(file());

    assertThat(user("add", uri, "--grant", "read default/a")).isZero();
    assertThat(user("secret", uri)).isZero();
    assertThat(authenticate(uri, out.toString().strip()))
        .isInstanceOf(Authentication.Accepted.class);

    assertThat(user("remove", uri)).isZero();
    assertThat(file()).hasContent(before);
  }

  @Test
  void handWrittenPartsOfTheFileStay() throws IOException {
    String written =
        """
        # our roles
        roles.shop = ["read default/orders:"]
        users {
          # the shop
          shop { roles = [shop] }
        }\
        """;
    Files.writeString(file(), written);
    Files.setPosixFilePermissions(file(), PosixFilePermissions.fromString("rw-r-----"));

    assertThat(user("add", "ada@shop.example", "--role=shop")).isZero();
    assertThat(Files.readString(file())).startsWith(written + "\n");
    assertThat(user("list")).isZero();
    assertThat(out.toString()).contains("ada@shop.example").contains("shop  ");

    assertThat(user("remove", "ada@shop.example")).isZero();
    assertThat(Files.readString(file())).isEqualTo(written + "\n");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file())))
        .isEqualTo("rw-r-----");

    assertThat(user("remove", "shop")).isZero();
    assertThat(Files.readString(file())).contains("# our roles", "read default/orders:");
    assertThat(user("list")).isZero();
    assertThat(out.toString()).isEmpty();
  }

  @Test
  void aFileInBracesIsWrittenAnew() throws IOException {
    Files.writeString(file(), "# all\n{ users { shop { roles = [reader] } } # the shop\n}");
    assertThat(user("add", "ada", "--role=admin")).isZero();
    assertThat(user("list")).isZero();
    assertThat(out.toString().lines()).hasSize(2);
    assertThat(Files.readString(file())).contains("# the shop");
  }

  @Test
  void aSecretIsReplacedInTwoSteps() throws IOException {
    user("add", "ada", "--role=admin");
    user("add", "shop", "--role=reader");
    String first = out.toString().strip();
    List<String> before = Files.readAllLines(file());

    assertThat(user("secret", "shop")).isZero();
    String second = out.toString().strip();
    assertThat(authenticate("shop", first)).isInstanceOf(Authentication.Accepted.class);
    assertThat(authenticate("shop", second)).isInstanceOf(Authentication.Accepted.class);
    assertThat(Files.readAllLines(file())).hasSameSizeAs(before).contains(before.getFirst());

    assertThat(user("secret", "shop", "--keep-newest")).isZero();
    assertThat(err.toString()).isEqualTo("User shop keeps its newest secret. Removed: 1.\n");
    assertThat(authenticate("shop", first)).isNotInstanceOf(Authentication.Accepted.class);
    assertThat(authenticate("shop", second)).isInstanceOf(Authentication.Accepted.class);
    assertThat(user("secret", "shap")).isEqualTo(1);
    assertThat(err.toString()).startsWith("memdi: there is no user shap in ");
  }

  @Test
  void aSecretIsAddedToAUserThatPeopleWrote() throws IOException {
    Files.writeString(file(), "users {\n  # the shop\n  shop { roles = [reader] }\n}\n");
    assertThat(user("secret", "shop")).isZero();
    assertThat(authenticate("shop", out.toString().strip()))
        .isInstanceOf(Authentication.Accepted.class);
    assertThat(Files.readString(file())).contains("# the shop");
  }

  @Test
  void aMistakeIsNamedAndChangesNothing() throws IOException {
    assertThat(user("list")).isEqualTo(1);
    assertThat(err.toString()).startsWith("memdi: there is no file ");
    assertThat(user("add", "shop", "--role=boss")).isEqualTo(1);
    assertThat(err.toString()).contains("there is no role boss: choose one of reader, writer");
    assertThat(user("add", "a b")).isEqualTo(1);
    assertThat(err.toString()).contains("a name has 1 to 128 letters");
    assertThat(file()).doesNotExist();

    user("add", "shop", "--role=reader");
    String before = Files.readString(file());
    assertThat(user("add", "shop", "--role=admin")).isEqualTo(1);
    assertThat(err.toString()).contains("there is a user shop in ").contains("remove it first");
    assertThat(out.toString()).isEmpty();
    assertThat(user("remove", "shap")).isEqualTo(1);
    assertThat(Files.readString(file())).isEqualTo(before);
  }

  @Test
  void grantsBecomeARoleThatIsRemovedWithItsUser() throws IOException {
    for (String before : List.of("# ours\n", "# ours\r\n")) {
      Files.writeString(file(), before);
      assertThat(user("add", "shop", "--grant=read, write default/a]:", "--grant=status")).isZero();

      Authentication shop = authenticate("shop", out.toString().strip());
      assertThat(((Authentication.Accepted) shop).caller().user().grants().list())
          .containsExactly(Grant.parse("read,write default/a]:"), Grant.parse("status"));
      assertThat(err.toString()).doesNotContain("may do nothing");
      assertThat(user("remove", "shop")).isZero();
      assertThat(Files.readString(file())).isEqualTo(before);
    }
  }

  @Test
  void grantsOfAUserStayWhileAnotherUserHasThem() throws IOException {
    Files.writeString(file(), "{ users {} }");
    assertThat(user("add", "shop", "--grant=read cache/")).isZero();
    assertThat(user("add", "till", "--role=grants-of-shop")).isZero();

    assertThat(user("remove", "shop")).isZero();

    assertThat(Files.readString(file())).contains("read cache/");
    assertThat(user("add", "shop", "--grant=write")).isEqualTo(1);
    assertThat(err.toString()).contains("there is a role grants-of-shop already");
  }

  @Test
  void unknownRoleAndWrongGrantSayWhatToWrite() {
    assertThat(user("add", "shop", "--role=shop")).isEqualTo(1);
    assertThat(err.toString()).contains("--grant 'read,write default/PREFIX'");
    assertThat(user("add", "shop", "--grant=read orders:")).isEqualTo(2);
    assertThat(err.toString()).contains("write keys as KEYSPACE/PREFIX");
    assertThat(file()).doesNotExist();
  }

  @Test
  void fileInAnotherEncodingIsNamedAndNotChanged() throws IOException {
    String text = "users.ada.roles = [admin]\n# für den Laden\n";
    Files.writeString(file(), text, StandardCharsets.ISO_8859_1);
    assertThat(user("add", "shop", "--role=reader")).isEqualTo(1);
    assertThat(err.toString()).startsWith("memdi: " + file() + " is not UTF-8 text");
    assertThat(Files.readString(file(), StandardCharsets.ISO_8859_1)).isEqualTo(text);

    Files.writeString(file(), text, StandardCharsets.UTF_16LE);
    assertThat(user("list")).isEqualTo(1);
    assertThat(err.toString()).startsWith("memdi: " + file() + " is not UTF-8 text");
  }

  @Test
  @ResourceLock("System.in")
  void secretsFromWindowsAreReadOrRefusedWithTheCause() {
    String generated = Secrets.generate();
    user("add", "ada", "--role=admin");
    InputStream before = System.in;
    try {
      System.setIn(new ByteArrayInputStream(("\uFEFF" + generated + "\r\n").getBytes(UTF_8)));
      assertThat(user("secret", "ada", "--stdin")).isZero();
      System.setIn(
          new ByteArrayInputStream("Grüße aus Köln".getBytes(StandardCharsets.ISO_8859_1)));
      assertThat(user("secret", "ada", "--password")).isEqualTo(1);
    } finally {
      System.setIn(before);
    }
    assertThat(err.toString()).startsWith("memdi: line 1 of standard input is not UTF-8");
    assertThat(authenticate("ada", generated)).isInstanceOf(Authentication.Accepted.class);
  }
}
