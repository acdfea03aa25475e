package dev.memdi.edge.resp;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.memdi.Memdi;
import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.Changes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.CommandCall;
import dev.memdi.api.Consistency;
import dev.memdi.api.Element;
import dev.memdi.api.ElementEdit;
import dev.memdi.api.HashSlot;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Request;
import dev.memdi.api.Result;
import dev.memdi.api.Step;
import dev.memdi.api.WriteNumber;
import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.client.protocol.ChangesAnswer;
import dev.memdi.client.protocol.ChangesQuestion;
import dev.memdi.client.protocol.ChangesRequest;
import dev.memdi.client.protocol.ClientAnswer;
import dev.memdi.client.protocol.ClientMessage;
import dev.memdi.client.protocol.ClientRequest;
import dev.memdi.client.protocol.ClusterMap;
import dev.memdi.client.protocol.NodeAnswer;
import dev.memdi.client.protocol.NumberedRequest;
import dev.memdi.client.protocol.QuorumReadAnswer;
import dev.memdi.client.protocol.QuorumReadRequest;
import dev.memdi.client.protocol.SessionTicket;
import dev.memdi.client.protocol.UnknownSession;
import dev.memdi.command.PlainShard;
import dev.memdi.command.registry.DataCommands;
import dev.memdi.routing.ClusterLimits;
import dev.memdi.testing.Await;
import dev.memdi.testing.SharedClusters;
import dev.memdi.testing.SharesClusters;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Join;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("cluster")
@SharesClusters
class MemdiCommandsTest {
  private static final Key KEY = Key.utf8("orders:1");

  private static final GuardedRespNode node = new GuardedRespNode();

  private RawRespClient client;

  @BeforeEach
  void authenticate() {
    node.access().reset();
    client = node.user("shop", "read,write default/orders:");
    assertThat(client.call("HELLO", "3")).startsWith("[server");
  }

  @AfterEach
  void close() {
    client.close();
  }

  @Test
  void helloNamesNodesAndLeaders() {
    ClusterMap map = ClusterMap.of(latin(client.call("MEMDI", "HELLO", "4", "default")));
    assertThat(map.keyspace()).isEqualTo("default");
    assertThat(map.self()).isEqualTo("node-0");
    assertThat(map.node("node-0").orElseThrow().port()).isEqualTo(node.port());
    assertThat(map.leaders()).containsOnly("node-0").hasSize(4);
  }

  @Test
  void helloRefusesUnknownKeyspacesAndVersions() {
    assertThat(client.call("MEMDI", "HELLO", "4", "none"))
        .isEqualTo("-ERR there is no keyspace 'none'");
    assertThat(client.call("MEMDI", "HELLO", "x")).startsWith("-ERR");
  }

  /** These clients show the text of an error, unless its code is that of a denial. */
  @ParameterizedTest
  @ValueSource(strings = {"1", "2", "3"})
  void olderClientIsToldWhatToUse(String version) {
    String error = "-ERR this client is too old for this node: use the Java client 0.6.0 or later";
    assertThat(client.call("MEMDI", "HELLO", version)).isEqualTo(error);
    assertThat(client.call("MEMDI", "HELLO", version, "default")).isEqualTo(error);
  }

  @Test
  void requestsAreDoneAndAnswered() {
    assertThat(ask(Operation.Set.of(KEY, Bytes.utf8("new"))))
        .isInstanceOfSatisfying(
            Outcome.Done.class,
            done -> assertThat(done.result()).isInstanceOf(Result.Written.class));
    assertThat(ask(new Operation.Get(KEY)))
        .isInstanceOfSatisfying(
            Outcome.Done.class,
            done ->
                assertThat(((Result.Found) done.result()).value()).isEqualTo(Bytes.utf8("new")));
  }

  @ParameterizedTest
  @CsvSource({"4, 0", "5, 700"})
  void onlyANewerClientGetsThePauseOfABlockedCommand(String version, long pause) {
    client.call("MEMDI", "HELLO", version);
    client.call("XGROUP", "CREATE", "orders:s", "g", "0", "MKSTREAM");

    Outcome outcome =
        ask(PlainShard.operation("XREADGROUP GROUP g c BLOCK 0 CLAIM 700 STREAMS orders:s >"));
    var result = (Result.Replied) ((Outcome.Done) DataCommands.outcome(outcome)).result();
    assertThat(((ReplyValue.Blocked) result.value()).retryMillis()).isEqualTo(pause);
  }

