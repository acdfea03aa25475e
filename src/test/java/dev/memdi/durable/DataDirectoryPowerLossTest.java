package dev.memdi.durable;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.KeyspaceLayout;
import dev.memdi.durable.disk.Disk;
import dev.memdi.durable.disk.DiskFile;
import dev.memdi.durable.journal.FragileDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** The power goes at any moment of a start: the next one finds a directory that it may use. */
class DataDirectoryPowerLossTest {
  private static final KeyspaceLayout ONE = layout("default:8:sync");
  private static final KeyspaceLayout TWO = layout("default:8:sync,cache:4:memory");
  private static final int CHANCES = 50;

  /** More than a start has. */
  private static final int OPERATIONS = 30;

  private interface Before {
    void happenOn(Disk disk) throws IOException;
  }

  private static KeyspaceLayout layout(String text) {
    return KeyspaceLayout.parse(text).orElseThrow();
  }

  @Test
  void atAFirstStart() throws IOException {
    cutAtEachOperation(_ -> {});
  }

  @Test
  void atTheFirstStartAfterAnUpgrade() throws IOException {
    cutAtEachOperation(disk -> {
      try (DiskFile file = disk.create("memdi.properties", 0)) {
        file.write(
            ByteBuffer.wrap("format=1\nnode=n1\nshards=8\n".getBytes(StandardCharsets.UTF_8)), 0);
      }
    });
  }

  @Test
  void atARestartThatAppendsAKeyspace() throws IOException {
    cutAtEachOperation(disk -> start(disk, ONE));
  }

  private static void cutAtEachOperation(Before before) throws IOException {
    for (int operations = 0; operations < OPERATIONS; operations++) {
      for (int chance = 0; chance < CHANCES; chance++) {
        var prepared = new FragileDisk();
        before.happenOn(prepared);
        FragileDisk disk = prepared.restart();
        disk.operationsLeft = operations;
        boolean started = startUnlessCut(disk);
        FragileDisk after = disk.crash(new SplittableRandom(chance));
        assertThat(new DataDirectory(after).claim("n1", TWO))
            .as("cut after %d operations, chance %d", operations, chance)
            .isEmpty();
        if (started) {
          assertThat(new DataDirectory(after).claim("n2", TWO)).as("what is noted").isPresent();
          assertThat(new DataDirectory(after).claim("n1", ONE)).as("what is noted").isPresent();
        }
      }
    }
  }

  private static boolean startUnlessCut(FragileDisk disk) {
    try {
      start(disk, TWO);
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  /** A segment is created in between. The fsync of its name covers all other names too. */
  private static void start(Disk disk, KeyspaceLayout keyspaces) throws IOException {
    var directory = new DataDirectory(disk);
    assertThat(directory.claim("n1", keyspaces)).isEmpty();
    disk.create("journal-" + disk.list().size(), 0).close();
    if (disk.forceNames().toCompletableFuture().isCompletedExceptionally()) {
      throw new IOException("the power has gone");
    }
    directory.note("n1", keyspaces);
  }
}
