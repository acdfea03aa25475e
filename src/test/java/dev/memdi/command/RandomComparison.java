package dev.memdi.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.memdi.edge.resp.RawRespClient;
import dev.memdi.edge.resp.RespNode;
import dev.memdi.edge.resp.dispatch.RedisServer;
import dev.memdi.testing.TestProfile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.commons.support.ReflectionSupport;

/**
 * Sends seeded random commands to memdi and to a real Redis. The replies must be equal in both
 * versions of the protocol, and so must the keyspace notifications of each key. {@link
 * RecordedRepliesTest} replays a few seeds of each subclass: after a change of {@link #next},
 * record them again.
 */
public abstract class RandomComparison {
  protected static final int COMMANDS_PER_SEED = 400;
  private static final int END_MARKS = 32; // enough for one in each shard
  private static final String ONE_SHARD = "memdi.cluster.shards = 1\n";

  @TempDir private Path directory;

  /** The arguments of a random command. Characters are bytes. */
  protected abstract List<String> next(Random random);

  /** The commands that {@link #next} must have sent without an error at least once. */
  protected abstract List<DataCommand> covers();

  /** Whether the reference is Redis 8. For all commands that Redis 7.4 has, it is that one. */
  protected boolean needsRedis8() {
    return false;
  }

  private List<String> covered() {
    return covers().stream()
        .filter(row -> SampleRequests.needsRedis8(row) == needsRedis8())
        .map(DataCommand::name)
        .toList();
  }

  /** Removes from a reply what Redis leaves open, such as the order of a set. */
  protected WireReply comparable(List<String> arguments, WireReply answer) {
    return answer;
  }

  /** Removes from the events of a key what is known to differ. */
  protected List<String> comparable(List<String> events) {
    return events;
  }

  /** One of the choices. */
  protected static String any(Random random, String... choices) {
    return choices[random.nextInt(choices.length)];
  }

  @BeforeAll
  static void needsRedis() throws IOException, InterruptedException {
    assumeTrue(RedisServer.isRecent(), "there is no redis-server 7.4 or newer here");
  }

  @Test
  void answersAsRedisDoes() throws IOException {
    compare(ONE_SHARD, 20);
  }

  @Test
  void answersAsRedisDoesWithRocksDbAndFrequentFlushes() throws IOException {
    compare(
        ONE_SHARD
            + """
            memdi.node.data = "%s"
            memdi.keyspaces = [ { name = default, durability = async, engine = rocksdb } ]
            memdi.raft.snapshot.log-entries = 40
            """
                .formatted(directory.resolve("memdi")),
        8);
  }

  /** Outside the soak, takes a fifth of the seeds, and more only while a command is missing. */
  protected void compare(String settings, int seeds) throws IOException {
    try (RespNode node = RespNode.start(1, settings);
        RedisServer redis =
            needsRedis8() ? RedisServer.start8(directory) : RedisServer.start(directory)) {
      int least = TestProfile.count(2, seeds);
      Set<String> succeeded = compare(node, redis, recordedSeeds(), least, false);
      for (int i = least; i < seeds && !succeeded.containsAll(covered()); i++) {
        succeeded.addAll(compare(node, redis, recordedSeeds() + i, 1, false));
      }
      assertThat(succeeded).containsAll(covered());
    }
  }

  /**
   * Returns the names of the commands that have succeeded.
   *
   * @param grouped whether to send pipelines, and transactions over several shards
   */
  Set<String> compare(RespNode node, RedisServer redis, int first, int seeds, boolean grouped) {
    return compare(
        node, () -> List.of(node.raw(0)), redis, first, seeds, COMMANDS_PER_SEED, grouped);
  }

  /** Sends each command, or each group, on the next one of several {@code clients}. */
  Set<String> compare(
      RespNode node,
      Supplier<List<RawRespClient>> clients,
      RedisServer redis,
      int first,
      int seeds,
      int commands,
      boolean grouped) {
    Set<String> succeeded = new HashSet<>();
    for (int i = first; i < first + Integer.getInteger("test.seeds", seeds); i++) {
      try (Server ours = new Server(clients.get(), node.raw(0), 2 + i % 2);
          Server theirs = new Server(redis.raw(), redis.raw(), 2 + i % 2)) {
        compare(TestProfile.firstSeed() + i, commands, grouped, ours, theirs, succeeded);
      }
    }
    return succeeded;
  }

  private void compare(
      long seed, int commands, boolean grouped, Server ours, Server theirs, Set<String> succeeded) {
    Random random = new Random(seed * 0x9E3779B97F4A7C15L);
    List<String> sent = new ArrayList<>();
    while (sent.size() < commands) {
      List<List<String>> group =
          Stream.generate(() -> next(random)).limit(grouped ? 1 + random.nextInt(8) : 1).toList();
      boolean atomic = grouped && random.nextInt(3) > 0;
      List<WireReply> theirReplies = theirs.call(group, atomic);
      List<WireReply> ourReplies = ours.call(group, atomic);
      for (int i = 0; i < group.size(); i++) {
        List<String> arguments = group.get(i);
        WireReply expected = comparable(arguments, theirReplies.get(i));
        String place = grouped ? (atomic ? "MULTI " : "pipeline ") + i + ": " : "";
        sent.add(place + String.join(" ", arguments) + " -> " + expected);
        assertThat(comparable(arguments, ourReplies.get(i)))
            .as(() ->
                "seed "
                    + seed
                    + ", last of:\n"
                    + String.join("\n", sent.subList(Math.max(0, sent.size() - 12), sent.size())))
            .isEqualTo(expected);
        if (expected.kind() != '-') {
          String name = arguments.getFirst().toLowerCase(Locale.ROOT);
          succeeded.add(name);
          succeeded.add(
              arguments.size() > 1 ? name + "|" + arguments.get(1).toLowerCase(Locale.ROOT) : name);
        }
      }
    }
    compareEvents(seed, ours, theirs);
  }

