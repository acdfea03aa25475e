package dev.memdi.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.memdi.KeyValues;
import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Condition;
import dev.memdi.api.Consistency;
import dev.memdi.api.Element;
import dev.memdi.api.ElementEdit;
import dev.memdi.api.ElementQuery;
import dev.memdi.api.Expiry;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Request;
import dev.memdi.api.Result;
import dev.memdi.api.Step;
import dev.memdi.cli.backup.BackupCommand;
import dev.memdi.cli.backup.RestoreCommand;
import dev.memdi.command.RandomCalls;
import dev.memdi.testkit.MemdiTestKit;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Backups of keyspaces without leaders. */
@Tag("cluster")
@Tag("long")
class LeaderlessBackupTest {
  private static final Key HASH = Key.utf8("h");

  @TempDir private Path directory;

  private static Result submit(MemdiTestKit cluster, Operation operation) throws Exception {
    CompletableFuture<Outcome> outcome = new CompletableFuture<>();
    cluster
        .node(0)
        .routers()
        .leaderless()
        .getFirst()
        .submit(
            new Request(operation, Ack.ONE, Consistency.ONE, Duration.ofSeconds(20)),
            outcome::complete);
    return ((Outcome.Done) outcome.get(30, TimeUnit.SECONDS)).result();
  }

  @Test
  void hashIsRestoredWithAllFieldsAndItsValuesBesideIt() throws Exception {
    try (MemdiTestKit cluster =
        MemdiTestKit.start(
            1,
            ConfigFactory.parseString(
                "memdi.keyspaces = [ { name = default }, { name = carts, mode = leaderless } ]"))) {
      String url = HttpOf.url(cluster.node(0));
      List<Element> fields = new ArrayList<>();
      for (int i = 0; i < 500; i++) {
        fields.add(new Element(Bytes.utf8("f%03d".formatted(i)), Bytes.utf8("x".repeat(i))));
      }
      Step put = new Step.Alter(HASH, CollectionType.HASH, new ElementEdit.Put(fields, true));
      submit(cluster, new Operation.Steps(List.of(), List.of(put)));
      submit(cluster, Operation.Set.of(Key.utf8("text"), Bytes.utf8("t")));
      Path file = directory.resolve("backup");
      Ended backup = Ended.run(new BackupCommand(), "--from", url, file.toString());
      assertThat(backup.out()).as(backup.err()).contains("2 keys");

      submit(cluster, Operation.Delete.of(HASH));
      Operation.Elements all =
          new Operation.Elements(HASH, CollectionType.HASH, new ElementQuery.All(true));
      assertThat(((Result.Elements) submit(cluster, all)).elements()).isEmpty();
      Ended restore =
          Ended.run(new RestoreCommand(), "--to", url, file.toString(), "--into-existing");
      assertThat(restore.out()).as(restore.err()).contains("2 keys were written");
      assertThat(((Result.Elements) submit(cluster, all)).elements()).isEqualTo(fields);
    }
  }

  /** Else each key would have two values, or could not be restored at all. */
  @ParameterizedTest
  @ValueSource(strings = {"beside", "refuse"})
  void restoredKeysReplaceWhatIsThere(String blind) throws Exception {
    try (MemdiTestKit cluster =
        MemdiTestKit.start(
            1,
            ConfigFactory.parseString(
                "memdi.keyspaces = [ { name = default },"
                    + " { name = carts, mode = leaderless, merge = siblings, blind = %s } ]"
                        .formatted(blind)))) {
      String url = HttpOf.url(cluster.node(0));
      Key text = Key.utf8("text");
      Bytes value = Bytes.utf8("t");
      Operation versions = new Operation.GetVersions(text);
      Condition seen = new Condition.Seen(((Result.Versions) submit(cluster, versions)).context());
      submit(cluster, new Operation.Set(text, value, Expiry.NEVER, seen));
      Step put =
          new Step.Alter(
              HASH,
              CollectionType.HASH,
              new ElementEdit.Put(List.of(new Element(value, value)), true));
      submit(cluster, new Operation.Steps(List.of(), List.of(put)));
      String file = directory.resolve("backup").toString();
      assertThat(Ended.run(new BackupCommand(), "--from", url, file).code()).isZero();

      Ended restore = Ended.run(new RestoreCommand(), "--to", url, "--into-existing", file);

      assertThat(restore.out()).as(restore.err()).contains("2 keys were written");
      assertThat(((Result.Versions) submit(cluster, versions)).versions()).hasSize(1);
    }
  }

