package dev.memdi.node.shard;

import dev.memdi.api.Bytes;
import dev.memdi.api.NodeId;
import dev.memdi.cluster.peer.PeerNote;
import dev.memdi.cluster.peer.Peers;
import dev.memdi.config.DurableFile;
import dev.memdi.store.search.IndexMemory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Knows which search indexes have failed for lack of memory: on this node, also before its restart,
 * and on the others. It is a hint, so it is written without a sync. Thread-safe.
 */
public final class OversizedIndexes implements IndexMemory.Oversized, Peers.StatefulService {
  private static final Logger LOG = LoggerFactory.getLogger(OversizedIndexes.class);

  private final Peers peers;
  private final @Nullable Path directory;
  private final Executor writer;
  private final Object files = new Object();
  private final Set<Long> own = new TreeSet<>();
  private final Set<Long> announced = new TreeSet<>(); // they have failed in a present replica
  private final Map<NodeId, Set<Long>> ofOthers = new TreeMap<>();

  /**
   * @param directory gets an empty file for each index; null on a node without a data directory
   * @param writer may block
   */
  public OversizedIndexes(Peers peers, @Nullable Path directory, Executor writer) {
    this.writer = writer;
    this.peers = peers;
    this.directory = directory;
    if (directory != null && Files.isDirectory(directory)) {
      try (Stream<Path> all = Files.list(directory)) {
        all.map(file -> String.valueOf(file.getFileName()))
            .filter(name -> name.matches("[0-9a-f]{1,16}"))
            .forEach(name -> own.add(Long.parseUnsignedLong(name, 16)));
      } catch (IOException e) {
        LOG.warn("can't read which search indexes have failed: {}", e.toString());
      }
    }
  }

  @Override
  public synchronized boolean contains(long index) {
    return own.contains(index) || ofOthers.values().stream().anyMatch(it -> it.contains(index));
  }

  @Override
  public synchronized void set(long index, boolean isOversized) {
    announce(index, isOversized);
    if ((isOversized ? own.add(index) : own.remove(index)) && directory != null) {
      writer.execute(() -> store(directory, index));
    }
  }

  @Override
  public synchronized void withdraw(long index) {
    announce(index, false);
  }

  private void announce(long index, boolean isOversized) {
    if (isOversized ? announced.add(index) : announced.remove(index)) {
      peers.nodes().forEach(node -> send(node, index));
    }
  }

  /** Writes the present state, so the order of such calls does not matter. */
  private void store(Path parent, long index) {
    Path file = parent.resolve(Long.toHexString(index));
    synchronized (files) {
      try {
        if (isOwn(index)) {
          DurableFile.createPrivateDirectory(parent);
          Files.write(file, new byte[0]);
        } else {
          Files.deleteIfExists(file);
        }
      } catch (IOException e) {
        LOG.warn("can't record which search indexes have failed: {}", e.toString());
      }
    }
  }

  private synchronized boolean isOwn(long index) {
    return own.contains(index);
  }

  @Override
  public synchronized Bytes handle(NodeId from, PeerNote note) {
    Set<Long> indexes = ofOthers.computeIfAbsent(from, _ -> new TreeSet<>());
    if (note.kind() == 0) {
      indexes.remove(note.number());
    } else {
      indexes.add(note.number());
    }
    return Bytes.EMPTY;
  }

  @Override
  public synchronized void greet(NodeId node) {
    announced.forEach(index -> send(node, index));
  }

  @Override
  public synchronized void forget(NodeId node) {
    ofOthers.remove(node);
  }

  private void send(NodeId to, long index) {
    int kind = announced.contains(index) ? 1 : 0;
    peers.sendState(to, new PeerNote(PeerNote.Topic.OVERSIZED_INDEXES, kind, index, Bytes.EMPTY));
  }
}
