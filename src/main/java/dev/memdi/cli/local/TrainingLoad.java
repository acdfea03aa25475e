package dev.memdi.cli.local;

import dev.memdi.cli.local.TrainingClient.Pipeline;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * Reads and writes over HTTP and the Redis protocol, from which a JVM learns which code is hot: the
 * requests of applications, pipelines, and bursts of writes. One thread sends all of them, which
 * leaves CPU time for the JVM's compilers.
 */
final class TrainingLoad implements Closeable {
  private static final int KEYS = 4000;
  private static final int CONNECTIONS = 4;
  private static final int PIPELINE = 16;

  /** A client that fills a node sends hundreds of writes at once, and reads nothing. */
  private static final int BURST = 500;

  /** An application has enough connections for its writes to linger, and to meet locks. */
  private static final int APPLICATION_CONNECTIONS = 32;

  private static final String VALUE = "v".repeat(100);

  /** It has tabs, since spaces separate the arguments of a command. */
  private static final String RATE_LIMITER =
      """
      local count = redis.call('incr', KEYS[1])
      if count == 1 then redis.call('expire', KEYS[1], 5) end
      return count
      """
          .replace(' ', '\t');

  /** Connections that send at the same time, and how often they do so in a round. */
  private record Group(List<TrainingClient> clients, int times) {
    void send() throws IOException {
      for (int i = 0; i < times; i++) {
        for (TrainingClient client : clients) {
          client.sendNext();
        }
        for (TrainingClient client : clients) {
          client.awaitAnswers();
        }
      }
    }
  }

  private final List<TrainingClient> opened = new ArrayList<>();
  private final List<Group> groups = new ArrayList<>();

  /** Adds requests at the node with these ports. */
  void add(int http, int redis) throws IOException {
    List<Pipeline> requests =
        IntStream.range(0, KEYS).mapToObj(TrainingLoad::request).map(Pipeline::ofCommands).toList();
    groups.add(new Group(overRedis(redis, 1, requests), 8));
    groups.add(new Group(overRedis(redis, APPLICATION_CONNECTIONS, requests), 8));
    List<Pipeline> sets = pipelines(KEYS / PIPELINE, PIPELINE, TrainingLoad::set);
    groups.add(new Group(overRedis(redis, CONNECTIONS, sets), 1));
    List<Pipeline> gets = pipelines(KEYS / PIPELINE, PIPELINE, TrainingLoad::get);
    groups.add(new Group(overRedis(redis, CONNECTIONS, gets), 1));
    List<Pipeline> bursts = pipelines(KEYS / BURST, BURST, TrainingLoad::set);
    groups.add(new Group(overRedis(redis, 1, bursts), 1));
    groups.add(new Group(List.of(open(http, overHttp())), 8));
    var _ = open(http, List.of(Pipeline.ofRequest("GET", "/status", ""))).call();
  }

  /** Reshards the default keyspace under a light load. Waits for the switch, up to the timeout. */
  void reshard(int http, int shards, Duration timeout) throws IOException {
    String route = "/cluster/keyspaces/default/resharding?shards=" + shards;
    var _ = open(http, List.of(Pipeline.ofRequest("PUT", route, ""))).call();
    TrainingClient status =
        open(http, List.of(Pipeline.ofRequest("GET", "/cluster/reshardings", "")));
    long begun = System.nanoTime();
    do {
      groups.getFirst().send();
    } while (!status.call().contains("\"idle\"") && System.nanoTime() - begun < timeout.toNanos());
  }

  /**
   * Sends some requests of each kind.
   *
   * @throws IOException if an answer was an error or did not come
   */
  void round() throws IOException {
    for (Group group : groups) {
      group.send();
    }
  }

  private List<TrainingClient> overRedis(int port, int connections, List<Pipeline> pipelines)
      throws IOException {
    List<TrainingClient> clients = new ArrayList<>();
    int share = pipelines.size() / connections;
    for (int i = 0; i < connections; i++) {
      clients.add(open(port, pipelines.subList(i * share, (i + 1) * share)));
    }
    return clients;
  }

  private TrainingClient open(int port, List<Pipeline> pipelines) throws IOException {
    TrainingClient client = new TrainingClient(port, pipelines);
    opened.add(client);
    return client;
  }

  private static List<Pipeline> pipelines(int count, int commands, IntFunction<String> command) {
    return IntStream.range(0, count)
        .mapToObj(i -> IntStream.range(i * commands, (i + 1) * commands).mapToObj(command).toList())
        .map(Pipeline::ofCommands)
        .toList();
  }

  /** What caches, sessions, rate limiters and queues send. */
  private static List<String> request(int number) {
    int user = number % 499;
    return switch (number % 31) {
      case 0, 1, 2 -> List.of(set(number) + " EX 60");
      case 3, 4, 5 -> List.of("EVAL " + RATE_LIMITER + " 1 rate:" + user);
      case 6, 7, 8 -> List.of(mget(number));
      case 9, 10 ->
          List.of(
              "MULTI",
              "HSET session:" + user + " seen " + number + " data " + VALUE,
              "EXPIRE session:" + user + " 60",
              "ZADD online " + number + " " + user,
              "EXEC");
      case 11 -> List.of("MULTI", "SADD queues q", "LPUSH q " + VALUE, "LTRIM q 0 99", "EXEC");
      case 12 -> List.of("RPOP q");
      case 13 -> List.of("HGETALL session:" + user);
      case 14 -> List.of("ZRANGE online 0 9");
      case 15 -> List.of("XADD events MAXLEN ~ 100 * user " + user);
      case 16 -> List.of("INCR counter:" + user);
      case 17 -> List.of("DEL " + key(number + 1));
      case 18, 19 -> List.of(set(number));
      default -> List.of(get(number - 1));
    };
  }

  private static String set(int number) {
    return "SET " + key(number) + " " + VALUE;
  }

  private static String mget(int first) {
    return "MGET "
        + String.join(" ", IntStream.range(first, first + 10).mapToObj(TrainingLoad::key).toList());
  }

  private static String get(int number) {
    return "GET " + key(number);
  }

  /** Scattered, since keys that come in order take other paths through a table. */
  private static String key(int number) {
    return "key:" + number * 7919 % 100_003;
  }

  private static List<Pipeline> overHttp() {
    List<Pipeline> requests = new ArrayList<>();
    for (int i = 0; i < KEYS; i++) {
      String path = "/kv/page-" + i;
      requests.add(Pipeline.ofRequest("PUT", path, VALUE));
      requests.add(Pipeline.ofRequest("GET", path, ""));
    }
    return requests;
  }

  @Override
  public void close() throws IOException {
    for (TrainingClient client : opened) {
      client.close();
    }
  }
}
