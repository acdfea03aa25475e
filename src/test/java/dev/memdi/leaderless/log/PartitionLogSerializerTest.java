package dev.memdi.leaderless.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.leaderless.core.Page;
import dev.memdi.leaderless.core.Put;
import dev.memdi.leaderless.core.StoredChange;
import dev.memdi.leaderless.core.version.Dot;
import dev.memdi.leaderless.core.version.DotSet;
import dev.memdi.leaderless.core.version.KeyVersions;
import dev.memdi.leaderless.core.version.Version;
import java.io.NotSerializableException;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class PartitionLogSerializerTest {
  private static final DotSet VECTOR = DotSet.ofRun(7, 1, 9);
  private static final Key KEY = Key.utf8("k");
  private static final Put.Item ITEM =
      new Put.Item(
          KEY,
          new KeyVersions(
              List.of(new Version(new Dot(7, 9), 3, Version.NO_DEADLINE, Bytes.utf8("v"))),
              DotSet.NONE),
          DotSet.ofRun(7, 9, 9));

  private final PartitionLogSerializer serializer = new PartitionLogSerializer();

  @Test
  void eventsAreReadAsTheyWereWritten() throws NotSerializableException {
    List<StoredChange> changes =
        List.of(
            new StoredChange.Begun(),
            new StoredChange.Keys(new Put(VECTOR, List.of(ITEM))),
            new StoredChange.Synced(
                new Page(VECTOR, List.of(), Optional.of(KEY), Optional.empty(), List.of(ITEM))),
            new StoredChange.Complete(false, 0, 5),
            new StoredChange.Complete(true, 7));
    for (StoredChange change : changes) {
      PartitionEvent event = new PartitionEvent.MayWait(change);
      byte[] bytes = serializer.toBinary(event);
      Object read = serializer.fromBinary(bytes, serializer.manifest(event));
      assertThat(((PartitionEvent) read).change()).isEqualTo(change);
    }
  }

  /** Data directories have these bytes, so they must never change. */
  @Test
  void bytesStayTheSame() {
    PartitionEvent event =
        new PartitionEvent.Forced(new StoredChange.Keys(new Put(VECTOR, List.of(ITEM))));
    assertThat(serializer.manifest(event)).isEqualTo("k1");
    assertThat(HexFormat.of().formatHex(serializer.toBinary(event)))
        .isEqualTo("010000000000000007010801016b01000000000000000007090601760001");
  }
}
