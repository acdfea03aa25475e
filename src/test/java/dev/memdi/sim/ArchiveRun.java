package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Refusal;
import dev.memdi.api.Result;
import dev.memdi.api.codec.CollectionPart;
import dev.memdi.command.PlainShard;
import dev.memdi.raft.core.log.LogPosition;
import dev.memdi.recovery.archive.ArchiveCheck;
import dev.memdi.recovery.archive.ArchivePolicy;
import dev.memdi.recovery.archive.ArchiveRetention;
import dev.memdi.recovery.archive.ArchiveRules;
import dev.memdi.recovery.archive.KeyspaceArchive;
import dev.memdi.recovery.archive.MapStore;
import dev.memdi.recovery.archive.PointReplay;
import dev.memdi.recovery.archive.SegmentHead;
import dev.memdi.routing.ForwardingRouter;
import dev.memdi.routing.Router;
import dev.memdi.routing.ShardCopy;
import dev.memdi.sim.engine.RunTrace;
import dev.memdi.sim.engine.World;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** A cluster with the clients of a {@link Bank}, its archive, and the checks of that archive. */
final class ArchiveRun implements AutoCloseable {
  /** Small objects and frequent bases. */
  static final ArchivePolicy POLICY =
      new ArchivePolicy(Duration.ofMillis(400), Duration.ofSeconds(4), 600, 4_000);

  private static final PointReplay.Workspace IN_HEAP =
      new PointReplay.Workspace(Path.of("unused"), Long.MAX_VALUE, _ -> {});

  /** What the snapshots of a point had, and the bank's check for the time of its request. */
  private record Expected(List<String> rows, Consumer<Map<Key, Long>> check) {}

  final World world;
  final Bank bank;
  final FaultyStore store = new FaultyStore();
  ArchiveRules rules = ArchiveRules.SOUND;
  ArchivePolicy policy = POLICY;
  boolean checksTransactions = true;
  Optional<Cluster.Life> onlyAt = Optional.empty();
  private final RandomGenerator random;
  private final Map<List<Long>, Expected> expected = new HashMap<>(); // by the revisions

  /** Fails now and then, before or after it has stored an object. */
  final class FaultyStore extends MapStore {
    int failsOneIn = Integer.MAX_VALUE;
    boolean overwrites;

    @Override
    public void create(String name, Bytes content) throws IOException {
      failPerhaps();
      if (overwrites) {
        objects.remove(name);
      }
      super.create(name, content);
      failPerhaps();
    }

    private void failPerhaps() throws IOException {
      if (random.nextInt(failsOneIn) == 0) {
        throw new IOException("the store does not answer");
      }
    }
  }

  ArchiveRun(long seed, Scenario scenario, String settings) {
    world = new World(seed, RunTrace.ofHash());
    bank = new Bank(world, scenario, ConfigFactory.parseString(settings));
    random = world.random().split();
  }

  ArchiveRun(ReshardingRun run) {
    world = run.world;
    bank = new Bank(run);
    random = world.random().split();
  }

  /**
   * Starts the clients. Besides the bank's, there are writes of single shards that must run once.
   */
  void play() {
    bank.play(_ -> {
      bank.submit(new Operation.Increment(Key.utf8("#count" + random.nextInt(4)), 1), () -> {});
      call("RPUSH", "#queue", "job" + random.nextInt(100));
      call(random.nextBoolean() ? "LPOP" : "PERSIST", "#queue");
      call("PEXPIRE", "#queue", "" + random.nextInt(1, 3_000));
    });
  }

  private void call(String... arguments) {
    bank.submit(PlainShard.operation(String.join(" ", arguments)), () -> {});
  }

  SimArchiver startArchiver() {
    return new SimArchiver(world, this::node, store, policy, rules);
  }

  long now() {
    return world.nanos() / 1_000_000;
  }

  /** Waits until all writes up to now can be restored, by the archiver's own account. */
  void awaitCover(SimArchiver archiver) {
    long now = now();
    assertThat(world.runUntil(() -> archiver.covers(now), Duration.ofSeconds(120)))
        .as("the archive catches up%n%s", bank.cluster.describe())
        .isTrue();
    assertThat(points()).isNotEmpty();
  }

