package dev.memdi.placement;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Clock;
import dev.memdi.api.Durability;
import dev.memdi.api.Key;
import dev.memdi.api.Keyspaces;
import dev.memdi.api.Operation;
import dev.memdi.api.Seats;
import dev.memdi.catalog.entry.CatalogEntry;
import dev.memdi.catalog.entry.ClusterCatalog;
import dev.memdi.catalog.entry.NodeEntries;
import dev.memdi.catalog.entry.TestCatalogs;
import dev.memdi.placement.core.DefaultPlacement;
import dev.memdi.placement.core.PlacementReport;
import dev.memdi.placement.core.ShardReport;
import dev.memdi.placement.core.Space;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A balancer of one shard with 100 MB, and what it writes to a catalog of its own. */
class BalancerTermTest {
  private static final long MB = 1 << 20;

  private final TreeMap<Key, CatalogEntry> entries = new TreeMap<>();
  private final Set<String> living = new TreeSet<>(Set.of("a", "b", "c"));
  private Set<String> voters = new TreeSet<>(living);
  private long millis = 1_000_000;
  private long clockIsAheadBy = 0; // of the time since the start
  private long revision = 1;
  private int copies = 3;
  private ClusterCatalog catalog = ClusterCatalog.NONE;

  private final Clock clock =
      new Clock() {
        @Override
        public long nanos() {
          return millis * 1_000_000;
        }

        @Override
        public long epochMillis() {
          return millis + clockIsAheadBy;
        }
      };

  private void write(Operation operation) {
    switch (operation) {
      case Operation.Set set -> entries.put(set.key(), CatalogEntry.parse(set.value()));
      case Operation.Batch batch -> batch.changes().forEach(this::write);
      default -> throw new AssertionError(operation);
    }
    catalog = catalog();
  }

  private ClusterCatalog catalog() {
    revision++;
    return TestCatalogs.of(revision, entries);
  }

  private void join(String node) {
    entries.put(
        Key.utf8("node/" + node),
        CatalogEntry.EMPTY.with("state", "in").with("since", Long.toString(clock.epochMillis())));
    catalog = catalog();
  }

  private BalancerTerm begin() {
    BalancerTerm.Goals goals =
        new BalancerTerm.Goals(
            any -> Keyspaces.single(1, Durability.MEMORY).inOrder(),
            copies,
            () -> DefaultPlacement.SETTINGS);
    return new BalancerTerm("a", goals, clock, catalog);
  }

  /** One round of reports from all living nodes, and what is written after it. */
  private Optional<Operation.Write> round(BalancerTerm term) {
    millis += 10_000;
    String leader = living.stream().filter(voters::contains).findFirst().orElseThrow();
    for (String node : living) {
      Space used = voters.contains(node) ? new Space(100 * MB, 0) : Space.NONE;
      List<ShardReport> leads =
          node.equals(leader)
              ? List.of(
                  new ShardReport(
                      0,
                      1,
                      used,
                      10,
                      List.copyOf(voters),
                      voters.stream().filter(living::contains).toList(),
                      0,
                      /* isLoadSteady= */ false))
              : List.of();
      term.heard(
          new NodeDescription(
              "", new Space(1000 * MB, Long.MAX_VALUE), new PlacementReport(node, used, leads)));
    }
    Optional<Operation.Write> written = term.next(catalog).map(BalancerTerm.Planned::write);
    written.ifPresent(this::write);
    return written;
  }

  private void rounds(BalancerTerm term, int count) {
    for (int i = 0; i < count; i++) {
      round(term);
      if (!voters.equals(assigned()) && !assigned().isEmpty()) {
        voters = new TreeSet<>(assigned()); // the shard carries it out
      }
    }
  }

  private Set<String> assigned() {
    return catalog.assignments().getOrDefault(0, Seats.ANYWHERE).nodes();
  }

  @Test
  void theReplicasOfADeadNodeAreGivenToAnother() {
    living.forEach(this::join);
    BalancerTerm term = begin();
    rounds(term, 10);
    assertThat(assigned()).containsExactly("a", "b", "c");

    join("d");
    living.add("d");
    rounds(term, 5);
    assertThat(assigned()).as("nothing is gained by a move").containsExactly("a", "b", "c");

    living.remove("b");
    rounds(term, 10);
    assertThat(assigned()).containsExactly("a", "c", "d");
    assertThat(catalog.operations(0))
        .extracting(operation -> operation.action() + " " + operation.target())
        .containsExactly("move-replica shard 0 from b to d: copies");
  }

