package dev.memdi.node.storage;

import dev.memdi.api.KeyspaceLayout;
import dev.memdi.api.jdk.IoFunction;
import dev.memdi.cluster.admission.AdmissionStatus;
import dev.memdi.config.InvalidConfigException;
import dev.memdi.config.NodeSettings;
import dev.memdi.config.Settings;
import dev.memdi.durable.DataDirectory;
import dev.memdi.durable.disk.Disk;
import dev.memdi.durable.disk.ReadOnlyDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.cluster.Cluster;

/** Claims the data directory for this node, before anything is read or written there. */
public final class DataClaim {
  private DataClaim() {}

  /**
   * Does nothing if the node has no data on disk, or does not use the embedded plugins. Returns the
   * keyspaces that were created at run time, as the directory has them.
   *
   * @throws InvalidConfigException if the directory belongs to another node, has other keyspaces,
   *     or cannot be used
   */
  public static StoredKeyspaces make(ActorSystem<?> system, Settings settings) {
    NodeSettings.Storage storage = settings.node().storage();
    refuseStrandedData(settings);
    if (!settings.storesOnDisk() || !storage.isEmbedded()) {
      return StoredKeyspaces.NONE;
    }
    KeyspaceLayout keyspaces = settings.cluster().keyspaces().layout();
    String name = settings.node().name();
    try {
      var data = new DataDirectory(new NodeStorage(system, settings).disk());
      data.claim(name, keyspaces).ifPresent(DataClaim::refuse);
      StoredKeyspaces created = StoredKeyspaces.read(data, name);
      created.conflict(settings.cluster()::hasKeyspace).ifPresent(DataClaim::refuse);
      whenInCluster(system, () -> note(data, name, keyspaces));
      return settings.cluster().keyspaces().areOnDisk()
          ? created
          : StoredKeyspaces.notIn(created.claimed());
    } catch (IOException e) {
      throw refusal(String.valueOf(e.getMessage()));
    }
  }

  /**
   * Throws as {@link #make} would, but changes and locks nothing.
   *
   * @param warnings gets what may make other nodes refuse the directory
   */
  public static void check(Settings settings, Consumer<String> warnings) {
    NodeSettings.Storage storage = settings.node().storage();
    Path directory = Path.of(storage.data());
    refuseStrandedData(settings);
    if (!settings.storesOnDisk() || !storage.isEmbedded() || !DataDirectory.isClaimed(directory)) {
      return;
    }
    String name = settings.node().name();
    try (Disk disk = ReadOnlyDisk.open(directory)) {
      var data = new DataDirectory(disk);
      data.check(name, settings.cluster().keyspaces().layout()).ifPresent(DataClaim::refuse);
      StoredKeyspaces.read(data, name)
          .conflict(settings.cluster()::hasKeyspace)
          .ifPresent(DataClaim::refuse);
      IdentityOnDisk.preview(disk).ifPresent(warnings);
    } catch (IOException e) {
      throw refusal(String.valueOf(e.getMessage()));
    }
  }

  /** Whether there is a data directory, and some node has claimed it. */
  static boolean isClaimed(Settings settings) {
    String data = settings.node().storage().data();
    return !data.isBlank() && DataDirectory.isClaimed(Path.of(data));
  }

  /** Reads from the data directory without a lock. Empty if no node has claimed it. */
  static <T> Optional<T> peek(Settings settings, IoFunction<DataDirectory, T> reading) {
    if (!isClaimed(settings)) {
      return Optional.empty();
    }
    try (Disk disk = ReadOnlyDisk.open(Path.of(settings.node().storage().data()))) {
      return Optional.of(reading.apply(new DataDirectory(disk)));
    } catch (IOException e) {
      throw refusal(String.valueOf(e.getMessage()));
    }
  }

  /** The keyspaces in the data directory, as {@link #peek} reads them. */
  static StoredKeyspaces peekKeyspaces(Settings settings) {
    return peek(settings, data -> StoredKeyspaces.read(data, settings.node().name()))
        .orElse(StoredKeyspaces.NONE);
  }

  /** The directory may have the only replica of something, which no other node would get. */
  private static void refuseStrandedData(Settings settings) {
    if (!settings.node().holdsData() && isClaimed(settings)) {
      refuse(
          ("%s holds data, but memdi.node.holds-data is off. Drain it first: start the node with"
                  + " holds-data = on, and run memdi drain %s --wait. Then move that directory"
                  + " away")
              .formatted(settings.node().storage().data(), settings.node().name()));
    }
  }

  /** Runs a write once the node is in its cluster, and the cluster has accepted its data. */
  static void whenInCluster(ActorSystem<?> system, Runnable write) {
    Executor blocking = system.dispatchers().lookup(DispatcherSelector.blocking());
    Cluster.get(Adapter.toClassic(system))
        .registerOnMemberUp(
            () -> AdmissionStatus.of(system).whenOpen(() -> blocking.execute(write)));
  }

  private static void note(DataDirectory data, String name, KeyspaceLayout keyspaces) {
    try {
      data.note(name, keyspaces);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write the list of keyspaces to the data directory", e);
    }
  }

  @SuppressWarnings("DoNotCallSuggester") // meant for Optional.ifPresent
  static void refuse(String why) {
    throw refusal(why);
  }

  static InvalidConfigException refusal(String why) {
    return new InvalidConfigException(List.of("memdi.node.data: " + why));
  }
}