  @Test
  void userDoesOnlyWhatItMay() {
    Outcome outcome = ask(Operation.Set.of(Key.utf8("other"), Bytes.utf8("x")));
    assertThat(outcome)
        .isInstanceOfSatisfying(
            Outcome.Refused.class,
            refused -> assertThat(((Refusal.Invalid) refused.refusal()).isDenied()).isTrue());
  }

  private Outcome edit(Step... steps) {
    return ask(new Operation.Steps(List.of(), List.of(steps)));
  }

  @Test
  void onlyStepThatIsServedIsOneChangeOfACollection() {
    Key set = Key.utf8("orders:open");
    Step add =
        new Step.Alter(
            set,
            CollectionType.SET,
            new ElementEdit.Put(List.of(Element.named(Bytes.utf8("1"))), false));
    assertThat(edit(add))
        .isInstanceOfSatisfying(
            Outcome.Done.class,
            done ->
                assertThat(done.result())
                    .isEqualTo(new Result.Many(List.of(new Result.Counted(1)))));
    Step raw =
        new Step.Alter(KEY, CollectionType.LIST, new ElementEdit.Restore(0, true, List.of()));
    for (Outcome outcome : List.of(edit(raw), edit(), edit(add, add), edit(new Step.Look(set)))) {
      assertThat(outcome)
          .isInstanceOfSatisfying(
              Outcome.Refused.class,
              refused -> assertThat(refused.refusal().message()).startsWith("steps are not"));
    }
  }

  /** Claims that its last argument is its only key, and that it arrived in 1970. */
  private static CommandCall call(String... arguments) {
    return new CommandCall(
        Stream.of(arguments).map(Bytes::utf8).toList(), List.of(arguments.length - 1), 0, 0, 0, 0);
  }

  @Test
  void commandIsMadeAnewFromItsArguments() {
    assertThat(edit(new Step.Call(call("SET", "orders:made", "v", "PXAT", "1000"), false)))
        .isInstanceOf(Outcome.Done.class);
    assertThat(client.call("EXISTS", "orders:made")).as("by the node's clock").isEqualTo(":0");
    assertThat(edit(new Step.Call(call("RPUSH", "orders:made", "a"), true)))
        .isInstanceOf(Outcome.Done.class);
    Operation.Read read = new Operation.Call(call("LINDEX", "orders:made", "0"));
    assertThat(((Outcome.Done) ask(new Operation.ReadEach(List.of(read)))).result())
        .isEqualTo(new Result.Many(List.of(new Result.Replied(ReplyValue.text("a")))));
    assertThat(ask(new Operation.Call(call("LPOP", "orders:made"))).toString())
        .contains("was sent as a read");
    assertThat(ask(new Operation.Call(call("FLUSHALL", "SYNC"))).toString())
        .contains("unknown command");
    assertThat(edit(new Step.Call(call("RPUSH", "other", "orders:made"), true)).toString())
        .contains("access denied");
  }

  private NodeAnswer increment(RawRespClient by, SessionTicket ticket, long number) {
    sendIncrement(by, ticket, number, Duration.ofSeconds(30));
    return answer(by.read());
  }

  private void sendIncrement(
      RawRespClient by, SessionTicket ticket, long number, Duration timeout) {
    Request write =
        new Request(
                new Operation.Increment(Key.utf8("orders:count"), 1),
                Ack.QUORUM,
                Consistency.LINEARIZABLE,
                timeout)
            .with(new WriteNumber(ticket.session(), number, number));
    ByteWriter out = new ByteWriter();
    new NumberedRequest(new ClientRequest(7, "default", 0, write), ticket).write(out);
    by.send("MEMDI", "DO", latin(out.toBytes()));
  }

  private static SessionTicket ticket(RawRespClient of) {
    return ClusterMap.of(latin(of.call("MEMDI", "HELLO", "4"))).ticket().orElseThrow();
  }

  @Test
  void numberedWriteIsDoneOnceWhateverConnectionBringsIt() {
    SessionTicket ticket = ticket(client);
    NodeAnswer first = increment(client, ticket, 1);
    try (RawRespClient again = node.user("shop", "read,write default/orders:")) {
      assertThat(again.call("HELLO", "3")).startsWith("[server");
      assertThat(increment(again, ticket, 1)).isEqualTo(first);
      assertThat(increment(again, ticket, 2)).isNotEqualTo(first);
    }
    assertThat(ticket(client)).isNotEqualTo(ticket);
  }

