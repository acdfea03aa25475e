package dev.memdi.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.CollectionType;
import dev.memdi.api.Operation;
import dev.memdi.testing.LiveHeap;
import java.lang.ref.Reference;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compares the estimates of data with the live heap, for each type that commands write. */
@Tag("long")
class DataFootprintTest {
  private static final SplittableRandom RANDOM = new SplittableRandom(7);

  private static final Pattern ANY = Pattern.compile("ANY");

  private static final List<String> OF_STRINGS =
      List.of("APPEND KEY ANY", "SETBIT KEY ANY 1", "PFADD KEY ANY");

  /** Commands that add an element. One before a comma creates the key. A new type needs rows. */
  private static List<String> rows(CollectionType type) {
    return switch (type) {
      case HASH -> List.of("HSET KEY ANY ANY", "HSETEX KEY EX ANY FIELDS 1 ANY ANY");
      case SET -> List.of("SADD KEY ANY");
      case LIST -> List.of("RPUSH KEY ANY", "LPUSH KEY ANY");
      case SORTED_SET -> List.of("ZADD KEY ANY ANY", "GEOADD KEY 1.ANY 2.ANY ANY");
      case STREAM ->
          List.of(
              "XADD KEY * f ANY",
              "XGROUP CREATE KEY g 0 MKSTREAM, XADD KEY * f ANY; XREADGROUP GROUP g ANY STREAMS KEY >");
      case JSON -> List.of("JSON.SET KEY $ [], JSON.ARRAPPEND KEY $ {\"ANY\":ANY}");
      case BLOOM -> List.of("BF.ADD KEY ANY");
    };
  }

  @Test
  void liveHeapIsNearTheEstimateForManySmallAndFewLargeKeys() throws Exception {
    LiveHeap.check(DataFootprintTest.class);
  }

  public static void main(String[] unused) {
    List<String> rows = new ArrayList<>(OF_STRINGS);
    for (CollectionType type : CollectionType.values()) {
      rows.addAll(rows(type));
    }
    LiveHeap heap = new LiveHeap();
    for (String row : rows) {
      measure(new LiveHeap(), row, 2, 100); // loads the classes
      measure(heap, row, 1_000, 1);
      measure(heap, row, 2, 2_000);
    }
    heap.report();
  }

  private static void measure(LiveHeap heap, String row, int keys, int elements) {
    PlainShard shard = new PlainShard();
    Operation other = PlainShard.operation("SET other 1");
    Runnable fillHistory = () -> IntStream.range(0, 2_000).forEach(_ -> shard.run(other));
    fillHistory.run();
    long before = LiveHeap.bytes();
    String[] stages = row.split(", ");
    for (int key = 0; key < keys; key++) {
      for (int i = 1 - stages.length; i < elements; i++) {
        for (String command : stages[i < 0 ? 0 : stages.length - 1].split("; ")) {
          assertThat(shard.run(filled(command, key))).doesNotStartWith("ERR");
        }
      }
    }
    fillHistory.run(); // it has a limit of its own
    heap.compare("%s, %d in %d keys".formatted(row, elements, keys), before, shard.footprint());
    Reference.reachabilityFence(shard);
  }

  private static String filled(String command, int key) {
    return ANY.matcher(command.replace("KEY", "key:" + key))
        .replaceAll(_ -> Integer.toString(RANDOM.nextInt(10_000, 100_000)));
  }
}
