package dev.memdi.cli.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import dev.memdi.access.FixedAccess;
import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.api.Result;
import dev.memdi.api.Revision;
import dev.memdi.cli.admin.Ended;
import dev.memdi.cli.admin.HttpOf;
import dev.memdi.cli.backup.BackupCommand;
import dev.memdi.cli.backup.RestoreCommand;
import dev.memdi.cli.backup.RestoredKeys;
import dev.memdi.cli.backup.RestoredTtls;
import dev.memdi.recovery.backup.Part;
import dev.memdi.testkit.MemdiTestKit;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Backups of a cluster that has users. */
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("cluster")
class NodeAuthenticationTest {
  private static final String SECRET = "grün:/@ +%";
  private static final Map<String, String> GRETA =
      Map.of("MEMDI_USER", "Gretä", "MEMDI_SECRET", SECRET);

  private MemdiTestKit cluster;
  private String url = "";

  @TempDir private Path directory;

  @BeforeAll
  void start() throws Exception {
    cluster =
        MemdiTestKit.start(
            1, ConfigFactory.parseString("memdi { cluster.shards = 2, requests.timeout = 1m }"));
    url =
        HttpOf.url(
            cluster.node(0),
            new FixedAccess()
                .with("Gretä", SECRET, "read", "write", "status", "operate")
                .with("machine", "mdi_1", "status", "operate")
                .with("shop", "s3cret", "read", "status"));
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  private Ended backup(String from, Map<String, String> environment) {
    String file = directory.resolve("backup").toString();
    Ended ended =
        Ended.run(
            Ended.with(environment, new BackupCommand()), "--overwrite", "--from", from, file);
    assertThat(ended.out() + ended.err()).doesNotContain(SECRET, "gr%C3%BCn", "s3cret", "mdi_1");
    return ended;
  }

  private String urlOf(String user) {
    return url.replace("//", "//" + user + "@");
  }

  @Test
  void theUserIsThatOfTheUrlOrOfTheEnvironment() {
    assertThat(backup(url, GRETA).code()).isZero();
    assertThat(backup(url, Map.of("MEMDI_SECRET", "mdi_1")).code()).isZero();
    assertThat(backup(urlOf("machine"), Map.of("MEMDI_SECRET", "mdi_1")).code()).isZero();
    assertThat(backup(urlOf("Gret%C3%A4:gr%C3%BCn:%2F%40%20+%25"), Map.of()).code()).isZero();
    assertThat(backup(urlOf("shop:s3cret"), GRETA).err())
        .contains("shop does not have the permission 'operate'");
  }

  @Test
  void refusedUserGetsAdvice() {
    Ended nobody = backup(url, Map.of());
    assertThat(nobody.code()).isEqualTo(1);
    assertThat(nobody.err()).contains(url).contains("set MEMDI_USER and MEMDI_SECRET");
    Ended wrong = backup(url, Map.of("MEMDI_USER", "shop", "MEMDI_SECRET", "wrong"));
    assertThat(wrong.code()).isEqualTo(1);
    assertThat(wrong.err()).contains("the user or the secret is wrong: check MEMDI_USER");
    Ended mayNot = backup(url, Map.of("MEMDI_SECRET", "s3cret"));
    assertThat(mayNot.code()).isEqualTo(1);
    assertThat(mayNot.err())
        .contains("shop does not have the permission 'operate'")
        .contains("authenticate as another user");
  }

  @Test
  void incompleteCredentialsAreExplained() {
    for (Ended noSecret :
        List.of(backup(url, Map.of("MEMDI_USER", "shop")), backup(urlOf("shop"), Map.of()))) {
      assertThat(noSecret.code()).isEqualTo(2);
      assertThat(noSecret.err()).contains("there is a user, but no secret: set MEMDI_SECRET");
    }
    Ended noUser = backup(url, Map.of("MEMDI_SECRET", "a password"));
    assertThat(noUser.code()).isEqualTo(2);
    assertThat(noUser.err()).contains("not a generated secret: set MEMDI_USER as well");
  }

  @Test
  void aRestoreAuthenticatesToo() {
    assertThat(backup(url, GRETA).code()).isZero();
    String file = directory.resolve("backup").toString();
    assertThat(Ended.run(Ended.with(GRETA, new RestoreCommand()), "--to", url, file).code())
        .isZero();
    assertThat(Ended.run(new RestoreCommand(), "--to", url, file).err())
        .contains("set MEMDI_USER and MEMDI_SECRET");
    assertThat(Ended.run(new RestoreCommand(), "--check", file).code()).isZero();
  }

  /** Java reports these in another way than the answers to requests without a body. */
  @Test
  void aWriteThatIsRefusedIsExplainedToo() {
    NodeClient client =
        new NodeClient(List.of(URI.create(url)), NodeAuthentication.NONE, ClusterTls.SYSTEM);
    Result.Entry entry =
        new Result.Entry(Key.utf8("k"), Bytes.utf8("v"), new Revision(1), Optional.empty());
    for (List<Result.Entry> entries : List.of(List.of(entry), List.of(entry, entry))) {
      assertThatThrownBy(() ->
              new RestoredKeys(
                      client,
                      new Retry(Duration.ofMinutes(1)),
                      new Part.Keyspace("default", 1, new TreeMap<>()),
                      true,
                      RestoredTtls.RESTARTED,
                      (_, _) -> {})
                  .writeStrings(entries))
          .isInstanceOf(IOException.class)
          .hasMessageContaining("set MEMDI_USER and MEMDI_SECRET");
    }
  }
}
