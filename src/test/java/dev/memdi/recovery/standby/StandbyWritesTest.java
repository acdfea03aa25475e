package dev.memdi.recovery.standby;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.CommandCall;
import dev.memdi.api.Element;
import dev.memdi.api.ElementEdit;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.OperationSize;
import dev.memdi.api.Result;
import dev.memdi.api.Step;
import dev.memdi.api.codec.BurstEncoder;
import dev.memdi.api.codec.CollectionPart;
import dev.memdi.command.CommandException;
import dev.memdi.command.RandomComparison;
import dev.memdi.command.registry.DataCommands;
import dev.memdi.raft.core.log.Entry;
import dev.memdi.raft.core.log.Payload;
import dev.memdi.recovery.archive.feed.LogCursor;
import dev.memdi.recovery.archive.feed.RestorePoint;
import dev.memdi.recovery.replay.ShardReplay;
import dev.memdi.table.Elements;
import dev.memdi.table.FieldDeadlines;
import dev.memdi.table.StoredValue;
import dev.memdi.testing.TestProfile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * After each point, the standby equals its source, apart from what has expired on the way. Both are
 * replayed shards, and the source runs random commands of every type.
 */
class StandbyWritesTest {
  private enum Bug {
    NONE,
    REMOVED_ROWS_STAY,
    ROWS_GO_TO_AN_EXPIRED_KEY,
    A_RESTART_TRUSTS_THE_STANDBY
  }

  private long now = 1_800_000_000_000L;
  private long sequence;