  @Test
  void theCatalogSaysWhenANodeThatAnOperatorRemovesMayLeave() {
    living.add("d");
    living.forEach(this::join);
    BalancerTerm term = begin();
    rounds(term, 10);
    Key b = Key.utf8("node/b");
    entries.put(b, entries.get(b).with("state", "draining").with("leaves", "yes"));
    catalog = catalog();

    assertThat(round(term)).isPresent();
    assertThat(assigned()).containsExactly("a", "c", "d");
    assertThat(NodeEntries.isDrained(entries.get(b))).isFalse();
    rounds(term, 5);
    assertThat(NodeEntries.isDrained(entries.get(b))).isTrue();
  }

  @Test
  void theTimeContinuesAlthoughTheNextBalancersClockIsBehind() {
    living.forEach(this::join);
    rounds(begin(), 10);
    long decided = Long.parseLong(catalog.shards().get(0).field("since"));

    millis -= 900_000; // by the clock of the next one
    join("d");
    living.add("d");
    BalancerTerm next = begin();
    living.remove("b");
    rounds(next, 20);

    assertThat(assigned()).containsExactly("a", "c", "d");
    assertThat(Long.parseLong(catalog.shards().get(0).field("since"))).isGreaterThan(decided);
  }

  @ParameterizedTest
  @ValueSource(longs = {-1_000_000, 1_000_000_000_000L})
  void nodesAreReplacedAlthoughTheClockWasSetMeanwhile(long ahead) {
    living.forEach(this::join);
    BalancerTerm term = begin();
    rounds(term, 10);

    clockIsAheadBy = ahead;
    join("d");
    living.add("d");
    join("b");
    rounds(term, 5);
    living.remove("b");
    rounds(term, 10);

    assertThat(assigned()).containsExactly("a", "c", "d");
  }

  @Test
  void aNodeThatRestartsIsAwaitedAlthoughTheClockWasSetBack() {
    living.add("d");
    living.forEach(this::join);
    BalancerTerm term = begin();
    rounds(term, 10);

    clockIsAheadBy = -900_000;
    living.remove("b");
    entries.put(
        Key.utf8("node/b"),
        entries
            .get(Key.utf8("node/b"))
            .with("state", "restarting")
            .with("since", Long.toString(clock.epochMillis())));
    catalog = catalog();
    rounds(term, 10);
    assertThat(assigned()).as("after 100 of 120 s").containsExactly("a", "b", "c");
    rounds(term, 10);

    assertThat(assigned()).containsExactly("a", "c", "d");
  }

  /** Nobody knows that their processes have ended, so the catalog still has them as members. */
  @Test
  void aNewBalancerKnowsWhichNodesWereSwitchedOffLongAgo() {
    copies = 5;
    living.addAll(Set.of("d", "e"));
    voters = new TreeSet<>(living);
    living.forEach(this::join);
    BalancerTerm term = begin();
    rounds(term, 10);
    living.remove("b");
    rounds(term, 10);
    assertThat(round(term)).as("the silence is written once").isEmpty();

    living.remove("c");
    living.add("f");
    join("f");
    BalancerTerm next = begin();
    rounds(next, 10);
    assertThat(assigned()).containsExactly("a", "c", "d", "e", "f");

    living.add("b");
    rounds(next, 10);
    assertThat(assigned()).as("b is back").containsExactly("a", "b", "d", "e", "f");
    assertThat(entries.get(Key.utf8("node/b")).field("silent")).isEmpty();
  }

  @Test
  void operatorsReadWhyNothingMovesOnceItIsSteady() {
    living.forEach(this::join);
    BalancerTerm term = begin();
    rounds(term, 10);

    assertThat(entries.get(Key.utf8("balancer")).fields())
        .containsAllEntriesOf(
            Map.of(
                "node",
                "a",
                "cause",
                "balanced",
                "detail",
                "all replicas are where they should be"));
    assertThat(round(term)).as("it is written once").isEmpty();
    assertThat(term.isBusy()).isFalse();
  }

  @Test
  void whatADeposedBalancerWritesIsRefused() {
    living.forEach(this::join);
    BalancerTerm term = begin();
    rounds(term, 10);
    join("d");
    living.add("d");
    rounds(term, 3);
    living.remove("b");
    ClusterCatalog known = catalog;
    Optional<Operation.Write> late = Optional.empty();
    while (late.filter(write -> write instanceof Operation.Batch).isEmpty()) {
      late = round(term);
    }

    Operation.Check check = ((Operation.Batch) late.orElseThrow()).checks().getFirst();
    assertThat(check.condition()).isEqualTo(known.unchanged(check.key()));
    assertThat(check.condition()).isNotEqualTo(catalog.unchanged(check.key()));
  }
}
