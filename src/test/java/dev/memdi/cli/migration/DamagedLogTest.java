package dev.memdi.cli.migration;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.cli.terminal.ProgressPrinter;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class DamagedLogTest {
  @Test
  void changedBytesOfAnAppendOnlyFileGiveAMessageOrAreRead(@TempDir Path directory)
      throws IOException {
    byte[] log =
        Bytes.utf8(
                ImportFilesTest.encoded(
                    """
                    SELECT 1; SET a v PX 5; MULTI; MSETEX 2 a 1 b 2 EX 9; EXPIREAT a 7; EXEC; EVAL x 1 a
                    HSETEX h EX 5 FIELDS 1 f v; HPEXPIREAT h 5 FIELDS 1 f; XADD s MAXLEN = 5 1-1 f v
                    XACKDEL s g IDS 1 1-1; ZUNIONSTORE z 2 a b; RESTORE r 0 payload\
                    """))
            .array();
    Path file = directory.resolve("log.aof");
    ProgressPrinter progress = new ProgressPrinter(new PrintWriter(new StringWriter()));
    Random random = new Random(1);
    int read = 0;
    for (int run = 0; run < 400; run++) {
      byte[] changed = Arrays.copyOf(log, 1 + random.nextInt(log.length));
      changed[random.nextInt(changed.length)] =
          (byte) (random.nextBoolean() ? '0' + random.nextInt(10) : random.nextInt());
      try {
        var _ =
            RedisFiles.at(Files.write(file, changed))
                .read(
                    new CommandReplay(
                        new LimitCheck(
                            LimitCheck.defaults(), List.of(), new UnsupportedKeys(false, progress)),
                        KeyScope.ALL,
                        true),
                    "checking",
                    progress);
        read++;
      } catch (ImportException e) {
        assertThat(e.getMessage()).as("run %d", run).isNotBlank().doesNotContain("null");
      }
    }
    assertThat(read).isBetween(1, 399);
  }
}
