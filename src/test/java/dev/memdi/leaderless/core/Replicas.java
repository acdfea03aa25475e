package dev.memdi.leaderless.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Key;
import dev.memdi.leaderless.core.replication.TreeKeyTable;
import dev.memdi.leaderless.core.version.CounterEntry;
import dev.memdi.leaderless.core.version.Dot;
import dev.memdi.leaderless.core.version.DotSet;
import dev.memdi.leaderless.core.version.TableKeys;
import dev.memdi.leaderless.core.version.Timing;
import dev.memdi.leaderless.core.version.Version;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Three replicas of a partition, and messages between them that are lost, doubled and late. */
final class Replicas {
  private static final int COUNT = 3;
  private static final int STEPS = 150;
  private static final Key COUNTER = Key.utf8("counter");
  private static final Key HASH = Key.utf8("hash");
  private static final Key FIELD = TableKeys.element(HASH, CollectionType.HASH, Bytes.utf8("f"));
  private static final Key OTHER_FIELD =
      TableKeys.element(HASH, CollectionType.HASH, Bytes.utf8("g"));
  private static final Key COUNTER_FIELD =
      TableKeys.element(HASH, CollectionType.HASH, Bytes.utf8("counter"));
  private static final List<Key> FIELDS = List.of(FIELD, OTHER_FIELD, COUNTER_FIELD);
  private static final List<Key> KEYS =
      List.of(Key.utf8("a"), COUNTER, FIELD, OTHER_FIELD, COUNTER_FIELD);

  /** A message that may reach a replica. */
  private record Message(int from, Runnable arrival) {}

  private final SplittableRandom random;
  private final LeaderlessRules rules;
  private final WriteHistory history = new WriteHistory();
  private final PartitionState[] replicas = new PartitionState[COUNT];
  private final Map<Key, Replaced> read = new HashMap<>(); // what clients have seen
  private final List<Message> network = new ArrayList<>();
  private boolean keepsWriters;
  private long writers;

  Replicas(long seed, LeaderlessRules rules) {
    this.random = new SplittableRandom(seed);
    this.rules = rules;
    for (int i = 0; i < COUNT; i++) {
      restart(i);
    }
  }

  /** A replica that has lost its data continues under its old name. */
  Replicas keepingWriters() {
    keepsWriters = true;
    return this;
  }

  /** Counters require that no message of an ended process arrives after a later exchange. */
  private void restart(int replica) {
    network.removeIf(message -> message.from() == replica);
    writers++;
    long writer = keepsWriters ? replica + 1 : writers;
    replicas[replica] = new PartitionState(writer, () -> 350, new TreeKeyTable(), rules);
  }

  void run() {
    for (int step = 0; step < STEPS; step++) {
      int one = random.nextInt(COUNT);
      int other = (one + 1 + random.nextInt(COUNT - 1)) % COUNT;
      switch (random.nextInt(24)) {
        case 0 -> {
          if (random.nextInt(4) == 0) {
            restart(one);
          }
        }
        case 1, 2, 3, 4, 5 -> write(one);
        case 6 -> {
          Key key = key();
          read.put(key, replicas[one].context(key));
        }
        case 7, 8, 9 ->
            repair(one, other, replicas[other].versionVector(), replicas[other].openHash());
        default -> deliver();
      }
      if (random.nextInt(10) == 0) {
        forgetWhatAllHave();
      }
      check();
    }
    settle();
  }

  private void forgetWhatAllHave() {
    DotSet common = replicas[0].versionVector();
    DotSet known = DotSet.NONE;
    for (PartitionState replica : replicas) {
      common = common.intersect(replica.versionVector());
      known = known.union(replica.versionVector());
    }
    replicas[random.nextInt(COUNT)].heldByAll(common, known, common);
  }

  private Key key() {
    return KEYS.get(random.nextInt(KEYS.size()));
  }

  private void write(int at) {
    PartitionState replica = replicas[at];
    Key key = key();
    if (FIELDS.contains(key) && random.nextInt(4) == 0) {
      deleteFields(at);
      return;
    }
    boolean isCounter = key.equals(COUNTER) || key.equals(COUNTER_FIELD);
    if (isCounter && random.nextInt(4) > 0) {
      long delta = random.nextInt(-3, 10);
      DotSet before = replica.seen(key);
      Dot dot = replica.add(key, 0, Timing.NONE, delta);
      history.added(dot, key, delta, before);
      tell(at, key, dot);
      return;
    }
    Replaced seen =
        random.nextBoolean() || FIELDS.contains(key)
            ? Replaced.of(replica.seen(key))
            : read.getOrDefault(key, Replaced.of(DotSet.NONE));
    if (isCounter) {
      seen = seen.and(replica.seen(key));
    }
    boolean deletes = random.nextInt(3) == 0;
    Dot dot =
        deletes
            ? replica.delete(key, seen)
            : replica.set(key, seen, 0, Version.NO_DEADLINE, Bytes.EMPTY);
    history.wrote(dot, key, deletes, seen.writes());
    tell(at, key, dot);
  }

