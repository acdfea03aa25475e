package dev.memdi.node.storage;

import dev.memdi.api.Bytes;
import dev.memdi.catalog.CatalogFileWriter;
import dev.memdi.catalog.entry.CatalogFile;
import dev.memdi.catalog.entry.ClusterCatalog;
import dev.memdi.config.Settings;
import dev.memdi.durable.Note;
import dev.memdi.durable.disk.Disk;
import dev.memdi.durable.disk.ReadOnlyDisk;
import dev.memdi.durable.disk.SmallFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * The two files that a node with a disk keeps about the catalog, besides its replica.
 *
 * @param cached the whole catalog, as the node last knew it
 * @param generation which generation it takes part in
 */
public record CatalogFiles(CatalogFile cached, CatalogFile generation) {
  static final String CACHED = "catalog";

  /** Empty if the catalog is in memory. A directory must be {@linkplain DataClaim claimed}. */
  public static Optional<CatalogFiles> of(ActorSystem<?> system, Settings settings) {
    if (!settings.storesOnDisk() || !settings.cluster().keyspaces().areOnDisk()) {
      return Optional.empty();
    }
    NodeStorage storage = new NodeStorage(system, settings);
    try {
      return Optional.of(
          settings.node().storage().isEmbedded()
              ? new CatalogFiles(
                  new OnDisk(new SmallFile(storage.disk(), CACHED)),
                  new OnDisk(new SmallFile(storage.disk(), "catalog-generation")))
              : new CatalogFiles(
                  new InJournal(storage.inJournal("catalog")),
                  new InJournal(storage.inJournal("generation"))));
    } catch (IOException e) {
      throw new UncheckedIOException("can't open the node's cached catalog", e);
    }
  }

  /**
   * Reads the cached catalog in the data directory without a lock, before the node starts. {@link
   * ClusterCatalog#NONE} if there is none.
   */
  public static ClusterCatalog peek(Settings settings) {
    if (!settings.cluster().keyspaces().areOnDisk() || !DataClaim.isClaimed(settings)) {
      return ClusterCatalog.NONE;
    }
    try (Disk disk = ReadOnlyDisk.open(Path.of(settings.node().storage().data()))) {
      return CatalogFileWriter.read(new OnDisk(new SmallFile(disk, CACHED)))
          .orElse(ClusterCatalog.NONE);
    } catch (IOException e) {
      throw DataClaim.refusal(String.valueOf(e.getMessage()));
    }
  }

  private record OnDisk(SmallFile file) implements CatalogFile {
    @Override
    public Bytes read() throws IOException {
      return Bytes.wrap(file.read());
    }

    @Override
    public void write(Bytes content) throws IOException {
      file.write(content.array());
    }
  }

  /** For a node that has a database in place of a data directory. */
  private static final class InJournal implements CatalogFile {
    private final Note note;
    private volatile Bytes content; // so that actors which read it do not wait for the database

    InJournal(Note note) throws IOException {
      this.note = note;
      this.content = Bytes.wrap(Base64.getDecoder().decode(note.read()));
    }

    @Override
    public Bytes read() {
      return content;
    }

    @Override
    public void write(Bytes next) throws IOException {
      note.write(Base64.getEncoder().encodeToString(next.array()));
      content = next;
    }
  }
}
