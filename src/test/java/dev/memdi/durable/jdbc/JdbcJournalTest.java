package dev.memdi.durable.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.memdi.Memdi;
import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.durable.DamagedLog;
import dev.memdi.durable.DurableLog;
import dev.memdi.durable.JournalQuarantine;
import dev.memdi.durable.journal.Chunked;
import dev.memdi.testing.Await;
import dev.memdi.testkit.MemdiTestKit;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.assertj.core.api.ThrowingConsumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.jdbc.PgConnection;
import slick.jdbc.JdbcDataSource;
import slick.jdbc.JdbcDataSource$;

/** The log in a PostgreSQL of this test's own, by {@code conf/postgresql.conf}. */
@Timeout(180)
@Tag("cluster")
@Tag("long")
@Tag("programs")
class JdbcJournalTest {
  private static final DurableLog.Plugins PLUGINS =
      new DurableLog.Plugins("jdbc-journal", "jdbc-snapshot-store");

  /** Changes are words, their sum is all of them. */
  private static final DurableLog.Fold<String, String> WORDS =
      new DurableLog.Fold<>() {
        @Override
        public String empty() {
          return "";
        }

        @Override
        public String apply(String state, String change) {
          return state + change + " ";
        }

        @Override
        public String head(Object head) {
          return (String) head;
        }
      };

  private static final Duration PATIENCE = Duration.ofSeconds(60);

  private static PostgresServer postgres;

  @BeforeAll
  static void start() throws IOException {
    Optional<Path> programs = PostgresServer.programs();
    assumeTrue(
        programs.isPresent(),
        "NOT TESTED: the log in PostgreSQL, which is not installed here (apt-get install"
            + " postgresql)");
    postgres = PostgresServer.start(programs.get());
  }

  @AfterAll
  static void stop() throws IOException {
    if (postgres != null) {
      postgres.close();
    }
  }

  @Test
  void anEngineUsesTheDataDirectoryBesideTheDatabase(@TempDir Path data) throws Exception {
    Config config =
        ConfigFactory.parseMap(Map.of("memdi.node.data", data.toString()))
            .withFallback(
                ConfigFactory.parseString("memdi.cluster { shards = 1, engine = rocksdb }"))
            .withFallback(postgres.create("engine").config());
    try (MemdiTestKit node = MemdiTestKit.start(1, config)) {
      join(node.keyValues(0).set(key(0), Bytes.utf8("v")));
      node.stop(0);
      assertThat(data.resolve("memdi.properties")).content().contains("shard-default=rocksdb");
      node.restart(0);

      assertThat(join(node.keyValues(0).get(key(0)))).isPresent();
      assertThat(join(node.node(0).clusterAdministration().health(1)).toString())
          .doesNotContain("holds data");
    }
    Config elsewhere = postgres.create("elsewhere").config().withFallback(config);
    assertThatThrownBy(() -> MemdiTestKit.start(1, elsewhere).close())
        .hasMessageContaining("the journal is empty");
  }

  @Test
  void aNodeFindsWhatItConfirmedWhenItStartsAgain() throws Exception {
    PostgresServer.Database database = postgres.create("restarts");
    Config config =
        ConfigFactory.parseString("memdi.cluster.shards = 2").withFallback(database.config());
    try (MemdiTestKit node = MemdiTestKit.start(1, config)) {
      for (int i = 0; i < 10; i++) {
        join(node.keyValues(0).with(Ack.DISK).set(key(i), Bytes.utf8("v" + i)));
      }

      for (String note : List.of("%.layout", "%.catalog")) {
        Await.success(
            note + " is written",
            () -> assertThat(database.ask(rows("event_journal", note))).isNotEqualTo("0"));
      }
      node.kill(0);
      node.restart(0);

      for (int i = 0; i < 10; i++) {
        assertThat(join(node.keyValues(0).get(key(i))).orElseThrow().value())
            .isEqualTo(Bytes.utf8("v" + i));
      }
    }

    Config resharded =
        ConfigFactory.parseString(
            """
            memdi.cluster { shards = 3, port = 0 }
            memdi.node { name = node-0, http.enabled = false, resp.enabled = false }
            """);
    assertThatThrownBy(() -> Memdi.start(resharded.withFallback(config)))
        .hasMessageContaining("default:2:sync in jdbc-journal and default:3:sync");
  }