  @Test
  void listsAreRefusedBeforeAnythingIsWritten() throws Exception {
    String file = directory.resolve("backup").toString();
    try (MemdiTestKit cluster = MemdiTestKit.start(1)) {
      String url = HttpOf.url(cluster.node(0));
      create(url, "carts", "--shards", "1");
      KeyValues carts = cluster.node(0).keyspace("carts");
      carts.texts().set("h", "comes first");
      Operation push = new Operation.Steps(List.of(), List.of(RandomCalls.of("RPUSH l a")));
      assertThat(carts.execute(push).toCompletableFuture().get()).isInstanceOf(Outcome.Done.class);
      assertThat(Ended.run(new BackupCommand(), "--from", url, file).code()).isZero();
      assertThat(Ended.run(new KeyspaceCommand.Drop(), "--at", url, "carts", "--yes").code())
          .isZero();
      create(url, "carts", "--mode", "leaderless");

      assertThat(Ended.run(new RestoreCommand(), "--to", url, file).err())
          .contains("the leaderless keyspace carts can't hold");
      assertThat(submit(cluster, new Operation.Get(HASH))).isNotInstanceOf(Result.Found.class);
    }
  }

  /** The lines of these keyspaces in the list, without their sizes. */
  private static List<String> listed(String url) {
    return Ended.run(new KeyspaceCommand.ListAll(), "--at", url)
        .out()
        .lines()
        .filter(line -> line.matches("(carts|lists|orders) .*"))
        .map(line -> line.replaceAll(" +\\d+ +\\d+ B$", ""))
        .sorted()
        .toList();
  }

  private static void create(String url, String... arguments) throws Exception {
    List<String> all = new ArrayList<>(List.of("--at", url));
    all.addAll(List.of(arguments));
    Ended ended = Ended.run(new KeyspaceCommand.Create(), all.toArray(String[]::new));
    assertThat(ended.code()).as(ended.err()).isZero();
  }

  @Test
  void missingKeyspacesAreCreatedAsTheyWere() throws Exception {
    String file = directory.resolve("backup").toString();
    List<String> before;
    try (MemdiTestKit source =
        MemdiTestKit.start(
            1,
            ConfigFactory.parseString(
                "memdi.keyspaces = [ { name = default },"
                    + " { name = carts, mode = leaderless, ack = one, read = quorum } ]"))) {
      String url = HttpOf.url(source.node(0));
      create(url, "lists", "--mode", "leaderless", "--merge", "siblings", "--blind", "replace");
      create(url, "orders", "--shards", "3", "--read", "local", "--writes-per-second", "70000");
      submit(source, Operation.Set.of(HASH, Bytes.utf8("in a cart")));
      before = listed(url);
      assertThat(before).hasSize(3);
      Ended backup = Ended.run(new BackupCommand(), "--from", url, file);
      assertThat(backup.code()).as(backup.err()).isZero();
    }
    assertThat(Ended.run(new RestoreCommand(), "--check", file).out())
        .contains(
            "  keyspace carts: ack=one durability=memory merge=last mode=leaderless read=quorum")
        .contains("  keyspace orders: ack=quorum")
        .contains("writes-per-second=70000");
    try (MemdiTestKit target = MemdiTestKit.start(1)) {
      String url = HttpOf.url(target.node(0));
      assertThat(Ended.run(new RestoreCommand(), "--to", url, file).err())
          .contains("has no keyspace")
          .contains("--create-keyspaces");

      Ended restore = Ended.run(new RestoreCommand(), "--to", url, "--create-keyspaces", file);

      assertThat(restore.code()).as(restore.err()).isZero();
      assertThat(restore.out()).contains("1 key");
      assertThat(listed(url)).isEqualTo(before);
      assertThat(target.node(0).keyspace("carts").get(HASH).toCompletableFuture().get())
          .hasValueSatisfying(found -> assertThat(found.value().utf8()).isEqualTo("in a cart"));
    }
  }
}
