package dev.memdi.command;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Database;
import dev.memdi.command.registry.DataCommands;
import dev.memdi.edge.resp.RawRespClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Fills a keyspace from a seed: with the writes of each {@link RandomComparison}, and those of the
 * call log, which has every write command. Their keys get odd names, in several databases. A
 * leaderless keyspace refuses most of these commands, and keeps the others.
 */
public final class RandomState {
  private static final Path CALLS = Path.of("src/test/resources/dev/memdi/store/calls.txt");

  /** No key or field expires while a test runs. */
  private static final long MIN_TTL_MILLIS = 3_600_000;

  private final RawRespClient client;
  private final Random random;
  private final List<String> names = new ArrayList<>();
  private final Set<String> succeeded = new TreeSet<>();

  private RandomState(RawRespClient client, long seed, int longestKey) {
    this.client = client;
    this.random = new Random(seed * 0x9E3779B97F4A7C15L);
    Collections.addAll(names, "/", "a/b", "//", "a/type", "a/fields/f", ".", "..", "a/../b", "%");
    Collections.addAll(names, "%2F", "%zz", "?a=b&c#d", " ", "+", "\0", "\r\n", "\u00c3", "{}");
    Collections.addAll(
        names, "{a}", "*", "\"\\", latin1(Database.MARK), "\u00ff".repeat(longestKey));
    names.add(latin1(Database.prefix(1)) + "k");
    names.add(latin1(Database.prefix(Database.SCRIPTS)) + "loaded-functions{06S}");
  }

  /**
   * Returns the names of the commands that have succeeded.
   *
   * @param commands the number that each generator makes
   */
  public static Set<String> write(RawRespClient client, long seed, int commands, int longestKey)
      throws IOException {
    RandomState writer = new RandomState(client, seed, longestKey);
    for (RandomComparison generator : RandomComparison.all().toList()) {
      writer.run(Stream.generate(() -> generator.next(writer.random)).limit(commands).toList());
    }
    writer.run(callLog());
    writer.addEachType(seed);
    writer.addLibraries();
    writer.deleteSiblings();
    writer.prolongTtls();
    return writer.succeeded;
  }

  /** The call log begins with a hash and a set. Its deadlines are moved into the future. */
  private static List<List<String>> callLog() throws IOException {
    return Stream.concat(
            Stream.of("- HSET h a 1 b 2 c 3", "- SADD s a b c"), Files.readAllLines(CALLS).stream())
        .map(line ->
            Stream.of(line.split(" "))
                .skip(1)
                .map(argument ->
                    argument.startsWith("0x")
                        ? new String(HexFormat.of().parseHex(argument.substring(2)), ISO_8859_1)
                        : argument.replaceFirst("^1([78]0{5}\\d{3})", "4$1"))
                .toList())
        .toList();
  }

  /** Sends the writes among these commands to a random database, and renames their keys. */
  private void run(List<List<String>> commands) {
    int database = random.nextInt(Database.COUNT);
    boolean hasLeaders = client.call("SELECT", "1").equals("+OK");
    client.call("SELECT", Integer.toString(hasLeaders ? database : 0));
    Collections.shuffle(names, random);
    Map<String, String> renamed = new HashMap<>();
    String suffix = Integer.toString(random.nextInt(1 << 20));
    List<List<String>> requests = new ArrayList<>();
    List<String> sent = new ArrayList<>(); // for each request, its command or nothing
    for (List<String> command : commands) {
      List<Bytes> arguments =
          command.stream().map(it -> Bytes.wrap(it.getBytes(ISO_8859_1))).toList();
      DataCommand row = DataCommands.find(arguments);
      if (row == null || !row.has(DataCommand.Trait.WRITE) || !row.takes(arguments.size())) {
        continue;
      }
      List<String> request = new ArrayList<>(command);
      for (KeySpec.Use use : row.keys().find(arguments)) {
        String old = command.get(use.position());
        String odd = names.get(renamed.size() % names.size());
        // With its own suffix, a key is not in the way of another generator.
        renamed.putIfAbsent(old, odd.substring(0, Math.min(odd.length(), 100)) + old + suffix);
        request.set(use.position(), renamed.get(old));
      }
      if (!row.has(DataCommand.Trait.BLOCKING)) {
        requests.add(request);
        sent.add(row.name());
      } else if (hasLeaders) { // a transaction never waits
        requests.addAll(List.of(List.of("MULTI"), request, List.of("EXEC")));
        sent.addAll(List.of("", "", row.name()));
      }
    }
    List<WireReply> replies = client.pipeline(requests);
    for (int i = 0; i < replies.size(); i++) {
      WireReply reply = replies.get(i);
      if (reply.kind() != '-' && reply.items().stream().noneMatch(it -> it.kind() == '-')) {
        succeeded.add(sent.get(i));
      }
    }
  }

