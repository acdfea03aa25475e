package dev.memdi.durable.disk;

/** A file that has lost its name, but keeps its space until it is closed. Thread-safe. */
public interface DeletedFile {
  /**
   * Frees up to that many bytes at the end of the file. Frees nothing if the file has another name,
   * or if any process has it open. Call it only when the deletion of the name is durable.
   *
   * @return whether another call may free more
   */
  boolean shrink(long bytes);

  /** Leaves the rest to the system, which frees it at once when the file has no other user. */
  void close();
}
