package dev.memdi.api.resharding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.api.Bytes;
import dev.memdi.api.Operation;
import dev.memdi.api.codec.MalformedBytesException;
import dev.memdi.store.transaction.ShardEffects;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** These bytes are in logs and snapshots, so they must never change. */
class ReshardingCodecTest {
  private static final ShardGeneration NEXT = new ShardGeneration(1024, 3);

  private static Bytes hex(String text) {
    return Bytes.wrap(HexFormat.of().parseHex(text.replace(" ", "")));
  }

  private static void assertBytes(ReshardingMessage message, String golden) {
    assertThat(message.operation().message()).isEqualTo(hex(golden));
    assertThat(ReshardingCodec.isMessage(hex(golden))).isTrue();
    assertThat(ReshardingCodec.readMessage(hex(golden))).isEqualTo(message);
  }

  private static void assertBytes(ShardStatus status, String golden) {
    assertThat(ReshardingCodec.toBytes(status)).isEqualTo(hex(golden));
    assertThat(ReshardingCodec.readStatus(hex(golden))).isEqualTo(status);
  }

  @Test
  void messagesKeepTheirBytes() {
    assertBytes(new ReshardingMessage.BeginLoading(), "20");
    assertBytes(new ReshardingMessage.Load(2, 5, Bytes.utf8("a")), "21 02 05 0161");
    assertBytes(new ReshardingMessage.Open(), "22");
    assertBytes(new ReshardingMessage.Cancel(NEXT), "23 800803");
    assertBytes(new ReshardingMessage.CloseSessions(List.of(-1L)), "24 01 ffffffffffffffff");
    assertBytes(new ReshardingMessage.CommitTime(), "25");
    assertThat(ShardStatus.QUERY).isEqualTo(new Operation.Fetch(hex("0020")));
    assertThat(ShardEffects.retire(NEXT).toBytes()).isEqualTo(hex("fbffffffffffffffff01 800803"));
  }

  @Test
  void statusKeepsItsBytes() {
    ShardLifecycle loading = ShardLifecycle.INITIAL.beginLoading().loaded(2, 5);
    assertBytes(
        new ShardStatus(loading, 9, 1, SessionMarks.NONE, 0), "01 00 00 010205 09 02 00 00 00");
    ShardLifecycle retired = loading.open(7).cancel(new ShardGeneration(8, 1)).retire(NEXT);
    var marks = new SessionMarks(new TreeMap<>(Map.of(-1L, 3L)), new TreeSet<>(List.of(-2L)));
    assertBytes(
        new ShardStatus(retired, 9, 1, marks, 4),
        "02800803 010801 07 00 09 02 01ffffffffffffffff06 01fffffffffffffffe 04");
  }

  @ParameterizedTest
  @ValueSource(strings = {"7f", "21 02 05 0261", "23 01 00", "23 01 ffff03", "24 01 ff"})
  void malformedMessageIsRejected(String bytes) {
    assertThatThrownBy(() -> ReshardingCodec.readMessage(hex(bytes)))
        .isInstanceOf(MalformedBytesException.class);
  }
}
