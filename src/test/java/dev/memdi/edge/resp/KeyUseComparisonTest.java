package dev.memdi.edge.resp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.command.DataCommand;
import dev.memdi.command.KeySpec;
import dev.memdi.command.Transcript;
import dev.memdi.command.WireReply;
import dev.memdi.command.registry.DataCommands;
import dev.memdi.edge.resp.KeyUseTrial.Case;
import dev.memdi.edge.resp.KeyUseTrial.Request;
import dev.memdi.edge.resp.KeyUseTrial.State;
import dev.memdi.edge.resp.KeyUseTrial.Way;
import dev.memdi.statistics.NodeStatistics;
import dev.memdi.testing.Await;
import dev.memdi.testing.SharedClusters;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Commands use their keys, and count hits and misses, as in a recording of Redis 8. */
@Tag("cluster")
@Tag("long")
class KeyUseComparisonTest {
  private static final int LEADER = 0;
  private static final int OTHER = 1;

  /** At the leader, all keys are in one shard. At the other node, they are in any. */
  private record Round(Way way, boolean noTouch, int node) {
    @Override
    public String toString() {
      return way + (noTouch ? " NO-TOUCH" : "") + " at " + node;
    }
  }

  /** Hits and misses, and the uses of each key: see {@link KeyUseTrial}. */
  private record Counts(String lookups, String uses) {
    /** Redis counts some commands twice, and memdi may. {@code ?} is 0 or 1. */
    boolean allows(Counts found) {
      String pattern = uses.replace("2", "[12]").replace("?", "[01]");
      return lookups.equals(found.lookups) && found.uses.matches(pattern);
    }

    @Override
    public String toString() {
      return lookups + " " + uses;
    }
  }

  private static final Map<Case, List<Counts>> OF_REDIS = new HashMap<>();
  private static List<Case> cases;
  private static RespNode nodes;
  private static RawRespClient observer;

  private final SortedMap<String, List<Round>> differences = new TreeMap<>();

  @BeforeAll
  static void start() throws IOException {
    cases = KeyUseTrial.cases();
    var lines =
        new Transcript(KeyUseTrial.RECORDING)
            .recorded().stream()
                .map(line -> line.split(" ", -1))
                .map(words -> new Counts(words[2], words[3]))
                .iterator();
    cases.forEach(each -> OF_REDIS.put(each, List.of(lines.next(), lines.next())));
    assertThat(lines).isExhausted();
    nodes = RespNode.start(2, SharedClusters.STEADY); // a new leader has no records
    nodes.handOver(new Key(Bytes.utf8(KeyUseTrial.TAG)), LEADER);
    observer = nodes.raw(LEADER);
  }

  @AfterAll
  static void stop() {
    observer.close();
    nodes.close();
  }

  /** What memdi counts: the same as Redis, except for the differences that are named here. */
  private static Counts expected(Case each, Round round) {
    Counts redis = OF_REDIS.get(each).get(round.noTouch ? 1 : 0);
    String request = each.request();
    String lookups = redis.lookups;
    String uses = redis.uses;
    if (request.contains(" IFEQ ")) {
      lookups = "0/0"; // a condition is no lookup, as in CAS
    } else if (request.startsWith("XREAD")) {
      lookups = lookups.replace('2', '1').replace('4', '2'); // Redis looks each stream up twice
    }
    if (request.startsWith("MSETNX")) {
      uses = uses.replace('1', '0'); // it only checks that no key exists, like EXISTS
    }
    if (each.state() == State.WRONG_TYPE && request.matches(".*@([a-mo-z]) @\\1.*")) {
      // Whether a command stops at the first key of a wrong type is left open.
      lookups = lookups.equals("0/0") ? lookups : "2/0";
      uses = uses.substring(0, uses.length() - 1) + "?";
    }
    if (each.state() == State.WRONG_TYPE && request.matches("[MP]?SET(EX)? .*") && round.noTouch) {
      uses = uses.replace('0', '?'); // a coordinator replaces a collection by a new key
    }
    return new Counts(lookups, uses);
  }

  private static List<Round> rounds() {
    List<Round> rounds = new ArrayList<>();
    for (Way way : Way.values()) {
      for (boolean noTouch : List.of(false, true)) {
        rounds.add(new Round(way, noTouch, LEADER));
        if (way != Way.FCALL) {
          rounds.add(new Round(way, noTouch, OTHER));
        }
      }
    }
    rounds.sort(Comparator.comparingInt(Round::node));
    return rounds;
  }

  private static void usePolicy(String policy) {
    assertThat(observer.call("CONFIG", "SET", "maxmemory-policy", policy)).isEqualTo("+OK");
    String subcommand = policy.endsWith("lfu") ? "FREQ" : "IDLETIME";
    for (int i = 0; i < 40; i++) {
      String key = "probe" + i;
      Await.that(
          "the key's leader follows the policy",
          () ->
              observer.call("SET", key, "1").equals("+OK")
                  && observer.call("OBJECT", subcommand, key).startsWith(":"));
    }
  }

