package dev.memdi.cli.backup;

import dev.memdi.api.Result;
import dev.memdi.api.SizeEstimate;
import dev.memdi.cli.client.Retry;
import dev.memdi.recovery.backup.Part;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Joins the pages of a backup to batches, and sends one while the next one fills. A batch has
 * either whole keys, or a piece of one large collection. Not thread-safe.
 */
final class RestoreBatches implements AutoCloseable {
  /** The size of one request: small enough that other clients do not wait long behind it. */
  private static final int MAX_KEYS = 2048;

  private static final long MAX_BYTES = 1 << 20;

  private final ObjIntConsumer<RestoredKeys> written;
  private @Nullable RestoredKeys target;
  private boolean collections;
  private final List<Result.Entry> batch = new ArrayList<>(); // of whole keys
  private int batchKeys;
  private long batchBytes;
  private final List<Result.Entry> parts = new ArrayList<>(); // of the last key, which may continue
  private long partsBytes;
  private RestoredKeys.@Nullable Pieces pieces; // if the last key is sent in pieces
  private CompletableFuture<?> sent = CompletableFuture.completedFuture(null);

  /**
   * @param written gets the number of keys of each finished batch, on another thread
   */
  RestoreBatches(ObjIntConsumer<RestoredKeys> written) {
    this.written = written;
  }

  void add(RestoredKeys keyspace, Part.Page page) throws IOException {
    if (!keyspace.equals(target) || page.collections() != collections) {
      finish();
      target = keyspace;
      collections = page.collections();
    }
    for (Result.Entry entry : page.entries()) {
      long size = SizeEstimate.of(entry);
      if (!parts.isEmpty() && !parts.getFirst().key().equals(entry.key())) {
        endKey(keyspace);
      } else if (!parts.isEmpty() && partsBytes + size > MAX_BYTES) {
        sendPiece(keyspace, 0);
      }
      parts.add(entry);
      partsBytes += size;
    }
  }

  private void endKey(RestoredKeys keyspace) throws IOException {
    if (pieces != null) {
      sendPiece(keyspace, 1);
      pieces = null;
      return;
    }
    if (batchBytes + partsBytes > MAX_BYTES) {
      sendBatch(keyspace);
    }
    batch.addAll(parts);
    batchKeys++;
    batchBytes += partsBytes;
    parts.clear();
    partsBytes = 0;
    if (batchKeys == (collections ? MAX_KEYS : 2 * MAX_KEYS) || batchBytes >= MAX_BYTES) {
      sendBatch(keyspace);
    }
  }

  private void sendPiece(RestoredKeys keyspace, int keys) throws IOException {
    List<Result.Entry> piece = List.copyOf(parts);
    RestoredKeys.Pieces ofKey = pieces == null ? keyspace.inPieces() : pieces;
    pieces = ofKey;
    send(keyspace, keys, partsBytes, () -> ofKey.write(piece));
    parts.clear();
    partsBytes = 0;
  }

  private void sendBatch(RestoredKeys keyspace) throws IOException {
    if (batch.isEmpty()) {
      return;
    }
    List<Result.Entry> full = List.copyOf(batch);
    send(
        keyspace,
        batchKeys,
        batchBytes,
        collections ? () -> keyspace.writeCollections(full) : () -> keyspace.writeStrings(full));
    batch.clear();
    batchKeys = 0;
    batchBytes = 0;
  }

  private void send(RestoredKeys keyspace, int keys, long bytes, Retry.Attempt write)
      throws IOException {
    await();
    Runnable task =
        () -> {
          try {
            write.run();
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
          written.accept(keyspace, keys);
        };
    sent = CompletableFuture.runAsync(task, Thread::startVirtualThread);
    if (bytes > MAX_BYTES) {
      await(); // or the heap would hold one more large value
    }
  }

  private void await() throws IOException {
    try {
      sent.join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof UncheckedIOException failure) {
        throw failure.getCause();
      }
      throw e;
    }
  }

  /** Returns when all keys are committed. */
  void finish() throws IOException {
    if (target != null) {
      if (!parts.isEmpty()) {
        endKey(target);
      }
      sendBatch(target);
    }
    await();
  }

  /** Waits for the batch in flight, so that nothing is written after a failure is reported. */
  @Override
  public void close() {
    sent.exceptionally(_ -> null).join();
  }
}
