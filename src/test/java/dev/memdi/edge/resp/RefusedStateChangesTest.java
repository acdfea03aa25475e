package dev.memdi.edge.resp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.Memdi;
import dev.memdi.access.FixedAccess;
import dev.memdi.api.Consistency;
import dev.memdi.api.Keyspace;
import dev.memdi.api.Keyspaces;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.edge.resp.dispatch.Command;
import dev.memdi.routing.PinnedRouter;
import dev.memdi.routing.Router;
import dev.memdi.routing.Routers;
import dev.memdi.routing.Submission;
import dev.memdi.testing.SharedClusters;
import dev.memdi.testing.SharesClusters;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients that pipeline their commands behind one that should have changed the connection. */
@Tag("cluster")
@SharesClusters
class RefusedStateChangesTest {
  private static final String[] ALL = {"read,write", "publish,subscribe", "status,operate,manage"};
  private static final FixedAccess access = new FixedAccess();
  private static final FaultyRouter router = new FaultyRouter();
  private static final int PORT = serve();

  private final RawRespClient client = new RawRespClient(PORT);

  /** Refuses one chosen request, and may claim that its keyspace is leaderless. */
  private static final class FaultyRouter extends PinnedRouter {
    final AtomicInteger untilRefusal = new AtomicInteger();
    volatile boolean seemsLeaderless;

    @Override
    protected Router delegate() {
      return SharedClusters.oneNode().node(0).routers().byDefault();
    }

    @Override
    public Keyspace keyspace() {
      Keyspace own = super.keyspace();
      return seemsLeaderless
          ? new Keyspace(
              own.name(),
              Keyspaces.FIRST_LEADERLESS,
              own.shards(),
              own.durability(),
              own.onMajorityLoss(),
              own.ack(),
              own.read())
          : own;
    }

    @Override
    public void submit(Submission submission) {
      if (!refuses(submission.whenDone())) {
        super.submit(submission);
      }
    }

    /** A node that lacks a leader reads nothing directly. */
    @Override
    public @Nullable Glance glance(int shard, Consistency consistency) {
      return untilRefusal.get() > 0 ? null : super.glance(shard, consistency);
    }

    private boolean refuses(Consumer<Outcome> whenDone) {
      boolean refuses = untilRefusal.decrementAndGet() == 0;
      if (refuses) {
        whenDone.accept(new Outcome.Refused(new Refusal.Unavailable("no leader")));
      }
      return refuses;
    }
  }

  private static int serve() {
    Memdi node = SharedClusters.oneNode().node(0);
    return RespNode.serve(
        node,
        "memdi.access.file = users.conf, memdi.limits { key = 1KiB, value = 1MiB, message = 8MiB }",
        new Routers(List.of(router)),
        access);
  }

  @BeforeEach
  void prepare() {
    access.reset();
    access.withAnonymous(ALL).with("shop", "secret", ALL);
    router.untilRefusal.set(0);
    router.seemsLeaderless = false;
    assertThat(replies("SELECT 1; DEL stock; SELECT 0; SET stock 10")).endsWith("+OK; +OK");
  }

  @AfterEach
  void close() {
    client.close();
  }

  /** Sends all commands before it reads a reply. */
  private String replies(String commands) {
    List<String> lines = List.of(commands.split("; "));
    client.write(String.join("\r\n", lines) + "\r\n");
    return String.join("; ", lines.stream().map(_ -> client.read()).toList());
  }

  private void assertNextExecReturnsNil() {
    assertThat(replies("MULTI; SET stock 9; EXEC; GET stock")).isEqualTo("+OK; +QUEUED; nil; 10");
    assertThat(replies("MULTI; SET stock 8; EXEC")).endsWith("[+OK]");
  }

  /** The reads of the keys and of the history are separate requests, for each shard. */
  @Test
  void execReturnsNilWhicheverRequestOfWatchIsRefused() {
    int refused = 0;
    while (true) {
      router.untilRefusal.set(refused + 1);
      String reply = replies("WATCH stock absent:a absent:b absent:c absent:d");
      if (router.untilRefusal.getAndSet(0) > 0) {
        break;
      }
      refused++;
      if (!reply.equals("+OK")) { // the batch asks shard by shard after some refusals
        assertThat(reply).startsWith("-CLUSTERDOWN");
        assertNextExecReturnsNil();
      }
      replies("UNWATCH; SET stock 10");
    }
    assertThat(refused).isGreaterThan(1);
  }

