package dev.memdi.edge.resp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.KeyValues;
import dev.memdi.api.Bytes;
import dev.memdi.api.Changes;
import dev.memdi.api.Key;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What a comparison with Redis can't tell: random members, and clients of Java. */
@Timeout(120)
@Tag("cluster")
class CollectionCommandsTest extends CollectionExpectations {

  @Test
  void randomMembersAreDifferentOnes() {
    for (int i = 0; i < 50; i++) {
      client().call("SADD", "s", "m" + i);
    }
    String sample = client().call("SRANDMEMBER", "s", "20");
    assertThat(Set.of(sample.substring(1, sample.length() - 1).split(", "))).hasSize(20);
    String taken = client().call("SPOP", "s", "30");
    assertThat(Set.of(taken.substring(1, taken.length() - 1).split(", "))).hasSize(30);
    assertThat(client().call("SCARD", "s")).isEqualTo(":20");
  }

  @Test
  void javaSeesValuesOnly() throws Exception {
    KeyValues store = node().cluster().keyValues(0);
    BlockingQueue<Changes.Event> seen = new LinkedBlockingQueue<>();
    try (var _ = store.watch(Bytes.EMPTY, seen::add, _ -> {}).toCompletableFuture().join()) {
      client().call("SET", "{k}text", "1");
      client().call("HSET", "{k}h", "f", "v");
      client().call("RENAME", "{k}h", "{k}text");
      client().call("SET", "{k}end", "1");
      assertThat(seen.take().value()).contains(Bytes.utf8("1"));
      Changes.Event replaced = seen.take();
      if (replaced.key().equals(Key.utf8("{k}h"))) {
        replaced = seen.take(); // it was deleted, by a client that need not know what it was
      }
      assertThat(replaced.key()).isEqualTo(Key.utf8("{k}text"));
      assertThat(replaced.value()).isEmpty();
      assertThat(seen.take().key()).isEqualTo(Key.utf8("{k}end"));
    }
    assertThatThrownBy(() -> store.get(Key.utf8("{k}text")).toCompletableFuture().join())
        .hasMessageContaining("holds a hash; the Redis command HGETALL reads it");
    assertThat(store.contains(Key.utf8("{k}text")).toCompletableFuture().join()).isTrue();
  }
}
