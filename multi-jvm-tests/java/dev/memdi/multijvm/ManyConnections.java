package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.command.WireReply;
import dev.memdi.edge.resp.RawRespClient;
import dev.memdi.testing.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Clients that stay connected to one node, in the numbers that large installations have. */
final class ManyConnections implements AutoCloseable {
  private static final int BATCH = 500;

  private final Node node;
  private final Queue<CrowdSocket> sockets = new ConcurrentLinkedQueue<>();
  private final Queue<RawRespClient> clients = new ConcurrentLinkedQueue<>();

  ManyConnections(Node node) {
    this.node = node;
  }

  void assertWorkersGetJobs(int workers, int queues) {
    List<String> pop = new ArrayList<>(List.of("BRPOP"));
    IntStream.range(0, queues).forEach(i -> pop.add("queue:" + i));
    pop.add("0");
    List<RawRespClient> all = Stream.generate(this::connect).limit(workers).toList();
    all.forEach(worker -> worker.send(pop.toArray(String[]::new)));
    RawRespClient producer = connect();
    Await.value(
        "all workers to block",
        () -> producer.call("INFO", "clients"),
        info -> info.contains("blocked_clients:" + workers + "\r"));

    call(producer, workers, i -> List.of("LPUSH", "queue:" + i % queues, "job"));

    all.forEach(worker -> assertThat(worker.read()).endsWith(", job]"));
  }

  void assertSubscribersGetMessages(int subscribers, int channels) {
    List<RawRespClient> all = Stream.generate(this::connect).limit(subscribers).toList();
    for (int number = 0; number < subscribers; number++) {
      String prefix = "room:" + number + ":";
      assertThat(call(all.get(number), channels, i -> List.of("SUBSCRIBE", prefix + i)))
          .allMatch(reply -> reply.kind() == '*');
    }
    RawRespClient publisher = connect();
    for (int number = 0; number < subscribers; number++) {
      assertThat(publisher.call("PUBLISH", "room:" + number + ":0", "hello")).isEqualTo(":1");
      assertThat(all.get(number).read()).endsWith(", hello]");
    }
  }

  void assertCachesStayValid(int caches, int keys) {
    RawRespClient writer = connect();
    call(writer, keys, i -> List.of("SET", "cached:" + i, "value"));
    List<RawRespClient> all = Stream.generate(this::connect).limit(caches).toList();
    for (RawRespClient cache : all) {
      cache.call("HELLO", "3");
      assertThat(cache.call("CLIENT", "TRACKING", "ON")).isEqualTo("+OK");
      List<WireReply> replies = call(cache, keys, i -> List.of("GET", "cached:" + i));
      assertThat(replies.stream().filter(reply -> !reply.text().equals("value")).limit(3))
          .as("invalidations")
          .isEmpty();
    }

    assertThat(writer.call("SET", "cached:0", "new")).isEqualTo("+OK");

    all.forEach(cache -> assertThat(cache.read()).isEqualTo("[invalidate, [cached:0]]"));
    all.forEach(cache -> assertThat(cache.call("PING")).isEqualTo("+PONG"));
  }

  /** Opens HTTP connections that stay open, and returns the statuses of their first responses. */
  List<Integer> get(int connections, String target) throws Exception {
    int openers = 8;
    return SmallHeaps.atOnce(
            openers,
            opener ->
                IntStream.iterate(opener, i -> i < connections, i -> i + openers)
                    .mapToObj(_ -> get(target))
                    .toList())
        .stream()
        .flatMap(List::stream)
        .distinct()
        .toList();
  }

  private int get(String target) {
    try {
      CrowdSocket socket = CrowdSocket.http(node);
      sockets.add(socket);
      socket.sendRequest("GET", target, new byte[0]);
      socket.flush();
      return socket.readStatus();
    } catch (IOException e) {
      throw new UncheckedIOException("HTTP connection " + sockets.size(), e);
    }
  }

  private RawRespClient connect() {
    RawRespClient client = new RawRespClient(node.respPort());
    clients.add(client);
    return client;
  }

  /** Sends that many commands in pipelines, and checks that none is refused. */
  static List<WireReply> call(RawRespClient client, int count, IntFunction<List<String>> command) {
    List<WireReply> replies = new ArrayList<>();
    for (int from = 0; from < count; from += BATCH) {
      int to = Math.min(from + BATCH, count);
      replies.addAll(client.pipeline(IntStream.range(from, to).mapToObj(command).toList()));
    }
    assertThat(replies.stream().filter(reply -> reply.kind() == '-').distinct()).isEmpty();
    return replies;
  }

  @Override
  public void close() throws IOException {
    clients.forEach(RawRespClient::close);
    for (CrowdSocket socket : sockets) {
      socket.close();
    }
  }
}
