package dev.memdi.recovery.archive.store;

import dev.memdi.api.Bytes;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

/**
 * Immutable objects below a target. Names are relative to it, as in {@code default/log/000042}. The
 * message of each exception names the object. Thread-safe.
 */
public interface ArchiveStore extends Closeable {
  /** An object and its size. */
  record Stored(String name, long bytes) {}

  /**
   * Stores an object atomically and durably. After an exception other than {@link ExistsException},
   * it may be there or not.
   *
   * @throws ExistsException if the name is taken
   */
  void create(String name, Bytes content) throws IOException;

  /** Like {@link #create(String, Bytes)}, for the content of a file of any size. */
  void create(String name, Path file) throws IOException;

  /**
   * Like {@link #create(String, Bytes)}, but may be retried after any failure.
   *
   * @throws ExistsException if the name has another content
   */
  default void createOnce(String name, Bytes content) throws IOException {
    try {
      create(name, content);
    } catch (ExistsException e) {
      try (InputStream stored = read(name)) { // an earlier attempt may have lost its answer
        if (!Arrays.equals(stored.readNBytes(content.length() + 1), content.array())) {
          throw e;
        }
      }
    }
  }

  /**
   * Opens an object. Closing the stream early does not transfer the rest.
   *
   * @throws MissingException if there is none
   */
  InputStream read(String name) throws IOException;

  /** How many objects a {@link ReadAhead} should read at once, to hide the store's latency. */
  default int parallelReads() {
    return 1;
  }

  /**
   * Returns all objects below a prefix, at any depth, sorted by name.
   *
   * @param prefix empty, or ending with a slash
   */
  List<Stored> list(String prefix) throws IOException;

  /** Deletes an object, if it is there. */
  void delete(String name) throws IOException;

  /** Returns the path or URL of an object, for messages. */
  String locate(String name);

  /** An object of that name exists. */
  final class ExistsException extends IOException {
    private static final long serialVersionUID = 1L;

    public ExistsException(String location) {
      super(location + " exists");
    }
  }

  /** There is no object of that name. */
  final class MissingException extends IOException {
    private static final long serialVersionUID = 1L;

    public MissingException(String location) {
      super(location + " does not exist");
    }
  }

  /** A wrong credential, no such bucket, no permission: retrying will not help. */
  final class DeniedException extends IOException {
    private static final long serialVersionUID = 1L;

    public DeniedException(String message) {
      super(message);
    }

    DeniedException(String message, Throwable cause) {
      super(message, cause);
    }
  }
}
