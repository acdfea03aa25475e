package dev.memdi.edge.resp;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.command.SampleRequests;
import dev.memdi.command.Transcript;
import dev.memdi.command.WireReply;
import dev.memdi.edge.resp.dispatch.Command;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Sends the requests of {@code key-uses.txt} to a server, and measures how it counts them. */
public final class KeyUseTrial {
  static final String RECORDING = "KeyUses";
  static final String TAG = "{uses}";

  private static final Path TABLE = Path.of("src/test/resources/dev/memdi/edge/resp/key-uses.txt");
  private static final String CALL = "return redis.pcall(unpack(ARGV))";
  private static final String LIBRARY =
      "#!lua name=uses\nredis.register_function('use', function(_, ARGV) " + CALL + " end)";
  private static final String ORIGINALS =
      """
      SET s 1
      HSET h a 1 b 2
      RPUSH l a b
      SADD e a b
      ZADD z 1 a 2 b
      GEOADD g 1 1 a 2 2 b
      XADD x 1-1 a 1
      XGROUP CREATE x g 0
      PFADD p a
      JSON.SET j $ {"a":[1,2],"n":1,"s":"a","t":true}
      BF.ADD b a
      """;

  enum State {
    PRESENT,
    ABSENT,
    WRONG_TYPE
  }

  enum Way {
    ALONE,
    MULTI,
    /** The script also writes another key, so it needs a commit. */
    EVAL,
    EVAL_RO,
    FCALL
  }

  /** A line of the table, with keys in that state. */
  record Case(String request, String inRedis, State state) {
    Command command() {
      return StandardCommands.table().find(SampleRequests.bytes(split(request))).orElseThrow();
    }

    /** In Redis, {@code PFCOUNT} may write its cache. */
    boolean runsIn(Way way) {
      return way != Way.EVAL_RO
          || !(command().has(Command.Flag.WRITE) || request.startsWith("PFCOUNT"));
    }

    @Override
    public String toString() {
      return request + ", " + state;
    }
  }

  /** A case with keys of its own. */
  record Request(List<String> words, List<String> keys) {}

  private final RawRespClient observer;
  private final boolean isRedis;
  private int keys;

  KeyUseTrial(RawRespClient observer, boolean isRedis) {
    this.observer = observer;
    this.isRedis = isRedis;
    observer.call("FLUSHALL");
    observer.pipeline(ORIGINALS.lines().map(KeyUseTrial::split).toList());
    assertThat(observer.call("FUNCTION", "LOAD", "REPLACE", LIBRARY)).isEqualTo("uses");
  }

  static List<Case> cases() throws IOException {
    return Files.readAllLines(TABLE, UTF_8).stream()
        .filter(line -> !line.startsWith("#"))
        .map(line -> List.of(line.split(" ~ ", -1)))
        .flatMap(both ->
            Stream.of(State.values()).map(it -> new Case(both.getFirst(), both.getLast(), it)))
        .toList();
  }

  private static List<String> split(String request) {
    return List.of(request.split(" ", -1));
  }

  /** Creates the keys. The first of each case has the {@link #TAG}, and the others may have it. */
  List<Request> prepare(List<Case> cases, boolean inOneShard) {
    List<List<String>> copies = new ArrayList<>();
    List<Request> requests = new ArrayList<>();
    for (Case each : cases) {
      Request request = new Request(new ArrayList<>(), new ArrayList<>());
      for (String word : split(isRedis ? each.inRedis : each.request)) {
        if (!word.startsWith("@")) {
          request.words.add(word);
          continue;
        }
        String key = (inOneShard || request.keys.isEmpty() ? TAG : "key") + keys++;
        request.words.add(key);
        request.keys.add(key);
        if (!word.equals("@n") && each.state != State.ABSENT) {
          String wrong = word.equals("@s") ? "l" : "s";
          copies.add(List.of("COPY", each.state == State.PRESENT ? word.substring(1) : wrong, key));
        }
      }
      requests.add(request);
    }
    assertThat(observer.pipeline(copies)).allMatch(reply -> reply.toString().equals(":1"));
    return requests;
  }

