package dev.memdi.node.storage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.command.scan.CursorNumbers;
import dev.memdi.command.scan.Cursors;
import dev.memdi.durable.Note;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class CursorCounterTest {
  private final Cursors cursors = new Cursors(1000);
  private final List<Runnable> paused = new ArrayList<>();
  private String stored = "";
  private int writes;

  private final Note failsTwice =
      new Note() {
        @Override
        public String read() {
          return stored;
        }

        @Override
        public void write(String text) throws IOException {
          if (++writes <= 2) {
            throw new IOException("No space left on device");
          }
          stored = text;
        }
      };

  @Test
  void failedWriteIsRepeatedOnceAfterEachPause() {
    CursorNumbers numbers = cursors.numbers();
    numbers.resume(0, count -> CursorCounter.write(failsTwice, count, numbers, paused::add));

    for (int attempt = 1; attempt <= 2; attempt++) {
      issue(100);
      assertThat(writes).isEqualTo(attempt);
      assertThat(paused).hasSize(1);
      paused.removeFirst().run();
    }
    issue(100);

    assertThat(writes).isEqualTo(3);
    assertThat(stored).isEqualTo("" + (200 + CursorNumbers.RESERVE));
    assertThat(paused).isEmpty();
  }

  private void issue(int count) {
    for (int i = 0; i < count; i++) {
      cursors.after(Cursors.Cache.KEYS, Bytes.utf8("k"), cursors.resolve(Bytes.utf8("0")));
    }
  }
}
