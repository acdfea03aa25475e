package dev.memdi.edge.resp.command.server;

import dev.memdi.api.Bytes;
import dev.memdi.command.Arguments;
import dev.memdi.command.CommandException;
import dev.memdi.command.Numbers;
import dev.memdi.edge.resp.client.ChannelKind;
import dev.memdi.edge.resp.client.Client;
import dev.memdi.edge.resp.client.ClientStats;
import dev.memdi.edge.resp.client.Clients;
import dev.memdi.edge.resp.client.Transaction;
import dev.memdi.edge.resp.dispatch.Call;
import dev.memdi.edge.resp.dispatch.RespBackend;
import dev.memdi.edge.resp.plan.Plan;
import dev.memdi.edge.resp.protocol.ConnectionActivity;
import dev.memdi.edge.resp.protocol.Reply;
import dev.memdi.memory.Reservation;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** {@code CLIENT LIST} and {@code CLIENT INFO}. */
final class ClientList {
  /** A line, and its copies while the lines of all nodes are sorted. */
  private static final int BYTES_PER_CLIENT = 1200;

  private static final long MAX_UNRESERVED = 256 << 10;

  private ClientList() {}

  static Plan info(Call call) {
    return new Plan.Now(() -> Reply.verbatim(line(call.client(), call.backend())));
  }

  static Plan list(Call call) {
    var _ = filter(call.words());
    long limit = call.backend().live().limits().message();
    Plan.Later list =
        ClusterClients.plan(call, ClusterClients.Question.LIST, answers -> joined(answers, limit));
    Clients clients = call.backend().clients();
    long bytes = (long) BYTES_PER_CLIENT * clients.open().size() * clients.nodes();
    return bytes > MAX_UNRESERVED ? reserved(list, bytes, call.backend()) : list;
  }

  private static Plan reserved(Plan.Later list, long bytes, RespBackend backend) {
    return new Plan.Later(whenDone -> {
      CompletableFuture<Reservation> granted = new CompletableFuture<>();
      Reservation space = backend.memory().reserve(bytes, granted::complete);
      Consumer<Reply> release =
          reply -> {
            whenDone.accept(reply);
            backend.memory().release(space);
          };
      var _ = granted.thenRun(() -> backend.worker().execute(() -> list.work().accept(release)));
    });
  }

  private static Reply joined(List<Bytes> answers, long limit) {
    if (answers.stream().mapToLong(Bytes::length).sum() >= limit) {
      return Reply.error(
          "ERR the list of clients is over the limit of %d bytes (memdi.limits.message): use TYPE or ID"
              .formatted(limit));
    }
    return Reply.verbatim(
        answers.stream()
            .flatMap(lines -> lines.utf8().lines())
            .map(line -> Map.entry(idOf(line), line))
            .sorted(Map.Entry.comparingByKey())
            .map(entry -> entry.getValue() + "\n")
            .collect(Collectors.joining()));
  }

  private static long idOf(String line) {
    return Long.parseLong(line, "id=".length(), line.indexOf(' '), 10);
  }

  /**
   * The lines of this node's clients for a valid command. If they reach the {@code limit}, they
   * end, and the requesting node refuses the command.
   */
  static Bytes lines(List<Bytes> arguments, long limit, RespBackend backend) {
    Predicate<Client> shown = filter(arguments);
    StringBuilder lines = new StringBuilder();
    for (Client client : backend.clients().open()) {
      if (lines.length() < limit && shown.test(client)) {
        lines.append(line(client, backend));
      }
    }
    return Bytes.utf8(lines.toString());
  }

  private static Predicate<Client> filter(List<Bytes> arguments) {
    if (arguments.size() == 2) {
      return _ -> true;
    }
    String option = Arguments.lower(arguments.get(2));
    if (option.equals("type") && arguments.size() == 4) {
      return ofType(arguments.get(3).utf8());
    }
    if (!option.equals("id") || arguments.size() == 3) {
      throw CommandException.syntax();
    }
    Set<Long> ids =
        arguments.subList(3, arguments.size()).stream()
            .map(Numbers::integer)
            .map(id -> id.orElseThrow(() -> new CommandException("ERR Invalid client ID")))
            .collect(Collectors.toSet());
    return client -> ids.contains(client.id());
  }

