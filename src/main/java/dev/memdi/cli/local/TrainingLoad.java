package dev.memdi.cli.local;

import dev.memdi.admin.json.Endpoint;
import dev.memdi.cli.local.TrainingClient.Pipeline;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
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

  /** Adds a job and wakes a worker, as job queues such as BullMQ do. */
  private static final String ADD_JOB =
      """
      local call = redis.call
      local options = cmsgpack.unpack(cmsgpack.pack({attempts = 3, name = ARGV[1], tags = {1.5}}))
      local id = call('INCR', KEYS[1] .. ':id')
      local job = KEYS[1] .. ':' .. id
      if call('EXISTS', job) == 1 or call('HEXISTS', KEYS[1], 'paused') == 1 then return -1 end
      call('HMSET', job, 'data', ARGV[1], 'options', cjson.encode(options), 'delay', 0)
      call('LPUSH', KEYS[1] .. ':wait', id)
      call('XADD', KEYS[1] .. ':events', 'MAXLEN', '~', 100, '*', 'added', id)
      call('ZADD', KEYS[2], 0, '0')
      return tostring(id)
      """
          .replace(' ', '\t');

  private static final String FINISH_JOB =
      """
      local function key(name) return KEYS[1] .. ':' .. name end
      redis.call('ZRANGEBYSCORE', key('delayed'), 0, 4096, 'LIMIT', 0, 1000)
      local id = redis.call('RPOPLPUSH', key('wait'), key('active'))
      redis.call('SET', key('lock'), id, 'PX', 30000)
      local fields, found = redis.call('HMGET', key(id), 'options', 'delay'), {}
      for name, value in pairs(cjson.decode(fields[1])) do
        if type(value) ~= 'table' then table.insert(found, string.sub(name, 1, 4)) end
      end
      for i = 1, #found do redis.call('HINCRBY', key(id), found[i], tonumber(fields[2]) + 1) end
      local job = redis.call('HGETALL', key(id))
      redis.call('LREM', key('active'), -1, redis.call('GET', key('lock')))
      redis.call('DEL', key(id), key('lock'))
      return {job, redis.call('LLEN', key('wait')), unpack(found)}
      """
          .replace(' ', '\t');

  private final List<TrainingClient> opened = new ArrayList<>();

  /** The steps of a round. The connections of a step send at the same time. */
  private final List<List<TrainingClient>> steps = new ArrayList<>();

  /** Adds requests at the node with these ports. */
  void add(int http, int redis) throws IOException {
    addRedis(redis);
    addStep(List.of(open(http, overHttp())), 8);
    var _ = open(http, List.of(call(Endpoint.STATUS))).call();
  }

  private static Pipeline call(Endpoint<?> endpoint) {
    return Pipeline.ofRequest(endpoint.method(), endpoint.path(), "");
  }

  private void addRedis(int redis) throws IOException {
    List<Pipeline> requests =
        IntStream.range(0, KEYS).mapToObj(TrainingLoad::request).map(Pipeline::ofCommands).toList();
    addStep(overRedis(redis, 1, requests), 8);
    addStep(overRedis(redis, APPLICATION_CONNECTIONS, requests), 8);
    List<Pipeline> sets = pipelines(KEYS / PIPELINE, PIPELINE, TrainingLoad::set);
    addStep(overRedis(redis, CONNECTIONS, sets), 1);
    List<Pipeline> gets = pipelines(KEYS / PIPELINE, PIPELINE, TrainingLoad::get);
    addStep(overRedis(redis, CONNECTIONS, gets), 1);
    List<Pipeline> bursts = pipelines(KEYS / BURST, BURST, TrainingLoad::set);
    addStep(overRedis(redis, 1, bursts), 1);

    String sha = open(redis, commands("SCRIPT LOAD " + ADD_JOB)).call();
    TrainingClient worker =
        open(redis, commands("BZPOPMIN {jobs}:marker 60", "EVAL " + FINISH_JOB + " 1 {jobs}"));
    TrainingClient producer =
        open(redis, commands("EVALSHA " + sha + " 2 {jobs} {jobs}:marker " + VALUE));
    addStep(List.of(worker, producer), 4);
  }

  /** Reshards the default keyspace under a light load. Waits for the switch, up to the timeout. */
  void reshard(int http, int shards, Duration timeout) throws IOException {
    var reshard = Endpoint.RESHARD.at("default").with("?shards=" + shards);
    var _ = open(http, List.of(call(reshard))).call();
    TrainingClient status = open(http, List.of(call(Endpoint.RESHARDINGS)));
    long begun = System.nanoTime();
    do {
      for (int i = 0; i < 8; i++) {
        send(steps.getFirst());
      }
    } while (!status.call().contains("\"idle\"") && System.nanoTime() - begun < timeout.toNanos());
  }

  /**
   * Sends whole rounds for at least that time, so that even a slow machine sends each kind.
   *
   * @throws IOException if an answer was an error or did not come
   */
  void sendRoundsFor(Duration time) throws IOException {
    long begun = System.nanoTime();
    do {
      for (List<TrainingClient> step : steps) {
        send(step);
      }
    } while (System.nanoTime() - begun < time.toNanos());
  }

  private static void send(List<TrainingClient> clients) throws IOException {
    for (TrainingClient client : clients) {
      client.sendNext();
    }
    for (TrainingClient client : clients) {
      client.awaitAnswers();
    }
  }

  private void addStep(List<TrainingClient> clients, int times) {
    steps.addAll(Collections.nCopies(times, clients));
  }

  private static List<Pipeline> commands(String... commands) {
    return List.of(Pipeline.ofCommands(List.of(commands)));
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
    return "cache:pages:" + number * 7919 % 100_003;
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
