package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Key;
import dev.memdi.api.Result;
import dev.memdi.api.Revision;
import dev.memdi.leaderless.core.PartitionState;
import dev.memdi.leaderless.core.WriteHistory;
import dev.memdi.leaderless.core.replication.ReadQuorum;
import dev.memdi.leaderless.core.version.CounterEntry;
import dev.memdi.leaderless.core.version.Dot;
import dev.memdi.leaderless.core.version.DotSet;
import dev.memdi.leaderless.core.version.KeyVersions;
import dev.memdi.leaderless.core.version.TableKeys;
import dev.memdi.leaderless.core.version.Version;
import dev.memdi.leaderless.core.version.VisibleVersions;
import dev.memdi.leaderless.data.PartitionListener;
import dev.memdi.leaderless.data.PublishedKeys;
import dev.memdi.sim.engine.SimNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The invariants of a partition's replicas, during faults and afterwards. A failure's message names
 * its check.
 */
final class LeaderlessChecks {
  /** A replica's state at the last check. Most steps do not change it. */
  private record Checked(DotSet seen, KeyVersions versions) {}

  private final List<Key> keys =
      Stream.concat(LeaderlessClients.CHECKED.stream(), CollectionRequests.ROWS.stream()).toList();
  private final boolean checksEachStep;
  private final Consumer<Throwable> whenBroken;
  private final WriteHistory history = new WriteHistory();
  private final Map<String, PartitionState> states = new TreeMap<>();
  private final Map<String, Checked> checked = new HashMap<>(); // by node and key
  private final Map<String, List<Dot>> dots = new HashMap<>(); // by key and stamp
  private final Map<Dot, Long> stamps = new HashMap<>();
  private final Set<Dot> lastBrief = new TreeSet<>(); // no write of that key has replaced them
  private final Set<String> catchingUp = new TreeSet<>();
  private DotSet acknowledged = DotSet.NONE; // by a quorum
  private int quorumReads;

  /**
   * @param checksEachStep false to check only effects that users see, at the end
   * @param whenBroken ends the run
   */
  LeaderlessChecks(boolean checksEachStep, Consumer<Throwable> whenBroken) {
    this.checksEachStep = checksEachStep;
    this.whenBroken = whenBroken;
  }

  /** The replicas that run, by node. */
  Map<String, PartitionState> states() {
    return states;
  }

  DotSet acknowledged() {
    return acknowledged;
  }

  int quorumReads() {
    return quorumReads;
  }

  boolean isNobodyBehind() {
    return catchingUp.isEmpty();
  }

  /** A write that a quorum has may be lost only if a majority loses its data. */
  boolean othersRemember(SimNode machine) {
    DotSet[] others = {DotSet.NONE};
    states.forEach((node, state) -> {
      if (!node.equals(machine.name())) {
        others[0] = others[0].union(state.versionVector());
      }
    });
    return others[0].containsAll(acknowledged);
  }

  /**
   * @param published for other threads of the node
   */
  PartitionListener listener(String node, PublishedKeys published) {
    catchingUp.remove(node); // in an earlier incarnation
    return new PartitionListener() {
      @Override
      public void quorumChanged(ReadQuorum quorum) {
        published.quorumChanged(quorum);
      }

      @Override
      public void catchesUp(boolean catchesUp) {
        if (catchesUp) {
          catchingUp.add(node);
        } else {
          catchingUp.remove(node);
        }
      }

      @Override
      public void stepped(PartitionState state) {
        states.put(node, state);
        if (checksEachStep) {
          check(() -> tableIsItsHistory(node, state));
          check(() -> expiryUncoversNothing(node, state));
        }
      }

      @Override
      public void wrote(Dot dot, Key key, long stamp, boolean deletes, DotSet seen) {
        if (keys.contains(key)) {
          history.wrote(dot, key, deletes, seen);
          note(dot, key, stamp);
        } else if (key.equals(LeaderlessClients.BRIEF) && !deletes) {
          lastBrief.removeIf(seen::contains);
          lastBrief.add(dot);
          stamps.put(dot, stamp);
        }
      }

      @Override
      public void deletedElements(Dot dot, Key owner, Set<Key> others, PartitionState state) {
        for (Key key : keys) {
          boolean isDeleted =
              TableKeys.isElement(key)
                  && TableKeys.owner(key).equals(owner)
                  && !others.contains(key);
          if (isDeleted) {
            history.wrote(dot, key, true, state.seen(key));
          }
        }
      }

      @Override
      public void added(Dot dot, Key key, long stamp, long delta, DotSet seen) {
        if (keys.contains(key)) {
          history.added(dot, key, delta, seen);
          note(dot, key, stamp);
        }
      }
    };
  }

  /** An actor would continue after a failure. */
  private void check(Runnable assertion) {
    try {
      assertion.run();
    } catch (AssertionError e) {
      whenBroken.accept(e);
    }
  }

  private void note(Dot dot, Key key, long stamp) {
    dots.computeIfAbsent(key + "@" + stamp, _ -> new ArrayList<>()).add(dot);
    stamps.put(dot, stamp);
  }

  private List<Dot> dots(Key key, Revision revision) {
    return dots.getOrDefault(key + "@" + revision.index(), List.of());
  }

