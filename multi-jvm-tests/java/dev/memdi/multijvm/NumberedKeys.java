package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.command.WireReply;
import dev.memdi.edge.resp.RawRespClient;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

/** Keys that never change, and whose values follow from their names. */
record NumberedKeys(int count, int valueBytes) {
  static final String PREFIX = "numbered:";
  private static final int AT_ONCE = 1_000;

  /** Writes the keys from that number on. */
  void write(Node node, int first) {
    try (RawRespClient client = new RawRespClient(node.respPort())) {
      for (int from = first; from < count; from += AT_ONCE) {
        var sets = batch(from).mapToObj(i -> List.of("SET", PREFIX + i, value(i))).toList();
        assertThat(client.pipeline(sets)).extracting(WireReply::text).containsOnly("OK");
      }
    }
  }

  void check(Node node) {
    try (RawRespClient client = new RawRespClient(node.respPort())) {
      for (int from = 0; from < count; from += AT_ONCE) {
        var gets = batch(from).mapToObj(i -> List.of("GET", PREFIX + i)).toList();
        assertThat(client.pipeline(gets).stream().map(WireReply::text).toList())
            .isEqualTo(batch(from).mapToObj(this::value).toList());
      }
    }
  }

  private IntStream batch(int from) {
    return IntStream.range(from, Math.min(count, from + AT_ONCE));
  }

  private String value(int number) {
    return new Random(number)
        .ints(valueBytes, 'A', 'z')
        .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
        .toString();
  }
}
