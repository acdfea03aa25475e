package dev.memdi.node.storage;

import dev.memdi.api.Bytes;
import dev.memdi.api.KeyspaceLayout;
import dev.memdi.catalog.entry.CatalogCodec;
import dev.memdi.catalog.entry.ClusterCatalog;
import dev.memdi.catalog.entry.CreatedKeyspaces;
import dev.memdi.durable.DataDirectory;
import dev.memdi.durable.Note;
import dev.memdi.durable.disk.Disk;
import dev.memdi.durable.disk.JournalDirectory;
import dev.memdi.durable.disk.ReadOnlyDisk;
import dev.memdi.durable.disk.SmallFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The small files of a stopped node's data directory.
 *
 * @param cluster its ID; empty in the directories of the first release
 * @param leaderless the configured leaderless keyspaces that have logs
 * @param engines by the {@linkplain EngineNotes IDs} of keyspaces
 * @param journal the directory with the journal's files
 * @param snapshots the directory with the snapshots
 */
record StoppedNode(
    Path path,
    String name,
    Optional<String> cluster,
    KeyspaceLayout layout,
    CreatedKeyspaces created,
    List<String> leaderless,
    Map<String, String> engines,
    ClusterCatalog catalog,
    Path journal,
    Path snapshots) {

  private static final String OTHER_JOURNAL =
      "Salvage reads only memdi's own journal. For logs in PostgreSQL or another journal, restore"
          + " that database and start the nodes";

  static StoppedNode read(Path path) throws IOException {
    Disk disk = ReadOnlyDisk.open(path);
    DataDirectory data = new DataDirectory(disk);
    DataDirectory.Owner owner =
        data.owner()
            .orElseThrow(() ->
                new IOException(
                    "%s is no data directory of a node: memdi.properties is missing or blank. %s"
                        .formatted(path, OTHER_JOURNAL)));
    List<Path> places = new ArrayList<>(List.of(path));
    Note.inFile(disk, StorageCheck.PLACES).read().lines().map(Path::of).forEach(places::add);
    Optional<Path> journal = PluginPlaces.firstWith(places, JournalDirectory::isOfJournal);
    Optional<Path> snapshots = PluginPlaces.firstWith(places, JournalDirectory::isOfSnapshots);
    for (Path place : places) {
      if (!Files.isDirectory(place) && (journal.isEmpty() || snapshots.isEmpty())) {
        throw new IOException(
            ("the node of %s had its journal or its snapshots in %s, which is not there. Mount it"
                    + " at that path, or copy its files into a copy of the data directory")
                .formatted(path, place));
      }
    }
    return new StoppedNode(
        path,
        owner.node(),
        IdentityOnDisk.cluster(disk),
        owner.keyspaces().orElse(new KeyspaceLayout(List.of())),
        StoredKeyspaces.read(data, owner.node()).found(),
        UnusedData.withLogs(Note.inFile(disk, StorageCheck.LEADERLESS)),
        data.engines(),
        catalog(disk),
        journal.orElseThrow(() -> new IOException(path + " has no journal. " + OTHER_JOURNAL)),
        snapshots.orElse(path));
  }

  /** The cache adds only settings, so its damage must not keep anyone from the keys. */
  private static ClusterCatalog catalog(Disk disk) {
    try {
      byte[] cached = new SmallFile(disk, CatalogFiles.CACHED).read();
      return cached.length == 0 ? ClusterCatalog.NONE : CatalogCodec.decode(Bytes.wrap(cached));
    } catch (IOException _) {
      return ClusterCatalog.NONE;
    }
  }
}