  /** Each replica shows the newest of those writes that it has seen. */
  private void tableIsItsHistory(String node, PartitionState state) {
    for (Key key : keys) {
      Checked now = new Checked(state.seen(key), state.get(key));
      if (!now.equals(checked.put(node + "/" + key, now))) {
        assertThat(dots(state, key))
            .as("TableIsItsHistory: %s of %s, which has seen %s", key, node, now.seen())
            .isEqualTo(history.visible(key, now.seen()));
        assertThat(sum(state, key))
            .as("TableIsItsHistory: %s at %s, which has seen %s", key, node, now.seen())
            .isEqualTo(history.sum(key, now.seen()));
      }
    }
  }

  /** With {@code merge = last}, no value shows beside a later one, even if that has expired. */
  private void expiryUncoversNothing(String node, PartitionState state) {
    if (lastBrief.isEmpty()) {
      return;
    }
    Key key = LeaderlessClients.BRIEF;
    for (Version shown : VisibleVersions.of(state.get(key).versions(), 0, false)) {
      assertThat(lastBrief.stream().filter(state.seen(key)::contains).map(stamps::get))
          .as("ExpiryUncoversNothing: %s at %s", shown, node)
          .allMatch(stamp -> stamp <= shown.stamp());
    }
  }

  /** The versions of a key that a replica shows. */
  static Set<Dot> dots(PartitionState state, Key key) {
    return state.get(key).versions().stream()
        .filter(version -> !version.isCancelled())
        .map(Version::dot)
        .collect(Collectors.toSet());
  }

  /** The value of a counter at a replica. */
  static long sum(PartitionState state, Key key) {
    return state.get(key).versions().stream()
        .flatMap(version -> version.counter().stream())
        .mapToLong(CounterEntry::amount)
        .sum();
  }

  /** A quorum read sees each write that a quorum had acknowledged before it began. */
  void quorumsMeet(Key key, Result result, DotSet before) {
    List<Optional<Dot>> found =
        result instanceof Result.Found value
            ? dots(key, value.revision()).stream().map(Optional::of).toList()
            : List.of(Optional.empty());
    check(() ->
        assertThat(found)
            .as("QuorumsMeet: %s after %s", key, before)
            .anyMatch(dot -> history.mayBeLast(key, dot, before, stamps::get)));
    quorumReads++;
  }

  /** A quorum has acknowledged a write. */
  void acknowledged(Key key, Result result) {
    List<Dot> done =
        switch (result) {
          case Result.Written written -> dots(key, written.revision());
          case Result.Deleted deleted -> dots(key, deleted.revision());
          case Result.Updated updated -> dots(key, updated.revision());
          default -> List.of();
        };
    if (done.size() == 1) { // else two nodes have used the same stamp
      acknowledged = acknowledged.union(done.getFirst());
    }
  }

  /** Checks the guarantees to users on a replica that has caught up. */
  void promisesAreKept(PartitionState state) {
    assertThat(state.versionVector().containsAll(acknowledged)).as("AcknowledgedIsHeld").isTrue();
    for (Key key : keys) {
      DotSet seen = state.seen(key); // also of writes that were lost with their nodes
      Set<Dot> shown = dots(state, key);
      lastIsNotReplaced(state, key);
      for (Dot dot : shown) {
        Optional<Dot> by = history.replacedBy(key, dot, seen);
        assertThat(by.filter(shown::contains)).as("SiblingsAreConcurrent: %s", key).isEmpty();
        assertThat(by).as("NothingComesBack: %s", key).isEmpty();
      }
      assertThat(shown)
          .as("AcknowledgedIsHeld: %s", key)
          .containsAll(history.visible(key, seen).stream().filter(acknowledged::contains).toList());
      assertThat(sum(state, key)).as("CountersAddUp: %s", key).isEqualTo(history.sum(key, seen));
    }
  }

  /**
   * An acknowledged write is visible, and the writes that it replaced are not, whatever their
   * stamps.
   */
  private void lastIsNotReplaced(PartitionState state, Key key) {
    Optional<Dot> last =
        state.get(key).versions().stream()
            .filter(version -> !version.isCounter())
            .max(Version.BY_STAMP)
            .map(Version::dot);
    assertThat(last.flatMap(dot -> history.replacedBy(key, dot, state.seen(key))))
        .as("AcknowledgedIsHeld: what has replaced the last version of %s", key)
        .satisfiesAnyOf(
            by -> assertThat(by).isEmpty(),
            by -> assertThat(acknowledged.contains(by.orElseThrow())).isFalse(),
            by -> assertThat(dots(state, key)).doesNotContain(by.orElseThrow()));
  }

  /** All replicas show the same, and know that they have everything. */
  void replicasAgree(Set<String> nodes, long now, boolean siblings) {
    List<PartitionState> replicas = nodes.stream().map(states::get).toList();
    assertThat(replicas.stream().map(PartitionState::versionVector).distinct())
        .as("ReplicasAgree: version vectors")
        .hasSize(1);
    assertThat(replicas.stream().map(PartitionState::openHash).distinct())
        .as("ReplicasAgree: open context")
        .hasSize(1);
    List<Key> all = new ArrayList<>(keys);
    all.addAll(LeaderlessClients.MORTALS);
    for (Key key : all) {
      Map<String, List<Version>> shown = new TreeMap<>();
      for (String node : nodes) {
        List<Version> versions = states.get(node).get(key).versions();
        shown.put(node, VisibleVersions.of(versions, now, siblings));
      }
      assertThat(Set.copyOf(shown.values())).as("ReplicasAgree: %s: %s", key, shown).hasSize(1);
    }
    assertThat(catchingUp).as("nodes that catch up").isEmpty();
  }
}