  @Test
  void execReturnsNilAfterWatchAtANodeWithoutItsUsers() {
    access.setWaiting(true);
    assertThat(replies("WATCH stock")).startsWith("-CLUSTERDOWN");
    access.setWaiting(false);
    assertThat(replies("WATCH stock")).isEqualTo("+OK");
    assertNextExecReturnsNil();
  }

  @Test
  void execReturnsNilAfterWatchWithoutPermission() {
    access.withAnonymous("read,write default/stock");
    assertThat(replies("WATCH stock other")).startsWith("-NOPERM");
    assertNextExecReturnsNil();
  }

  @Test
  void execReturnsNilAfterWatchOverALimit() {
    assertThat(client.call("WATCH", "k".repeat(2_000))).startsWith("-ERR");
    assertNextExecReturnsNil();

    replies("SET stock 10");
    List<String> tooMany = new ArrayList<>(Collections.nCopies(70_000, "k"));
    tooMany.addFirst("WATCH");
    assertThat(client.call(tooMany.toArray(String[]::new))).contains("the list of watched keys");
    assertNextExecReturnsNil();
  }

  @Test
  void emptyTransactionReturnsNilAfterARefusedWatch() {
    router.untilRefusal.set(1);
    assertThat(replies("WATCH stock; MULTI; EXEC")).endsWith("no leader; +OK; nil");
  }

