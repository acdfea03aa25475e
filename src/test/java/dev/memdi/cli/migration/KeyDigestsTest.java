package dev.memdi.cli.migration;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.rdb.ModuleType;
import dev.memdi.rdb.Piece;
import dev.memdi.rdb.RdbKey;
import dev.memdi.rdb.StreamId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KeyDigestsTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {"a":1,"b":[2]} | {"b":[2],"a":1} | true
          [1.50,1e2,-0] | [1.5,100.0,-0.0] | true
          0.30000000000000004 | 0.3 | true
          ["\\u0041\\/"] | ["A/"] | true
          [1,2] | [2,1] | false
          {"a":1,"b":2} | {"a":2,"b":1} | false
          [] | {} | false
          [1] | ["1"] | false
          1.00001 | 1.00002 | false
          9007199254740993 | 9007199254740992 | false
          [1] | [1 | false
          """)
  void documentsAreComparedByValue(String one, String other, boolean areEqual) {
    assertThat(digest(one) == digest(other)).isEqualTo(areEqual);
  }

  @Test
  void entryOfXnackEqualsOneWithoutAnOwner() {
    Bytes group = Bytes.utf8("g");
    StreamId id = new StreamId(1, 1);
    Piece pending = new Piece.Pending(group, List.of(new Piece.Delivery(id, 0, 1)));
    Piece owner = new Piece.Consumer(group, Bytes.utf8("memdi:unowned"), 0, 0, List.of(id));

    assertThat(digest("stream", pending, owner)).isEqualTo(digest("stream", pending));
  }

  private static long digest(String text) {
    return digest("ReJSON-RL", new Piece.ModuleValue(ModuleType.JSON, Bytes.utf8(text)));
  }

  private static long digest(String type, Piece... pieces) {
    List<KeyDigests.Digest> all = new ArrayList<>();
    KeyDigests digests = new KeyDigests(KeyScope.ALL, false, all::add);
    digests.key(new RdbKey(0, Bytes.EMPTY, type, RdbKey.NEVER));
    List.of(pieces).forEach(digests::piece);
    digests.endOfKey();
    return all.getFirst().value();
  }
}
