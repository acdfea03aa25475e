package dev.memdi.recovery.archive.store;

import dev.memdi.recovery.archive.store.ArchiveStore.Stored;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/**
 * Opens objects in a given order, and fetches the next few into the heap meanwhile. An object that
 * exceeds the limit is streamed when its turn comes. Not thread-safe.
 */
public final class ReadAhead implements AutoCloseable {
  private record Fetch(long bytes, FutureTask<byte[]> content) {}

  private final ArchiveStore store;
  private final Deque<Stored> waiting;
  private final long maxBytes;
  private final Deque<Fetch> fetches = new ArrayDeque<>();

  /**
   * @param maxBytes for all fetched objects together, including the one that is being read
   */
  public ReadAhead(ArchiveStore store, List<Stored> objects, long maxBytes) {
    this.store = store;
    this.waiting = new ArrayDeque<>(objects);
    this.maxBytes = maxBytes;
  }

  /** Opens the next object, like {@link ArchiveStore#read}. Close the previous one first. */
  public InputStream next() throws IOException {
    while (canFetchMore()) {
      Stored object = waiting.removeFirst();
      FutureTask<byte[]> content = new FutureTask<>(() -> fetch(object.name()));
      fetches.add(new Fetch(object.bytes(), content));
      Thread.startVirtualThread(content);
    }
    if (fetches.isEmpty()) {
      return store.read(waiting.removeFirst().name());
    }
    try {
      InputStream content = new ByteArrayInputStream(fetches.getFirst().content.get());
      fetches.removeFirst();
      return content;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted");
    } catch (ExecutionException e) {
      if (e.getCause() instanceof IOException failure) {
        throw failure;
      }
      throw new IOException("can't read from " + store.locate("") + ": " + e.getCause(), e);
    }
  }

  private boolean canFetchMore() {
    return store.parallelReads() > 1
        && fetches.size() < store.parallelReads()
        && !waiting.isEmpty()
        && fetches.stream().mapToLong(Fetch::bytes).sum() + waiting.getFirst().bytes() <= maxBytes;
  }

  private byte[] fetch(String name) throws IOException {
    try (InputStream in = store.read(name)) {
      return in.readAllBytes();
    }
  }

  @Override
  public void close() {
    fetches.forEach(fetch -> fetch.content.cancel(true));
  }
}
