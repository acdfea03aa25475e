package dev.memdi.command.hyperloglog;

import dev.memdi.command.DataCommand;
import dev.memdi.command.RandomComparison;
import dev.memdi.command.WireReply;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;

@Tag("cluster")
@Tag("long")
@Tag("programs")
public class HyperLogLogComparisonTest extends RandomComparison {
  private static final String HEADER = "HYLL\1\0\0\0\0\0\0\0\0\0\0\u0080";
  private static final int DENSE_REGISTER_BYTES = 12_288;

  @Override
  protected List<String> next(Random random) {
    String a = any(random, "a", "b", "c");
    String b = any(random, "a", "b", "c", "d", "bad");
    String bad = any(random, "", "HYLL", HEADER, HEADER + "\u007f\u00ffx", HEADER + "\u007f\u00fe");
    return switch (random.nextInt(16)) {
      case 0 -> List.of("DEL", a);
      case 1 -> List.of("SET", "bad", bad);
      case 2 -> List.of("GETRANGE", a, "16", "-1"); // Redis caches counts in the header
      case 3 -> List.of("GETRANGE", a, "0", "7");
      case 4, 5, 6 -> List.of("PFCOUNT", b);
      case 7 -> List.of("PFCOUNT", a, b, "d");
      case 8 -> random.nextBoolean() ? List.of("PFMERGE", b) : List.of("PFMERGE", a, b, "d");
      default -> {
        List<String> arguments = new ArrayList<>(List.of("PFADD", a));
        for (int i = random.nextInt(random.nextInt(15) == 0 ? 1500 : 4); i > 0; i--) {
          arguments.add("\u00e9".repeat(random.nextInt(20)) + random.nextInt(1 + i * i));
        }
        yield arguments;
      }
    };
  }

  @Override
  protected WireReply comparable(List<String> arguments, WireReply answer) {
    boolean isSparse =
        arguments.getFirst().equals("GETRANGE")
            && arguments.get(2).equals("16")
            && answer.kind() == '"'
            && answer.text().length() != DENSE_REGISTER_BYTES;
    return isSparse ? new WireReply('"', withFullRuns(answer.text()), List.of()) : answer;
  }

  /**
   * A run has at most four equal registers. Redis splits five into 4 and 1, or into 2 and 3,
   * depending on the order in which they were set.
   */
  private static String withFullRuns(String sparse) {
    StringBuilder runs = new StringBuilder();
    boolean followsValue = false;
    for (int at = 0; at < sparse.length(); at++) {
      char code = sparse.charAt(at);
      if (code < 0x80) { // zeros, with a length of one or two bytes
        runs.append(code >= 0x40 ? "" + code + sparse.charAt(++at) : "" + code);
        followsValue = false;
        continue;
      }
      for (int register = 0; register <= (code & 3); register++) {
        int last = followsValue ? runs.charAt(runs.length() - 1) : 0;
        if (last >> 2 == code >> 2 && (last & 3) < 3) {
          runs.setCharAt(runs.length() - 1, (char) (last + 1));
        } else {
          runs.append((char) (code & ~3));
        }
        followsValue = true;
      }
    }
    return runs.toString();
  }

  @Override
  protected List<DataCommand> covers() {
    return HyperLogLogCommands.rows();
  }
}
