package dev.memdi.node.embedded;

import dev.memdi.api.HashSlot;
import dev.memdi.api.Key;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps an application's writes of a key in order around a {@code setAll} over several shards. That
 * one goes to a coordinator, and so leaves the order of its shards' sessions. Thread-safe.
 */
public final class SetAllOrder {
  /** The last unfinished write of each slot that went to its session, which keeps their order. */
  private final AtomicReferenceArray<@Nullable CompletableFuture<?>> inSession =
      new AtomicReferenceArray<>(HashSlot.SLOTS);

  /** For the keys of an unfinished {@code setAll}: when the next write may start. */
  private final Map<Key, CompletableFuture<?>> turns = new ConcurrentHashMap<>();

  /** Starts a write in its turn. Its future must complete, and never exceptionally. */
  void submit(List<Key> keys, boolean spansShards, Supplier<CompletableFuture<?>> write) {
    if (!spansShards && (turns.isEmpty() || keys.stream().noneMatch(turns::containsKey))) {
      toSession(keys, write);
      return;
    }
    CompletableFuture<Boolean> unlocked = new CompletableFuture<>();
    CompletableFuture<?> next;
    synchronized (this) {
      List<CompletableFuture<?>> earlier = new ArrayList<>(List.of(unlocked));
      keys.forEach(key -> Optional.ofNullable(turns.get(key)).ifPresent(earlier::add));
      CompletableFuture<?> turn = all(earlier);
      next =
          spansShards
              ? turn.thenCompose(_ -> afterSessions(keys)).thenCompose(_ -> write.get())
              : turn.thenRun(() -> toSession(keys, write));
      keys.forEach(key -> turns.put(key, next));
    }
    var _ = next.whenComplete((_, _) -> keys.forEach(key -> turns.remove(key, next)));
    unlocked.complete(true);
  }

  private void toSession(List<Key> keys, Supplier<CompletableFuture<?>> write) {
    CompletableFuture<?> done = write.get();
    if (!done.isDone()) { // one that was refused at once says nothing about earlier ones
      keys.forEach(key -> inSession.set(HashSlot.of(key), done));
      var _ =
          done.thenRun(
              () -> keys.forEach(key -> inSession.compareAndSet(HashSlot.of(key), done, null)));
    }
  }

  private CompletableFuture<?> afterSessions(List<Key> keys) {
    List<CompletableFuture<?>> writes = new ArrayList<>();
    for (Key key : keys) {
      Optional.ofNullable(inSession.get(HashSlot.of(key))).ifPresent(writes::add);
    }
    return all(writes);
  }

  private static CompletableFuture<?> all(List<CompletableFuture<?>> futures) {
    return CompletableFuture.allOf(
        futures.stream().distinct().toArray(CompletableFuture<?>[]::new));
  }
}
