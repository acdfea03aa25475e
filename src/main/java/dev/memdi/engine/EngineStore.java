package dev.memdi.engine;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The data of one replica in an {@link Engine}. One thread at a time writes, while several may read
 * and take views. After {@link #close}, reads and writes throw an {@link EngineException}.
 */
public interface EngineStore extends EngineReader, AutoCloseable {
  /** Sets a key to a value, or deletes it if the value is null. */
  @SuppressWarnings("ArrayRecordComponent") // never compared, and a copy would cost time
  record Change(byte[] key, byte @Nullable [] value) {}

  /** The contents of a store at one moment. Later writes don't show. */
  interface View extends EngineReader, AutoCloseable {
    /** Releases the view, whose reads then throw. It may be repeated, also after its store. */
    @Override
    void close();
  }

  /**
   * Applies changes, whose keys ascend. Later reads see them. They need not be atomic or durable.
   */
  void write(List<Change> ascending);

  /** Deletes the keys from {@code from} on and before {@code to}, as {@link #write} would. */
  default void deleteRange(byte[] from, byte[] to) {
    List<Change> found = new ArrayList<>();
    for (byte[] next = from; ; found.clear()) {
      scan(next, to, (key, _) -> found.add(new Change(key, null)) && found.size() < 1000);
      if (found.isEmpty()) {
        return;
      }
      write(List.copyOf(found));
      byte[] last = found.getLast().key();
      next = Arrays.copyOf(last, last.length + 1);
    }
  }

  /** Makes all earlier writes durable: after a crash, each key has this value or a later one. */
  void sync();

  /** Removes deleted and overwritten values from all files, beside reads and writes, or throws. */
  default void erase() {
    throw EngineException.failure("its storage engine can't erase deleted values", null);
  }

  View view();

  /** The approximate size on disk. It never waits for the disk, and never fails. */
  long diskBytes();

  /** Closes the store and its views. Writes since the last sync may be lost. It may be repeated. */
  @Override
  void close();
}
