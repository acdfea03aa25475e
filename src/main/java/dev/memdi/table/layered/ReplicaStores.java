package dev.memdi.table.layered;

import dev.memdi.engine.Engine;
import dev.memdi.engine.EngineException;
import dev.memdi.engine.EngineStore;
import dev.memdi.table.BPlusTree;
import java.util.HexFormat;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The stores of one replica in an engine. Usually there is one, and a second while a snapshot
 * arrives. A store that is not open is <i>unused</i>. Unused stores are deleted when no snapshot on
 * disk can name them, unless the replica's log is in quarantine.
 *
 * <p>Thread-safe. The synchronized methods wait for the disk; the others never do.
 */
public final class ReplicaStores {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicaStores.class);

  /** An open store. */
  public record Named(String name, EngineStore store) {}

  private final String engineName;
  private final Engine engine;
  private final String prefix;
  private final LongSupplier random;
  private final FlushRules rules;
  private final Map<String, EngineStore> open = new ConcurrentHashMap<>();
  private final Queue<EngineStore> abandoned = new ConcurrentLinkedQueue<>();
  private final AtomicLong progress = new AtomicLong();
  private volatile boolean unusedAreObsolete;
  private volatile boolean quarantined;
  private volatile BPlusTree.View flushedRanges = new BPlusTree().view();

  /**
   * @param engineName the value of the setting {@code engine}
   * @param replica a name for a store, without a dot, that no other replica of the node has
   * @param random any thread may call it
   */
  public ReplicaStores(
      String engineName, Engine engine, String replica, LongSupplier random, FlushRules rules) {
    this.engineName = engineName;
    this.engine = engine;
    this.prefix = replica + ".";
    this.random = random;
    this.rules = rules;
  }

  public String engineName() {
    return engineName;
  }

  public FlushRules rules() {
    return rules;
  }

  /** The removed ranges of the latest flush that had any, and has ended. */
  BPlusTree.View flushedRanges() {
    return flushedRanges;
  }

  void setFlushedRanges(BPlusTree.View ranges) {
    flushedRanges = ranges;
  }

  /** A number that grows while a delta is saved, flushed or dropped. */
  public long progress() {
    return progress.get();
  }

  void progressed() {
    progress.incrementAndGet();
  }

  /** The size of the open stores on disk. */
  public long diskBytes() {
    return open.values().stream().mapToLong(EngineStore::diskBytes).sum();
  }

  /**
   * The replica's actors have stopped, so all stores are unused.
   *
   * @param obsolete whether the replica has no snapshot on disk, and none can come back
   */
  public void abandon(boolean obsolete) {
    unusedAreObsolete = obsolete;
    abandoned.addAll(open.values());
    open.clear();
  }

  /** While the log is in quarantine, the unused stores may hold the only copy of some data. */
  public void setQuarantined(boolean quarantined) {
    this.quarantined = quarantined;
  }

  /** Deletes the unused stores, if that is safe. */
  public synchronized void deleteUnused() {
    closeAbandoned();
    if (unusedAreObsolete && !quarantined) {
      for (String name : engine.names()) {
        if (name.startsWith(prefix) && !open.containsKey(name)) {
          deleteOrWarn(name);
        }
      }
    }
  }

  /** See {@link EngineStore#erase}. It throws while there is an unused store. */
  public void erase() {
    if (engine.names().stream().anyMatch(it -> it.startsWith(prefix) && !open.containsKey(it))) {
      throw EngineException.failure("an unused store " + prefix + "* is not deleted yet", null);
    }
    open.values().forEach(EngineStore::erase);
  }

  /** Creates an empty store, under a name that no snapshot has. */
  public synchronized Named create() {
    return open(prefix + HexFormat.of().toHexDigits(random.getAsLong()));
  }

  synchronized Named open(String name) {
    closeAbandoned();
    EngineStore store = engine.open(name);
    open.put(name, store);
    return new Named(name, store);
  }

  /** Makes a store unused that another one has replaced. */
  synchronized void close(Named replaced) {
    replaced.store().close();
    open.remove(replaced.name());
  }

  /** Deletes a store that no snapshot names. */
  public synchronized void delete(Named unnamed) {
    close(unnamed);
    deleteOrWarn(unnamed.name());
  }

  /**
   * A snapshot that names no unused store was saved. One that recovery has found does not count:
   * its name may not be durable, so a loss of power could bring back the one before.
   */
  public synchronized void saved() {
    unusedAreObsolete = true;
    deleteUnused();
  }

  /** A store that stays only takes space, and the next flush tries again. */
  private void deleteOrWarn(String name) {
    try {
      engine.delete(name);
    } catch (EngineException e) {
      LOG.warn("can't delete the unused store {}: {}", name, e.getMessage());
    }
  }

  private void closeAbandoned() {
    for (EngineStore store = abandoned.poll(); store != null; store = abandoned.poll()) {
      store.close();
    }
  }
}
