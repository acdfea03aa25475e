package dev.memdi.lua;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.memdi.edge.resp.RawRespClient;
import dev.memdi.edge.resp.dispatch.RedisServer;
import dev.memdi.testing.TestProfile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Generated programs give the same values and error texts here and in a real Redis. */
@Tag("long")
@Tag("programs")
class LuaComparisonTest {
  /** Compiles ARGV[1], runs it if ARGV[2] says so, and returns what it reported, in ASCII. */
  private static final String REPORT =
      """
      local lines = {}
      local function out(...)
        local line = {}
        for i = 1, select('#', ...) do
          local v = select(i, ...)
          line[i] = type(v) == 'number' and (v ~= v and 'nan' or ('%.15g'):format(v == 0 and 0 or v))
            or type(v) == 'string' and v:gsub('[^ -~]', string.byte) or type(v) == 'boolean' and tostring(v)
            or type(v)
        end
        lines[#lines + 1] = table.concat(line, '|')
      end
      local chunk, problem = loadstring(ARGV[1], '@s')
      if chunk and ARGV[2] == 'run' then out(pcall(chunk, out)) else out(problem) end
      return table.concat(lines, '~~')
      """;

  private static final LuaChunk CHUNK = LuaChunk.compile(REPORT, "@user_script", LuaLimits.DEFAULT);

  @TempDir private Path directory;

  @BeforeAll
  static void needsRedis() throws IOException, InterruptedException {
    assumeTrue(RedisServer.isRecent(), "there is no redis-server 7.4 or newer here");
  }

  @Test
  void programsGiveWhatTheyGiveInRedis() throws IOException {
    List<String> differences = new ArrayList<>();
    try (RedisServer server = RedisServer.start(directory);
        RawRespClient redis = server.raw()) {
      for (String[] example : LuaLanguageTest.examples()) {
        compare(redis, example[0], example[0], "run", differences);
      }
      int seeds = Integer.getInteger("test.seeds", TestProfile.size(200, 1000));
      for (int i = 0; i < seeds && differences.size() < 20; i++) {
        long seed = TestProfile.firstSeed() + i;
        RandomLua random = new RandomLua(seed);
        compare(redis, "seed " + seed, random.program(), "run", differences);
        for (int j = 0; j < 5; j++) {
          compare(redis, "seed " + seed, random.damaged(), "compile", differences);
          String call = "return " + random.patternCall();
          compare(redis, call, call, "run", differences);
        }
      }
    }
    assertThat(differences).isEmpty();
  }

  private static void compare(
      RawRespClient redis, String name, String program, String mode, List<String> differences) {
    LuaState lua = LuaRuns.state(LuaLimits.DEFAULT.withStackBytes(1 << 20));
    LuaTable arguments = lua.newTable();
    arguments.set(1, program);
    arguments.set(2, mode);
    lua.setGlobal("ARGV", arguments);
    String[] ours = String.valueOf(lua.call(CHUNK.function())).split("~~", -1);
    String[] theirs =
        redis.exactly(List.of("EVAL", REPORT, "0", program, mode)).text().split("~~", -1);
    int at = Arrays.mismatch(ours, theirs);
    if (at >= 0) {
      differences.add(
          "%n%s, %s, report %d:%n  here:  %s%n  Redis: %s"
              .formatted(
                  name,
                  mode,
                  at,
                  at < ours.length ? ours[at] : "",
                  at < theirs.length ? theirs[at] : ""));
    }
  }
}
