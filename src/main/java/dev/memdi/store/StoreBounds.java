package dev.memdi.store;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Limits of a store.
 *
 * @param historyBytes size of the history for watches
 * @param chunkBytes approximate size of a snapshot's chunks
 * @param pieceBytes size at which a message is divided, where it can be
 * @param pageBytes size at which a page of a scan ends
 * @param answerLimit largest answer to one operation
 * @param commandMemory the heap that one read may use at the moment
 * @param parkedWatches how many watches may wait for a change at once
 * @param watchPatience how long a watch waits for a change before it gets an empty answer
 * @param waitingReads how many reads may wait for the removal of expired keys
 * @param loopWork the {@link LoopBudget} of a run on the event loop
 */
public record StoreBounds(
    long historyBytes,
    int chunkBytes,
    int pieceBytes,
    long pageBytes,
    LongSupplier answerLimit,
    LongSupplier commandMemory,
    int parkedWatches,
    Duration watchPatience,
    int waitingReads,
    long loopWork) {
  public static final StoreBounds DEFAULT =
      new StoreBounds(
          16 << 20,
          128 << 10,
          128 << 10,
          4 << 20,
          () -> 32 << 20,
          () -> 1 << 30,
          4096,
          Duration.ofSeconds(5),
          65_536,
          20_000);

  public StoreBounds {
    if (historyBytes < 0) {
      throw new IllegalArgumentException("historyBytes is negative: " + historyBytes);
    }
    if (chunkBytes < 1
        || pieceBytes < 1
        || pageBytes < 1
        || answerLimit.getAsLong() < 1
        || parkedWatches < 1
        || waitingReads < 1) {
      throw new IllegalArgumentException("every bound of a store is at least 1");
    }
    if (watchPatience.toMillis() < 1) {
      throw new IllegalArgumentException("watchPatience is under a millisecond: " + watchPatience);
    }
  }

  public StoreBounds withHistoryBytes(long bytes) {
    return with(bytes, chunkBytes, pageBytes, answerLimit, commandMemory, loopWork);
  }

  public StoreBounds withChunkBytes(int bytes) {
    return with(historyBytes, bytes, pageBytes, answerLimit, commandMemory, loopWork);
  }

  public StoreBounds withLoopWork(long units) {
    return with(historyBytes, chunkBytes, pageBytes, answerLimit, commandMemory, units);
  }

  /** Also limits pages, since a page is an answer. The limit may change with the cluster. */
  public StoreBounds withAnswerLimit(LongSupplier bytes) {
    long page = Math.min(DEFAULT.pageBytes, bytes.getAsLong());
    return with(historyBytes, chunkBytes, page, bytes, commandMemory, loopWork);
  }

  public long answerBytes() {
    return answerLimit.getAsLong();
  }

  public StoreBounds withCommandMemory(LongSupplier bytes) {
    return with(historyBytes, chunkBytes, pageBytes, answerLimit, bytes, loopWork);
  }

  private StoreBounds with(
      long history, int chunk, long page, LongSupplier answer, LongSupplier memory, long work) {
    return new StoreBounds(
        history,
        chunk,
        pieceBytes,
        page,
        answer,
        memory,
        parkedWatches,
        watchPatience,
        waitingReads,
        work);
  }
}