  private static String rows(String table, String id) {
    String live = table.equals("event_journal") ? " and not deleted" : "";
    return "select count(*) from %s where persistence_id like '%s'%s".formatted(table, id, live);
  }

  /** The file's own times, shortened: the test fails if the file lacks one of them. */
  private static Config impatient(Config file, String inTransaction) {
    String properties = "pekko-persistence-jdbc.shared-databases.slick.db.properties.";
    assertThat(file.resolve().getInt(properties + "socketTimeout")).isPositive();
    String options = file.resolve().getString(properties + "options");
    return ConfigFactory.parseMap(
            Map.of(
                properties + "socketTimeout",
                "1",
                properties + "options",
                options.replaceFirst("=\\d+s$", "=" + inTransaction),
                "memdi.cluster.shards",
                1,
                "memdi.requests.timeout",
                "60s"))
        .withFallback(file);
  }

  @Test
  void writesContinueAfterASilentConnectionAndALateCommitCountsOnce() throws Exception {
    PostgresServer.Database database = postgres.create("silence");
    try (CommitProxy proxy = new CommitProxy(postgres.port())) {
      Config config = database.config(proxy.port());
      try (MemdiTestKit node = MemdiTestKit.start(1, impatient(config, "0"))) {
        var held = proxy.holdCommitOf("late,");
        var written = node.keyValues(0).append(key(0), Bytes.utf8("late,"));
        Await.success(
            "the next write to the log waits for the first one",
            () ->
                assertThat(database.ask("select count(*) from pg_locks where not granted"))
                    .isNotEqualTo("0"));
        held.join().deliver().run();
        join(written);
        join(node.keyValues(0).append(key(0), Bytes.utf8("next,")));
      }
      try (MemdiTestKit node = MemdiTestKit.start(1, impatient(config, "900ms"))) {
        var held = proxy.holdCommitOf("lost,");
        join(node.keyValues(0).append(key(0), Bytes.utf8("lost,")));

        assertThat(held).isDone();
        assertThat(join(node.keyValues(0).get(key(0))).orElseThrow().value().utf8())
            .isEqualTo("late,next,lost,");
      }
    }
  }

  @Test
  void damagedLogStaysInTheDatabaseUntilNobodyNeedsIt() throws Exception {
    PostgresServer.Database database = postgres.create("damage");
    Config config = database.config().withFallback(ConfigFactory.load()).resolve();
    String name = "memdi/alone/default/0";
    new Life(config, name)
        .with(life -> {
          life.found();
          Chunked snapshot = new Chunked("sum ", of(List.of()));
          life.log.tell(
              new DurableLog.SaveSnapshot<>(List.of("a"), snapshot, 1, life.replies.getRef()));
          life.replies.receiveSeveralMessages(2, PATIENCE);
          life.append("b");
        });
    database.ask("update snapshot set snapshot_payload = 'garbage' returning 1");
    new Life(config, name)
        .with(life -> {
          assertThat(life.unreadable.receiveMessage(PATIENCE).cause())
              .matches(DurableLog::isDamage);
          assertThat(life.<DurableLog.Discarded>ask(to -> DurableLog.quarantine(name, PLUGINS, to)))
              .isEqualTo(new DurableLog.Discarded(Optional.empty()));
        });
    assertThat(database.ask(rows("snapshot", name))).isEqualTo("1");
    assertThat(database.ask(rows("event_journal", name))).isNotEqualTo("0");

    new Life(config, name)
        .with(life -> {
          ActorSystem<?> system = life.kit.system();
          assertThat(DamagedLog.isBeingDiscarded(system, name, PLUGINS)).isTrue();
          assertThat(DamagedLog.place(system, name, PLUGINS).orElseThrow()).contains(name);
          assertThat(life.found().state()).isEmpty();
          life.append("new");
          life.<DamagedLog.Replaced>ask(to -> DamagedLog.markReplaced(name, PLUGINS, to));
          life.<DamagedLog.Disposed>ask(to -> DamagedLog.dispose(name, PLUGINS, to));
        });
    assertThat(database.ask(rows("snapshot", name))).isEqualTo("0");
    assertThat(database.ask(rows("event_journal", name))).isEqualTo("0");
    new Life(config, name)
        .with(life -> {
          assertThat(DamagedLog.isBeingDiscarded(life.kit.system(), name, PLUGINS)).isFalse();
          assertThat(DamagedLog.place(life.kit.system(), name, PLUGINS)).isEmpty();
          assertThat(life.found().state()).isEqualTo("new ");
        });
  }

