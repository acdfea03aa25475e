package dev.memdi.node.storage;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.memdi.cluster.admission.Identity;
import dev.memdi.cluster.admission.IdentityFile;
import dev.memdi.config.Settings;
import dev.memdi.durable.DataDirectory;
import dev.memdi.durable.Note;
import dev.memdi.durable.disk.Disk;
import java.io.IOException;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.apache.pekko.actor.typed.ActorSystem;
import org.slf4j.LoggerFactory;

/**
 * The file {@code identity} in a node's data directory, or a note in its database. It is apart from
 * {@code memdi.properties}, because it changes every few seconds, and because earlier releases drop
 * what they don't know there.
 */
public final class IdentityOnDisk implements IdentityFile {
  private static final String NAME = "identity";
  private static final String CHECKSUM = "checksum ";
  private static final String DAMAGED =
      "the identity of this node's data is damaged. If other nodes know this one, it stops: then"
          + " start it with an empty directory, and they send it the data";

  private final Note note;
  private final Identity found;

  /** Reads the identity of a data directory. */
  public IdentityOnDisk(Disk disk) throws IOException {
    this(Note.inFile(disk, NAME), new DataDirectory(disk).wasUsed());
  }

  private IdentityOnDisk(Note note, boolean hasData) throws IOException {
    this.note = note;
    String text = note.read();
    Optional<Identity> intact = decode(text);
    if (intact.isEmpty() && !text.isEmpty()) {
      LoggerFactory.getLogger(IdentityOnDisk.class).warn(DAMAGED);
    }
    this.found = intact.orElse(hasData || !text.isEmpty() ? Identity.INHERITED : Identity.NONE);
  }

  /**
   * Returns the identity that is stored with the node's logs. A directory must be {@linkplain
   * DataClaim claimed}.
   */
  public static IdentityFile of(ActorSystem<?> system, Settings settings) {

    if (!settings.storesOnDisk()) {
      return IdentityFile.NONE;
    }
    NodeStorage storage = new NodeStorage(system, settings);
    try {
      return settings.node().storage().hasEmbeddedJournal()
          ? new IdentityOnDisk(storage.disk())
          : new IdentityOnDisk(storage.inJournal(NAME), false);
    } catch (IOException e) {
      throw DataClaim.refusal("can't read the identity of the data: " + e.getMessage());
    }
  }

  /** The ID of a directory's cluster; empty if its identity lacks one, or is damaged. */
  static Optional<String> cluster(Disk disk) throws IOException {
    return decode(Note.inFile(disk, NAME).read())
        .map(Identity::cluster)
        .filter(id -> !id.isEmpty());
  }

  /** The warning that a start would log about that directory's identity, if any. */
  static Optional<String> preview(Disk disk) throws IOException {
    String text = Note.inFile(disk, NAME).read();
    return text.isEmpty() || decode(text).isPresent() ? Optional.empty() : Optional.of(DAMAGED);
  }

  @Override
  public Identity found() {
    return found;
  }

  @Override
  public void write(Identity identity) throws IOException {
    note.write(withChecksum(identity.text()));
  }

  private static Optional<Identity> decode(String text) {
    String content = text.substring(0, Math.max(0, text.lastIndexOf(CHECKSUM)));
    return withChecksum(content).equals(text) ? Identity.parse(content) : Optional.empty();
  }

  private static String withChecksum(String content) {
    CRC32C sum = new CRC32C();
    sum.update(content.getBytes(UTF_8));
    return content + CHECKSUM + Long.toHexString(sum.getValue()) + "\n";
  }
}