  @ParameterizedTest
  @ValueSource(strings = {"UNWATCH", "MULTI; DISCARD", "RESET"})
  void refusedWatchEndsAsAnyWatchDoes(String end) {
    router.untilRefusal.set(1);
    assertThat(replies("WATCH stock; " + end + "; MULTI; SET stock 9; EXEC"))
        .startsWith("-CLUSTERDOWN")
        .endsWith("[+OK]");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT 16",
        "SELECT",
        "WATCH",
        "MULTI now",
        "DISCARD",
        "EXEC",
        "AUTH shop wrong",
        "HELLO 4",
        "SUBSCRIBE",
        "CLIENT TRACKING maybe",
        "CLIENT ACK disk",
        "MULTI; SELECT 1; GET; EXEC"
      })
  @Tag("long")
  void errorThatWouldComeEveryTimeLeavesTheConnectionUsable(String commands) {
    assertThat(replies(commands)).contains("-");
    assertThat(replies("MULTI; INCR stock; EXEC")).endsWith("[:11]");
  }

  @Test
  void nothingRunsInTheOldDatabaseAfterARefusedSelect() {
    router.seemsLeaderless = true;
    assertThat(replies("SELECT 1")).startsWith("-NEEDLEADER");
    router.seemsLeaderless = false;

    for (int i = 0; i < 3; i++) { // plain sets have a path of their own
      assertThat(client.call("SET", "stock", "0")).isEqualTo(blockedBy("SELECT"));
    }
    assertThat(replies("MULTI; SET stock 0; EXEC")).contains(blockedBy("SELECT"), "EXECABORT");
    assertThat(replies("SELECT 1; GET stock; SELECT 0; GET stock")).isEqualTo("+OK; nil; +OK; 10");
  }

  private static String blockedBy(String command) {
    return "-ERR not executed, because %s has failed on this connection: retry it, or send RESET"
        .formatted(command);
  }

  @ParameterizedTest
  @ValueSource(strings = {"CLIENT KEYSPACE default", "RESET"})
  void nothingRunsInTheOldKeyspaceAfterARefusedChoice(String cure) {
    assertThat(replies("CLIENT KEYSPACE unknown; CLIENT KEYSPACE; SELECT 0; DEL stock"))
        .endsWith("; default; +OK; " + blockedBy("CLIENT KEYSPACE"));
    assertThat(replies(cure + "; GET stock")).endsWith("; 10");
  }

  @Test
  void onlyCommandsThatSetUpTheConnectionRunAfterARefusedChoice() {
    List<String> run = new ArrayList<>();
    for (Command command : StandardCommands.table().all()) {
      List<String> arguments = new ArrayList<>(List.of(command.name().split("\\|", -1)));
      while (!command.takes(arguments.size())) {
        arguments.add("0");
      }
      try (RawRespClient fresh = new RawRespClient(PORT)) {
        fresh.call("CLIENT", "KEYSPACE", "unknown");
        String reply = fresh.call(arguments.toArray(String[]::new));
        if (!reply.equals(blockedBy("CLIENT KEYSPACE")) && !reply.startsWith("-ERR unknown sub")) {
          run.add(command.name());
        }
      }
    }
    assertThat(String.join(" ", run.stream().sorted().toList()))
        .isEqualTo(
            "auth client|ack client|keyspace client|read client|tracking discard exec hello multi"
                + " quit reset select unwatch");
  }

  @ParameterizedTest
  @ValueSource(strings = {"AUTH shop secret", "HELLO 2 AUTH shop secret"})
  void nothingRunsAsTheOldUserAfterAuthenticationWasBusy(String auth) {
    access.setBusy(true);
    assertThat(replies(auth + "; HELLO 2; DEL stock"))
        .startsWith("-BUSY")
        .endsWith(blockedBy("AUTH"));
    access.setBusy(false);
    assertThat(replies(auth + "; ACL WHOAMI; GET stock")).endsWith("; shop; 10");
  }

  @Test
  void selectThatWasLostWithABusyAuthMustBeRetriedToo() {
    access.withAnonymous().setBusy(true);
    assertThat(replies("AUTH shop secret; SELECT 1")).contains("-BUSY", "-NOAUTH");
    access.setBusy(false);
    assertThat(replies("AUTH shop secret; DEL stock")).isEqualTo("+OK; " + blockedBy("SELECT"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"EXEC", "DISCARD", "MULTI; DISCARD", "RESET"})
  void nothingRunsOutsideItsTransactionAfterARefusedMulti(String end) {
    access.failNextCheck();
    assertThat(replies("MULTI; DECR stock")).endsWith(blockedBy("MULTI"));
    assertThat(replies(end + "; GET stock")).endsWith("; 10");
  }

  @Test
  void selectInAFailedTransactionCountsAsRefused() {
    router.untilRefusal.set(1);
    assertThat(replies("MULTI; SELECT 1; INCR stock; SELECT 0; EXEC; GET stock"))
        .endsWith("no leader; 10");

    router.untilRefusal.set(1);
    assertThat(replies("MULTI; SELECT 1; INCR stock; EXEC; DEL stock"))
        .endsWith("no leader; " + blockedBy("SELECT"));

    replies("SELECT 0");
    access.setWaiting(true);
    assertThat(replies("MULTI; SELECT 1; INCR stock; EXEC")).contains("CLUSTERDOWN", "EXECABORT");
    access.setWaiting(false);
    assertThat(replies("DEL stock")).isEqualTo(blockedBy("SELECT"));
  }

  @Test
  void refusedExecEndsItsTransactionAsInRedis() {
    assertThat(replies("MULTI; DEL stock; EXEC now; GET stock"))
        .endsWith(
            "-EXECABORT Transaction discarded because of: wrong number of arguments for 'exec'"
                + " command; 10");
  }

  @ParameterizedTest
  @ValueSource(strings = {"SUBSCRIBE news", "PSUBSCRIBE n*", "SSUBSCRIBE news"})
  void refusedSubscriberIsDisconnected(String subscribe) {
    access.setWaiting(true);
    assertThat(replies(subscribe)).startsWith("-CLUSTERDOWN");
    assertThat(client.read()).isEqualTo("closed");
  }

  @Test
  void subscriberInAFailedTransactionIsDisconnected() {
    router.untilRefusal.set(1);
    assertThat(replies("MULTI; INCR stock; SUBSCRIBE news; EXEC; PING"))
        .endsWith("no leader; closed");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "RESET",
        "DISCARD",
        "UNSUBSCRIBE",
        "PUNSUBSCRIBE",
        "SUNSUBSCRIBE",
        "MONITOR",
        "READWRITE",
        "CLIENT REPLY ON",
        "CLIENT TRACKING ON",
        "CLIENT ACK quorum",
        "CLIENT READ linearizable"
      })
  @Tag("long")
  void connectionClosesIfAnotherChangeFailsInsideTheNode(String command) {
    access.failNextCheck();
    assertThat(replies(command + "; DEL stock")).endsWith("for details; closed");
  }
}