  static void send(Request request, Way way, RawRespClient client) {
    List<String> script =
        switch (way) {
          case ALONE, MULTI -> List.of();
          case EVAL -> List.of("EVAL", "redis.call('SET', KEYS[1], 1) " + CALL, "1", TAG);
          case EVAL_RO -> List.of("EVAL_RO", CALL, "1", TAG);
          case FCALL -> List.of("FCALL", "use", "1", TAG);
        };
    List<String> words = Stream.concat(script.stream(), request.words.stream()).toList();
    client.pipeline(
        way == Way.MULTI ? List.of(List.of("MULTI"), words, List.of("EXEC")) : List.of(words));
  }

  /** The hits and misses of each request, as in {@code 1/0}. */
  static List<String> lookups(
      List<Request> requests, Way way, RawRespClient client, Supplier<long[]> counters) {
    List<String> lookups = new ArrayList<>();
    long[] before = counters.get();
    for (Request request : requests) {
      send(request, way, client);
      long[] after = counters.get();
      lookups.add((after[0] - before[0]) + "/" + (after[1] - before[1]));
      before = after;
    }
    return lookups;
  }

  /** For each key of each request, the reply to {@code OBJECT}; -1 if the key is absent. */
  List<List<Long>> ask(String subcommand, List<Request> requests) {
    List<List<String>> questions = new ArrayList<>();
    requests.forEach(
        it -> it.keys.forEach(key -> questions.add(List.of("OBJECT", subcommand, key))));
    var replies = observer.pipeline(questions).iterator();
    return requests.stream()
        .map(it -> it.keys.stream().map(_ -> Long.valueOf(replies.next().text())).toList())
        .toList();
  }

  /**
   * For each request, a digit for the uses of each key, or a dash if it is absent. A new key has
   * the frequency 5. In memdi it gets 6 by the first use, and 7 by the twelfth, so 2 stands for
   * more.
   */
  List<String> uses(List<Request> requests) {
    List<List<Long>> first = ask("FREQ", requests);
    if (!isRedis) {
      observer.pipeline(
          requests.stream()
              .flatMap(it -> it.keys.stream())
              .map(key -> Stream.concat(Stream.of("TOUCH"), Collections.nCopies(10, key).stream()))
              .map(Stream::toList)
              .toList());
    }
    List<List<Long>> second = isRedis ? first : ask("FREQ", requests);
    List<String> all = new ArrayList<>();
    for (int i = 0; i < requests.size(); i++) {
      StringBuilder digits = new StringBuilder();
      for (int key = 0; key < first.get(i).size(); key++) {
        long frequency =
            first.get(i).get(key) <= 5 ? first.get(i).get(key) : second.get(i).get(key);
        digits.append(frequency == -1 ? "-" : Long.toString(frequency - 5));
      }
      all.add(digits.toString());
    }
    return all;
  }

  /** Two lines for each case: without and with {@code CLIENT NO-TOUCH}. All ways give the same. */
  public static Transcript ofRedis(RawRespClient client) throws IOException {
    Map.of("maxmemory-policy", "allkeys-lfu", "lfu-log-factor", "0", "lfu-decay-time", "0")
        .forEach((name, value) -> client.call("CONFIG", "SET", name, value));
    KeyUseTrial trial = new KeyUseTrial(client, true);
    Transcript transcript = new Transcript(RECORDING);
    for (Case each : cases()) {
      for (String noTouch : List.of("OFF", "ON")) {
        client.call("CLIENT", "NO-TOUCH", noTouch);
        List<String> lines = new ArrayList<>();
        for (Way way : Way.values()) {
          if (each.runsIn(way)) {
            List<Request> one = trial.prepare(List.of(each), true);
            String lookups = lookups(one, way, client, () -> counters(client)).getFirst();
            lines.add(" " + lookups + " " + trial.uses(one).getFirst());
          }
        }
        assertThat(lines).as("%s in all ways", each).containsOnly(lines.getFirst());
        transcript.add(split(each.request), new WireReply('+', lines.getFirst(), List.of()));
      }
    }
    return transcript;
  }

  /** The hits and the misses. */
  static long[] counters(RawRespClient client) {
    return Pattern.compile("keyspace_(?:hits|misses):(\\d+)")
        .matcher(client.call("INFO", "stats"))
        .results()
        .mapToLong(found -> Long.parseLong(found.group(1)))
        .toArray();
  }
}
