package dev.memdi.node.storage;

import com.typesafe.config.Config;
import dev.memdi.admin.StoredData;
import dev.memdi.api.Finding;
import dev.memdi.api.Findings;
import dev.memdi.api.Keyspace;
import dev.memdi.api.KeyspaceLayout;
import dev.memdi.api.Keyspaces;
import dev.memdi.api.NodeId;
import dev.memdi.api.jdk.IoSupplier;
import dev.memdi.catalog.entry.CreatedKeyspaces;
import dev.memdi.config.InvalidConfigException;
import dev.memdi.config.NodeSettings;
import dev.memdi.config.Settings;
import dev.memdi.durable.DataDirectory;
import dev.memdi.durable.JournalQuarantine;
import dev.memdi.durable.Note;
import dev.memdi.durable.SnapshotNote;
import dev.memdi.durable.disk.Disk;
import dev.memdi.durable.disk.ReadOnlyDisk;
import dev.memdi.raft.environment.ReplicaEnvironment;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares what a node has stored with its settings, before any log is opened. It deletes nothing.
 * The node does not start if it would misread its data, and warns of data that it does not use.
 */
public final class StorageCheck {
  private static final Logger LOG = LoggerFactory.getLogger(StorageCheck.class);
  static final String LEADERLESS = "leaderless-keyspaces.txt";
  static final String PLACES = "plugin-directories.txt";
  private static final String ORIGIN = "journal-of-snapshots.txt";

  /** The stores of leaderless keyspaces in storage engines. */
  public interface UnusedStores {
    /** Deletes those of one keyspace. Blocks. */
    void delete(String keyspace) throws IOException;
  }

  /** The data and the notes that a node starts with. */
  public record Found(StoredData.Source data, StoredKeyspaces keyspaces) {}

  private final UnusedStores stores;
  private final ActorSystem<?> system;
  private final Settings settings;
  private final Findings findings;
  private final NodeSettings.Storage storage;
  private final NodeStorage places;
  private final String node;
  private final KeyspaceLayout layout;
  private @Nullable LayoutNote
      layoutNote; // only one may write, also if the database is tried again

  private StorageCheck(
      ActorSystem<?> system, Settings settings, Findings findings, UnusedStores stores) {
    this.stores = stores;
    this.system = system;
    this.settings = settings;
    this.findings = findings;
    this.storage = settings.node().storage();
    this.places = new NodeStorage(system, settings);
    this.node = settings.node().name();
    this.layout = settings.cluster().keyspaces().layout();
  }

  /**
   * Call it after {@link DataClaim#make}. A node with keyspaces in a database waits here until the
   * database answers.
   *
   * @throws InvalidConfigException if the settings do not fit the stored data
   */
  public static Found run(
      ActorSystem<?> system,
      Settings settings,
      StoredKeyspaces claimed,
      Findings findings,
      UnusedStores stores) {
    if (!settings.node().holdsData()) {
      return new Found(StoredData.Source.NONE, claimed);
    }
    StorageCheck check = new StorageCheck(system, settings, findings, stores);
    try {
      StoredData.Source data = settings.cluster().areOnDisk() ? check.onDisk() : check.inMemory();
      LayoutNote note = check.layoutNote;
      boolean isInDatabase =
          !check.storage.isEmbedded() && settings.cluster().keyspaces().areOnDisk();
      return new Found(data, note != null && isInDatabase ? StoredKeyspaces.in(note) : claimed);
    } catch (IOException e) {
      throw DataClaim.refusal(String.valueOf(e.getMessage()));
    }
  }

