package dev.memdi.edge.resp;

import static dev.memdi.edge.resp.HotKeysTest.run;
import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.edge.resp.dispatch.RedisServer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("cluster")
@Tag("long")
@Tag("programs")
class HotKeysComparisonTest {
  @Test
  void repliesAreThoseOfRedis(@TempDir Path directory) throws IOException {
    try (RedisServer server = RedisServer.start8(directory);
        RawRespClient redis = server.raw();
        RespNode node = RespNode.start(1);
        RawRespClient ours = node.raw(0)) {
      HotKeysTest.assertRefusesInvalidArguments(redis);
      for (String options : List.of("1 NET", "1 cpu SAMPLE 1", "2 NET CPU COUNT 1", "2 x NET")) {
        String session =
            "HOTKEYS START METRICS " + options + "; SET a 1; GET a; HOTKEYS STOP; HOTKEYS GET";
        String varying = "(-us|-ms|all-slots|total-net-bytes|time-us, \\[a), :\\d+";
        assertThat(run(ours, session).replaceAll(varying, "$1"))
            .isEqualTo(run(redis, session).replaceAll(varying, "$1"));
      }
    }
  }
}