  static LongStream seeds() {
    return LongStream.range(0, Integer.getInteger("test.seeds", 4))
        .map(i -> TestProfile.firstSeed() + i);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void standbyEqualsItsSourceAtEachPoint(long seed) throws IOException {
    for (var generator : RandomComparison.generators()) {
      follow(new Random(seed), generator, Bug.NONE);
    }
  }

  @ParameterizedTest
  @EnumSource(value = Bug.class, names = "NONE", mode = EnumSource.Mode.EXCLUDE)
  void theCheckFindsAPlantedBug(Bug bug) {
    assertThatThrownBy(
            () -> {
              for (var generator : RandomComparison.generators()) {
                follow(new Random(1), generator, bug);
              }
            })
        .isInstanceOf(AssertionError.class);
  }

  @Test
  void theCostFollowsTheWritesAndNotTheSizeOfAQueue() {
    try (ShardReplay source = shard()) {
      run(
          source,
          Stream.concat(Stream.of("RPUSH", "jobs"), Stream.generate(() -> "job").limit(10_000))
              .toList());
      KeyspaceView earlier = view(source);
      run(source, List.of("RPUSH", "jobs", "new"));
      run(source, List.of("LPOP", "jobs"));
      List<Step> steps = new ArrayList<>();

      new StandbyWrites(view(source), into(steps), () -> now).after(earlier, false);

      assertThat(steps.stream().mapToInt(OperationSize::of).sum()).isBetween(1, 500);
    }
  }

  private void follow(Random random, Function<Random, List<String>> generator, Bug bug)
      throws IOException {
    try (ShardReplay source = shard();
        ShardReplay standby = shard()) {
      KeyspaceView earlier = view(source);
      for (int point = 0; point < 40; point++) {
        for (int left = random.nextInt(12); left > 0; left--) {
          List<String> command = generator.apply(random);
          run(source, command);
          if (command.size() > 1 && random.nextInt(4) == 0) {
            run(
                source,
                List.of("PEXPIRE", command.get(1), random.nextBoolean() ? "1500" : "900000"));
          }
        }
        KeyspaceView view = view(source);
        now += 1 + random.nextInt(2_000); // the lag
        List<Step> steps = new ArrayList<>();
        var writes =
            new StandbyWrites(
                view, into(steps), () -> bug == Bug.ROWS_GO_TO_AN_EXPIRED_KEY ? 0 : now);
        boolean dies = point % 8 == 6;
        if (point % 8 == 7 && bug != Bug.A_RESTART_TRUSTS_THE_STANDBY) {
          writes.after(compare(view, standby));
        } else {
          writes.after(earlier, false);
        }
        steps
            .subList(0, dies ? random.nextInt(steps.size() + 1) : steps.size())
            .forEach(step -> send(step, standby, bug));
        if (!dies) {
          assertThat(contents(standby)).as("point %d", point).isEqualTo(contents(source));
        }
        earlier = view;
      }
    }
  }

  private Comparison compare(KeyspaceView view, ShardReplay standby) throws IOException {
    Comparison comparison = new Comparison(view);
    standby.export(
        now,
        page ->
            page.entries()
                .forEach(it ->
                    comparison.add(
                        now, it, page.collections() ? CollectionPart.of(it.value()) : null)));
    return comparison;
  }

  private void send(Step step, ShardReplay standby, Bug bug) {
    Step sent =
        switch (step) {
          case Step.Call(CommandCall call, _) ->
              DataCommands.step(call.words(), call.database(), now, 0);
          case Step.Alter(Key key, CollectionType type, ElementEdit.Patch patch)
              when bug == Bug.REMOVED_ROWS_STAY ->
              new Step.Alter(
                  key, type, new ElementEdit.Patch(patch.part(), patch.elements(), List.of()));
          default -> step;
        };
    apply(standby, sent);
  }

  /** Each string, element and deadline that has not expired. */
  private Set<String> contents(ShardReplay shard) throws IOException {
    Set<String> rows = new TreeSet<>();
    apply(shard, new Step.Peek(Key.utf8("")));
    shard.export(
        now,
        page -> {
          for (Result.Entry it : page.entries()) {
            rows.add(it.key() + " " + it.ttl() + (page.collections() ? "" : " " + it.value()));
            if (page.collections()) {
              CollectionPart part = CollectionPart.of(it.value());
              part.elements().stream()
                  .filter(element -> !hasExpired(shard, it.key(), element))
                  .forEach(element ->
                      rows.add(
                          "%s %s %d %s".formatted(it.key(), part.type(), part.part(), element)));
            }
          }
        });
    return rows;
  }

  private boolean hasExpired(ShardReplay shard, Key key, Element element) {
    StoredValue stored = Objects.requireNonNull(shard.table().get(key));
    StoredValue deadline =
        shard
            .table()
            .elements()
            .cells()
            .get(Elements.key(stored.number(), FieldDeadlines.BY_FIELD, element.name()));
    return stored.hasFieldDeadlines()
        && deadline != null
        && FieldDeadlines.decode(deadline.value()) <= now;
  }

  private void run(ShardReplay shard, List<String> command) {
    try {
      var words =
          command.stream().map(it -> Bytes.wrap(it.getBytes(StandardCharsets.ISO_8859_1))).toList();
      apply(shard, DataCommands.step(words, 0, now, sequence));
    } catch (CommandException _) {
      // The generators also make commands that an edge refuses.
    }
  }

  private void apply(ShardReplay shard, Step step) {
    BurstEncoder burst = new BurstEncoder(1);
    burst.add(++sequence, new Operation.Steps(List.of(), List.of(step)));
    shard.apply(
        new Entry(
            1,
            shard.appliedIndex() + 1,
            now,
            new Payload.Commands(List.of(burst.build(sequence)))));
  }

  private static ShardReplay shard() {
    return ShardReplay.inHeap(0, ShardReplay.Spill.NEVER);
  }

  private KeyspaceView view(ShardReplay source) {
    return new KeyspaceView(
        List.of(source), new RestorePoint("c", "", now, LogCursor.NONE, List.of(now)), 1 << 24);
  }

  private static StandbyWrites.Target into(List<Step> steps) {
    return new StandbyWrites.Target() {
      @Override
      public void add(Step step) {
        steps.add(step);
      }

      @Override
      public void changeIndex(List<Bytes> command) {
        throw new AssertionError("the source has no index");
      }

      @Override
      public void functionsChanged() {
        throw new AssertionError("the source has no functions");
      }
    };
  }
}
