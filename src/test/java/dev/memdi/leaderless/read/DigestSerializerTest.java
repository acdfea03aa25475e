package dev.memdi.leaderless.read;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.api.Key;
import dev.memdi.api.codec.MalformedBytesException;
import java.io.NotSerializableException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

class DigestSerializerTest {
  private static final DigestMessage COMPARE =
      new DigestMessage.DigestRequest(
          "a",
          300,
          List.of(
              new DigestMessage.Digest(3, 2, 5, List.of(Key.utf8("k"), Key.utf8("l")), -2),
              new DigestMessage.Digest(0, 0, 3, List.of(Key.utf8("m")), 1)));
  private static final DigestMessage SAME =
      new DigestMessage.DigestResponse("b", 300, List.of(true, false));

  private final DigestSerializer serializer = new DigestSerializer();

  private String hex(DigestMessage message) {
    return HexFormat.of().formatHex(serializer.toBinary(message));
  }

  @Test
  void bytesStayAsTheyAre() throws NotSerializableException {
    assertThat(hex(COMPARE))
        .isEqualTo(
            "0161ac02020302050201" + "6b016cfffffffffffffffe" + "00000301016d0000000000000001");
    assertThat(hex(SAME)).isEqualTo("0162ac02020100");
    for (DigestMessage message : List.of(COMPARE, SAME)) {
      assertThat(serializer.fromBinary(serializer.toBinary(message), serializer.manifest(message)))
          .isEqualTo(message);
    }
  }

  @Test
  void messageThatIsCutShortIsNoMessage() {
    byte[] bytes = serializer.toBinary(COMPARE);
    for (int length = 0; length < bytes.length; length++) {
      byte[] part = Arrays.copyOf(bytes, length);
      assertThatThrownBy(() -> serializer.fromBinary(part, serializer.manifest(COMPARE)))
          .isInstanceOf(MalformedBytesException.class);
    }
    assertThatThrownBy(() -> serializer.fromBinary(bytes, "later"))
        .isInstanceOf(NotSerializableException.class);
  }
}