  /**
   * Like {@link #run} for the data directory, but changes and locks nothing.
   *
   * @param config with the directories of the embedded plugins filled in
   * @param warnings gets the data that the node would not use
   */
  public static void preview(Config config, Settings settings, Consumer<String> warnings) {
    NodeSettings.Storage storage = settings.node().storage();
    if (!DataClaim.isClaimed(settings)) {
      return;
    }
    if (!settings.cluster().areOnDisk() || !storage.isEmbedded()) {
      if (!settings.cluster().areOnDisk() || hasLogs(settings)) {
        warnings.accept(storage.data() + " holds data, but no keyspace would be kept there");
      }
      return;
    }
    try (Disk disk = ReadOnlyDisk.open(Path.of(storage.data()))) {
      PluginPlaces.of(storage, config)
          .problem(Note.inFile(disk, PLACES).read())
          .ifPresent(DataClaim::refuse);
      if (storage.hasEmbeddedJournal()) {
        checkStores(settings, PluginPlaces.of(storage, config).hasJournalFiles());
        new SnapshotOrigin(Note.inFile(disk, ORIGIN))
            .checkOwnPlugins()
            .ifPresent(StorageCheck::refuseJournal);
      }
      UnusedData.unusedWith(Note.inFile(disk, LEADERLESS), settings.cluster().leaderless()).stream()
          .map(
              "keyspace %s has data on disk, but is missing in memdi.keyspaces or in memory"
                  ::formatted)
          .forEach(warnings);
    } catch (IOException e) {
      throw DataClaim.refusal(String.valueOf(e.getMessage()));
    }
  }

  /** False for a directory that only storage engines have used. */
  private static boolean hasLogs(Settings settings) {
    return DataClaim.peek(settings, DataDirectory::wasUsed).orElse(false);
  }

  private StoredData.Source onDisk() throws IOException {
    if (storage.isEmbedded()) {
      PluginPlaces.of(storage, system.settings().config())
          .check(Note.inFile(places.disk(), PLACES))
          .ifPresent(DataClaim::refuse);
    } else if (hasLogs(settings)) {
      warn(storage.data(), "memdi.node.journal is " + storage.journal());
    }
    if (!storage.hasEmbeddedJournal()) {
      return await(storage.journal(), this::openJournal);
    }
    checkStores(settings, PluginPlaces.of(storage, system.settings().config()).hasJournalFiles());
    if (storage.hasEmbeddedSnapshots()) {
      origin().checkOwnPlugins().ifPresent(StorageCheck::refuseJournal);
    } else {
      Note inDirectory = Note.inFile(places.disk(), ORIGIN);
      await(
              storage.snapshotStore(),
              () -> origin().checkOwnJournal(inDirectory, this::hasSnapshotsWithoutJournal))
          .ifPresent(StorageCheck::refuseJournal);
    }
    return serve(unused(Note.inFile(places.disk(), LEADERLESS)));
  }

  private StoredData.Source openJournal() throws IOException {
    JournalQuarantine.load(system, places.plugins(), node);
    if (layoutNote == null) {
      layoutNote = checkLayout();
    }
    origin().checkOtherJournal().ifPresent(StorageCheck::refuseJournal);
    return serve(unused(places.inJournal("leaderless")));
  }

  /**
   * Retries until the plugin answers, because its database may start at the same time as the node.
   */
  private <T> T await(String plugin, IoSupplier<T> attempt) throws IOException {
    CompletableFuture<?> stopped = system.getWhenTerminated().toCompletableFuture();
    while (true) {
      try {
        return attempt.get();
      } catch (IOException e) {
        if (stopped.isDone()) {
          throw e;
        }
        LOG.warn("waiting for {}: {}", plugin, e.getMessage());
        stopped.thenApply(_ -> true).completeOnTimeout(false, 1, TimeUnit.SECONDS).join();
      }
    }
  }

  private SnapshotOrigin origin() throws IOException {
    return new SnapshotOrigin(
        storage.hasEmbeddedSnapshots()
            ? Note.inFile(places.disk(), ORIGIN)
            : inSnapshots("memdi/%s/.journal".formatted(node)));
  }

  private SnapshotNote inSnapshots(String name) {
    return new SnapshotNote(system, storage.snapshotStore(), name);
  }

  /** Looks at the logs of the configured and the noted keyspaces. */
  private boolean hasSnapshotsWithoutJournal() throws IOException {
    if (PluginPlaces.of(storage, system.settings().config()).hasJournalFiles()) {
      return false;
    }
    List<String> logs = new ArrayList<>();
    CreatedKeyspaces noted = DataClaim.peekKeyspaces(settings).found();
    // an empty directory has no note, but a new cluster's default keyspace gets this shard
    logs.add(
        ReplicaEnvironment.logName(
            new NodeId(node, 0),
            settings.cluster().keyspaces().byDefault(),
            Keyspaces.FIRST_CREATED));
    for (Keyspace keyspace : noted.allGenerations(settings.cluster().keyspaces())) {
      for (int i = 0; i < keyspace.shards(); i++) {
        logs.add(ReplicaEnvironment.logName(new NodeId(node, 0), keyspace, keyspace.first() + i));
      }
    }

    settings.cluster().leaderless().forEach(each -> logs.addAll(places.partitionLogs(each.name())));
    for (String log : logs) {
      if (inSnapshots(log).exists()) {
        return true;
      }
    }
    return false;
  }

