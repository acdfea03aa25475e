package dev.memdi.edge.resp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.Memdi;
import dev.memdi.access.FixedAccess;
import dev.memdi.admin.ClusterAdministration;
import dev.memdi.api.ClusterView;
import dev.memdi.api.NodeId;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.codec.Freeze;
import dev.memdi.command.Popped;
import dev.memdi.routing.LeaderDirectory;
import dev.memdi.routing.Pacing;
import dev.memdi.routing.PinnedRouter;
import dev.memdi.routing.Router;
import dev.memdi.routing.Routers;
import dev.memdi.routing.Submission;
import dev.memdi.statistics.NodeStatistics;
import dev.memdi.testing.Await;
import dev.memdi.testing.SharedClusters;
import dev.memdi.testing.SharesClusters;
import dev.memdi.testing.TestProfile;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** The transactions, messages, {@code SELECT}s and {@code WAIT}s of a pipeline share its rounds. */
@Tag("cluster")
@SharesClusters
class SharedRoundsTest {
  private static final String OFF = "memdi.node.resp.ordered-writes = off";
  private static final String SCRIPT = "EVAL return(redis.call('incr',KEYS[1])) 1 ";
  private static final int KEYS = 20;

  private final Memdi node = SharedClusters.oneNode().node(0);
  private final Router router = node.routers().byDefault();
  private final LeaderDirectory leaders = new LeaderDirectory();
  private final List<Operation> writes = new CopyOnWriteArrayList<>();
  private final AtomicInteger counts = new AtomicInteger(); // of the replicas, for WAIT
  private final List<RawRespClient> clients = new ArrayList<>();
  private volatile Consumer<Submission> onWrite = router::submit;
  private volatile int level = ClusterView.Node.LATEST;

  /** A {@code SELECT} ends its batch while a sample runs, and other tests start some. */
  @BeforeEach
  void awaitTheEndOfSamples() {
    Await.that("no sample runs", () -> !NodeStatistics.of(node.system()).sampling().isOn());
  }

  @AfterEach
  void removeKeys() {
    clients.forEach(RawRespClient::close);
    try (RawRespClient client = RespNode.sharedOne().raw(0)) {
      for (int database = 0; database < 2; database++) {
        var _ = run(client, "SELECT " + database + ";" + twenty("DEL shared:# {shared}#"));
      }
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "MULTI; INCR {shared}#; EXPIRE {shared}# 60; EXEC | 1",
        "MULTI; INCR shared:#; EXPIRE shared:# 60; EXEC | 1",
        "MULTI; INCR shared:#; INCR {shared}#; PUBLISH shared #; EXEC; GET shared:# | 1",
        "MULTI; " + SCRIPT + "shared:#; EXEC | 3",
        "SET shared:# 1; PUBLISH shared # | 1",
        SCRIPT + "shared:#; PUBLISH shared # | 1",
        "SELECT 1; SET shared:# 1 | 1",
        "SET shared:# 1; WAIT 0 0 | 1"
      })
  void twentyGroupsShareTheirRounds(String group, int rounds) {
    assertThat(run(connect(serve("")), twenty(group))).noneMatch(reply -> reply.contains("-"));
    assertThat(writes).hasSize(rounds);
    assertThat(counts).hasValue(group.contains("WAIT") ? 1 : 0);
  }

  @Test
  void transactionsShareTheirRoundsInAnUnorderedPipelineToo() {
    var _ = run(connect(serve(OFF)), twenty("MULTI; INCR shared:#; EXEC"));
    assertThat(writes).hasSize(1);
  }

  @Test
  void earlierReleaseGetsNoMessageToRelay() {
    level = 11;
    var _ = run(connect(serve("")), twenty(SCRIPT + "shared:#; PUBLISH shared #"));
    assertThat(writes).hasSize(KEYS).allMatch(write -> Popped.stepsOf(write).size() == 1);
  }

  @Test
  void messageBetweenScriptsMayBeLargerThanAValue() {
    int port = serve("memdi.limits.value = 1KiB");
    RawRespClient listener = subscribe(port);
    String large = "m".repeat(2000);
    String script = SCRIPT + "shared:1;";

    assertThat(run(connect(port), script + "PUBLISH shared " + large + ";" + script))
        .containsExactly(":1", ":1", ":2");
    assertThat(messages(listener, 1)).containsExactly(large);
  }

  @Test
  void messageBetweenScriptsIsPublishedInAFrozenKeyspace() {
    onWrite = write -> write.refuse(Freeze.FROZEN);
    int port = serve("");
    RawRespClient listener = subscribe(port);

    assertThat(run(connect(port), SCRIPT + "shared:1; PUBLISH shared 1;" + SCRIPT + "shared:1"))
        .containsExactly("-FROZEN", ":1", "-FROZEN");
    assertThat(messages(listener, 1)).containsExactly("1");
  }

