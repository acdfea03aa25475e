package dev.memdi.command;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.memdi.edge.resp.KeyUseTrial;
import dev.memdi.edge.resp.RawRespClient;
import dev.memdi.edge.resp.dispatch.RedisServer;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The recorded replies are those of a real Redis. {@code -Dreplies.rewrite=true} records them. */
@Tag("long")
@Tag("programs")
class RedisRecordingTest {
  @Test
  void redisAnswersAsRecorded(@TempDir Path directory) throws Exception {
    assumeTrue(RedisServer.isRecent(), "there is no redis-server 7.4 or newer here");
    try (RedisServer redis = RedisServer.start(directory);
        RedisServer redis8 = RedisServer.start8(directory)) {
      ComparisonScript.play(redis::raw).recordOrCheck();
      for (RandomComparison type : RandomComparison.all().toList()) {
        type.play(type.needsRedis8() ? redis8::raw : redis::raw).recordOrCheck();
      }
    }
  }

  @Test
  void redisCountsUsesAsRecorded(@TempDir Path directory) throws Exception {
    try (RedisServer redis = RedisServer.start8(directory);
        RawRespClient client = redis.raw()) {
      KeyUseTrial.ofRedis(client).recordOrCheck();
    }
  }
}