  private static RawRespClient connect(Round round) {
    RawRespClient client = nodes.raw(round.node);
    assertThat(client.call("CLIENT", "NO-TOUCH", round.noTouch ? "ON" : "OFF")).isEqualTo("+OK");
    return client;
  }

  /** The hits and the misses of all nodes. */
  private static long[] counters() {
    long[] sums = new long[2];
    for (int node : List.of(LEADER, OTHER)) {
      var now = NodeStatistics.of(nodes.cluster().node(node).system()).snapshot();
      sums[0] += now.hits();
      sums[1] += now.misses();
    }
    return sums;
  }

  /** Frequencies decay when a minute begins, so such a measurement is repeated. */
  private static <T> T withinOneMinute(Supplier<T> measurement) {
    while (true) {
      long minute = (System.currentTimeMillis() - 200) / 60_000;
      T result = measurement.get();
      if ((System.currentTimeMillis() + 200) / 60_000 == minute) {
        return result;
      }
    }
  }

  private void compare(Case each, Round round, Counts wanted, Counts found) {
    if (!wanted.allows(found)) {
      String line = "%s: %s instead of %s".formatted(each, found, wanted);
      differences.computeIfAbsent(line, _ -> new ArrayList<>()).add(round);
    }
  }

  private void assertNoDifferences() {
    List<String> lines = new ArrayList<>();
    differences.forEach((line, rounds) -> lines.add(line + " in " + rounds));
    lines.forEach(System.out::println); // a report shortens the message
    assertThat(String.join("\n", lines)).isEmpty();
  }

  @Test
  void theTableHasEachCommandOnKeys() {
    assertThat(
            DataCommands.all().stream()
                .flatMap(group -> group.commands().stream())
                .filter(command -> !command.keys().equals(KeySpec.NONE))
                .map(DataCommand::name))
        .filteredOn(name -> !name.equals("xrestore")) // only an import sends it
        .hasSameElementsAs(cases.stream().map(each -> each.command().name()).toList());
  }

  @Test
  void frequenciesHitsAndMissesAreAsInRedis() {
    usePolicy("allkeys-lfu");
    KeyUseTrial trial = new KeyUseTrial(observer, false);
    for (Round round : rounds()) {
      if (round.node == OTHER) {
        assertNoDifferences(); // a wrong sum would tell less, and only after a long wait
      }
      List<Case> taken = cases.stream().filter(each -> each.runsIn(round.way)).toList();
      try (RawRespClient client = connect(round)) {
        for (int from = 0; from < taken.size(); from += 100) {
          List<Case> part = taken.subList(from, Math.min(from + 100, taken.size()));
          List<Counts> found = withinOneMinute(() -> measure(trial, part, round, client));
          for (int i = 0; i < part.size(); i++) {
            compare(part.get(i), round, expected(part.get(i), round), found.get(i));
          }
        }
      }
    }
    assertNoDifferences();
  }

  /**
   * The other node may answer a write before the leader has counted it. So only the sum of the
   * lookups is compared there.
   */
  private static List<Counts> measure(
      KeyUseTrial trial, List<Case> part, Round round, RawRespClient client) {
    List<Request> requests = trial.prepare(part, round.node == LEADER);
    long[] sums = counters();
    List<String> lookups =
        KeyUseTrial.lookups(requests, round.way, client, KeyUseComparisonTest::counters);
    if (round.node == OTHER) {
      awaitSums(sums, part, round);
    }
    List<String> uses = trial.uses(requests);
    return IntStream.range(0, part.size())
        .mapToObj(i ->
            new Counts(
                round.node == LEADER ? lookups.get(i) : expected(part.get(i), round).lookups,
                uses.get(i)))
        .toList();
  }

  private static void awaitSums(long[] before, List<Case> part, Round round) {
    long[] sums = before.clone();
    for (Case each : part) {
      String[] both = expected(each, round).lookups.split("/", -1);
      Arrays.setAll(sums, i -> sums[i] + Long.parseLong(both[i]));
    }
    Await.value(
        "hits and misses of %s from %s on in %s"
            .formatted(Arrays.toString(sums), part.getFirst(), round),
        () -> Arrays.toString(counters()),
        Arrays.toString(sums)::equals);
  }

  @Test
  void idleTimesAreAsInRedisWithoutEviction() {
    usePolicy("noeviction");
    KeyUseTrial trial = new KeyUseTrial(observer, false);
    Map<Round, List<Request>> prepared = new LinkedHashMap<>();
    rounds().stream()
        .filter(round -> round.node == OTHER)
        .forEach(round -> prepared.put(round, trial.prepare(present(round), false)));
    observer.call("SET", "unused", "1");
    Await.that("all keys are idle", () -> idleTime("unused") >= 3);
    prepared.forEach((round, requests) -> {
      List<Case> present = present(round);
      try (RawRespClient client = connect(round)) {
        for (int i = 0; i < requests.size(); i++) {
          KeyUseTrial.send(requests.get(i), round.way, client);
          String wanted = expected(present.get(i), round).uses.replace('2', '1');
          String found = usedLately(trial, requests.get(i), present.get(i));
          compare(present.get(i), round, new Counts("", wanted), new Counts("", found));
        }
      }
    });
    assertNoDifferences();
  }

