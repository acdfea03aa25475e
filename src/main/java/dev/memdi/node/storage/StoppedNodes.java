package dev.memdi.node.storage;

import dev.memdi.durable.ReadOnlyLogs;
import dev.memdi.durable.disk.FileDisk;
import dev.memdi.durable.disk.ReadOnlyDisk;
import dev.memdi.engine.Engine;
import dev.memdi.engine.EngineOptions;
import dev.memdi.recovery.salvage.Survivors;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;

/** Opens the data directories of stopped nodes for {@code memdi salvage}. It writes to none. */
public final class StoppedNodes implements Closeable {
  private final BiFunction<String, EngineOptions, Engine> engines;
  private final Path scratch;
  private final Set<Path> locked = new HashSet<>();
  private final List<Closeable> open = new ArrayList<>();

  private StoppedNodes(BiFunction<String, EngineOptions, Engine> engines, Path scratch) {
    this.engines = engines;
    this.scratch = scratch;
  }

  /**
   * @param engines opens an engine by its name
   */
  public static Survivors.Opener opener(BiFunction<String, EngineOptions, Engine> engines) {
    return (directories, scratch) -> {
      StoppedNodes nodes = new StoppedNodes(engines, scratch);
      try {
        return nodes.open(directories);
      } catch (IOException | RuntimeException e) {
        nodes.close();
        throw e;
      }
    };
  }

  private Survivors open(List<Path> directories) throws IOException {
    List<String> warnings = new ArrayList<>();
    List<StoppedNode> nodes = new ArrayList<>();
    List<String> unusable = new ArrayList<>();
    Set<Path> seen = new HashSet<>();
    for (Path directory : directories) {
      ReadOnlyDisk.open(directory).close(); // its messages name a wrong path
      if (seen.add(directory.toRealPath())) {
        lock(directory);
        try {
          nodes.add(StoppedNode.read(directory));
        } catch (AccessDeniedException e) {
          throw e; // another user can read all of it
        } catch (IOException | UncheckedIOException e) {
          String why = String.valueOf(e.getMessage());
          unusable.add(why.contains(directory.toString()) ? why : directory + ": " + why);
          warnings.add("%s is skipped: %s".formatted(directory, why));
        }
      } else {
        warnings.add(directory + " was given twice, and counts once");
      }
    }
    if (nodes.isEmpty()) {
      throw new IOException(String.join("; ", unusable));
    }
    requireOneCluster(nodes);
    requireOwnPlaces(nodes);
    List<Survivors.Node> opened = new ArrayList<>();
    for (StoppedNode node : nodes) {
      opened.add(open(node));
    }
    nodes.sort(
        Comparator.comparingInt((StoppedNode node) -> node.catalog().generation())
            .thenComparingLong(node -> node.catalog().epoch())
            .reversed());
    List<Survivors.StoredKeyspace> keyspaces = SurvivingKeyspaces.of(nodes, warnings);
    return new Survivors(opened, keyspaces, nodes.getFirst().catalog(), warnings, this);
  }

  private static void requireOneCluster(List<StoppedNode> nodes) throws IOException {
    List<StoppedNode> known = nodes.stream().filter(node -> node.cluster().isPresent()).toList();
    for (StoppedNode node : known) {
      if (!node.cluster().equals(known.getFirst().cluster())) {
        throw new IOException(
            "%s and %s are of different clusters: salvage each cluster by itself"
                .formatted(known.getFirst().path(), node.path()));
      }
    }
  }

  /** Nodes on different machines may have used the same path. Here it has the files of only one. */
  private static void requireOwnPlaces(List<StoppedNode> nodes) throws IOException {
    Map<Path, StoppedNode> owners = new HashMap<>();
    for (StoppedNode node : nodes) {
      for (Path place : List.of(node.journal(), node.snapshots())) {
        StoppedNode other = owners.putIfAbsent(place.toRealPath(), node);
        if (other != null && !other.name().equals(node.name())) {
          throw new IOException(
              ("the nodes of %s and %s both had their journal or their snapshots in %s. Copy each"
                      + " node's files into a copy of its data directory")
                  .formatted(other.path(), node.path(), place));
        }
      }
    }
  }

  private void lock(Path directory) throws IOException {
    if (locked.add(directory.toRealPath())) {
      open.add(FileDisk.lockForReading(directory));
    }
  }

  private Survivors.Node open(StoppedNode node) throws IOException {
    lock(node.journal());
    lock(node.snapshots());
    ReadOnlyLogs logs =
        new ReadOnlyLogs(
            ReadOnlyDisk.open(node.journal()),
            ReadOnlyDisk.open(node.snapshots()),
            (disk, name) -> ReadOnlyDisk.open(Path.of(disk.place(), name)));
    open.add(logs);
    return new Survivors.Node(
        node.name(),
        node.path().toString(),
        logs,
        keyspace -> {
          String engine = node.engines().get(keyspace.id());
          return engine == null
              ? Survivors.Copies.NONE
              : CopiedStores.of(node.path().resolve("engine-" + engine), engine, scratch, engines);
        });
  }

  @Override
  public void close() throws IOException {
    while (!open.isEmpty()) {
      open.removeLast().close();
    }
  }
}
