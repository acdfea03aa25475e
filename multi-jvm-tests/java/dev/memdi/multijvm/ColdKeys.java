package dev.memdi.multijvm;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import java.io.IOException;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/** Keys that are written once, with values of 4 KiB that hardly compress. */
record ColdKeys(String prefix, int count) {
  static final int VALUE_BYTES = 4096;

  private static final int AT_ONCE = 50;

  static ColdKeys write(Node node, String prefix, int count)
      throws IOException, InterruptedException {
    ColdKeys keys = new ColdKeys(prefix, count);
    for (int from = 0; from < count; from += AT_ONCE) {
      String body =
          IntStream.range(from, Math.min(from + AT_ONCE, count))
              .mapToObj(i -> "{\"key\":\"%s\",\"value\":\"%s\"}".formatted(keys.key(i), value(i)))
              .collect(joining(",", "{\"sets\":[", "]}"));
      HttpResponse<String> answer =
          node.send("POST", "/mset?atomic=false&timeout=25s", BodyPublishers.ofString(body));
      assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
    }
    return keys;
  }

  String key(int number) {
    return prefix + "-" + number;
  }

  static String value(int number) {
    byte[] bytes = new byte[VALUE_BYTES / 4 * 3];
    new SplittableRandom(number).nextBytes(bytes);
    return Base64.getEncoder().encodeToString(bytes);
  }

  /** Reads all keys through a node, from the leaders. */
  void check(Node node) {
    List<Key> keys = IntStream.range(0, count).mapToObj(i -> Key.utf8(key(i))).toList();
    Map<Key, Bytes> found = ManyKeys.read(node, keys);
    assertThat(IntStream.range(0, count))
        .as("the numbers of the keys that are missing or wrong")
        .filteredOn(i -> !Bytes.utf8(value(i)).equals(found.getOrDefault(keys.get(i), Bytes.EMPTY)))
        .isEmpty();
  }

  /**
   * Reads each key from the node's own replica. A read may fail, but not miss its key.
   *
   * @return how many reads have failed
   */
  int checkReplicaOf(Node node) throws IOException, InterruptedException {
    int failed = 0;
    for (int i = 0; i < count; i++) {
      HttpResponse<String> answer = node.send("GET", "/kv/" + key(i) + "?read=local");
      assertThat(answer.statusCode()).as("%s: %s", key(i), answer.body()).isIn(200, 503, 504);
      if (answer.statusCode() == 200) {
        assertThat(answer.body()).isEqualTo(value(i));
      } else {
        failed++;
      }
    }
    return failed;
  }
}