  @Test
  void sessionDoesNotFitAnotherClusterWithTheSameUsers() {
    GuardedRespNode other = new GuardedRespNode(SharedClusters.threeNodes().nodes().node(0));
    try (RawRespClient moved = other.user("shop", "read,write default/orders:")) {
      assertThat(moved.call("HELLO", "3")).startsWith("[server");
      assertThat(increment(moved, ticket(client), 1)).isEqualTo(new UnknownSession(7, false));
    }
  }

  @Test
  @Tag("long")
  void nodeJudgesASessionOnlyWhenItKnowsItsCluster() {
    beforeJoining(
        Memdi::get,
        (early, join) -> {
          sendIncrement(early, ticket(client), 1, Duration.ofMillis(1));
          assertThat(answer(early.read()))
              .isEqualTo(new ClientAnswer(7, false, new Outcome.Refused(ClusterLimits.NOT_JOINED)));

          sendIncrement(early, ticket(client), 1, Duration.ofSeconds(30));
          join.run();
          assertThat(answer(early.read())).isEqualTo(new UnknownSession(7, false));
        });
  }

  /** A client waits only a second for the map of a named keyspace. */
  @Test
  @Tag("long")
  @Timeout(120)
  void onlyTheHelloOfANewConnectionWaitsForASession() {
    beforeJoining(
        Memdi::get,
        (early, _) -> {
          long begun = System.nanoTime();
          assertThat(ClusterMap.of(latin(early.call("MEMDI", "HELLO", "4"))).ticket()).isEmpty();
          assertThat(Duration.ofNanos(System.nanoTime() - begun))
              .isGreaterThan(Duration.ofMillis(900));

          for (int i = 0; i < 1000; i++) { // they would never end in time if each of them waited

            ClusterMap.of(latin(early.call("MEMDI", "HELLO", "4", "default")));
          }
        });
  }

  /** Released clients ask for a map as long as they know no leader, and take its session. */
  @Test
  @Tag("long")
  void startingNodeNamesNoLeaderBeforeItOffersASession() {
    beforeJoining(
        _ -> SharedClusters.oneNode().node(0), // it knows its leaders
        (early, join) -> {
          Supplier<ClusterMap> map =
              () -> ClusterMap.of(latin(early.call("MEMDI", "HELLO", "4", "default")));
          assertThat(map.get().ticket()).isEmpty();
          assertThat(map.get().leaders()).containsOnly("");

          join.run();
          Await.that("a session", () -> map.get().ticket().isPresent());
          assertThat(map.get().leaders()).containsOnly("node-0");
        });
  }

  /** Passes a client of a node that has no cluster, and what lets that node form one. */
  private static void beforeJoining(
      Function<ActorSystem<?>, Memdi> data, BiConsumer<RawRespClient, Runnable> test) {
    String settings =
        "memdi { node.name = a, cluster { port = 0, expect = 1, shards = 1, join = off } }";
    ActorSystem<Void> system =
        ActorSystem.create(
            Behaviors.empty(),
            "shop",
            Memdi.configure(
                ConfigFactory.parseString(settings).withFallback(ConfigFactory.load())));
    var _ = Memdi.get(system); // starts the node
    try (RawRespClient early =
        new GuardedRespNode(system, data.apply(system))
            .user("shop", "read,write default/orders:")) {
      assertThat(early.call("HELLO", "3")).startsWith("[server");
      Cluster cluster = Cluster.get(system);
      test.accept(early, () -> cluster.manager().tell(new Join(cluster.selfMember().address())));
    } finally {
      system.terminate();
      system.getWhenTerminated().toCompletableFuture().join();
    }
  }

  @Test
  void nobodyWritesInTheSessionOfAnotherUser() {
    SessionTicket ticket = ticket(client);
    NodeAnswer stranger = new UnknownSession(7, false);
    try (RawRespClient bob = node.user("bob", "read,write default/orders:")) {
      assertThat(bob.call("HELLO", "3")).startsWith("[server");
      assertThat(increment(bob, ticket, 1)).isEqualTo(stranger);
      SessionTicket guessed = new SessionTicket(ticket.session(), ticket(bob).seal());
      assertThat(increment(bob, guessed, 1)).isEqualTo(stranger);
    }
    assertThat(increment(client, ticket, 1)).isInstanceOf(ClientAnswer.class);
  }

