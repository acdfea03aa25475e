package dev.memdi.node.storage;

import dev.memdi.api.jdk.IoSupplier;
import dev.memdi.durable.Note;
import java.io.IOException;
import java.util.Optional;

/**
 * Checks that the snapshots belong to the node's journal, if one of the two is not memdi's own.
 * With another journal, a snapshot would be mistaken for a whole log and lack the writes after it.
 *
 * @param withSnapshots a note in the place of the snapshots; it says which journal they belong to
 */
record SnapshotOrigin(Note withSnapshots) {
  private static final String OWN = "memdi's own journal";
  private static final String OTHER = "a journal other than memdi's own";

  /** Returns why a node with another journal must not start, if so. */
  Optional<String> checkOtherJournal() throws IOException {
    String noted = withSnapshots.read();
    if (noted.isEmpty()) {
      withSnapshots.write(OTHER);
    }
    return noted.equals(OWN) ? refusal(OWN) : Optional.empty();
  }

  /** Returns why a node with both embedded plugins must not start, if so. Writes nothing. */
  Optional<String> checkOwnPlugins() throws IOException {
    return withSnapshots.read().equals(OTHER) ? refusal(OTHER) : Optional.empty();
  }

  /**
   * Returns why a node with the embedded journal and another snapshot store must not start, if so.
   *
   * @param inDirectory is written first, so a directory without it is not that of the snapshots
   * @param hasOrphans whether there are snapshots but no journal files. Earlier releases left no
   *     note
   */
  Optional<String> checkOwnJournal(Note inDirectory, IoSupplier<Boolean> hasOrphans)
      throws IOException {
    String noted = withSnapshots.read();
    if (noted.equals(OTHER)) {
      return refusal(OTHER);
    }
    if (noted.isEmpty() ? hasOrphans.get() : inDirectory.read().isEmpty()) {
      return refusal("a journal that is not in memdi.node.data");
    }
    if (noted.isEmpty()) {
      inDirectory.write(OWN);
      withSnapshots.write(OWN);
    }
    return Optional.empty();
  }

  private static Optional<String> refusal(String journal) {
    return Optional.of(
        ("the node's snapshots belong to %s, and lack the later writes: use that journal again, or"
                + " start the node under a new name with an empty data directory")
            .formatted(journal));
  }
}
