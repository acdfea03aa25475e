package dev.memdi.edge.resp.command.memdi;

import static dev.memdi.edge.resp.command.CommandRow.help;
import static dev.memdi.edge.resp.command.CommandRow.parent;
import static dev.memdi.edge.resp.command.CommandRow.server;

import dev.memdi.access.Need;
import dev.memdi.api.Bytes;
import dev.memdi.api.Keyspace;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.DecodeBudget;
import dev.memdi.api.codec.MalformedBytesException;
import dev.memdi.client.protocol.ClientAnswer;
import dev.memdi.client.protocol.ClientMessage;
import dev.memdi.client.protocol.ClusterMap;
import dev.memdi.client.protocol.NodeAnswer;
import dev.memdi.client.protocol.NumberedRequest;
import dev.memdi.client.protocol.RequestOptions;
import dev.memdi.cluster.admission.SealScope;
import dev.memdi.command.CommandException;
import dev.memdi.config.Limits;
import dev.memdi.config.RequestDefaults;
import dev.memdi.edge.resp.client.PacedRequests;
import dev.memdi.edge.resp.client.PushedAnswers;
import dev.memdi.edge.resp.cluster.RedisNode;
import dev.memdi.edge.resp.cluster.SlotMap;
import dev.memdi.edge.resp.command.CommandRow;
import dev.memdi.edge.resp.command.hot.RecentLoad;
import dev.memdi.edge.resp.dispatch.Call;
import dev.memdi.edge.resp.dispatch.Command;
import dev.memdi.edge.resp.plan.Plan;
import dev.memdi.edge.resp.protocol.Reply;
import dev.memdi.routing.guard.GuardedRouter;
import dev.memdi.statistics.NodeStatistics.Protocol;
import dev.memdi.statistics.RequestTally;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * {@code MEMDI}: the command of memdi's Java client and tools. See {@code
 * dev.memdi.client.protocol}.
 */
public final class MemdiCommands {

  private static final Reply NONE = _ -> {};

  /** Lets a client's first writes have a session. A client that connects waits two seconds. */
  private static final long HELLO_WAIT_MILLIS = 1000;

  private MemdiCommands() {}

  public static List<CommandRow> rows() {
    return List.of(
        parent("memdi"),
        server("memdi|hello", -3, MemdiCommands::hello).noScript().noMulti(),
        server("memdi|do", -3, MemdiCommands::execute).noScript().noMulti(),
        server("memdi|top", 2, RecentLoad::plan)
            .admin(Need.STATUS)
            .flags(Command.Flag.SKIP_SLOWLOG)
            .alone(),
        help("memdi"));
  }

  private static Plan hello(Call call) {
    call.in().expectEnd(4);
    if (call.integer(2) < ClusterMap.OLDEST_VERSION) {
      throw new CommandException(
          "ERR this client is too old for this node: use the Java client 0.6.0 or later");
    }
    GuardedRouter router =
        call.size() == 3
            ? call.router()
            : call.node()
                .router(call.text(3))
                .orElseThrow(() -> new CommandException(Refusal.Invalid.noKeyspace(call.text(3))));
    Keyspace keyspace = router.keyspace();
    call.client().setJavaProtocol(call.integer(2));
    Plan answer =
        new Plan.Later(whenDone ->
            call.backend()
                .topology()
                .slotMap(keyspace, call.client().local())
                .thenAccept(
                    map -> whenDone.accept(Reply.bulk(map(call, keyspace, map).toBytes()))));
    // a client that names the keyspace is connected, and its requests would wait behind this
    boolean waits = call.size() == 3 && !keyspace.isLeaderless();
    return whenSealsAreKnown(call, waits ? HELLO_WAIT_MILLIS : 0, () -> answer);
  }

  private static Plan whenSealsAreKnown(Call call, long atMostMillis, Supplier<Plan> rest) {
    SealScope seals = call.backend().shared().sessions().seals();
    return seals.isKnown() || atMostMillis == 0
        ? rest.get()
        : new Plan.Awaited(() ->
            seals
                .whenKnown()
                .completeOnTimeout(false, atMostMillis, TimeUnit.MILLISECONDS)
                .thenApply(_ -> rest));
  }

