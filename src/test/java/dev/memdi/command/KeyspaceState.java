package dev.memdi.command;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Database;
import dev.memdi.edge.resp.RawRespClient;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * All that a Redis client can read of a keyspace.
 *
 * @param values the type and the contents of each key
 * @param deadlines the Unix times at which keys and fields expire
 * @param readAt the Unix time before the first read
 */
public record KeyspaceState(
    Map<Place, String> values, Map<Place, Long> deadlines, String libraries, long readAt) {
  /** A key, or a field of a hash. */
  public record Place(int database, String key, @Nullable String field) {
    @Override
    public String toString() {
      return "%d/%s/%s".formatted(database, printable(key), field == null ? "" : printable(field));
    }

    private static String printable(String text) {
      return Bytes.wrap(text.getBytes(ISO_8859_1)).toString();
    }
  }

  /** Leaves the client in database 0. */
  public static KeyspaceState read(RawRespClient client) {
    long now = System.currentTimeMillis();
    WireReply libraries = client.exactly(List.of("FUNCTION", "LIST", "WITHCODE"));
    var state =
        new KeyspaceState(
            new LinkedHashMap<>(), new LinkedHashMap<>(), libraries.items().toString(), now);
    for (int database = Database.COUNT - 1; database >= 0; database--) {
      if (client.call("SELECT", Integer.toString(database)).equals("+OK")) {
        state.readDatabase(client, database);
      }
    }
    return state;
  }

  private void readDatabase(RawRespClient client, int database) {
    List<String> keys =
        client.exactly(List.of("KEYS", "*")).items().stream()
            .map(WireReply::text)
            .sorted()
            .toList();
    List<WireReply> types = client.pipeline(keys.stream().map(it -> List.of("TYPE", it)).toList());
    List<List<String>> reads = new ArrayList<>();
    for (int i = 0; i < keys.size(); i++) {
      reads.add(reader(types.get(i).text(), keys.get(i)));
      reads.add(List.of("PEXPIRETIME", keys.get(i)));
    }
    List<WireReply> replies = client.pipeline(reads);
    for (int i = 0; i < keys.size(); i++) {
      String key = keys.get(i);
      String type = types.get(i).text();
      WireReply value = replies.get(2 * i);
      if (type.equals("hash")) {
        value = value.sorted(2);
        readFieldDeadlines(client, database, key, value.items());
      }
      Place place = new Place(database, key, null);
      values.put(place, type + " " + (type.equals("set") ? value.sorted(1) : value));
      addDeadline(place, replies.get(2 * i + 1));
    }
  }

  private static List<String> reader(String type, String key) {
    return Stream.of(CollectionType.values())
        .filter(it -> it.text().equals(type))
        .map(it ->
            switch (it) {
              case HASH -> List.of("HGETALL", key);
              case SET -> List.of("SMEMBERS", key);
              case LIST -> List.of("LRANGE", key, "0", "-1");
              case SORTED_SET -> List.of("ZRANGE", key, "0", "-1", "WITHSCORES");
              case STREAM -> List.of("XINFO", "STREAM", key, "FULL", "COUNT", "0");
              case JSON -> List.of("JSON.GET", key);
              case BLOOM -> List.of("DUMP", key);
            })
        .findFirst()
        .orElse(List.of("GET", key));
  }

  private void readFieldDeadlines(
      RawRespClient client, int database, String key, List<WireReply> pairs) {
    List<String> request =
        new ArrayList<>(List.of("HPEXPIRETIME", key, "FIELDS", "" + pairs.size() / 2));
    for (int i = 0; i < pairs.size(); i += 2) {
      request.add(pairs.get(i).text());
    }
    List<WireReply> times = client.exactly(request).items(); // none if it is leaderless
    for (int i = 0; i < times.size(); i++) {
      addDeadline(new Place(database, key, pairs.get(2 * i).text()), times.get(i));
    }
  }

  private void addDeadline(Place place, WireReply time) {
    long millis = Long.parseLong(time.text());
    if (millis >= 0) {
      deadlines.put(place, millis);
    }
  }

  /** This state without the keys of a type that has no TTLs of fields. */
  public KeyspaceState without(CollectionType type) {
    var rest =
        new KeyspaceState(
            new LinkedHashMap<>(values), new LinkedHashMap<>(deadlines), libraries, readAt);
    values.forEach((place, value) -> {
      if (value.startsWith(type.text() + " ")) {
        rest.values.remove(place);
        rest.deadlines.remove(place);
      }
    });
    return rest;
  }

  /** The names that {@code TYPE} has returned. */
  public Set<String> types() {
    Set<String> types = new TreeSet<>();
    values.values().forEach(value -> types.add(value.substring(0, value.indexOf(' '))));
    return types;
  }

  /** Asserts that a later copy is equal. A deadline may differ by the time that has passed. */
  public void assertSameAs(KeyspaceState copy, String what) {
    long slack = System.currentTimeMillis() - readAt;
    assertThat(copy.values.keySet()).as(what).containsExactlyInAnyOrderElementsOf(values.keySet());
    values.forEach((place, value) -> {
      assertThat(value).as("%s: the original of %s", what, place).doesNotContainPattern("^\\w+ -");
      assertThat(copy.values.get(place)).as("%s: %s", what, place).isEqualTo(value);
    });
    assertThat(copy.deadlines.keySet())
        .as("%s: deadlines", what)
        .containsExactlyInAnyOrderElementsOf(deadlines.keySet());
    deadlines.forEach((place, deadline) ->
        assertThat(copy.deadlines.getOrDefault(place, 0L) - deadline)
            .as("%s: the change of the deadline %d of %s", what, deadline, place)
            .isBetween(-slack, slack));
    assertThat(copy.libraries).as(what).isEqualTo(libraries);
  }
}