  /** Filters by the connection types of Redis; only normal and pubsub exist here. */
  static Predicate<Client> ofType(String type) {
    return switch (type.toLowerCase(Locale.ROOT)) {
      case "normal" -> client -> !client.isSubscribed();
      case "pubsub" -> Client::isSubscribed;
      case "master", "replica", "slave" -> client -> false;
      default -> throw new CommandException("ERR Unknown client type '" + type + "'");
    };
  }

  /**
   * The fields of Redis in its order, the totals of Valkey, and then memdi's own. Fields that do
   * not apply to memdi are 0. The totals are plain fields of the connection's thread, so that they
   * cost it nothing, and may be a moment old.
   */
  private static String line(Client client, RespBackend backend) {
    long now = backend.clock().epochMillis();
    ClientStats stats = client.stats();
    ConnectionActivity connection = stats.connection();
    long unparsed = connection.inbox().unparsed();
    long parsed = connection.inbox().parsed();
    long unsent = connection.output().unsent();
    long queued = client.transaction().map(Transaction::weight).orElse(0L);
    return Stream.<Map.Entry<String, Object>>of(
            Map.entry("id", client.id()),
            Map.entry("addr", client.address()),
            Map.entry("laddr", client.local()),
            Map.entry("fd", connection.descriptor()),
            Map.entry("name", client.name()),
            Map.entry("age", stats.age(now) / 1000),
            Map.entry("idle", stats.millisSinceCommand(now) / 1000),
            Map.entry("flags", flags(client)),
            Map.entry("db", client.database()),
            Map.entry("sub", client.channels().names(ChannelKind.CHANNEL).size()),
            Map.entry("psub", client.channels().names(ChannelKind.PATTERN).size()),
            Map.entry("ssub", client.channels().names(ChannelKind.SHARD).size()),
            Map.entry("multi", client.transaction().map(Transaction::size).orElse(-1)),
            Map.entry("qbuf", unparsed),
            Map.entry("qbuf-free", 0),
            Map.entry("argv-mem", parsed),
            Map.entry("multi-mem", queued),
            Map.entry("rbs", 0), // there is no permanent reply buffer
            Map.entry("rbp", 0),
            Map.entry("obl", 0),
            Map.entry("oll", 0),
            Map.entry("omem", unsent),
            Map.entry("tot-mem", unparsed + parsed + queued + unsent),
            Map.entry("events", (connection.reads() ? "r" : "") + (unsent > 0 ? "w" : "")),
            Map.entry("cmd", stats.command()),
            Map.entry("user", client.node().user().redisName()),
            Map.entry("redir", TrackingCommands.redirect(client)),
            Map.entry("resp", client.version()),
            Map.entry("lib-name", stats.library()),
            Map.entry("lib-ver", stats.libraryVersion()),
            Map.entry("tot-net-in", connection.inbox().received()),
            Map.entry("tot-net-out", connection.output().moved()),
            Map.entry("tot-cmds", connection.inbox().removed()),
            Map.entry("tls", connection.usesTls() ? 1 : 0),
            Map.entry("keyspace", client.router().keyspace().name()))
        .map(field -> field.getKey() + "=" + field.getValue())
        .collect(Collectors.joining(" ", "", "\n"));
  }

  private static String flags(Client client) {
    String flags =
        (client.isSubscribed() ? "P" : "")
            + (client.transaction().isPresent() ? "x" : "")
            + TrackingCommands.flags(client)
            + Arrays.stream(ClientStats.ClientFlag.values())
                .filter(client.stats()::is)
                .map(ClientStats.ClientFlag::letter)
                .collect(Collectors.joining());
    return flags.isEmpty() ? "N" : flags;
  }
}