  /** A node that first reads the keys of the snapshots that it opens for the archiver. */
  private Optional<Router> node() {
    if (bank.cluster.lives().isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(reading(onlyAt.orElseGet(bank::anyLife).routers().byDefault()));
  }

  private Router reading(Router real) {
    return new ForwardingRouter() {
      @Override
      protected Router delegate() {
        return real;
      }

      @Override
      protected Router around(Router view) {
        return reading(view);
      }

      @Override
      public void copyAll(
          Duration timeout, Consumer<List<ShardCopy>> whenOpen, Consumer<Refusal> whenRefused) {
        Expected point = new Expected(new ArrayList<>(), bank.checkFromNow());
        real.copyAll(timeout, copies -> read(copies, 0, point, whenOpen), whenRefused);
      }
    };
  }

  private void read(
      List<ShardCopy> copies, int shard, Expected point, Consumer<List<ShardCopy>> then) {
    if (shard == copies.size()) {
      expected.put(copies.stream().map(ShardCopy::revision).toList(), point);
      then.accept(copies);
      return;
    }
    copies
        .get(shard)
        .next(next -> {
          if (next instanceof ShardCopy.Next.Page page) {
            addRows(page.entries(), page.collections(), point.rows);
            read(copies, page.last() ? shard + 1 : shard, point, then);
          } else {
            copies.forEach(ShardCopy::close);
          }
        });
  }

  /** One row for each value and element, since pages may end anywhere. */
  private static void addRows(List<Result.Entry> entries, boolean collections, List<String> rows) {
    for (Result.Entry entry : entries) {
      if (collections) {
        CollectionPart.of(entry.value())
            .elements()
            .forEach(it ->
                rows.add("%s %s %s %s".formatted(entry.key(), it, entry.revision(), entry.ttl())));
      } else {
        rows.add(entry.toString());
      }
    }
  }

  KeyspaceArchive archive() {
    try {
      return KeyspaceArchive.list(store, SimArchiver.KEYSPACE, rules);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** All listed points. */
  List<SegmentHead.Point> points() {
    try {
      KeyspaceArchive archive = archive();
      List<SegmentHead.Point> points = new ArrayList<>();
      for (KeyspaceArchive.Span span : archive.spans()) {
        for (long number = span.first().segment(); number <= span.last().segment(); number++) {
          archive
              .head(number)
              .filter(SegmentHead::hasPoint)
              .ifPresent(it -> points.add(it.latest()));
        }
      }
      return points;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Deletes what is older than the policy keeps. It may stop halfway, as if it were killed. */
  void retain() throws IOException {
    long limit = now() - POLICY.keep().toMillis();
    List<SegmentHead.Point> before = points();
    long older = before.stream().filter(point -> point.millis() <= limit).count();
    List<String> expired = ArchiveRetention.expired(archive(), limit, rules);
    expired
        .subList(0, random.nextBoolean() ? expired.size() : random.nextInt(expired.size() + 1))
        .forEach(store::delete);
    assertThat(points())
        .as("retention keeps all points from its limit on")
        .containsAll(before.subList((int) Math.max(0, older - 1), before.size()));
  }

  /** Restores each listed point. Returns their number. */
  int check() throws IOException {
    KeyspaceArchive archive = archive();
    List<SegmentHead.Point> points = points();
    for (SegmentHead.Point point : points) {
      KeyspaceArchive.Found found = archive.lastPointUntil(point.millis()).orElseThrow();
      assertThat(found.point()).isEqualTo(point);
      List<String> rows = new ArrayList<>();
      Map<Key, Long> numbers = new TreeMap<>();
      try {
        var _ =
            PointReplay.restore(
                archive,
                found,
                IN_HEAP,
                (shard, _, state) ->
                    state.export(
                        point.state().shardTimes().get(shard),
                        page -> {
                          addRows(page.entries(), page.collections(), rows);
                          if (!page.collections()) {
                            Bank.addNumbers(page.entries(), numbers);
                          }
                        }));
      } catch (IOException | RuntimeException e) {
        throw new AssertionError("every listed point restores, but not " + point, e);
      }
      Expected opened =
          expected.get(
              point.state().cursor().positions().stream().map(LogPosition::index).toList());
      assertThat(rows).as("a restored point equals its snapshots").isEqualTo(opened.rows);
      if (checksTransactions) {
        opened.check.accept(numbers);
      }
    }
    world.run(Duration.ofMillis(1)); // throws what the bank's check has found
    assertThat(ArchiveCheck.run(archive, IN_HEAP))
        .as("the faults that a verification finds")
        .isEmpty();
    return points.size();
  }

  @Override
  public void close() {
    world.close();
  }
}