  private static List<Case> present(Round round) {
    return cases.stream()
        .filter(it -> it.state() == State.PRESENT && it.runsIn(round.way))
        .toList();
  }

  private static long idleTime(String key) {
    return Long.parseLong(observer.call("OBJECT", "IDLETIME", key).substring(1));
  }

  /** Like {@link KeyUseTrial#uses}. A key that the request has created has no use. */
  private static String usedLately(KeyUseTrial trial, Request request, Case of) {
    long unused;
    List<Long> times;
    do {
      unused = idleTime("unused");
      times = trial.ask("IDLETIME", List.of(request)).getFirst();
    } while (idleTime("unused") != unused);
    List<String> keys =
        Stream.of(of.request().split(" ")).filter(it -> it.startsWith("@")).toList();
    StringBuilder digits = new StringBuilder();
    for (int i = 0; i < keys.size(); i++) {
      boolean isUsed = times.get(i) < unused - 1 && !keys.get(i).equals("@n");
      digits.append(times.get(i) < 0 ? '-' : isUsed ? '1' : '0');
    }
    return digits.toString();
  }

  @Test
  void noTouchChangesNoReply() {
    KeyUseTrial trial = new KeyUseTrial(observer, false);
    List<List<String>> replies = new ArrayList<>();
    for (boolean noTouch : List.of(false, true)) {
      try (RawRespClient client = connect(new Round(Way.ALONE, noTouch, OTHER))) {
        var all =
            trial.prepare(cases, false).stream().map(it -> client.exactly(it.words())).toList();
        replies.add(
            IntStream.range(0, all.size())
                .mapToObj(i -> cases.get(i) + ": " + all.get(i).shape())
                .map(line -> line.replaceAll("(}|key)\\d+", "$1"))
                .toList());
      }
    }
    assertThat(replies.getLast()).hasSameElementsAs(replies.getFirst());
  }

  @Test
  void aScriptSeesOnlyItsRealUsesInTheIdleTime() {
    usePolicy("allkeys-lru");
    observer.call("SET", "old", "1");
    String dump = observer.exactly(List.of("DUMP", "old")).text();
    observer.call("RESTORE", "old", "0", dump, "REPLACE", "IDLETIME", "1000");
    String script = "redis.call(ARGV[1], KEYS[1]) return redis.call('OBJECT', 'IDLETIME', KEYS[1])";
    for (String check : List.of("TTL", "TYPE", "EXISTS", "TTL")) {
      assertThat(observer.call("EVAL", script, "1", "old", check)).as(check).matches(":1\\d{3}");
    }
    assertThat(observer.call("EVAL", script, "1", "old", "GET")).isEqualTo(":0");
    assertThat(idleTime("old")).isLessThan(1000);
  }

  /** The frequency 9 takes 64 to 104 uses. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "80 | 9 | EVAL return(redis.call('GET',KEYS[1])) 1 hot",
        "80 | 9 | EVAL return(redis.call('INCR',KEYS[1])) 1 hot",
        "1 | 9 | EVAL for(80)redis.call('GET','hot')end 0",
        "80 | 9 | INCR hot",
        "80 | 9 | SET hot 2",
        "80 | 9 | GETEX hot EX 999",
        "80 | 9 | GETEX hot EXAT 9999999999",
        "80 | 5 | EVAL return(redis.call('TTL',KEYS[1])) 1 hot"
      })
  void eachCommandOfAPipelineOrAScriptCounts(int times, int frequency, String request) {
    usePolicy("allkeys-lfu");
    List<String> words =
        Stream.of(request.split(" ")).map(it -> it.replace("for(80)", "for i=1,80 do ")).toList();
    try (RawRespClient client = nodes.raw(OTHER)) {
      String found =
          withinOneMinute(() -> {
            client.call("DEL", "hot");
            client.call("SET", "hot", "1");
            client.pipeline(Collections.nCopies(times, words));
            return client.call("OBJECT", "FREQ", "hot");
          });
      assertThat(found).isEqualTo(":" + frequency);
    }
  }

  @Test
  void noTouchHoldsFromTheNextCommandOfAPipelineUntilReset() {
    usePolicy("allkeys-lfu");
    try (RawRespClient client = nodes.raw(OTHER)) {
      String requests =
          "DEL k,SET k 1,CLIENT NO-TOUCH ON,GET k,SET k 2,OBJECT FREQ k,RESET,GET k,OBJECT FREQ k";
      List<WireReply> replies =
          withinOneMinute(() ->
              client.pipeline(
                  Stream.of(requests.split(",")).map(it -> List.of(it.split(" "))).toList()));
      assertThat(List.of(replies.get(5), replies.get(8))).hasToString("[:5, :6]");
    }
  }
}