  /**
   * Names no leaders until this node can offer sessions. Clients then ask again, and take the
   * session of a later map. Otherwise they would go without one for a minute.
   */
  private static ClusterMap map(Call call, Keyspace keyspace, SlotMap map) {
    boolean hasStarted = call.backend().shared().sessions().seals().isKnown();
    RequestDefaults defaults = call.backend().live().requests(keyspace);
    Limits limits = call.backend().settings().limits();
    return new ClusterMap(
        keyspace.name(),
        new RequestOptions(defaults.ack(), defaults.read(), defaults.timeout(), /* waits= */ false),
        Math.max(limits.value(), limits.key()),
        limits.message(),
        map.self().name(),
        map.nodes().stream().map(MemdiCommands::node).toList(),
        map.ranges().stream()
            .map(range -> hasStarted && range.known() ? range.leader().name() : "")
            .toList(),
        call.node().offerSession(call.backend().shared().sessions()),
        keyspace.isLeaderless(),
        Optional.of(
            new ClusterMap.Storage(
                keyspace.durability(), call.backend().live().eviction(keyspace))));
  }

  private static ClusterMap.Node node(RedisNode node) {
    return new ClusterMap.Node(node.name(), node.address().host(), node.address().port());
  }

  private static Plan execute(Call call) {
    if (call.client().version() != 3) {
      throw new CommandException("ERR MEMDI DO needs version 3 of the protocol: send HELLO 3");
    }
    Bytes bytes = joined(call.words().subList(2, call.size()));
    List<ClientMessage> requests;
    try {
      long limit = call.backend().settings().limits().message();
      var budget = new DecodeBudget(limit, CommandException::new, _ -> {});
      requests = ClientMessage.readAll(new ByteReader(bytes, budget));
    } catch (CommandException tooLarge) {
      return refuse(call, ClientMessage.readSequence(new ByteReader(bytes)), tooLarge.refusal());
    } catch (MalformedBytesException | IllegalArgumentException e) {
      throw new CommandException("ERR malformed request, nothing was done: " + e.getMessage());
    }
    long each = bytes.length() / Math.max(1, requests.size());
    SealScope seals = call.backend().shared().sessions().seals();
    long patience = seals.isKnown() ? 0 : shortestSessionTimeout(requests);
    // a node that has just started must not reject a session of its cluster
    Supplier<Plan> start = () -> start(call, requests, each);
    return whenSealsAreKnown(
        call,
        patience,
        () -> seals.isKnown() || patience == 0 ? whenUsersAreKnown(call, start) : start.get());
  }

  /** A client sends a large request alone. After an error reply, it would reconnect and retry. */
  private static Plan refuse(Call call, long sequence, Refusal refusal) {
    return new Plan.Now(() -> {
      PushedAnswers answers = call.client().answers();
      answers.owe();
      NodeAnswer answer = new ClientAnswer(sequence, false, new Outcome.Refused(refusal));
      answers.end(answers.begin(0, false), false, answer);
      return NONE;
    });
  }

  private static Plan whenUsersAreKnown(Call call, Supplier<Plan> rest) {
    return call.node().user().isWaiting()
        ? new Plan.Awaited(() -> call.backend().access().afterWaiting().thenApply(_ -> rest))
        : rest.get();
  }

  /** In milliseconds; 0 if no request has a session. */
  private static long shortestSessionTimeout(List<ClientMessage> requests) {
    return requests.stream()
        .filter(NumberedRequest.class::isInstance)
        .mapToLong(write -> ((NumberedRequest) write).asked().request().timeout().toMillis())
        .map(millis -> Math.min(millis, RequestDefaults.MAX_TIMEOUT.toMillis()))
        .min()
        .orElse(0);
  }

  private static Plan start(Call call, List<ClientMessage> requests, long each) {
    PacedRequests paced = call.client().answers().requests();
    Runnable work =
        () -> {
          call.backend().clients().countExtraRequests(Math.max(0, requests.size() - 1));
          var tally = new RequestTally(call.backend().statistics().node(), Protocol.JAVA);
          requests.forEach(
              new MessageExecutor(call.client(), call.backend(), each, tally)::execute);
          tally.close();
        };
    if (paced.isPausing()) { // then the client has to wait with what it sends next
      return new Plan.Later(whenDone ->
          paced.whenStarted(() -> {
            work.run();
            whenDone.accept(NONE);
          }));
    }
    return new Plan.Now(() -> {
      work.run();
      return NONE;
    });
  }

  private static Bytes joined(List<Bytes> arguments) {
    if (arguments.size() == 1) {
      return arguments.getFirst();
    }
    int length = arguments.stream().mapToInt(Bytes::length).reduce(0, Math::addExact);
    ByteBuffer all = ByteBuffer.allocate(length);
    arguments.forEach(argument -> all.put(argument.array()));
    return Bytes.wrap(all.array());
  }
}
