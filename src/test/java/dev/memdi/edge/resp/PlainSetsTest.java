package dev.memdi.edge.resp;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.memdi.Memdi;
import dev.memdi.access.AuditLog;
import dev.memdi.access.Caller;
import dev.memdi.access.FixedAccess;
import dev.memdi.access.Origin;
import dev.memdi.api.Ack;
import dev.memdi.api.Assurance;
import dev.memdi.api.Bytes;
import dev.memdi.api.Consistency;
import dev.memdi.api.Database;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Request;
import dev.memdi.api.Result;
import dev.memdi.api.SetRun;
import dev.memdi.api.codec.Freeze;
import dev.memdi.command.Arguments;
import dev.memdi.config.Settings;
import dev.memdi.routing.PinnedRouter;
import dev.memdi.routing.Router;
import dev.memdi.routing.Routers;
import dev.memdi.routing.Submission;
import dev.memdi.routing.guard.GuardedRouter;
import dev.memdi.routing.guard.PlainSets;
import dev.memdi.routing.guard.SetRuns;
import dev.memdi.testing.SharedClusters;
import dev.memdi.testing.SharesClusters;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** When plain sets travel as runs, and what their clients see. */
@Tag("cluster")
@SharesClusters
class PlainSetsTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final Settings SETTINGS = Settings.from(ConfigFactory.load());

  private final Memdi node = SharedClusters.oneNode().node(0);
  private final FixedAccess access =
      new FixedAccess().withAnonymous("read,write", "subscribe", "status,operate,manage");
  private final List<Operation> sent = new CopyOnWriteArrayList<>();
  private final ManualLoop loop = new ManualLoop();
  private final List<Duration> timeouts = new CopyOnWriteArrayList<>();
  private final SetRuns runs = new SetRuns(loop, 1 << 20);
  private final List<List<Outcome>> answers = new ArrayList<>();
  private volatile @Nullable Outcome scripted;
  private volatile boolean isFull;
  private final Router router =
      new PinnedRouter() {
        @Override
        protected Router delegate() {
          return node.routers().byDefault();
        }

        @Override
        public boolean isMemoryFull() {
          return isFull;
        }

        @Override
        public void submit(Submission submission) {
          if (submission.shard() == Submission.ANY_SHARD) {
            super.submit(submission);
            return;
          }
          Request request = submission.request();
          sent.add(request.operation());
          timeouts.add(request.timeout());
          Outcome outcome = scripted;
          if (outcome == null) {
            super.submit(submission);
          } else {
            submission.complete(outcome);
          }
        }
      };

  private static final class ManualLoop implements Executor {
    final Queue<Runnable> tasks = new ArrayDeque<>();

    @Override
    public void execute(Runnable task) {
      tasks.add(task);
    }

    void runAll() {
      while (!tasks.isEmpty()) {
        tasks.remove().run();
      }
    }
  }

  @Test
  void runsReachTheirShardsDatabaseStatisticsAndMonitors() {
    int port = serve("memdi.node.resp.ordered-writes = off");
    try (RawRespClient client = new RawRespClient(port);
        RawRespClient monitor = new RawRespClient(port)) {
      assertThat(client.call("SELECT", "3")).isEqualTo("+OK");
      assertThat(monitor.call("MONITOR")).isEqualTo("+OK");
      String[] keys = {"run:a", "run:b", "run:c", "run:{d}", "run:{}e"};

      assertThat(set(client, keys)).containsOnly("OK");

      assertThat(sent).isNotEmpty().allMatch(SetRun.class::isInstance);
      for (String key : keys) {
        assertThat(monitor.read()).contains("[3 ").endsWith("\"SET\" \"" + key + "\" \"v\"");
        assertThat(client.call("GETDEL", key)).isEqualTo("v");
      }
      assertThat(client.call("INFO", "commandstats")).contains("cmdstat_set:calls=5,");
    }
  }

  @Test
  void forbiddenSetFailsAlone() {
    try (RawRespClient client = new RawRespClient(serve("memdi.limits.key = 1KiB"))) {
      String reserved = Arguments.latin1(Database.prefix(1)) + "k";
      assertThat(set(client, "run:a", reserved)).containsExactly("OK", "ERR");
      assertThat(set(client, "k".repeat(1025), "run:a")).containsExactly("ERR", "OK");
      access.withAnonymous("write default/run:");
      assertThat(set(client, "run:a", "other")).containsExactly("OK", "NOPERM");
      assertThat(sent).noneMatch(SetRun.class::isInstance);

      assertThat(set(client, "run:a")).containsExactly("OK");
      assertThat(sent.getLast()).isInstanceOf(SetRun.class);
    }
  }

  @Test
  void setsOfSeveralShardsTakeTheGeneralPath() {
    try (RawRespClient client = new RawRespClient(serve(""))) {
      assertThat(set(client, "run:a", "run:b")).containsOnly("OK");
      assertThat(sent).isNotEmpty().noneMatch(SetRun.class::isInstance);
    }
  }

  /** A leader can leave refused steps out of its log, but no part of a run. */
  @Test
  void setsTakeTheGeneralPathWhileMemoryIsFull() {
    isFull = true;
    try (RawRespClient client = new RawRespClient(serve(""))) {
      assertThat(set(client, "{run}a", "{run}b")).containsOnly("OK");
      assertThat(sent).noneMatch(SetRun.class::isInstance);
    }
  }

  @Test
  void eachSetGetsItsOwnError() {
    try (RawRespClient client = new RawRespClient(serve(""))) {
      scripted = secondOfThreeRefused();
      assertThat(set(client, "{a}1", "{a}2", "{a}3")).containsExactly("OK", "OOM", "OK");
      scripted = new Outcome.Unknown("no answer");
      assertThat(set(client, "{a}1", "{a}2")).containsExactly("UNKNOWN", "UNKNOWN");
      assertThat(client.call("INFO", "commandstats")).contains("rejected_calls=1,failed_calls=2");
    }
  }

  @Test
  void pipelinesOfOneTurnShareARunIfTheyAskForTheSameAck() {
    scripted = secondOfThreeRefused();
    for (Ack ack : List.of(Ack.QUORUM, Ack.QUORUM, Ack.QUORUM, Ack.DISK)) {
      assertThat(submit(FixedAccess.NO_AUDIT, ack)).isTrue();
    }
    loop.runAll();

    assertThat(sent).map(run -> SetRun.indicesOf((SetRun) run)).containsExactly(3, 1);
    assertThat(answers)
        .map(one -> one.getFirst() instanceof Outcome.Done)
        .containsExactly(true, false, true, true);
  }

  @Test
  void runThatMeetsALockIsSentAgainWriteByWrite() {
    scripted = new Outcome.Done(SetRun.LOCKED, new Assurance.Acknowledged(Ack.QUORUM));
    PlainSets sets = new PlainSets(new byte[2], 3);
    for (int i = 0; i < 3; i++) {
      sets.add(0, 1, 1, 1);
    }
    assertThat(submit(FixedAccess.NO_AUDIT, Ack.QUORUM)).isTrue();
    assertThat(
            runs.submit(
                guard(FixedAccess.NO_AUDIT),
                0,
                sets,
                Ack.QUORUM,
                TIMEOUT,
                () -> false,
                answers::add))
        .isTrue();
    loop.tasks.remove().run();

    scripted = secondOfThreeRefused();
    loop.runAll();

    assertThat(sent).map(run -> run.keys().size()).containsExactly(4, 1, 3);
    assertThat(timeouts).containsOnly(TIMEOUT);
    assertThat(answers)
        .flatMap(outcomes -> outcomes)
        .map(Outcome.Done.class::isInstance)
        .containsExactly(true, true, false, true);
  }

  @Test
  void droppedRunIsSentAgainOnlyForClientsThatHaveNotLeft() {
    Outcome dropped = new Outcome.Refused(Freeze.PAUSED);
    scripted = dropped;
    PlainSets sets = new PlainSets(new byte[2], 2);
    sets.add(0, 1, 1, 1);
    sets.add(0, 1, 1, 1);
    assertThat(submit(FixedAccess.NO_AUDIT, Ack.QUORUM)).isTrue();
    assertThat(
            runs.submit(
                guard(FixedAccess.NO_AUDIT),
                0,
                sets,
                Ack.QUORUM,
                TIMEOUT,
                () -> true,
                answers::add))
        .isTrue();
    loop.tasks.remove().run();

    scripted = new Outcome.Done(new Result.Counted(1), new Assurance.Acknowledged(Ack.QUORUM));
    loop.runAll();

    assertThat(sent).map(run -> run.keys().size()).containsExactly(3, 1);
    assertThat(answers).containsExactlyInAnyOrder(List.of(dropped, dropped), List.of());
  }

  @Test
  void auditedSetsAndAcksOfTheLeaderJoinNoRun() {
    AuditLog ofWrites =
        new AuditLog() {
          @Override
          public void record(Caller caller, String action, String target, Outcome outcome) {}

          @Override
          public boolean includesWrites() {
            return true;
          }

          @Override
          public List<Entry> denials() {
            return List.of();
          }
        };

    assertThat(submit(ofWrites, Ack.QUORUM)).isFalse();
    assertThat(submit(FixedAccess.NO_AUDIT, Ack.LEADER)).isFalse();
  }

  @Test
  void clientMayNotSendARun() {
    SetRun.Builder builder = new SetRun.Builder();
    builder.add(Bytes.EMPTY, new byte[2], 0, 1, 1, 1);
    List<Outcome> outcomes = new ArrayList<>();

    guard(FixedAccess.NO_AUDIT)
        .submit(
            0,
            new Request(builder.build(), Ack.QUORUM, Consistency.LINEARIZABLE, TIMEOUT),
            outcomes::add);

    assertThat(outcomes).singleElement().isInstanceOf(Outcome.Refused.class);
    assertThat(sent).isEmpty();
  }

  private boolean submit(AuditLog audit, Ack ack) {
    PlainSets sets = new PlainSets(new byte[2], 1);
    sets.add(0, 1, 1, 1);
    return runs.submit(guard(audit), 0, sets, ack, TIMEOUT, () -> false, answers::add);
  }

  private GuardedRouter guard(AuditLog audit) {
    return new GuardedRouter(
            router, access.anonymous(new Origin("resp", "test")), audit, SETTINGS::limits)
        .allDatabases();
  }

  private static Outcome secondOfThreeRefused() {
    Result done = new Result.Counted(1);
    return new Outcome.Done(
        new Result.Many(List.of(done, new Result.Failed(Refusal.Busy.FULL), done)),
        new Assurance.Acknowledged(Ack.QUORUM));
  }

  private int serve(String settings) {
    return RespNode.serve(node, settings, new Routers(List.of(router)), access);
  }

  /** Returns the first word of each reply. */
  private static List<String> set(RawRespClient client, String... keys) {
    return client.pipeline(Stream.of(keys).map(key -> List.of("SET", key, "v")).toList()).stream()
        .map(reply -> reply.text().replaceFirst(" .*", ""))
        .toList();
  }
}
