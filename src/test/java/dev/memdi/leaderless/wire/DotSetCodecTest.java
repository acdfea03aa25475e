package dev.memdi.leaderless.wire;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.leaderless.core.version.DotSet;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class DotSetCodecTest {
  /** A message may have the runs in any order. */
  @Test
  void runsAreReadAsTheirUnion() {
    SplittableRandom random = new SplittableRandom(1);
    for (int runs = 0; runs < 200; runs++) {
      DotSet union = DotSet.NONE;
      ByteWriter out = new ByteWriter();
      out.putVarint(runs);
      for (int i = 0; i < runs; i++) {
        long writer = random.nextLong(50) << 57;
        long first = 1 + random.nextLong(100);
        union = union.union(DotSet.ofRun(writer, first, first + 5));
        out.putLong(writer);
        out.putVarint(first);
        out.putVarint(5);
      }
      assertThat(DotSetCodec.read(new ByteReader(out.toBytes()))).isEqualTo(union);
      assertThat(DotSetCodec.read(new ByteReader(bytes(union)))).isEqualTo(union);
    }
  }

  private static Bytes bytes(DotSet dots) {
    ByteWriter out = new ByteWriter();
    DotSetCodec.write(dots, out);
    return out.toBytes();
  }
}
