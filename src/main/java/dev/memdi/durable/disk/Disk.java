package dev.memdi.durable.disk;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * The files of one directory, used by one process alone. All file access for durable data goes
 * through this interface, so that a simulated disk can lose, tear and damage it. Names are plain
 * file names, without a directory.
 *
 * <p>Not thread-safe, unless a method says so.
 */
public interface Disk extends AutoCloseable {
  /** The names of all files, sorted. */
  List<String> list() throws IOException;

  /**
   * Creates a file of {@code bytes} zero bytes and allocates its space, so that later writes only
   * need to sync their data. The file is durable once it and the {@link #forceNames names} have
   * been synced.
   *
   * @throws java.nio.file.FileAlreadyExistsException if there is a file of that name
   * @throws IOException if there is no space for it, among others; then there is no such file
   */
  DiskFile create(String name, long bytes) throws IOException;

  /**
   * Opens a file for reading and writing.
   *
   * @throws java.nio.file.NoSuchFileException if there is no file of that name
   */
  DiskFile open(String name) throws IOException;

  /**
   * Renames a file atomically, replacing any file of the new name. Durable once the {@link
   * #forceNames names} have been synced.
   */
  void rename(String from, String to) throws IOException;

  /**
   * Deletes a file; does nothing if there is none. Open files stay readable until they are closed.
   */
  void delete(String name) throws IOException;

  /**
   * Deletes a file like {@link #delete}, but may leave it to the caller to free its space.
   *
   * @return the file, if the caller has to close it
   */
  default Optional<DeletedFile> unlink(String name) throws IOException {
    delete(name);
    return Optional.empty();
  }

  /**
   * Creates hard links to these files in a subdirectory {@code subdirectory}, where they are
   * neither listed nor opened: to all of them or none. The links survive the deletion of the
   * original names, and take no space of their own before. Durable once the {@link #forceNames
   * names} have been synced.
   *
   * @throws java.nio.file.FileAlreadyExistsException if there is such a directory
   * @throws java.nio.file.NoSuchFileException if one of the files does not exist
   */
  void linkInto(List<String> names, String subdirectory) throws IOException;

  /** Whether there is such a subdirectory. */
  boolean hasDirectory(String subdirectory) throws IOException;

  /** Deletes such a subdirectory with its contents; does nothing if there is none. */
  void deleteDirectory(String subdirectory) throws IOException;

  /**
   * Makes all changes of file names durable, like {@code fsync} of a directory. The stage fails
   * with an {@link IOException} if that is not certain.
   */
  CompletionStage<Void> forceNames();

  /** Free space in bytes, as far as it can be known. */
  long usableBytes() throws IOException;

  /** The path of the directory, for messages. */
  String place();

  @Override
  void close() throws IOException;
}
