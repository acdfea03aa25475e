package dev.memdi.edge.resp.command.hot;

import dev.memdi.access.Need;
import dev.memdi.access.User;
import dev.memdi.api.Bytes;
import dev.memdi.api.NodeId;
import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.cluster.peer.PeerNote;
import dev.memdi.cluster.peer.Peers;
import dev.memdi.edge.resp.client.Client;
import dev.memdi.edge.resp.dispatch.Call;
import dev.memdi.edge.resp.dispatch.RespBackend;
import dev.memdi.edge.resp.plan.Plan;
import dev.memdi.edge.resp.protocol.ConnectionActivity;
import dev.memdi.edge.resp.protocol.Reply;
import dev.memdi.edge.resp.protocol.WireRequest;
import dev.memdi.statistics.LoadSample;
import dev.memdi.statistics.LoadSample.Metric;
import dev.memdi.statistics.SampledKey;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongUnaryOperator;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * {@code MEMDI TOP}: the hot keys and heavy clients of the last seconds. A node measures from one
 * question to the next, apart from {@code HOTKEYS}, and ends when none comes. Thread-safe.
 */
public final class RecentLoad implements Peers.Service {
  private static final int ROWS = 10;

  /** Several viewers share an interval. */
  private static final long MIN_INTERVAL_MILLIS = 1000;

  private static final long MAX_INTERVAL_MILLIS = 10_000;

  /** The totals that {@code CLIENT LIST} shows, or their growth in a second. */
  private record Traffic(long commands, long in, long out) {
    static final Traffic NONE = new Traffic(0, 0, 0);

    static Traffic of(Client client) {
      ConnectionActivity it = client.stats().connection();
      return new Traffic(it.inbox().removed(), it.inbox().received(), it.output().moved());
    }

    Traffic since(Traffic old, long millis) {
      LongUnaryOperator rate = growth -> Math.ceilDiv(1000 * growth, millis);
      return new Traffic(
          rate.applyAsLong(commands - old.commands),
          rate.applyAsLong(in - old.in),
          rate.applyAsLong(out - old.out));
    }
  }

  /** {@code labels} are its ID, node, address, name and user. */
  private record Heavy(List<String> labels, Traffic rates) {}

  /** {@code previous} is the report on the interval before. */
  private record Interval(
      long began,
      LoadSample sample,
      Map<Long, Traffic> totals,
      Bytes previous,
      CompletableFuture<Boolean> end) {}

  private final RespBackend backend;
  private final AtomicReference<@Nullable Interval> current = new AtomicReference<>();

  RecentLoad(RespBackend backend) {
    this.backend = backend;
  }

  public static Plan plan(Call call) {
    User viewer = call.node().user();
    boolean seesClients = call.node().allows("client|list", Need.STATUS);
    return HotKeysCommands.afterAsking(
        call,
        new PeerNote(PeerNote.Topic.TOP, 0, 0, Bytes.EMPTY),
        (answers, reply) -> reply.accept(joined(answers, viewer, seesClients)));
  }

  private static Reply joined(List<Bytes> answers, User viewer, boolean seesClients) {
    KeyRanking keys = new KeyRanking();
    List<Heavy> clients = new ArrayList<>();
    for (Bytes answer : answers) {
      ByteReader in = new ByteReader(answer);
      keys.add(in, viewer, /* joinsDatabases= */ false);
      clients.addAll(
          in.takeList(
              "clients",
              () ->
                  new Heavy(
                      in.takeList("labels", in::takeText),
                      new Traffic(in.takeLong(), in.takeLong(), in.takeLong()))));
    }
    return Reply.array(
        Reply.arrayOf(keys.highest(ROWS), it -> row(it.getKey(), it.getValue())),
        Reply.arrayOf(seesClients ? heaviest(clients) : List.of(), RecentLoad::row));
  }

  private static Reply row(SampledKey key, long inThousandSeconds) {
    return Reply.array(
        Reply.bulk(key.shown()),
        Reply.bulk(key.keyspace()),
        Reply.integer(key.database()),
        Reply.integer(Math.ceilDiv(inThousandSeconds, 1000)));
  }

  private static Reply row(Heavy client) {
    Stream<Reply> rates =
        Stream.of(client.rates.commands, client.rates.in, client.rates.out).map(Reply::integer);
    return Reply.array(Stream.concat(client.labels.stream().map(Reply::bulk), rates).toList());
  }

  private static List<Heavy> heaviest(List<Heavy> clients) {
    return clients.stream()
        .sorted(Comparator.comparingLong(it -> -it.rates.in - it.rates.out))
        .limit(ROWS)
        .toList();
  }

  /** Answers with the last complete interval, or with no bytes if there is none yet. */
  @Override
  public synchronized Bytes handle(NodeId from, PeerNote note) {
    long now = backend.clock().nanos();
    Interval last = current.get();
    long millis = last == null ? 0 : (now - last.began) / 1_000_000;
    if (last != null && millis < MIN_INTERVAL_MILLIS) {
      return last.previous;
    }
    Bytes report = last == null ? Bytes.EMPTY : finish(last, millis);
    Map<Long, Traffic> totals = new HashMap<>();
    backend.clients().open().forEach(client -> totals.put(client.id(), Traffic.of(client)));
    var sample = new LoadSample(List.of(Metric.REQUESTS), LoadSample.GROWING, new BitSet());
    Interval next = new Interval(now, sample, totals, report, new CompletableFuture<>());
    current.set(next);
    backend.statistics().node().sampling().run(sample, next.end);
    var _ =
        next.end
            .completeOnTimeout(true, MAX_INTERVAL_MILLIS, TimeUnit.MILLISECONDS)
            .thenRun(() -> current.compareAndSet(next, null));
    return report;
  }

  private Bytes finish(Interval interval, long millis) {
    interval.end.complete(true);
    ByteWriter out = new ByteWriter();
    KeyRanking.write(
        interval.sample.hottest(Metric.REQUESTS).entrySet().stream()
            .map(it -> Map.entry(it.getKey(), 1_000_000 * it.getValue() / millis)),
        out);
    List<Heavy> clients = new ArrayList<>();
    String node = backend.shared().self().name();
    for (Client client : backend.clients().open()) {
      Traffic rates =
          Traffic.of(client).since(interval.totals.getOrDefault(client.id(), Traffic.NONE), millis);
      if (rates.in + rates.out > 0 && !client.stats().command().equals("memdi|top")) {
        String id = Long.toString(client.id());
        String name = WireRequest.shortened(Bytes.utf8(client.name()));
        String user = client.node().user().redisName();
        clients.add(new Heavy(List.of(id, node, client.address(), name, user), rates));
      }
    }
    out.putList(
        heaviest(clients),
        client -> {
          out.putList(client.labels, out::putText);
          LongStream.of(client.rates.commands, client.rates.in, client.rates.out)
              .forEach(out::putLong);
        });
    return out.toBytes();
  }
}
