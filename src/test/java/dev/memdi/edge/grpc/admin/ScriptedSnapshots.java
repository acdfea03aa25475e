package dev.memdi.edge.grpc.admin;

import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.api.Result;
import dev.memdi.api.Revision;
import dev.memdi.edge.http.InMemoryRouter;
import dev.memdi.routing.PinnedRouter;
import dev.memdi.routing.Router;
import dev.memdi.routing.ShardCopy;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.IntFunction;

/** A router whose snapshots have the pages that a test gives. At first they never end. */
final class ScriptedSnapshots extends PinnedRouter {
  private final Router router = new InMemoryRouter();
  private final List<Snapshot> all = new CopyOnWriteArrayList<>();
  final AtomicInteger open = new AtomicInteger();
  volatile CompletableFuture<Void> opens;
  volatile IntFunction<ShardCopy.Next> pages;

  ScriptedSnapshots() {
    reset();
  }

  void reset() {
    all.clear();
    opens = CompletableFuture.completedFuture(null);
    Bytes value = Bytes.wrap(new byte[1 << 20]);
    pages = number -> new ShardCopy.Next.Page(List.of(entry("k" + number, value)), false);
  }

  static Result.Entry entry(String key, Bytes value) {
    return new Result.Entry(Key.utf8(key), value, new Revision(3), Optional.empty());
  }

  @Override
  protected Router delegate() {
    return router;
  }

  @Override
  public void copy(int shard, Consumer<ShardCopy.Opening> whenDone) {
    open.incrementAndGet();
    Snapshot snapshot = new Snapshot();
    all.add(snapshot);
    var _ = opens.thenRun(() -> whenDone.accept(new ShardCopy.Opening.Opened(snapshot)));
  }

  /** The number of pages that were read from the first snapshot; -1 if there is none. */
  int pagesOfFirst() {
    return all.isEmpty() ? -1 : all.getFirst().pagesRead.get();
  }

  private final class Snapshot implements ShardCopy {
    private final AtomicInteger pagesRead = new AtomicInteger();
    private boolean closed;

    @Override
    public long revision() {
      return 7;
    }

    @Override
    public void next(Consumer<Next> whenDone) {
      whenDone.accept(pages.apply(pagesRead.getAndIncrement()));
    }

    @Override
    public synchronized void close() {
      if (!closed) {
        closed = true;
        open.decrementAndGet();
      }
    }
  }
}