  @Test
  void sessionOfAnUnlimitedUserEndsWhenThatUserIsLimited() {
    node.access()
        .with("shop", "secret of shop", "read,write", "publish,subscribe", "status,operate,manage");
    SessionTicket ticket = ticket(client);
    assertThat(increment(client, ticket, 1)).isInstanceOf(ClientAnswer.class);

    node.access().with("shop", "secret of shop", "read,write default/orders:");

    assertThat(increment(client, ticket, 2)).isEqualTo(new UnknownSession(7, false));
  }

  @Test
  void userWatchesOnlyWhatItMayRead() {
    int shard = HashSlot.shardOf(HashSlot.of(KEY), 4);
    ChangesQuestion present =
        new ChangesQuestion(shard, ChangesQuestion.UNKNOWN, Bytes.EMPTY, 0, 4);
    Changes begin = ((ChangesAnswer) watch(present)).changes();
    assertThat(begin.events()).isEmpty();
    try (RawRespClient admin = node.admin()) {
      assertThat(admin.call("SET", "{orders:1}secret", "x")).isEqualTo("+OK");
      assertThat(admin.call("SET", "orders:{orders:1}", "x")).isEqualTo("+OK");
    }
    ChangesQuestion all =
        new ChangesQuestion(shard, ChangesQuestion.UNKNOWN, Bytes.EMPTY, begin.next(), 4);
    assertThat(((ChangesAnswer) watch(all)).changes().events())
        .extracting(event -> event.key().toString())
        .contains("orders:{orders:1}")
        .allMatch(key -> key.startsWith("orders:"));
    assertRefused(new ChangesQuestion(0, ChangesQuestion.UNKNOWN, Bytes.utf8("other"), 1, 4));
  }

  @Test
  void quorumReadNeedsThePermissionToReadTheKey() {
    assertThat(ask(Operation.Set.of(KEY, Bytes.utf8("new")))).isInstanceOf(Outcome.Done.class);
    assertThat(quorumRead(KEY))
        .isInstanceOfSatisfying(
            QuorumReadAnswer.class,
            answer -> assertThat(answer.copies().mostUpToDate()).isPresent());
    assertThat(quorumRead(Key.utf8("other"))).isInstanceOf(ClientAnswer.class);
  }

  private NodeAnswer quorumRead(Key key) {
    ByteWriter out = new ByteWriter();
    new QuorumReadRequest(7, "default", 0, key, false, Duration.ofSeconds(30)).write(out);
    return answer(client.call("MEMDI", "DO", latin(out.toBytes())));
  }

  @Test
  void pollOfARecreatedKeyspaceIsRefused() {
    assertRefused(new ChangesQuestion(0, 17, Bytes.EMPTY, 1, 4));
    assertRefused(new ChangesQuestion(4, ChangesQuestion.UNKNOWN, Bytes.EMPTY, 1, 4));
    assertRefused(
        new ChangesQuestion(
            0, ChangesQuestion.UNKNOWN, Bytes.utf8("orders:".repeat(10_000)), 1, 4));
  }

  private void assertRefused(ChangesQuestion question) {
    assertThat(watch(question))
        .isInstanceOfSatisfying(
            ClientAnswer.class,
            answer -> assertThat(answer.outcome()).isInstanceOf(Outcome.Refused.class));
  }

  private NodeAnswer watch(ChangesQuestion question) {
    ByteWriter out = new ByteWriter();
    new ChangesRequest(7, "default", question).write(out);
    return answer(client.call("MEMDI", "DO", latin(out.toBytes())));
  }

  @Test
  void limitsHold() {
    String longest = "orders:" + "x".repeat(64 * 1024 - 7);
    assertThat(ask(new Operation.Get(Key.utf8(longest)))).isInstanceOf(Outcome.Done.class);
    assertThat(ask(new Operation.Get(Key.utf8(longest + "x"))))
        .isInstanceOfSatisfying(
            Outcome.Refused.class,
            refused -> assertThat(refused.refusal()).isInstanceOf(Refusal.TooLarge.class));
    assertThat(ask(new Operation.GetMany(java.util.Collections.nCopies(1001, KEY))))
        .isInstanceOf(Outcome.Refused.class);
    assertThat(ask(new Operation.Steps(List.of(), List.of()))).isInstanceOf(Outcome.Refused.class);
    assertThat(ask("none", new Operation.Get(KEY))).isInstanceOf(Outcome.Refused.class);
  }