  @Test
  void aNodeContinuesFromItsSnapshotsButNotWithAnotherJournal(@TempDir Path data) throws Exception {
    PostgresServer.Database database = postgres.create("snapshots");
    Config config =
        ConfigFactory.parseString("memdi.cluster.shards = 1, memdi.raft.snapshot.log-entries = 20")
            .withFallback(database.config());
    try (MemdiTestKit node = MemdiTestKit.start(1, config)) {
      for (int i = 0; i < 200; i++) {
        join(node.keyValues(0).with(Ack.DISK).set(key(i), Bytes.utf8("v" + i)));
      }
      node.kill(0);
      node.restart(0);

      assertThat(join(node.keyValues(0).count(Bytes.EMPTY))).isEqualTo(200);
      assertThat(join(node.keyValues(0).get(key(3))).orElseThrow().value().utf8()).isEqualTo("v3");
    }
    assertThat(database.ask("select count(*) from snapshot where snapshot_ser_id = 4104"))
        .isNotEqualTo("0");

    Config ownJournal =
        ConfigFactory.parseString(
                """
                memdi.cluster.port = 0
                memdi.node { name = node-0, http.enabled = false, resp.enabled = false }
                memdi.node.journal = memdi-journal
                """)
            .withFallback(ConfigFactory.parseMap(Map.of("memdi.node.data", data.toString())))
            .withFallback(config);
    assertThatThrownBy(() -> Memdi.start(ownJournal))
        .hasMessageContaining("snapshots belong to a journal other than memdi's own");
    // as an earlier release has left it
    database.ask("delete from snapshot where persistence_id like '%.journal' returning 1");
    assertThatThrownBy(() -> Memdi.start(ownJournal))
        .hasMessageContaining("snapshots belong to a journal that is not in memdi.node.data");
  }

  /** As text, one of more than 512 MB can't be sent. */
  @Test
  void snapshotsAreReadInBinaryFromTheFirstOneOn() throws Exception {
    Config database =
        postgres
            .create("bytes")
            .config()
            .resolve()
            .getConfig("pekko-persistence-jdbc.shared-databases.slick.db");
    try (JdbcDataSource source =
            JdbcDataSource$.MODULE$.forConfig(
                database, null, "bytes", getClass().getClassLoader());
        Connection connection = source.createConnection()) {
      assertThat(connection.unwrap(PgConnection.class).getForceBinary()).isTrue();
    }
  }

