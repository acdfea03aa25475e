package dev.memdi.leaderless.core;

import dev.memdi.leaderless.core.version.DotSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.TreeMap;

/**
 * Keeps version vectors small in messages and in the contexts of clients. A vector has an entry for
 * each process that has ever written. The entries of ended processes hardly change, and soon all
 * replicas have the same {@link RetiredEntries}. A replica that has reported their hash gets only
 * that hash.
 *
 * <p>Nothing is pruned, and no agreement is needed. A vector is restored exactly, or not at all.
 */
public final class RetiredWriters {
  /** With fewer ended processes, vectors are small anyway. */
  private static final int ENOUGH_WRITERS = 16;

  /** A replica that is behind by more changes than this gets whole vectors. */
  private static final int KEPT = 16;

  private final LeaderlessRules rules;
  private final SequencedMap<Long, RetiredEntries> kept =
      new LinkedHashMap<>(); // by name, the latest one last
  private final Map<String, Long> reported = new TreeMap<>(); // by each node in its last message
  private final Map<String, Long> reached = new TreeMap<>(); // the latest one that each node had
  private Incarnations incarnations = Incarnations.UNKNOWN;
  private DotSet vector = DotSet.NONE;
  private RetiredEntries latest = RetiredEntries.of(DotSet.NONE);

  public RetiredWriters(LeaderlessRules rules) {
    this.rules = rules;
  }

  /** Updates the processes that are in the cluster. */
  public void changed(Incarnations now) {
    if (!now.equals(incarnations)) {
      DotSet taken = vector;
      incarnations = now;
      vector = DotSet.NONE;
      latest = RetiredEntries.of(DotSet.NONE); // a process that seemed to have ended may live
      update(taken);
    }
  }

  /** Finds the retired entries in this replica's present version vector. */
  public void update(DotSet now) {
    if (now.equals(vector)) {
      return;
    }
    vector = now;
    DotSet more = now.without(latest.writes()).of(incarnations::hasEnded);
    if (!more.isEmpty()) {
      latest = RetiredEntries.of(latest.writes().union(more));
      if (latest.writes().writers() >= rules.compressesFrom(ENOUGH_WRITERS)) {
        keep();
      }
    }
  }

  private void keep() {
    kept.putLast(latest.name(), latest);
    if (kept.size() > KEPT) {
      kept.pollFirstEntry();
    }
  }

  /** This replica's retired entries. Empty while there are too few to compress. */
  public Optional<RetiredEntries> latest() {
    return Optional.ofNullable(kept.get(latest.name()));
  }

  /** Notes the hash of a node's retired entries, or that it has none. */
  public void reported(String node, Optional<Long> name) {
    name.ifPresentOrElse(known -> reported.put(node, known), () -> reported.remove(node));
  }

  /** The entries to omit from messages to a node. */
  public Optional<RetiredEntries> knownTo(String node) {
    return Optional.ofNullable(reported.get(node)).map(kept::get);
  }

  /**
   * The entries to omit from contexts. Clients may bring these to any node, even one that is
   * behind.
   */
  public Optional<RetiredEntries> knownToAll() {
    reported.forEach((node, name) -> {
      if (kept.containsKey(name)) {
        reached.put(node, name);
      }
    });
    return kept.values().stream()
        .filter(retired -> reached.containsValue(retired.name()))
        .findFirst()
        .or(this::latest);
  }

  /**
   * Finds the entries that a compressed vector omits. A replica that never had that hash tries its
   * present entries, without the writers that the vector still has.
   */
  public Optional<RetiredEntries> find(long name, DotSet rest) {
    RetiredEntries known = kept.get(name);
    if (known == null) {
      known = RetiredEntries.of(latest.writes().of(writer -> !rest.hasWriter(writer)));
    }
    return rules.areSameRetired(known.name() == name)
        ? Optional.of(new RetiredEntries(name, known.writes()))
        : Optional.empty();
  }
}
