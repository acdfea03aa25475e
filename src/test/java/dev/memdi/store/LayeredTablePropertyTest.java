package dev.memdi.store;

import static dev.memdi.store.TestShard.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.api.Ack;
import dev.memdi.api.Assurance;
import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Condition;
import dev.memdi.api.Element;
import dev.memdi.api.ElementEdit;
import dev.memdi.api.ElementQuery;
import dev.memdi.api.Expiry;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Step;
import dev.memdi.api.WriteBounds;
import dev.memdi.command.RandomCalls;
import dev.memdi.engine.EngineException;
import dev.memdi.engine.SimEngine;
import dev.memdi.table.layered.Delta;
import dev.memdi.table.layered.FlushRules;
import dev.memdi.testing.TestProfile;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A table in an engine gives the same outcomes, reads and digests as one in memory, whenever it is
 * flushed, restarted or replaced.
 */
class LayeredTablePropertyTest {
  private static final int STEPS = 400;
  private static final String CRASH = "the process dies";

  static LongStream seeds() {
    return LongStream.range(0, Integer.getInteger("sim.seeds", TestProfile.count(3, 100)))
        .map(seed -> seed + TestProfile.firstSeed());
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void bothTablesAgree(long seed) {
    new Run(seed, FlushRules.SOUND).play();
  }

  @Test
  void flushWithoutSyncIsNoticed() {
    FlushRules broken =
        new FlushRules() {
          @Override
          public boolean syncsFlush() {
            return false;
          }
        };
    assertThatThrownBy(() -> LongStream.range(0, 10).forEach(seed -> new Run(seed, broken).play()))
        .isInstanceOfAny(AssertionError.class, EngineException.class);
  }

  /** Snapshots of both tables at the same index, which are read much later. */
  private record Views(ShardSnapshot memory, ShardSnapshot layered) {}

  private static final class Run {
    private final Random random;
    private final TwinShards twins;
    private final Draws draws;
    private final Queue<Runnable> pending = new ArrayDeque<>(); // saves, flushes and drops
    private final List<List<Bytes>> mayBeOnDisk = new ArrayList<>();
    private final List<Views> views = new ArrayList<>();

    Run(long seed, FlushRules rules) {
      this.random = new Random(seed * 0x9E3779B97F4A7C15L);
      this.twins = new TwinShards(random, rules);
      this.draws = new Draws(random);
    }

    void play() {
      mayBeOnDisk.add(List.of());
      if (random.nextInt(4) == 0) { // the keyspace was in memory before
        IntStream.range(0, 30).forEach(_ -> twins.applyInMemory(draws.write()));
        mayBeOnDisk.set(0, TwinShards.chunks(twins.memory.capture(chunkBytes())));
        restart();
      }
      for (int i = 0; i < STEPS; i++) {
        step();
        twins.assertSameSizes();
      }
      closeViews();
      twins.assertSameState();
      twins.restart(twins.flush());
      twins.assertSameState();
      twins.flush();
      assertThat(twins.layered.state.footprint()).isZero();
      assertThat(twins.engine.names()).hasSize(1);
      assertThat(twins.engine.openViews()).isZero();
    }

    private void step() {
      int choice = random.nextInt(100);
      if (choice < 16 && !pending.isEmpty()) {
        runPending();
      } else if (choice < 8) {
        save(twins.capture(chunkBytes()), random.nextInt(5) > 0);
      } else if (choice == 96) {
        restart();
      } else if (choice == 97) {
        install();
      } else if (choice == 98) {
        twins.assertSameState();
      } else if (choice == 99) {
        closeViews();
      } else {
        serve();
      }
    }

    /** Does what may also happen in the middle of a flush. */
    private void serve() {
      twins.stamp += random.nextInt(6);
      switch (random.nextInt(40)) {
        case 0, 1 -> twins.expire();
        // the numbers of collections repeat after 2^44 indices
        case 2 -> twins.skipTo(twins.memory.state.appliedIndex() + (1L << 44) - random.nextInt(20));
        case 3 -> {
          int chunkBytes = chunkBytes();
          views.add(new Views(twins.memory.capture(chunkBytes), twins.layered.capture(chunkBytes)));
        }
        default -> twins.apply(draws.bounds(), draws.write());
      }
      for (int i = 0; i < 3; i++) {
        compare(draws.read());
      }
    }

    private void compare(Operation.Read read) {
      StateMachine memory = twins.memory.state;
      StateMachine layered = twins.layered.state;
      long bytes = random.nextBoolean() ? Long.MAX_VALUE : 1 + random.nextInt(400);
      assertThat(layered.read(read, twins.stamp, bytes, bytes, Long.MAX_VALUE))
          .as("%s", read)
          .isEqualTo(memory.read(read, twins.stamp, bytes, bytes, Long.MAX_VALUE));
      assertThat(layered.touchesDue(read, twins.stamp))
          .isEqualTo(memory.touchesDue(read, twins.stamp));
      readDirectly(layered, read)
          .ifPresent(outcome -> assertThat(readDirectly(memory, read)).contains(outcome));
    }

    private Optional<Outcome> readDirectly(StateMachine state, Operation.Read read) {
      PublishedTable published = new PublishedTable();
      assertThat(published.look()).isNull();
      published.changed(state, StoreBounds.DEFAULT);
      return Optional.ofNullable(
          published
              .look()
              .read(
                  read,
                  twins.stamp,
                  true,
                  new Assurance.Acknowledged(Ack.QUORUM),
                  new LoopBudget()));
    }

    /** A save that fails, or has not ended yet, may leave its file all the same. */
    private void save(ShardSnapshot snapshot, boolean succeeds) {
      List<Bytes> chunks = TwinShards.chunks(snapshot);
      Delta delta = snapshot.delta().orElseThrow();
      mayBeOnDisk.add(chunks);
      if (succeeds) {
        pending.add(() -> {
          mayBeOnDisk.clear();
          mayBeOnDisk.add(chunks);
        });
        pending.add(() -> flush(delta));
        pending.add(() -> twins.layered.state.flushed(delta));
      }
    }

    private void runPending() {
      try {
        pending.remove().run();
      } catch (EngineException e) {
        assertThat(e).hasMessage(CRASH);
        restart();
      }
    }

    private void flush(Delta delta) {
      int[] untilCrash = {random.nextInt(4) == 0 ? random.nextInt(30) : -1};
      twins.engine.setFaults((call, _) -> {
        if (call == SimEngine.Call.WRITE || call == SimEngine.Call.SYNC) {
          if (untilCrash[0]-- == 0) {
            throw EngineException.failure(CRASH, null);
          }
          if (random.nextInt(20) == 0) {
            serve();
          }
        }
      });
      try {
        delta.flush();
      } finally {
        twins.engine.setFaults(SimEngine.Faults.NONE);
      }
    }

    private void restart() {
      closeViews();
      pending.clear();
      twins.restart(mayBeOnDisk.get(random.nextInt(mayBeOnDisk.size())));
    }

    /** The snapshot of a leader, whose table is in memory or in another engine. */
    private void install() {
      closeViews(); // their store will be closed
      IntStream.rangeClosed(0, random.nextInt(5)).forEach(_ -> twins.applyInMemory(draws.write()));
      ShardSnapshot sent = twins.memory.capture(chunkBytes());
      if (random.nextBoolean()) {
        var leader = twins.stores("other", new SimEngine(random));
        sent = TwinShards.assemble(chunksInAnyOrder(sent), Optional.of(leader));
      }
      ShardSnapshot arrived =
          TwinShards.assemble(chunksInAnyOrder(sent), Optional.of(twins.stores));
      assertThat(twins.layered.state.install(arrived)).isTrue();
      save(arrived.forDisk(), true);
    }

    private void closeViews() {
      for (Views both : views) {
        ShardSnapshot copy = TwinShards.assemble(chunksInAnyOrder(both.layered), Optional.empty());
        assertThat(StateMachines.digest(copy)).isEqualTo(StateMachines.digest(both.memory));
        comparePages(both);
        both.layered.release();
      }
      views.clear();
    }

    /** Reads a backup, and then its pages again, as after lost answers. */
    private void comparePages(Views both) {
      int bytes = chunkBytes();
      List<Long> positions = new ArrayList<>(List.of(0L));
      for (var page = samePage(both, 0, bytes); !page.last(); ) {
        positions.add(page.next());
        page = samePage(both, page.next(), bytes);
      }
      Collections.shuffle(positions, random);
      positions.stream().limit(5).forEach(position -> samePage(both, position, bytes));
    }

    private ShardSnapshot.Page samePage(Views both, long position, int bytes) {
      ShardSnapshot.Page page = both.layered.page(position, bytes, twins.stamp);
      assertThat(page).isEqualTo(both.memory.page(position, bytes, twins.stamp));
      return page;
    }

    private List<Bytes> chunksInAnyOrder(ShardSnapshot snapshot) {
      List<Integer> order =
          new ArrayList<>(IntStream.range(0, snapshot.chunkCount()).boxed().toList());
      Collections.shuffle(order, random);
      Bytes[] chunks = new Bytes[order.size()];
      order.forEach(number -> chunks[number] = snapshot.chunk(number));
      return List.of(chunks);
    }

    private int chunkBytes() {
      return 10 + random.nextInt(random.nextBoolean() ? 50 : 2000);
    }
  }

  /** Random operations on few keys. Many are refused halfway, and so undone. */
  private record Draws(Random random) {
    private static final byte[] LETTERS = {0, 'a', 'b', -1};

    WriteBounds bounds() {
      return switch (random.nextInt(12)) {
        case 0 -> new WriteBounds(1000, 1000, WriteBounds.Room.FULL);
        case 1 -> new WriteBounds(20, 30);
        // a refusal names the memory that it has counted
        case 2, 3, 4, 5 ->
            new WriteBounds(1000, 1000, 1 + random.nextInt(4000), WriteBounds.Room.FREE);
        default -> WriteBounds.WIDEST;
      };
    }

    Operation.Write write() {
      return switch (random.nextInt(5)) {
        case 0 -> change();
        case 1 -> batch();
        default -> new Operation.Steps(List.of(), some(4, this::step));
      };
    }

    private Operation.Batch batch() {
      return new Operation.Batch(List.of(), some(4, this::change));
    }

    private Operation.Change change() {
      return switch (random.nextInt(8)) {
        case 0, 1, 2 -> Operation.Delete.of(key());
        case 3 -> new Operation.Increment(key(), 1);
        case 4 -> new Operation.Append(key(), value());
        default ->
            new Operation.Set(
                key(),
                value(),
                ttl().<Expiry>map(Expiry.After::new).orElse(Expiry.KEEP),
                random.nextInt(4) == 0 ? Condition.ABSENT : Condition.ALWAYS);
      };
    }

    private Step step() {
      return switch (random.nextInt(25)) {
        case 24 ->
            RandomCalls.of(
                "HPEXPIRE {t}h %d FIELDS 1 n%d"
                    .formatted(1 + random.nextInt(60), random.nextInt(12)));
        case 12, 13, 14, 15, 16, 17, 18, 19, 20, 21, 22 -> RandomCalls.write(random);
        case 23 ->
            new Step.Copy(
                RandomCalls.key(random), RandomCalls.key(random), random.nextBoolean(), true);
        case 0 -> new Step.Make(change());
        case 1 -> new Step.Together(batch());
        case 2 -> new Step.Copy(key(), key(), random.nextBoolean(), random.nextBoolean());
        case 3 -> new Step.Retime(key(), ttl(), Step.When.ALWAYS);
        case 4 -> new Step.Inspect(elements());
        default -> new Step.Alter(key(), type(), edit());
      };
    }

    private ElementEdit edit() {
      return switch (random.nextInt(8)) {
        case 0, 1 -> new ElementEdit.Remove(some(8, this::name));
        case 2 -> new ElementEdit.Take(sample());
        case 3 -> new ElementEdit.Increase(name(), 2);
        default ->
            new ElementEdit.Put(some(8, () -> new Element(name(), value())), random.nextBoolean());
      };
    }

    Operation.Read read() {
      Optional<Key> after = Optional.of(key()).filter(_ -> random.nextBoolean());
      return switch (random.nextInt(16)) {
        case 10, 11, 12, 13, 14, 15 -> RandomCalls.read(random);
        case 0 -> new Operation.Get(key());
        case 1 -> new Operation.Contains(key());
        case 2 -> new Operation.GetMany(some(3, this::key));
        case 3 -> new Operation.Scan(name(), after, 1 + random.nextInt(20));
        case 4 -> new Operation.Names(name(), after, 1 + random.nextInt(20));
        case 5 -> new Operation.Count(name());
        default -> elements();
      };
    }

    private Operation.Elements elements() {
      ElementQuery query =
          switch (random.nextInt(6)) {
            case 0 -> new ElementQuery.Size();
            case 1 -> new ElementQuery.Memory();
            case 2 -> new ElementQuery.Named(some(4, this::name));
            case 3 -> new ElementQuery.All(random.nextBoolean());
            case 4 -> sample();
            default ->
                new ElementQuery.Page(
                    Optional.of(name()).filter(_ -> random.nextBoolean()), 1 + random.nextInt(5));
          };
      return new Operation.Elements(key(), type(), query);
    }

    private ElementQuery.Sample sample() {
      return new ElementQuery.Sample(random.nextLong(), random.nextInt(6), random.nextBoolean());
    }

    private CollectionType type() {
      return random.nextInt(4) == 0 ? CollectionType.SET : CollectionType.HASH;
    }

    private Optional<Duration> ttl() {
      return Optional.of(Duration.ofMillis(1 + random.nextInt(150)))
          .filter(_ -> random.nextBoolean());
    }

    private Key key() {
      return new Key(name());
    }

    /** Up to two bytes, among them the lowest and the highest. */
    private Bytes name() {
      byte[] name = new byte[Math.min(2, random.nextInt(6))];
      for (int i = 0; i < name.length; i++) {
        name[i] = LETTERS[random.nextInt(LETTERS.length)];
      }
      return Bytes.wrap(name);
    }

    private Bytes value() {
      return bytes(random.nextBoolean() ? "" + random.nextInt(9) : "x".repeat(random.nextInt(40)));
    }

    private <T> List<T> some(int max, Supplier<T> one) {
      return Stream.generate(one).limit(1L + random.nextInt(max)).toList();
    }
  }
}
