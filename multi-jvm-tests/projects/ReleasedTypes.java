import dev.memdi.KeyValues;
import dev.memdi.MemdiClient;
import dev.memdi.Streams;
import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.ReplyValue;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Uses Redis' types through the Java client. RollingUpgradeIT compiles and runs it with the last
 * release's client. Its arguments are the addresses of the nodes.
 */
final class ReleasedTypes {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final Bytes TEA = Bytes.utf8("tea");

  public static void main(String[] nodes) {
    try (MemdiClient client = MemdiClient.connect("memdi://" + String.join(",", nodes))) {
      KeyValues store = client.keyspace("default").within(PATIENCE);
      types(store, Key.utf8("{a}typed"));
      types(store, Key.utf8("{b}typed"));
      severalShards(store);
    }
  }

  private static void types(KeyValues store, Key key) {
    var taken = store.lists().takeFirst(key, PATIENCE);
    await(store.lists().addLast(key, TEA));
    expect(Optional.of(TEA), taken.join());

    expect(true, await(store.sortedSets().add(key, TEA, 1.5)));
    expect(1.5, await(store.sortedSets().pollFirst(key)).orElseThrow().score());

    expect(true, await(store.streams().createGroup(key, "workers", "$")));
    String id = await(store.streams().add(key, Map.of(TEA, TEA)));
    Streams.Consumer worker = store.streams().consumer(key, "workers", "ann");
    expect(List.of(new Streams.Entry(id, Map.of(TEA, TEA))), worker.take(5, PATIENCE).join());
    expect(true, await(worker.acknowledge(id)));
    await(store.delete(key));
  }

  private static void severalShards(KeyValues store) {
    await(
        store.batch(
            List.of(),
            List.of(
                Operation.Set.of(Key.utf8("{a}both"), TEA),
                Operation.Set.of(Key.utf8("{b}both"), TEA))));
    expect(ReplyValue.integer(2), await(store.call("DEL", "{a}both", "{b}both")));
  }

  private static <T> T await(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }

  private static void expect(Object expected, Object found) {
    if (!expected.equals(found)) {
      throw new AssertionError("expected %s, found %s".formatted(expected, found));
    }
  }
}
