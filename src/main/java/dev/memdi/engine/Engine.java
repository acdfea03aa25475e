package dev.memdi.engine;

import java.util.List;

/**
 * A storage engine: the stores of one node, each under a name. Thread-safe. Its calls may block,
 * and report every failure as an {@link EngineException}.
 *
 * <p>A class that the setting {@code engine} names has a public constructor that takes {@link
 * EngineOptions}.
 */
public interface Engine extends AutoCloseable {
  /**
   * Opens a store that is not open, and creates it if it is missing.
   *
   * @param name up to 128 ASCII letters, digits, {@code -}, {@code _} and {@code .}; it begins with
   *     a letter or a digit
   */
  EngineStore open(String name);

  /** The names of all stores, whether they are open or not. */
  List<String> names();

  /** Deletes a store that is not open, even a damaged one. Does nothing if it is missing. */
  void delete(String name);

  /** The memory that its caches and buffers take. It never waits for the disk, and never fails. */
  default long memoryBytes() {
    return 0;
  }

  /** Called up to 20 times a second. It never waits for the disk, and never fails. */
  default EngineStatistics statistics() {
    return EngineStatistics.NONE;
  }

  /** Closes all stores. Other threads may still use them, and then get an exception. */
  @Override
  void close();
}