  @Test
  void timeOfASharedWaitIsNotCounted() {
    leaders.viewChanged(
        new ClusterView(Stream.of("a", "b", "c").map(SharedRoundsTest::member).toList()));
    int port = serve("");
    RawRespClient client = connect(port);
    long began = System.nanoTime();
    send(client, "INCR {shared}1; WAIT 1 0");
    Await.value("a count", counts::get, count -> count > 0);
    long beforeWait = (System.nanoTime() - began) / 1000;
    int seen = counts.get();
    Await.value("further counts", counts::get, count -> count > seen + 2);
    client.close();

    RawRespClient other = connect(port);
    String stats =
        Await.value("its end", () -> other.call("INFO", "commandstats"), it -> it.contains("wait"));
    long share = Long.parseLong(stats.replaceFirst("(?s).*wait:calls=1,usec=(\\d+).*", "$1"));
    assertThat(2 * share).isLessThanOrEqualTo(beforeWait);
  }

  @Test
  void popSharesNoWriteWithATransaction() {
    var _ = run(connect(serve("")), "MULTI; LPOP {shared}1; EXEC; LPOP {shared}1; LPOP {shared}2");
    assertThat(writes).map(write -> Popped.stepsOf(write).size()).containsExactly(1, 2);
  }

  @Test
  void waitForAMajoritySharesItsRoundButReportsOnlyRealReplicas() {
    leaders.viewChanged(
        new ClusterView(Stream.of("a", "b", "c").map(SharedRoundsTest::member).toList()));
    RawRespClient client = connect(serve(""));
    assertThat(run(client, twenty("SET {shared}# 1; WAIT 1 1"))).containsOnly("+OK", ":0");
    assertThat(writes).hasSize(1);

    writes.clear();
    var _ = run(client, "INCR {shared}1; WAIT 2 1; INCR {shared}2");
    assertThat(writes).as("more than a majority").hasSize(2);
  }

  @Test
  void messagesFollowTheirWritesEvenIfTheClientIsKilled() throws Exception {
    BlockingQueue<Submission> held = new LinkedBlockingQueue<>();
    onWrite = held::add;
    int port = serve("");
    RawRespClient listener = subscribe(port);
    RawRespClient other = connect(port);
    RawRespClient client = connect(port);
    String id = client.call("CLIENT", "ID").substring(1);
    send(client, "INCR {shared}1; PUBLISH shared 1; MULTI; INCR {shared}2; PUBLISH shared 2; EXEC");
    Submission write = held.take();

    assertThat(run(other, "CLIENT KILL ID " + id + "; PUBLISH shared 0")).containsOnly(":1");
    assertThat(client.read()).isEqualTo("closed");
    router.submit(write);

    assertThat(messages(listener, 3)).containsExactly("0", "1", "2");
  }

  @Test
  void nothingButSelectFollowsAWriteWithAnUnknownOutcome() {
    onWrite = write -> write.complete(new Outcome.Unknown("no answer"));
    int port = serve("");
    RawRespClient listener = subscribe(port);
    String pipeline =
        "PUBLISH shared 1; MULTI; GET shared:1; PUBLISH shared 2; EXEC; PUBLISH shared 3;"
            + " MULTI; PUBLISH shared 4; EXEC; WAIT 0 0; SELECT 1";

    RawRespClient client = connect(port);
    assertThat(String.join(" ", run(client, pipeline)))
        .isEqualTo(
            ":1 +OK +QUEUED +QUEUED -UNKNOWN -CLUSTERDOWN +OK +QUEUED -CLUSTERDOWN -CLUSTERDOWN +OK");
    assertThat(run(client, "PUBLISH shared 5")).containsExactly(":1");
    assertThat(messages(listener, 2)).containsExactly("1", "5");
  }

  @Test
  void refusedWriteFailsAlone() {
    onWrite =
        write -> {
          if (write.operation().keys().toString().contains("{shared}2")) {
            write.refuse(Refusal.Busy.RATE);
          } else {
            router.submit(write);
          }
        };
    String pipeline =
        "MULTI; INCR {shared}1; EXEC; MULTI; INCR {shared}1; INCR {shared}2; PUBLISH shared 1; EXEC;"
            + " PUBLISH shared 2; INCR {shared}1";
    int port = serve("");
    RawRespClient listener = subscribe(port);

    assertThat(run(connect(port), pipeline))
        .filteredOn(reply -> !reply.startsWith("+"))
        .containsExactly("[:1]", "-BUSY", ":1", ":2");
    assertThat(messages(listener, 1)).containsExactly("2");
  }