  /**
   * Each odd name gets another type in each of several databases, and in database 0 for each seed.
   */
  private void addEachType(long seed) {
    List<String> all = Stream.concat(Stream.of(""), names.stream()).toList();
    int types = CollectionType.values().length + 1;
    for (int database = 0; database < types; database++) {
      if (!client.call("SELECT", Integer.toString(database)).equals("+OK")) {
        client.call("SELECT", "0"); // a refused SELECT stops all commands
        return;
      }
      List<List<String>> requests = new ArrayList<>();
      for (int i = 0; i < all.size(); i++) {
        String key = all.get(i);
        int type = Math.floorMod(seed + database + i, types);
        requests.add(List.of("DEL", key));
        if (type > 0) {
          requests.addAll(creation(CollectionType.values()[type - 1], key));
        }
        requests.add(List.of("SETNX", key, odd())); // also if the keyspace lacks that type
        if (random.nextBoolean()) {
          requests.add(List.of("PEXPIRE", key, ttl()));
        }
      }
      var _ = client.pipeline(requests);
    }
  }

  /** Creates a small value of that type. */
  public static void create(RawRespClient client, CollectionType type, String key) {
    var _ = client.pipeline(new RandomState(client, 1, 16).creation(type, key));
  }

  private List<List<String>> creation(CollectionType type, String key) {
    return switch (type) {
      case HASH ->
          List.of(
              List.of("HSET", key, "", odd(), odd(), ""),
              List.of("HPEXPIRE", key, ttl(), "FIELDS", "1", ""));
      case SET -> List.of(List.of("SADD", key, "", odd()));
      case LIST -> List.of(List.of("RPUSH", key, "", odd()));
      case SORTED_SET -> List.of(List.of("ZADD", key, "-inf", "", "0.1", odd()));
      case STREAM ->
          List.of(
              List.of("XADD", key, "*", "", odd()),
              List.of("XGROUP", "CREATE", key, "", "0"),
              List.of("XREADGROUP", "GROUP", "", odd(), "STREAMS", key, ">"));
      case JSON ->
          List.of(
              List.of("JSON.SET", key, "$", "{\"\":[1.50,null],\"a\":{}}"),
              List.of("JSON.SET", key, "$.a.b", '"' + "x\\n".repeat(random.nextInt(1000)) + '"'));
      case BLOOM ->
          List.of(
              List.of("BF.RESERVE", key, "0.01", "2"),
              List.of("BF.MADD", key, "", odd(), odd(), odd()));
    };
  }

  private String odd() {
    return names.get(random.nextInt(names.size()));
  }

  /** From an hour to 250 years. */
  private String ttl() {
    return Long.toString(MIN_TTL_MILLIS + random.nextLong(1L << (3 + 20 * random.nextInt(3))));
  }

  private void addLibraries() {
    client.call("SELECT", "0");
    for (int i = 0; i < 3; i++) {
      String code =
          "#!lua name=library%d\nredis.register_function('f%1$d', function() return %d end)";
      client.call("FUNCTION", "LOAD", "REPLACE", code.formatted(i, random.nextInt(1000)));
      client.call("FCALL", "f" + i, "1", "key " + random.nextInt()); // its shard gets a copy
    }
  }

  /** A backup has only the latest of several siblings, and {@code GET} returns none of them. */
  private void deleteSiblings() {
    for (WireReply key : client.exactly(List.of("KEYS", "*")).items()) {
      if (client.call("GET", key.text()).startsWith("-SIBLINGS")) {
        client.call("DEL", key.text());
      }
    }
  }

  private void prolongTtls() {
    long soon = System.currentTimeMillis() + MIN_TTL_MILLIS / 2;
    KeyspaceState.read(client)
        .deadlines()
        .forEach((place, deadline) -> {
          if (deadline < soon) {
            client.call("SELECT", Integer.toString(place.database()));
            String reply =
                place.field() == null
                    ? client.call("PEXPIRE", place.key(), ttl())
                    : client.call("HPEXPIRE", place.key(), ttl(), "FIELDS", "1", place.field());
            assertThat(reply).doesNotStartWith("-");
          }
        });
  }

  private static String latin1(Bytes bytes) {
    return new String(bytes.array(), ISO_8859_1);
  }
}
