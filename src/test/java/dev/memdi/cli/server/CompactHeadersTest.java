package dev.memdi.cli.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.OtherJvm;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** JDK-8380060: with compact object headers, C2 can zero the start of the copy of a new copy. */
@Tag("long")
class CompactHeadersTest {

  /** memdi's lower limits for inlining hide the fault in this program, but not in every one. */
  @Test
  void compiledCopiesKeepTheirFirstBytes() throws Exception {
    List<String> options =
        List.of(
            "@conf/jvm.options",
            "-XX:FreqInlineSize=325",
            "-XX:InlineSmallCode=2500",
            "-Xbatch",
            "-XX:CompileCommand=dontinline,*Copies::prefix");

    assertThat(OtherJvm.run(Copies.class, options, 50_000)).isEqualTo("0 damaged");
  }

  static final class Copies {
    private static final byte[] KEY = "orders:2027:000000000017".getBytes(StandardCharsets.UTF_8);

    @SuppressWarnings("deprecation") // this constructor clones without a scan of the bytes
    private static String prefix() {
      return new String(KEY, 0, 0, 24).substring(0, 23);
    }

    public static void main(String[] count) {
      IntStream copies = IntStream.range(0, Integer.parseInt(count[0]));
      System.out.println(copies.filter(_ -> !prefix().startsWith("orders")).count() + " damaged");
    }
  }
}