  @Test
  void monitorSeesEachCommandOnceInOrderAndInItsDatabase() {
    int port = serve("");
    RawRespClient monitor = connect(port);
    assertThat(monitor.call("MONITOR")).isEqualTo("+OK");
    var _ =
        run(connect(port), "INCR shared:1; SELECT 1; MULTI; DECR shared:1; EXEC; SELECT 0; PING");

    assertThat(Stream.generate(monitor::read).limit(7))
        .map(line -> line.replaceAll(".*\\[(\\d) [^\"]*\"(\\w+)\".*", "$1 $2"))
        .containsExactly("0 INCR", "1 SELECT", "1 MULTI", "1 DECR", "1 EXEC", "0 SELECT", "0 PING");
  }

  @Test
  void adjacentMessagesReachOnlyTheirOwnSubscribers() {
    int port = serve("");
    RawRespClient ofOne = subscribe(port);
    RawRespClient ofBoth = connect(port);
    assertThat(ofBoth.call("PSUBSCRIBE", "shared*")).contains("psubscribe");
    RawRespClient ofOther = connect(port);
    assertThat(ofOther.call("SUBSCRIBE", "other")).contains("subscribe");

    var _ =
        run(connect(port), "PUBLISH other 1; PUBLISH other 2; PUBLISH shared 3; PUBLISH shared2 4");

    assertThat(messages(ofOther, 2)).containsExactly("1", "2");
    assertThat(messages(ofOne, 1)).containsExactly("3");
    assertThat(messages(ofBoth, 2)).containsExactly("3", "4");
  }

  static LongStream seeds() {
    return LongStream.range(0, TestProfile.count(8, 300)).map(n -> TestProfile.firstSeed() + n);
  }

  /**
   * Either the pipeline has scripts, or its writes are often refused and retried in parts. The
   * messages of scripts reach only the node's own server.
   */
  @ParameterizedTest
  @MethodSource("seeds")
  void pipelineActsAsItsCommandsDoOneByOne(long seed) {
    Model model = new Model(new Random(seed), seed % 4 != 0);
    Random faults = new Random(seed);
    onWrite =
        write -> {
          if (write.pacing() == Pacing.SPLIT && faults.nextInt(6) == 0) {
            write.refuse(new Refusal.TooLarge("the batch", 2, 1));
          } else {
            router.submit(write);
          }
        };
    int port = model.hasScripts ? RespNode.sharedOne().port(0) : serve("");
    RawRespClient listener = subscribe(port);
    for (int i = 0; i < 60; i++) {
      model.addGroup();
    }
    model.add("PUBLISH shared end", model.publish("end"));

    assertThat(run(connect(port), String.join(";", model.commands)))
        .containsExactlyElementsOf(model.replies);
    assertThat(messages(listener, model.messages.size())).isEqualTo(model.messages);
  }

  /** Makes a random pipeline, with the replies and messages that Redis would have. */
  private static final class Model {
    final List<String> commands = new ArrayList<>();
    final List<String> replies = new ArrayList<>();
    final List<String> messages = new ArrayList<>();
    final boolean hasScripts;
    private final Random random;
    private final String prefix;
    private Map<String, Long> values = new HashMap<>();
    private int database;

    Model(Random random, boolean hasScripts) {
      this.hasScripts = hasScripts;
      this.random = random;
      this.prefix = random.nextBoolean() ? "shared:" : "{shared}";
    }

    void add(String command, String reply) {
      commands.add(command);
      replies.add(reply);
    }

    String publish(String message) {
      messages.add(message);
      return ":1";
    }

    void addGroup() {
      switch (random.nextInt(12)) {
        case 0 -> {
          database = random.nextInt(2);
          add("SELECT " + database, "+OK");
        }
        case 1 -> add("WAIT 0 0", ":0");
        case 2, 3, 4, 5, 6 -> addTransaction();
        default -> replies.add(addCommand(random.nextInt(6)));
      }
    }

    /** Returns the reply that the command has if it runs. */
    private String addCommand(int wished) {
      int kind = hasScripts ? wished : wished == 3 ? 0 : Math.min(wished, 4);
      String key = prefix + random.nextInt(4);
      String message = "m" + commands.size();
      commands.add(
          switch (kind) {
            case 0 -> "INCR " + key;
            case 1 -> "EXISTS " + key;
            case 2 -> "INCRBY " + key + " x";
            case 3 -> SCRIPT + key;
            case 4 -> "PUBLISH shared " + message;
            default -> "EVAL return(redis.call('publish','shared',ARGV[1])) 0 " + message;
          });
      return switch (kind) {
        case 0, 3 -> ":" + values.merge(database + key, 1L, Long::sum);
        case 1 -> values.containsKey(database + key) ? ":1" : ":0";
        case 2 -> "-ERR";
        default -> publish(message);
      };
    }

