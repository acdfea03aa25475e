package dev.memdi.cli.local;

import dev.memdi.cli.local.TrainingClient.Pipeline;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * Reads and writes over HTTP and the Redis protocol, from which a JVM learns which code is hot:
 * single requests, pipelines, and bursts of writes. One thread sends all of them, which leaves CPU
 * time for the JVM's compilers.
 */
final class TrainingLoad implements Closeable {
  private static final int KEYS = 4000;
  private static final int CONNECTIONS = 4;
  private static final int PIPELINE = 16;

  /** A client that fills a node sends hundreds of writes at once, and reads nothing. */
  private static final int BURST = 500;

  private static final String VALUE = "v".repeat(100);

  /** Connections that send at the same time, and how often they do so in a round. */
  private record Group(List<TrainingClient> clients, int times) {}

  private final List<TrainingClient> opened = new ArrayList<>();
  private final List<Group> groups = new ArrayList<>();

  /** Adds requests at the node with these ports. */
  void add(int http, int redis) throws IOException {
    List<Pipeline> single = pipelines(KEYS, 1, TrainingLoad::anyCommand);
    groups.add(new Group(overRedis(redis, 1, single), 16));
    groups.add(new Group(overRedis(redis, CONNECTIONS, single), 4));
    List<Pipeline> sets = pipelines(KEYS / PIPELINE, PIPELINE, TrainingLoad::set);
    groups.add(new Group(overRedis(redis, CONNECTIONS, sets), 1));
    List<Pipeline> gets = pipelines(KEYS / PIPELINE, PIPELINE, TrainingLoad::get);
    groups.add(new Group(overRedis(redis, CONNECTIONS, gets), 1));
    List<Pipeline> bursts = pipelines(KEYS / BURST, BURST, TrainingLoad::set);
    groups.add(new Group(overRedis(redis, 1, bursts), 1));
    groups.add(new Group(List.of(open(http, overHttp())), 16));
    TrainingClient operator = open(http, List.of(Pipeline.ofRequest("GET", "/status", "")));
    operator.sendNext();
    operator.awaitAnswers();
  }

  /**
   * Sends some requests of each kind.
   *
   * @throws IOException if an answer was an error or did not come
   */
  void round() throws IOException {
    for (Group group : groups) {
      for (int i = 0; i < group.times(); i++) {
        for (TrainingClient client : group.clients()) {
          client.sendNext();
        }
        for (TrainingClient client : group.clients()) {
          client.awaitAnswers();
        }
      }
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

  /** Mostly SET and GET, and now and then what else applications often send. */
  private static String anyCommand(int number) {
    return switch (number % 32) {
      case 0 -> "INCR counter:" + number;
      case 1 -> "SET session:" + number + " " + VALUE + " EX 60";
      case 2 -> "DEL " + key(number);
      default -> number % 2 == 0 ? set(number) : get(number - 1);
    };
  }

  private static String set(int number) {
    return "SET " + key(number) + " " + VALUE;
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