  /** A replica that finds no log deletes its store, which the right journal would still need. */
  private static void checkStores(Settings settings, boolean journalWasUsed) {
    if (!journalWasUsed
        && !DataClaim.peek(settings, DataDirectory::engines).orElse(Map.of()).isEmpty()) {
      refuseJournal(
          ("%s has data in a storage engine, but the journal is empty. Check the journal's"
                  + " directory or database. If its data is lost, start with an empty data directory")
              .formatted(settings.node().storage().data()));
    }
  }

  private static void refuseJournal(String why) {
    throw new InvalidConfigException(List.of("memdi.node.journal: " + why));
  }

  /** Does for another journal what {@link DataDirectory} does for a directory. */
  private LayoutNote checkLayout() throws IOException {
    LayoutNote note =
        new LayoutNote(
            places.inJournal("layout"),
            layout,
            storage.hasEmbeddedSnapshots(),
            system.dispatchers().lookup(DispatcherSelector.blocking()));
    checkStores(settings, !note.found().layout().isEmpty());
    layoutConflict(note.found()).ifPresent(StorageCheck::refuseJournal);
    DataClaim.whenInCluster(system, note::write); // a list that the others lack must not stay
    return note;
  }

  private Optional<String> layoutConflict(LayoutNote.Content noted) {
    if (noted.embeddedSnapshots().isEmpty()) {
      return Optional.empty();
    }
    if (Boolean.parseBoolean(noted.embeddedSnapshots()) != storage.hasEmbeddedSnapshots()) {
      return Optional.of(
          "the snapshots of the logs in %s are not in %s: correct memdi.node.snapshot-store"
              .formatted(storage.journal(), storage.snapshotStore()));
    }
    return KeyspaceLayout.parse(noted.layout())
        .flatMap(had -> layout.breakWith(had, "in " + storage.journal(), "in memdi.keyspaces"));
  }

  /** Only warns of unused data: a node without keyspaces on disk starts whatever it finds. */
  private StoredData.Source inMemory() {
    String place = storage.hasEmbeddedJournal() ? storage.data() : storage.journal();
    try {
      if (!storage.hasEmbeddedJournal()) {
        JournalQuarantine.load(system, places.plugins(), node);
        return beside(
            unused(places.inJournal("leaderless")),
            place,
            layoutConflict(LayoutNote.Content.parse(places.inJournal("layout").read())));
      }
      if (DataClaim.isClaimed(settings)) {
        return beside(
            unused(Note.inFile(places.disk(), LEADERLESS)),
            place,
            new DataDirectory(places.disk()).claim(node, layout));
      }
    } catch (IOException e) {
      LOG.warn("can't look for unused data in {}: {}", place, e.getMessage());
    }
    return StoredData.Source.NONE;
  }

  private StoredData.Source beside(UnusedData unused, String place, Optional<String> conflict) {
    if (conflict.isEmpty()) {
      return serve(unused);
    }
    warn(place, "all keyspaces are in memory (%s)".formatted(conflict.get()));
    return StoredData.Source.NONE;
  }

  private void warn(String place, String why) {
    findings.raise(
        "unused-storage",
        new Finding(
            Finding.Kind.UNUSED_DATA,
            "%s holds data, but %s. Correct the configuration to use the data again, or delete it there"
                .formatted(place, why)));
  }

  private UnusedData unused(Note note) throws IOException {
    Executor blocking = system.dispatchers().lookup(DispatcherSelector.blocking());
    return new UnusedData(note, places, stores, settings.cluster().leaderless(), blocking);
  }

  private StoredData.Source serve(UnusedData unused) {
    findings.watch(unused::findings);
    unused.resumeDrops();
    return unused;
  }
}
