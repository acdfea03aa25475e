package dev.memdi.durable.snapshot;

/** Thrown if a snapshot's file is damaged; names the file, the offset and the problem. */
public final class SnapshotDamagedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final String file;
  private final long offset;
  private final String what;

  SnapshotDamagedException(String file, long offset, String what) {
    super("the snapshot " + file + " is damaged at offset " + offset + ": " + what);
    this.file = file;
    this.offset = offset;
    this.what = what;
  }

  /** The name of the file. */
  public String file() {
    return file;
  }

  /** The offset of the damaged part. */
  public long offset() {
    return offset;
  }

  /** The problem, without the file and the offset. */
  public String what() {
    return what;
  }
}