  @Test
  void aSnapshotTakesThePlaceOfTheEventsBeforeIt() throws Exception {
    PostgresServer.Database database = postgres.create("alone");
    Config config = database.config().withFallback(ConfigFactory.load()).resolve();
    String name = "memdi/alone/default/0";
    List<Bytes> chunks = List.of(Bytes.utf8("first"), Bytes.EMPTY, Bytes.wrap(new byte[100_000]));

    new Life(config, name)
        .with(life -> {
          assertThat(life.found().state()).isEmpty();
          life.log.tell(new DurableLog.Append<>(List.of("a", "b"), 1, life.replies.getRef()));
          life.log.tell(
              new DurableLog.SaveSnapshot<>(
                  List.of("mark"), new Chunked("sum ", of(chunks)), 2, life.replies.getRef()));
          assertThat(life.replies.receiveSeveralMessages(3))
              .containsExactly(
                  new DurableLog.Done(1), new DurableLog.Done(2), new DurableLog.SnapshotSaved(2));
          life.log.tell(new DurableLog.Append<>(List.of("c"), 3, life.replies.getRef()));
          assertThat(life.replies.receiveMessage()).isEqualTo(new DurableLog.Done(3));
          life.log.tell(
              new DurableLog.SaveSnapshot<>(
                  List.of("mark"), new Chunked("more ", of(chunks)), 4, life.replies.getRef()));
          assertThat(life.replies.receiveSeveralMessages(2))
              .containsExactly(new DurableLog.Done(4), new DurableLog.SnapshotSaved(4));
          life.log.tell(new DurableLog.Append<>(List.of("d"), 5, life.replies.getRef()));
          assertThat(life.replies.receiveMessage()).isEqualTo(new DurableLog.Done(5));

          // in the background, after the second snapshot
          life.replies.awaitAssert(
              Duration.ofSeconds(60), () -> assertThat(numbers(database)).isEqualTo("5, 6"));
        });

    new Life(config, name)
        .with(life -> {
          DurableLog.Recovered<String> found = life.found();
          assertThat(found.state()).isEqualTo("more d ");
          assertThat(all(found.chunks().orElseThrow())).isEqualTo(chunks);
        });
  }

  /** Of the snapshots and of the events that are there. */
  private static String numbers(PostgresServer.Database database) throws SQLException {
    return database.ask(
        """
        select
          (select string_agg(sequence_number::text, ' ') from snapshot) || ', ' ||
          (select string_agg(sequence_number::text, ' ') from event_journal where not deleted)
        """);
  }

  /** One run of an actor system with a log. */
  private static final class Life {
    private final ActorTestKit kit;
    private final TestProbe<DurableLog.Recovered<String>> recovered;
    private final TestProbe<DurableLog.Reply> replies;
    private final TestProbe<DurableLog.Unreadable> unreadable;
    private final ActorRef<DurableLog.Command<String>> log;

    @SuppressWarnings({"unchecked", "rawtypes"})
    Life(Config config, String name) throws IOException {
      kit = ActorTestKit.create(config);
      JournalQuarantine.load(kit.system(), PLUGINS, "alone");
      unreadable = kit.createTestProbe(DurableLog.Unreadable.class);
      recovered = (TestProbe) kit.createTestProbe(DurableLog.Recovered.class);
      replies = kit.createTestProbe(DurableLog.Reply.class);
      log =
          kit.spawn(
              DurableLog.create(name, PLUGINS, WORDS, recovered.getRef(), unreadable.getRef()));
    }

    DurableLog.Recovered<String> found() {
      return recovered.receiveMessage(Duration.ofSeconds(60));
    }

    void append(String word) {
      log.tell(new DurableLog.Append<>(List.of(word), 0, replies.getRef()));
      replies.receiveMessage(PATIENCE);
    }

    <T> T ask(Function<ActorRef<T>, Behavior<Object>> work) {
      TestProbe<T> answer = kit.createTestProbe();
      kit.spawn(work.apply(answer.getRef()));
      return answer.receiveMessage(PATIENCE);
    }

    void with(ThrowingConsumer<Life> what) {
      try {
        what.accept(this);
      } finally {
        kit.shutdownTestKit();
      }
    }
  }

  private static Chunked.Chunks of(List<Bytes> chunks) {
    return new Chunked.Chunks() {
      @Override
      public int count() {
        return chunks.size();
      }

      @Override
      public Bytes chunk(int number) {
        return chunks.get(number);
      }

      @Override
      public void release() {}
    };
  }

  private static List<Bytes> all(Chunked.Chunks chunks) {
    List<Bytes> all = new ArrayList<>();
    for (int i = 0; i < chunks.count(); i++) {
      all.add(chunks.chunk(i));
    }
    return all;
  }

  private static Key key(int i) {
    return Key.utf8("key-" + i);
  }

  private static <T> T join(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }
}
