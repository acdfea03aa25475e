package dev.memdi.api;

/** A condition on a key, without which an operation has no effect. */
public sealed interface Condition {
  Condition ALWAYS = new Always();
  Condition ABSENT = new Absent();
  Condition PRESENT = new Present();

  record Always() implements Condition {}

  /** The key does not exist. */
  record Absent() implements Condition {}

  /** The key exists. */
  record Present() implements Condition {}

  /** The key exists and was last changed at {@code revision}. */
  record AtRevision(Revision revision) implements Condition {}

  /** The key exists and holds exactly {@code value}. */
  record Holds(Bytes value) implements Condition {}

  /**
   * Always holds. The write replaces only the versions in this causal context. For leaderless
   * keyspaces.
   */
  record Seen(Context context) implements Condition {}

  /** The key is still at that revision, or still absent if that is {@link Revision#NONE}. */
  @Internal
  static Condition stillAt(Revision revision) {
    return revision.equals(Revision.NONE) ? ABSENT : new AtRevision(revision);
  }
}
