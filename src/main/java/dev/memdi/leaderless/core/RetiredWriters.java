package dev.memdi.leaderless.core;

import dev.memdi.leaderless.core.version.DotSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Keeps clocks small in messages and in the contexts of clients. A clock has an entry for each
 * process that has ever written, for good. But the entries of ended processes hardly change, and
 * soon all replicas have the same. These are the <i>past</i>. Who has told the name of its past
 * gets that name instead of the writes.
 *
 * <p>Nothing is forgotten, and nobody has to agree. A clock is understood as it was, or not at all.
 */
public final class RetiredWriters {
  /** With fewer ended processes, clocks are small anyway. */
  private static final int ENOUGH_WRITERS = 16;

  /** A replica that is behind by more changes than that gets whole clocks. */
  private static final int KEPT = 16;

  private final LeaderlessRules rules;
  private final Map<Long, RetiredEntries> kept =
      new LinkedHashMap<>(); // by name, the latest one last
  private final Map<String, Long> reported = new TreeMap<>(); // by each node in its last message
  private final Map<String, Long> reached = new TreeMap<>(); // the latest one that each node had
  private Incarnations incarnations = Incarnations.UNKNOWN;
  private DotSet vector = DotSet.NONE;
  private RetiredEntries latest = RetiredEntries.of(DotSet.NONE);

  public RetiredWriters(LeaderlessRules rules) {
    this.rules = rules;
  }

  /** These processes are in the cluster now. */
  public void changed(Incarnations now) {
    if (!now.equals(incarnations)) {
      DotSet taken = vector;
      incarnations = now;
      vector = DotSet.NONE;
      latest = RetiredEntries.of(DotSet.NONE); // a process that seemed to have ended may live
      update(taken);
    }
  }

  /** This replica has taken in these writes. */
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
    kept.remove(latest.name());
    kept.put(latest.name(), latest);
    if (kept.size() > KEPT) {
      kept.remove(kept.keySet().iterator().next());
    }
  }

  /** What this replica tells others. Empty while there is too little to leave out. */
  public Optional<RetiredEntries> latest() {
    return Optional.ofNullable(kept.get(latest.name()));
  }

  /** A node has told the name of its past, or that it has none. */
  public void reported(String node, Optional<Long> name) {
    name.ifPresentOrElse(known -> reported.put(node, known), () -> reported.remove(node));
  }

  /** What to leave out of messages to a node. */
  public Optional<RetiredEntries> knownTo(String node) {
    return Optional.ofNullable(reported.get(node)).map(kept::get);
  }

  /**
   * What to leave out of contexts. Clients may bring them to any node, also to one that is behind.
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
   * The past that was left out of a clock. A replica that has never had it can still find it: it is
   * the present one without the processes that the clock has.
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