    private void addTransaction() {
      int drawn = random.nextInt(10);
      int ending = drawn == 3 && !hasScripts ? 2 : drawn;
      Map<String, Long> before = new HashMap<>(values);
      int published = messages.size();
      if (ending <= 1) {
        add("WATCH " + prefix + 0, "+OK");
      }
      if (ending == 0) {
        add("INCR " + prefix + 0, ":" + values.merge(database + prefix + 0, 1L, Long::sum));
        before = new HashMap<>(values);
      }
      add("MULTI", "+OK");
      List<String> results = new ArrayList<>();
      int messageKind = 4 + random.nextInt(2); // those of scripts would go first
      for (int i = random.nextInt(4); i > 0; i--) {
        int kind = random.nextInt(5);
        results.add(addCommand(kind == 4 ? messageKind : kind));
        replies.add("+QUEUED");
      }
      switch (ending) {
        case 2 -> add("INCR", "-ERR");
        case 3 -> add("EVAL redis.call('lolwut') 0", "+QUEUED"); // its coordinator refuses it
        default -> {}
      }
      switch (ending) {
        case 0 -> add("EXEC", "nil");
        case 2, 3 -> add("EXEC", "-EXECABORT");
        case 4 -> add("DISCARD", "+OK");
        default -> add("EXEC", results.toString());
      }
      if (ending != 1 && ending <= 4) {
        values = before;
        messages.subList(published, messages.size()).clear();
      }
    }
  }

  private static String twenty(String group) {
    return String.join(
        ";", IntStream.range(0, KEYS).mapToObj(i -> group.replace("#", "" + i)).toList());
  }

  private static List<String> commandsOf(String pipeline) {
    return Stream.of(pipeline.split(";")).map(String::strip).filter(it -> !it.isEmpty()).toList();
  }

  private static void send(RawRespClient client, String pipeline) {
    StringBuilder bytes = new StringBuilder();
    for (String command : commandsOf(pipeline)) {
      List<String> words = List.of(command.split(" "));
      bytes.append("*" + words.size() + "\r\n");
      words.forEach(word -> bytes.append("$" + word.length() + "\r\n" + word + "\r\n"));
    }
    client.write(bytes.toString());
  }

  /** The replies, of which errors have only their codes. */
  private static List<String> run(RawRespClient client, String pipeline) {
    send(client, pipeline);
    return commandsOf(pipeline).stream()
        .map(_ ->
            client.read().replaceAll("^(-[A-Z]+) .*", "$1").replaceAll("-ERR [^,\\]]*", "-ERR"))
        .toList();
  }

  private RawRespClient subscribe(int port) {
    RawRespClient listener = connect(port);
    assertThat(listener.call("SUBSCRIBE", "shared")).contains("subscribe");
    return listener;
  }

  /** Reads the last messages, and unsubscribes, so that the next test does not count it. */
  private static List<String> messages(RawRespClient listener, int count) {
    List<String> all =
        Stream.generate(listener::read)
            .limit(count)
            .map(push -> push.replaceAll(".* (\\w+)]", "$1"))
            .toList();
    assertThat(listener.call("UNSUBSCRIBE")).contains("unsubscribe");
    return all;
  }

  private RawRespClient connect(int port) {
    clients.add(new RawRespClient(port));
    return clients.getLast();
  }

  private static ClusterView.Node member(String name) {
    return new ClusterView.Node(
        new NodeId(name, 1),
        "h:1",
        Optional.empty(),
        Optional.empty(),
        true,
        false,
        0,
        false,
        ClusterView.Node.LATEST,
        true,
        0);
  }

  private int serve(String settings) {
    Router watching =
        new PinnedRouter() {
          @Override
          protected Router delegate() {
            return router;
          }

          @Override
          public int level() {
            return level;
          }

          @Override
          public void submit(Submission submission) {
            if (submission.operation() instanceof Operation.Write write) {
              writes.add(write);
              onWrite.accept(submission);
            } else {
              super.submit(submission);
            }
          }
        };
    var counting =
        (ClusterAdministration)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {ClusterAdministration.class},
                (_, method, arguments) -> {
                  counts.addAndGet(method.getName().equals("nodes") ? 1 : 0);
                  return method.invoke(node.clusterAdministration(), arguments);
                });
    var routers = new Routers(List.of(watching));
    return RespNode.serve(
        node.system(), node, settings, routers, FixedAccess.OPEN, leaders, counting);
  }
}
