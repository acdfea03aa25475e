package dev.memdi.node.storage;

import dev.memdi.api.Bytes;
import dev.memdi.catalog.entry.CatalogFile;
import dev.memdi.config.NodeSettings;
import dev.memdi.config.Settings;
import dev.memdi.durable.DurableLog;
import dev.memdi.durable.JournalNote;
import dev.memdi.durable.disk.JournalDirectory;
import dev.memdi.durable.disk.SmallFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;

/** A file about the catalog in a node's data directory. */
public final class CatalogOnDisk implements CatalogFile {
  private static final String COPY = "catalog";
  private static final String GENERATION = "catalog-generation";

  private final SmallFile file;

  private CatalogOnDisk(SmallFile file) {
    this.file = file;
  }

  /** Empty if the catalog is in memory. A directory must be {@linkplain DataClaim claimed}. */
  public static Optional<CatalogFiles> of(ActorSystem<?> system, Settings settings) {
    NodeSettings.Storage storage = settings.node().storage();
    if (!settings.cluster().keyspaces().areOnDisk()) {
      return Optional.empty();
    }
    try {
      if (!storage.isEmbedded()) {
        var plugins = new DurableLog.Plugins(storage.journal(), storage.snapshotStore());
        String node = settings.node().name();
        return Optional.of(
            new CatalogFiles(
                new CatalogInJournal(JournalNote.of(system, plugins, node, "catalog")),
                new CatalogInJournal(JournalNote.of(system, plugins, node, "generation"))));
      }
      JournalDirectory directory =
          JournalDirectory.of(Adapter.toClassic(system), Path.of(storage.data()));
      return Optional.of(
          new CatalogFiles(
              new CatalogOnDisk(new SmallFile(directory.disk(), COPY)),
              new CatalogOnDisk(new SmallFile(directory.disk(), GENERATION))));
    } catch (IOException e) {
      throw new UncheckedIOException("can't open the node's copy of the catalog", e);
    }
  }

  @Override
  public Bytes read() throws IOException {
    return Bytes.wrap(file.read());
  }

  @Override
  public void write(Bytes content) throws IOException {
    file.write(content.array());
  }
}