  /** Deletes fields with one write. A counter stays, and perhaps another field. */
  private void deleteFields(int at) {
    PartitionState replica = replicas[at];
    Set<Key> others = new TreeSet<>();
    for (Key field : FIELDS) {
      List<Version> versions = replica.get(field).versions();
      if (!versions.isEmpty()
          && (versions.stream().anyMatch(Version::isCounter) || random.nextInt(4) == 0)) {
        others.add(field);
      }
    }
    Optional<Dot> dot = replica.deleteElements(HASH, others, _ -> {});
    if (dot.isPresent()) {
      FIELDS.stream()
          .filter(field -> !others.contains(field))
          .forEach(field -> history.wrote(dot.get(), field, true, replica.seen(field)));
      tell(at, TableKeys.deletion(HASH, dot.get()), dot.get());
    }
  }

  private void tell(int at, Key key, Dot dot) {
    Put put = replicas[at].statesOf(Map.of(key, DotSet.of(dot))).getFirst();
    for (int other = 0; other < COUNT; other++) {
      if (other != at) {
        send(at, other, put);
      }
    }
  }

  private void send(int from, int to, Put put) {
    network.add(new Message(from, () -> replicas[to].merge(put)));
  }

  /** Sends the writes that another replica lacked according to its reported status. */
  private void repair(int from, int to, DotSet vector, int openHash) {
    Optional<Put> lacked = replicas[from].lackedBy(vector, openHash, 1 + random.nextInt(2));
    if (lacked.isPresent()) {
      send(from, to, lacked.get());
    } else {
      FullSync sync = replicas[from].fullSync();
      while (!sync.isOver()) {
        Page page = sync.next(1 + random.nextInt(2));
        network.add(new Message(from, () -> replicas[to].merge(page)));
      }
    }
  }

  private void deliver() {
    if (network.isEmpty()) {
      return;
    }
    int at = random.nextInt(3) > 0 ? 0 : random.nextInt(network.size());
    Message message = random.nextInt(8) == 0 ? network.get(at) : network.remove(at);
    if (random.nextInt(8) > 0) {
      message.arrival().run();
    }
  }

  /** Each replica shows the newest of those writes that it has seen. */
  private void check() {
    for (PartitionState replica : replicas) {
      for (Key key : KEYS) {
        assertThat(dots(replica, key))
            .as("TableIsItsHistory: %s of %x, seen %s", key, replica.writer(), replica.seen(key))
            .isEqualTo(history.visible(key, replica.seen(key)));
        assertThat(sum(replica, key))
            .as("TableIsItsHistory: %s, seen %s", replica.get(key), replica.seen(key))
            .isEqualTo(history.sum(key, replica.seen(key)));
      }
    }
  }

  private static Set<Dot> dots(PartitionState replica, Key key) {
    return replica.get(key).versions().stream()
        .filter(version -> !version.isCancelled())
        .map(Version::dot)
        .collect(Collectors.toSet());
  }

  private static long sum(PartitionState replica, Key key) {
    return replica.get(key).versions().stream()
        .flatMap(version -> version.counter().stream())
        .mapToLong(CounterEntry::amount)
        .sum();
  }

  private boolean areInSync() {
    return Stream.of(replicas)
        .allMatch(replica ->
            replica.versionVector().equals(replicas[0].versionVector())
                && replica.openHash() == replicas[0].openHash());
  }

  /**
   * When all is over, the replicas become equal, and remember no writes for each other. Only writes
   * that every replica has forgotten may stay open, since clients have seen them.
   */
  private void settle() {
    for (int round = 0; round < 2 * COUNT * STEPS && !areInSync(); round++) {
      int from = round % COUNT;
      int to = (from + 1 + round / COUNT % (COUNT - 1)) % COUNT;
      network.clear();
      repair(from, to, replicas[to].versionVector(), replicas[to].openHash());
      network.forEach(message -> message.arrival().run());
      check();
    }
    for (PartitionState replica : replicas) {
      assertThat(replica.versionVector())
          .as("ReplicasAgree: version vectors")
          .isEqualTo(replicas[0].versionVector());
      assertThat(replica.openHash())
          .as("ReplicasAgree: open context")
          .isEqualTo(replicas[0].openHash());
      for (Key key : KEYS) {
        assertThat(dots(replica, key))
            .as("ReplicasAgree: %s", key)
            .isEqualTo(dots(replicas[0], key));
        assertThat(replica.get(key).open().intersect(replica.versionVector()).isEmpty()).isTrue();
      }
      replica.heldByAll(replica.versionVector(), replica.versionVector(), replica.versionVector());
      assertThat(replica.recentWrites()).isZero();
      assertThat(KEYS.stream().flatMap(key -> replica.get(key).versions().stream()))
          .noneMatch(version ->
              version.isCancelled()
                  && replica.versionVector().contains(version.counter().get().cancelledBy().get()));
    }
  }
}
