package dev.memdi.rdb;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.CommandCall;
import dev.memdi.api.Operation;
import dev.memdi.api.OwnRefusals;
import dev.memdi.api.Step;
import dev.memdi.api.feature.Feature;
import dev.memdi.command.PlainShard;
import java.io.IOException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code DUMP} and {@code RESTORE} of JSON documents and Bloom filters. */
class ModuleValuesTest {
  private static final String JSON = "07 81 45e25238df912c03 ";
  private static final Bytes DOCUMENT = RdbSamples.payload(JSON + "05 04 5b20315d 00");

  private final ImportingShard shard = new ImportingShard();

  @Test
  void documentHasTheFormatOfRedis() {
    assertThat(shard.run("RESTORE", "k", 5000, DOCUMENT)).isEqualTo("OK");

    assertThat(shard.run("JSON.GET", "k") + shard.run("PTTL", "k")).isEqualTo("[1]5000");
    assertThat(shard.dump("k"))
        .isEqualTo(
            RdbSamples.payload(
                HexFormat.of().parseHex((JSON + "05 03 5b315d 00").replace(" ", "")), 9));
  }

  @Test
  void largeDocumentReplacesAnotherType() {
    String text = "{\"a\":\"" + "x\\n".repeat(400_000) + "\",\"b\":1}";
    var _ = shard.reply("JSON.SET", "k", "$", text);
    var _ = shard.reply("RPUSH", "copy", "a");

    assertThat(shard.run("RESTORE", "copy", 0, shard.dump("k"), "REPLACE")).isEqualTo("OK");
    assertThat(shard.run("JSON.GET", "copy")).isEqualTo(text);
    assertThat(shard.run("JSON.GET", "copy", "$.b")).isEqualTo("[1]");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"05 01 5b 00", "05 00 00", "02 01 00", "05 01 31 05 01 31 00", "05 09 31"})
  void badDocumentChangesNothing(String value) {
    var _ = shard.reply("SET", "k", "old");

    assertThat(shard.run("RESTORE", "k", 0, RdbSamples.payload(JSON + value), "REPLACE"))
        .startsWith("ERR")
        .doesNotContain(OwnRefusals.INTERNAL);
    assertThat(shard.run("GET", "k")).isEqualTo("old");
  }

  @Test
  void entryOfAnEarlierReleaseStillRefusesADocument() {
    var call =
        new CommandCall(
            PieceCommands.arguments("RESTORE", "k", 0, DOCUMENT),
            List.of(1),
            0,
            0,
            0,
            Feature.DOCUMENTS.level() - 1);

    assertThat(
            new PlainShard()
                .run(new Operation.Steps(List.of(), List.of(new Step.Call(call, true)))))
        .contains("the type 'ReJSON-RL' of a module");
  }

  @Test
  void importedFilterGrowsLikeTheOriginal() throws IOException {
    RdbReader.readDump(grownFilter(), 0, Bytes.utf8("copy"), RdbKey.NEVER, shard);

    for (int item = 0; item < 50; item++) {
      assertThat(shard.run("BF.ADD", "copy", item)).isEqualTo(shard.run("BF.ADD", "k", item));
    }
    assertThat(shard.dump("copy")).isEqualTo(shard.dump("k"));
  }

  @Test
  void damagedFilterIsRefusedOrWorks() {
    Bytes dump = grownFilter();
    int refused = 0;
    for (int at = 0; at < Math.min(80, dump.length() - 10); at++) {
      for (int bit : new int[] {1, 0x40, 0x80}) {
        byte[] body = Arrays.copyOf(dump.array(), dump.length() - 10);
        body[at] ^= (byte) bit;
        String reply = shard.run("RESTORE", "k", 0, RdbSamples.payload(body, 9), "REPLACE");
        refused += reply.equals("OK") ? 0 : 1;
        assertThat(reply + shard.run("BF.ADD", "k", "a") + shard.run("BF.INFO", "k"))
            .as("bit %d of byte %d", bit, at)
            .doesNotContain(OwnRefusals.INTERNAL);
      }
    }
    assertThat(refused).isGreaterThan(40);
  }

  private Bytes grownFilter() {
    var _ = shard.reply("BF.RESERVE", "k", "0.001", 2);
    var _ = shard.reply("BF.MADD", "k", 0, 1, 2, 3, 4, 5, 6);
    return shard.dump("k");
  }
}