  /** The generator of commands of each subclass. */
  public static List<Function<Random, List<String>>> generators() {
    return all().<Function<Random, List<String>>>map(each -> each::next).toList();
  }

  /** A new instance of each subclass, so that none can lack a recording. */
  static Stream<RandomComparison> all() {
    return ReflectionSupport.streamAllClassesInPackage(
            RandomComparison.class.getPackageName(),
            type -> type.getSuperclass() == RandomComparison.class,
            name -> name.contains("Comparison"))
        .sorted(Comparator.comparing(Class::getName))
        .map(type -> (RandomComparison) ReflectionSupport.newInstance(type));
  }

  /** The first seeds are recorded. A type with more commands gets more of them. */
  private int recordedSeeds() {
    return (needsRedis8() ? 8 : 2) + covered().size() / 8;
  }

  /** Sends the same commands in every run. */
  Transcript play(Supplier<RawRespClient> clients) {
    Transcript transcript = new Transcript(toString());
    for (int seed = 1; seed <= recordedSeeds(); seed++) {
      Random random = new Random(seed * 0x9E3779B97F4A7C15L);
      try (Server server = new Server(clients.get(), clients.get(), 2 + seed % 2)) {
        for (int i = 0; i < COMMANDS_PER_SEED; i++) {
          List<String> arguments = next(random);
          transcript.add(arguments, comparable(arguments, server.client().exactly(arguments)));
        }
        server.events().forEach((key, all) -> transcript.addEvents(key, comparable(all)));
      }
    }
    return transcript;
  }

  @Override
  public String toString() {
    return getClass().getSimpleName().replace("ComparisonTest", "");
  }

  private void compareEvents(long seed, Server ours, Server theirs) {
    Map<String, List<String>> expected = theirs.events();
    Map<String, List<String>> events = ours.events();
    assertThat(events.keySet()).as("keys with events, seed %d", seed).isEqualTo(expected.keySet());
    expected.forEach((key, all) ->
        assertThat(comparable(events.get(key)))
            .as("events of %s, seed %d", key, seed)
            .isEqualTo(comparable(all)));
  }

  /** An emptied server, with clients that take turns and a subscriber of its notifications. */
  private record Server(List<RawRespClient> clients, RawRespClient subscriber, int version)
      implements AutoCloseable {
    Server(RawRespClient client, RawRespClient subscriber, int version) {
      this(List.of(client), subscriber, version);
    }

    Server {
      clients = new ArrayList<>(clients);
      clients.forEach(each -> each.call("HELLO", Integer.toString(version)));
      RawRespClient client = clients.getFirst();
      assertThat(client.call("CONFIG", "SET", "notify-keyspace-events", "")).isEqualTo("+OK");
      assertThat(client.call("FLUSHALL")).isEqualTo("+OK");
      assertThat(client.call("CONFIG", "SET", "notify-keyspace-events", "KA")).isEqualTo("+OK");
      subscriber.call("PSUBSCRIBE", "__keyspace@*");
    }

    RawRespClient client() {
      Collections.rotate(clients, 1);
      return clients.getFirst();
    }

    /** A reply for each command. In an aborted transaction, it is its own error or EXEC's. */
    List<WireReply> call(List<List<String>> commands, boolean atomic) {
      List<List<String>> all = new ArrayList<>(commands);
      if (atomic) {
        all.addFirst(List.of("MULTI"));
        all.add(List.of("EXISTS", "far 1", "far 2")); // of two shards
        all.add(List.of("EXEC"));
      }
      List<WireReply> replies = client().pipeline(all);
      WireReply last = replies.getLast();
      if (atomic && last.kind() == '-') {
        return replies.stream().skip(1).map(own -> own.kind() == '-' ? own : last).toList();
      }
      return atomic ? last.items() : replies;
    }

    Map<String, List<String>> events() {
      List<String> marks = new ArrayList<>(List.of("MSET"));
      for (int i = 0; i < END_MARKS; i++) {
        marks.addAll(List.of(i + " end of events", ""));
      }
      var _ = client().exactly(marks);
      Map<String, List<String>> events = new TreeMap<>();
      for (int ends = 0; ends < END_MARKS; ) {
        List<WireReply> message = subscriber.readExactly().items();
        if (message.get(2).text().endsWith("end of events")) {
          ends++;
        } else {
          events
              .computeIfAbsent(message.get(2).text(), _ -> new ArrayList<>())
              .add(message.get(3).text());
        }
      }
      return events;
    }

    @Override
    public void close() {
      clients.forEach(RawRespClient::close);
      subscriber.close();
    }
  }
}
