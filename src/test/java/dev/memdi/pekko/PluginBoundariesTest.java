package dev.memdi.pekko;

import static dev.memdi.pekko.Applications.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.memdi.api.Bytes;
import dev.memdi.testing.SharedClusters;
import dev.memdi.testing.SharesClusters;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.coordination.lease.javadsl.LeaseProvider;
import org.apache.pekko.persistence.AtomicWrite;
import org.apache.pekko.persistence.DeleteSnapshotsSuccess;
import org.apache.pekko.persistence.JournalProtocol;
import org.apache.pekko.persistence.Persistence;
import org.apache.pekko.persistence.PersistentEnvelope;
import org.apache.pekko.persistence.PersistentRepr;
import org.apache.pekko.persistence.SnapshotMetadata;
import org.apache.pekko.persistence.SnapshotProtocol;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.args.ClientPauseMode;
import scala.jdk.javaapi.CollectionConverters;

/** What Pekko's TCKs leave out: bounds of time, a recovery during a write, and a lost lease. */
@Tag("cluster")
@SharesClusters
class PluginBoundariesTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final long ALL = Long.MAX_VALUE;

  private static int port;
  private static ActorSystem<Void> system;
  private static KeyspaceConnection connection;

  private final TestProbe<Object> probe = TestProbe.create(system);

  @BeforeAll
  static void start() {
    port = SharedClusters.oneNode().node(0).serveResp().orElseThrow().getPort();
    system =
        Applications.start(
            """
            memdi-adapters.url = "memdi://127.0.0.1:%d"
            memdi-lease { heartbeat-timeout = 10m, lease-operation-timeout = 1m }
            short-lease {
              lease-class = dev.memdi.pekko.MemdiLease
              heartbeat-timeout = 9s, heartbeat-interval = 1s, lease-operation-timeout = 1m
            }
            """
                .formatted(port));
    connection = new KeyspaceConnection(system, ConfigFactory.empty());
  }

  @AfterAll
  static void stop() {
    Applications.stop(system);
  }

  /** The snapshots 1 to 4 have the timestamps 100 to 400. An empty bound is open. */
  @ParameterizedTest(name = "numbers {0} to {1}, times {2} to {3}")
  @CsvSource({
    " ,  ,    ,    , 4, ''",
    " ,  ,    , 200, 2, 3 4",
    " ,  , 300,    , 4, 1 2",
    " ,  , 200, 300, 3, 1 4",
    " ,  , 201, 299, 0, 1 2 3 4",
    "2, 3,    ,    , 3, 1 4",
    "2,  ,    , 399, 3, 1 4",
    " , 2, 101,    , 2, 1 3 4",
    "3,  ,    , 200, 0, 1 2 3 4"
  })
  void loadAndDeletionOfSnapshotsKeepToEachBound(
      Long first, Long last, Long earliest, Long latest, long loaded, String remaining) {
    var criteria =
        new SnapshotSelectionCriteria(
            last == null ? ALL : last,
            latest == null ? ALL : latest,
            first == null ? 0 : first,
            earliest == null ? 0 : earliest);
    Bytes key = connection.keys.snapshots("e");
    for (long number = 1; number <= 4; number++) { // a save by the plugin takes the present time
      var about = new SnapshotMetadata("e", number, 100 * number);
      await(
          connection.call("HSET", key, number, StoredFormat.of(system).encodeSnapshot(about, "s")));
    }
    ActorRef snapshots = persistence().snapshotStoreFor("", ConfigFactory.empty());

    snapshots.tell(new SnapshotProtocol.LoadSnapshot("e", criteria, ALL), classic(probe));
    var found =
        probe.expectMessageClass(SnapshotProtocol.LoadSnapshotResult.class, TIMEOUT).snapshot();
    assertThat(found.isEmpty() ? 0 : found.get().metadata().sequenceNr()).isEqualTo(loaded);

    snapshots.tell(new SnapshotProtocol.DeleteSnapshots("e", criteria), classic(probe));
    probe.expectMessageClass(DeleteSnapshotsSuccess.class, TIMEOUT);
    assertThat(StoreCommands.items(await(connection.call("HKEYS", key))))
        .map(number -> StoreCommands.bytes(number).utf8())
        .containsExactlyInAnyOrderElementsOf(
            remaining.isEmpty() ? List.of() : List.of(remaining.split(" ")));
  }

  /** Reads pass a pause of writes, so only the journal can make the recovery wait. */
  @Test
  void recoveryWaitsOnlyForTheWritesOfItsOwnEntity() {
    ActorRef journal = persistence().journalFor("", ConfigFactory.empty());
    TestProbe<Object> writer = TestProbe.create(system);
    TestProbe<Object> other = TestProbe.create(system);
    PersistentRepr event = PersistentRepr.apply("late", 1, "e", "", false, ActorRef.noSender(), "");
    var write = CollectionConverters.asScala(List.<PersistentEnvelope>of(AtomicWrite.apply(event)));

    try (Jedis operator = new Jedis("127.0.0.1", port, (int) TIMEOUT.toMillis())) {
      operator.clientPause(TIMEOUT.toMillis(), ClientPauseMode.WRITE);
      try {
        journal.tell(
            new JournalProtocol.WriteMessages(write.toList(), classic(writer), 1),
            ActorRef.noSender());
        journal.tell(recovery("e", probe), ActorRef.noSender());
        journal.tell(recovery("other", other), ActorRef.noSender());
        other.expectMessage(TIMEOUT, new JournalProtocol.RecoverySuccess(0));
      } finally {
        operator.clientUnpause();
      }
    }

    var replayed = probe.expectMessageClass(JournalProtocol.ReplayedMessage.class, TIMEOUT);
    assertThat(replayed.persistent().payload()).isEqualTo("late");
    probe.expectMessage(TIMEOUT, new JournalProtocol.RecoverySuccess(1));
  }

  @Test
  void holderThatHasLostALeaseNeitherClaimsNorFreesIt() {
    MemdiLease former = lease("short-lease", "former");
    MemdiLease next = lease("memdi-lease", "next");
    assertThat(await(next.acquire())).isTrue();
    assertThat(
            StoreCommands.bytes(await(connection.call("GET", connection.keys.lease("l")))).utf8())
        .startsWith("next ");
    long firstFence = next.fence().orElseThrow();
    assertThat(await(next.release())).isTrue();
    var lost = new CompletableFuture<Optional<Throwable>>();
    assertThat(await(former.acquire(lost::complete))).isTrue();

    await(connection.call("DEL", connection.keys.lease("l")));
    assertThat(await(next.acquire())).isTrue();

    assertThat(await(lost).orElseThrow()).hasMessageContaining("was not renewed");
    assertThat(former.checkLease()).as("the former holder claims the lease").isFalse();
    assertThat(former.fence()).isEmpty();
    assertThat(await(former.acquire())).isFalse();
    assertThat(await(former.release())).isTrue();
    assertThat(await(former.acquire())).as("its release has freed the lease").isFalse();
    assertThat(next.checkLease()).isTrue();
    assertThat(next.fence().orElseThrow()).isGreaterThan(firstFence);
    assertThat(await(next.release())).isTrue();
  }

  private static MemdiLease lease(String settings, String owner) {
    return (MemdiLease) LeaseProvider.get(system).getLease("l", settings, owner);
  }

  private static JournalProtocol.ReplayMessages recovery(String id, TestProbe<Object> entity) {
    return new JournalProtocol.ReplayMessages(1, ALL, ALL, id, classic(entity));
  }

  private static Persistence persistence() {
    return Persistence.get(system);
  }

  private static ActorRef classic(TestProbe<Object> probe) {
    return Adapter.toClassic(probe.getRef());
  }
}