  @Test
  void requestWithTooManyItemsIsRefusedBeforeItIsDecoded() {
    // only the count is read, so the steps need not be valid
    String head = text(new Operation.Steps(List.of(), List.of()), "default");
    ByteWriter steps = new ByteWriter();
    steps.putBytes(Bytes.wrap(new byte[4_200_000])); // too many for the largest limit
    String request = head.substring(0, head.length() - 1) + latin(steps.toBytes());
    String push = client.call("MEMDI", "DO", request);
    assertThat(answer(push))
        .isInstanceOfSatisfying(
            ClientAnswer.class,
            answer -> {
              assertThat(answer.sequence()).isEqualTo(7);
              assertThat(((Outcome.Refused) answer.outcome()).refusal().message())
                  .contains("memory for items", "memdi.limits.message");
            });
    assertThat(ask(new Operation.Get(KEY))).isInstanceOf(Outcome.Done.class);
  }

  @Test
  void sequenceOfANumberedRequestIsReadWithoutItsOperation() {
    SessionTicket ticket = ticket(client);
    Request write =
        new Request(
                Operation.Delete.of(KEY),
                Ack.QUORUM,
                Consistency.LINEARIZABLE,
                Duration.ofSeconds(30))
            .with(new WriteNumber(ticket.session(), 500, 300));
    ByteWriter out = new ByteWriter();
    new NumberedRequest(new ClientRequest(7, "default", 0, write), ticket).write(out);
    assertThat(ClientMessage.readSequence(new ByteReader(out.toBytes()))).isEqualTo(7);
  }

  @Test
  void commandWithTooManyRequestsDoesNothing() {
    assertThat(ask(Operation.Set.of(KEY, Bytes.utf8("old")))).isInstanceOf(Outcome.Done.class);
    String one = text(Operation.Set.of(KEY, Bytes.utf8("changed")), "default");
    assertThat(client.call("MEMDI", "DO", one.repeat(16_385))).endsWith("at most 16384 requests");
    assertThat(client.call("GET", KEY.toString())).isEqualTo("old");
  }

  @Test
  void malformedRequestDoesNothing() {
    assertThat(ask(Operation.Set.of(KEY, Bytes.utf8("old")))).isInstanceOf(Outcome.Done.class);
    String whole = text(Operation.Set.of(KEY, Bytes.utf8("changed")), "default");
    assertThat(client.call("MEMDI", "DO", whole, whole.substring(0, whole.length() - 1)))
        .startsWith("-ERR malformed request, nothing was done: ");
    assertThat(client.call("GET", KEY.toString())).isEqualTo("old");
  }

  @Test
  void answersNeedVersion3() {
    assertThat(client.call("HELLO", "2")).startsWith("[server");
    assertThat(client.call("MEMDI", "DO", text(new Operation.Get(KEY), "default")))
        .startsWith("-ERR MEMDI DO needs version 3");
  }

  private Outcome ask(Operation operation) {
    return ask("default", operation);
  }

  private Outcome ask(String keyspace, Operation operation) {
    String request = text(operation, keyspace);
    int half = request.length() / 2;
    String push = client.call("MEMDI", "DO", request.substring(0, half), request.substring(half));
    ClientAnswer answer = (ClientAnswer) answer(push);
    assertThat(answer.sequence()).isEqualTo(7);
    assertThat(answer.moved()).isFalse();
    return answer.outcome();
  }

  private static NodeAnswer answer(String push) {
    assertThat(push).startsWith("[memdi, ").endsWith("]");
    return NodeAnswer.of(latin(push.substring(8, push.length() - 1)));
  }

  private static String text(Operation operation, String keyspace) {
    ByteWriter out = new ByteWriter();
    new ClientRequest(
            7,
            keyspace,
            0,
            new Request(operation, Ack.QUORUM, Consistency.LINEARIZABLE, Duration.ofSeconds(30)))
        .write(out);
    return latin(out.toBytes());
  }

  private static String latin(Bytes bytes) {
    return new String(bytes.array(), 0, bytes.length(), StandardCharsets.ISO_8859_1);
  }

  private static Bytes latin(String text) {
    return Bytes.wrap(text.getBytes(StandardCharsets.ISO_8859_1));
  }
}
