package dev.memdi.durable.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.memdi.sim.disk.SimDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** No file under a name, and no open file, ever loses data to the steps that free space. */
class SpaceReclaimerTest {
  private static final int SECTORS = 4;
  private static final byte[] DATA = new byte[SECTORS * 512];

  static {
    Arrays.fill(DATA, (byte) 7);
  }

  private final Queue<Runnable> steps = new ArrayDeque<>();
  private final List<DeletedFile> closed = new ArrayList<>();

  private SharedDisk withFiles(SimDisk place) throws IOException {
    place.freesInSteps = true;
    var disk = new SharedDisk(place.open(), steps::add);
    for (String name : List.of("a", "b")) {
      try (DiskFile file = disk.create(name, 0)) {
        file.write(ByteBuffer.wrap(DATA), 0);
        var _ = file.force();
      }
    }
    var _ = disk.forceNames();
    return disk;
  }

  private int run(int max) {
    int done = 0;
    for (; done < max && !steps.isEmpty(); done++) {
      steps.remove().run();
    }
    return done;
  }

  @Test
  void spaceIsFreedOneStepAtATime() throws IOException {
    SharedDisk disk = withFiles(new SimDisk(new SplittableRandom(1)));
    disk.delete("a");
    disk.delete("b");

    assertThat(disk.list()).isEmpty();
    assertThat(steps).hasSize(1);
    assertThat(run(100)).isEqualTo(2 * SECTORS);
  }

  @Test
  void crashLeavesNoTruncatedFileEvenAfterAFailedFsync() throws IOException {
    int survivors = 0;
    for (int seed = 0; seed < 300; seed++) {
      var random = new SplittableRandom(seed);
      var place = new SimDisk(random.split());
      SharedDisk disk = withFiles(place);
      disk.delete("a");
      run(random.nextInt(SECTORS + 2));
      disk.delete("b");
      place.troubles().failForces(seed % 2);
      if (seed % 2 == 1) {
        var _ = disk.forceNames();
      }
      place.troubles().failForces(0);
      run(random.nextInt(2 * SECTORS));
      place.crash();
      steps.clear();

      for (String name : place.names()) {
        assertThat(place.content(name)).as("%s, seed %d", name, seed).isEqualTo(DATA);
        survivors++;
      }
    }
    assertThat(survivors).isGreaterThan(50);
  }

  @Test
  void quarantinedAndOpenFilesKeepTheirData() throws IOException {
    var place = new SimDisk(new SplittableRandom(1));
    SharedDisk disk = withFiles(place);
    disk.linkInto(List.of("a"), "damaged");
    try (DiskFile reader = disk.open("b")) {
      disk.delete("a");
      disk.delete("b");
      run(100);

      assertThat(place.content("damaged/a")).isEqualTo(DATA);
      assertThat(reader.size()).isEqualTo(DATA.length);
    }
  }

  @Test
  void descriptorsAreBoundedAndClosedAtTheEnd() {
    var reclaimer = new SpaceReclaimer(() -> CompletableFuture.completedFuture(true), steps::add);
    for (int i = 0; i < SpaceReclaimer.MAX_WAITING + 3; i++) {
      reclaimer.add(new Shrinking(() -> true));
    }
    assertThat(closed).hasSize(3);
    reclaimer.close();
    assertThat(closed).hasSize(SpaceReclaimer.MAX_WAITING + 3);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  void exceptionLeavesNoFileOpen(int failingCall) {
    var calls = new AtomicInteger();
    BooleanSupplier call =
        () -> {
          if (calls.getAndIncrement() == failingCall) {
            throw new IllegalStateException("planted");
          }
          return calls.get() < 9;
        };
    var reclaimer =
        new SpaceReclaimer(
            () -> CompletableFuture.completedFuture(call.getAsBoolean()), steps::add);
    reclaimer.add(new Shrinking(call));
    reclaimer.add(new Shrinking(call));

    while (!steps.isEmpty()) {
      var _ = catchThrowable(steps.remove()::run); // as a thread pool does
    }

    assertThat(closed).hasSize(2);
  }

  private final class Shrinking implements DeletedFile {
    private final BooleanSupplier hasMore;

    Shrinking(BooleanSupplier hasMore) {
      this.hasMore = hasMore;
    }

    @Override
    public boolean shrink(long bytes) {
      return hasMore.getAsBoolean();
    }

    @Override
    public void close() {
      closed.add(this);
    }
  }
}
