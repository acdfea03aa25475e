package dev.memdi.script;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.access.CommandPermissions;
import dev.memdi.access.Prefixes;
import dev.memdi.access.ScriptAudit;
import dev.memdi.access.ScriptTerms;
import dev.memdi.api.Bytes;
import dev.memdi.api.OwnRefusals;
import dev.memdi.api.Refusal;
import dev.memdi.api.ReplyValue;
import dev.memdi.edge.resp.StandardCommands;
import dev.memdi.edge.resp.dispatch.Command;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class LuaScriptsTest {
  private static final String LIBRARY =
      """
      #!lua name="counters"
      local calls = 0
      redis.register_function('add', function(keys, args) return redis.call('incrby', keys[1], args[1]) end)
      redis.register_function{function_name = 'Peek', flags = {'no-writes'}, description = 'reads',
        callback = function(keys, args) calls = calls + 1 return {calls, redis.pcall(args[1], keys[1])} end}
      """;

  private final ScriptedShard shard = new ScriptedShard(2_000_000);

  @Test
  void ownErrorIsReplyThatKeepsEarlierWrites() {
    String text = "redis.call('set', KEYS[1], ARGV[1])\nredis.call('lpush', KEYS[1], 1)";
    assertThat(shard.command("EVAL", text, "1", "k", "v"))
        .isEqualTo(
            "-WRONGTYPE Operation against a key holding the wrong kind of value script: %s, on @user_script:2.",
            LuaScripts.sha(Bytes.utf8(text)));
    assertThat(shard.eval("return redis.call('get', 'k')")).isEqualTo("$1 v");
  }

  @Test
  void limitsAndRefusalsOfMemdiPassPcall() {
    assertThat(shard.eval("while true do pcall(function() while true do end end) end"))
        .startsWith("refused ERR the script needs more than 2000000 steps");
    assertThat(shard.eval("pcall(redis.pcall, 'setrange', 'k', 2000000, 'x')"))
        .startsWith("refused ERR")
        .contains("over the limit");
    assertThat(
            shard.eval(
                "redis.call('sadd', 's', 1) pcall(redis.pcall, 'srandmember', 's', -900000)"))
        .startsWith("refused ERR");
    shard.check = _ -> Optional.of(Refusal.Busy.RATE);
    assertThat(shard.eval("pcall(redis.pcall, 'set', 'k', 1)")).startsWith("refused BUSY");
    shard.check = _ -> Optional.of(Refusal.Invalid.ofCommand(OwnRefusals.TOO_MUCH_WORK));
    assertThat(shard.eval("pcall(redis.pcall, 'get', 'k')"))
        .startsWith("refused ERR this command needs too much");
  }

  @Test
  void scriptCatchesAFullQuotaWithTheTextOfRedis() {
    shard.check = _ -> Optional.of(Refusal.Busy.QUOTA);
    assertThat(shard.eval("return redis.pcall('set', 'k', 1)"))
        .isEqualTo("-OOM command not allowed when used memory > 'maxmemory'.");
  }

  @Test
  void exceptionOfTheKeysPassesPcall() {
    shard.check =
        _ -> {
          throw new IllegalStateException("stopped");
        };
    assertThatThrownBy(() -> shard.eval("pcall(redis.pcall, 'get', 'k')")).hasMessage("stopped");
  }

  @Test
  void messagesAndPatternsAreCharged() {
    assertThat(
            shard.eval(
                "local s = ('x'):rep(1e6) for i = 1, 20 do redis.call('publish', 'c', s) end"))
        .contains("refused", "bytes of memory");
    assertThat(
            shard.eval(
                "redis.call('set', ('a'):rep(9000), 1) redis.pcall('keys', '*' .. ('a'):rep(4000) .. 'b')"))
        .contains("refused", "steps");
  }

  @Test
  void replyIsBoundedInDepthAndSize() {
    assertThat(shard.eval("local a = {} a[1] = a return a"))
        .isEqualTo("*1 ".repeat(ReplyValue.DEEPEST - 1) + "-ERR reached lua stack limit");
    assertThat(shard.eval("local s = ('x'):rep(1e6) return {s, s, s, s, s}"))
        .startsWith("refused ERR the script's reply");
    assertThat(
            shard.eval(
                "local t = {} for i = 1, 30 do t[i] = {ok = ('\\255'):rep(6e4)} end return t"))
        .as("each byte that is no UTF-8 becomes three")
        .startsWith("refused ERR the script's reply");
    assertThat(shard.eval("local a = {} a[1] = a a[2] = a return a")).startsWith("refused ERR");
  }

  @Test
  void permissionsHoldForEachCall() {
    shard.eval(
        "redis.call('mset', 'r:1', 1, 'w:1', 1, 'both:1', 1, 'secret', 1) redis.call('rpush', 'r:l', 1)");
    shard.permissions =
        new ScriptPermissions(
            new ScriptTerms(
                prefixes("r:", "both:"),
                prefixes("w:", "both:"),
                prefixes("news"),
                Prefixes.ALL,
                CommandPermissions.UNSTATED,
                false,
                ScriptAudit.Scope.NOTHING),
            false);
    for (String denied :
        List.of(
            "'get', 'secret'",
            "'set', 'r:1', 1",
            "'incr', 'w:1'",
            "'mget', 'r:1', 'w:1'",
            "'sort', 'r:l', 'get', 'sec*'",
            "'hscan', 'w:1', 0",
            "'publish', 'other', 1")) {
      assertThat(shard.eval("return redis.pcall(" + denied + ")"))
          .startsWith("-ERR ACL failure in script");
      assertThat(shard.eval("return redis.acl_check_cmd(" + denied + ")")).isEqualTo("$-1");
    }
    assertThat(shard.eval("return redis.acl_check_cmd('shutdown')")).isEqualTo("$-1");
    assertThat(shard.eval("return redis.pcall('shutdown')")).contains("not allowed from script");
    assertThat(
            shard.eval(
                "return {redis.acl_check_cmd('set', 'w:1', 1), redis.call('incr', 'both:1'), redis.call('dbsize'), redis.call('keys', '*1')}"))
        .isEqualTo("*4 :1 :2 :3 *2 $6 both:1 $3 r:1");
    assertThat(shard.eval("return redis.call('flushall')")).isEqualTo("+OK");
    shard.permissions = ScriptPermissions.ALL;
    assertThat(shard.eval("return redis.call('keys', '*')"))
        .isEqualTo("*4 $3 r:1 $3 r:l $6 secret $3 w:1");
  }

  @Test
  void readOnlyScriptNeitherWritesNorPublishes() {
    for (String write : List.of("'set', 'k', 1", "'publish', 'c', 1", "'flushdb'")) {
      String text = "return redis.pcall(" + write + ")";
      assertThat(
              List.of(
                  shard.command("eval_ro", text, "0"),
                  shard.eval("#!lua flags=no-writes\n" + text)))
          .containsOnly("-ERR Write commands are not allowed from read-only scripts.");
    }
    assertThat(shard.command("EVAL_RO", "#!lua\nreturn 1", "0"))
        .startsWith("refused ERR Can not execute");
  }

  @Test
  void messagesWaitForTheCommit() {
    assertThat(shard.eval("return {redis.call('publish', 'c', 1), redis.call('spublish', 'd', 2)}"))
        .isEqualTo("*2 :2 :1");
    assertThat(shard.published).isEmpty();
    shard.afterCommit.forEach(Runnable::run);
    assertThat(shard.published).containsExactly("false c 1", "true d 2");
    shard.afterCommit.clear();
    shard.eval("for i = 1, 500 do redis.log(redis.LOG_DEBUG, i) end");
    assertThat(shard.afterCommit).hasSize(100);
  }

  @Test
  void timeComesFromTheRunAndChanceFromTheRequest() {
    shard.eval("for i = 1, 99 do redis.call('sadd', 's', i) redis.call('set', i, 1) end");
    String text =
        "return {math.random(1e9), redis.call('srandmember', 's', 5), redis.call('randomkey'), redis.call('scan', 0), redis.call('time')}";
    String first = shard.eval(text);
    assertThat(shard.eval(text)).isEqualTo(first).endsWith("1700000000 $6 123456");
    shard.seed++;
    assertThat(shard.eval(text)).isNotEqualTo(first);
  }

  @Test
  void scansFindEverythingWhileTheScriptDeletes() {
    assertThat(
            shard.eval(
                """
                for i = 1, 300 do redis.call('set', 'k' .. i, 1) redis.call('sadd', 's', i) end
                redis.call('select', 1) redis.call('set', 'k', 1) redis.call('select', 0)
                local function drain(scan, remove)
                  local cursor, count = 0, 0
                  repeat
                    local page = scan(cursor)
                    cursor = tostring(tonumber(page[1]))
                    for _, name in ipairs(page[2]) do count = count + remove(name) end
                  until cursor == '0'
                  return count
                end
                return {
                  drain(function(at) return redis.call('scan', at, 'type', 'string') end, function(key) return redis.call('del', key) end),
                  drain(function(at) return redis.call('sscan', 's', at) end, function(name) return redis.call('srem', 's', name) end),
                  redis.call('dbsize')}
                """))
        .isEqualTo("*3 :300 :300 :0");
  }

  @Test
  void blockingCommandAnswersAtOnce() {
    assertThat(shard.eval("return redis.call('blpop', 'l', 0) == false")).isEqualTo(":1");
    assertThat(shard.eval("return redis.pcall('xread', 'block', 0, 'streams', 's', '$')"))
        .isEqualTo("$-1");
    assertThat(shard.eval("return redis.call('xread', 'streams', 'block', '$')")).isEqualTo("$-1");
  }

  @Test
  void scriptsHaveWhatRedis74Added() {
    assertThat(shard.eval("return {redis.REDIS_VERSION, redis.REDIS_VERSION_NUM}"))
        .isEqualTo("*2 $5 7.4.0 :" + 0x070400);
    assertThat(shard.eval("return redis.call('waitaof', 0, 1, 0)")).isEqualTo("*2 :0 :0");
    assertThat(shard.eval("local t = os.clock() while os.clock() - t < 0.001 do end return 1"))
        .isEqualTo(":1");
  }

  @Test
  void functionsFollowTheirFlagsAndKeepNoVariables() {
    assertThat(shard.call(LIBRARY, "FCALL", "add", "1", "k", "5")).isEqualTo(":5");
    assertThat(shard.call(LIBRARY, "FCALL_RO", "add", "1", "k", "5"))
        .startsWith("refused ERR Can not");
    assertThat(shard.call(LIBRARY, "FCALL_RO", "peek", "1", "k", "get")).isEqualTo("*2 :1 $1 5");
    assertThat(shard.call(LIBRARY, "FCALL", "Peek", "1", "k", "del"))
        .startsWith("*2 :1 -ERR Write");
    assertThat(shard.call(LIBRARY, "FCALL", "none", "0"))
        .isEqualTo("refused ERR Function not found");
    FunctionLibrary library = shard.scripts.library(Bytes.utf8(LIBRARY));
    assertThat(library.name()).isEqualTo("counters");
    assertThat(library.functions())
        .extracting(FunctionLibrary.Entry::name)
        .containsExactly("add", "Peek");
    assertThat(shard.call("#!lua name=x\nwhile true do end", "FCALL", "f", "0"))
        .endsWith("FUNCTION LOAD timeout");
  }

  /** {@code FUNCTION LIST} runs the texts of all libraries, and keeps what they register. */
  @Test
  void loadingALibraryTakesLittle() {
    String register =
        "redis.register_function{function_name = 'f', description = s, callback = function() return 1 end}";
    String grows = "#!lua name=x\nlocal s = 'x' for i = 1, %d do s = s .. s end " + register;
    assertThat(shard.call(grows.formatted(10), "FCALL", "f", "0")).isEqualTo(":1");
    assertThat(shard.call(grows.formatted(20), "FCALL", "f", "0"))
        .contains("names and descriptions");
    assertThat(
            shard.call(
                "#!lua name=x\nlocal s for i = 1, 7e5 do end " + register, "FCALL", "f", "0"))
        .endsWith("FUNCTION LOAD timeout");
  }

  @Test
  void flagOfItsRowForbidsACommand() {
    int forbidden = 0;
    for (Command row : StandardCommands.table().all()) {
      if (row.has(Command.Flag.NOSCRIPT)) {
        forbidden++;
        assertThat(shard.eval("return redis.pcall(unpack(ARGV))", row.name().split("\\|")))
            .as(row.name())
            .isEqualTo("-ERR This Redis command is not allowed from script");
      }
    }
    assertThat(forbidden).isGreaterThan(50);
  }

  @Test
  void commandThatOnlyRedisRunsInScriptsUndoesTheScript() {
    for (String line : List.of("lastsave", "slowlog get", "object help", "memory doctor")) {
      assertThat(shard.eval("redis.pcall(unpack(ARGV))", line.split(" ")))
          .startsWith("refused ERR the script calls");
    }
    assertThat(shard.eval("return redis.pcall('object', 'nothing')")).startsWith("-ERR Unknown");
  }

  @Test
  void undoRefusesTheScriptWithItsReasonAlsoInPcall() {
    assertThat(shard.eval("redis.call('set', 'k', 1) pcall(redis.undo, 'no\\nstock')"))
        .isEqualTo("refused ERR no stock. It changed nothing");
  }

  @Test
  void scriptsThatReadTheSamePageShareItsCursor() {
    shard.eval("redis.call('mset', 'a', 1, 'b', 1, 'c', 1)");
    String firstPage = "return redis.call('scan', 0, 'count', 1)[1]";
    String cursor = shard.eval(firstPage);
    shard.seed++;

    assertThat(shard.eval(firstPage)).isEqualTo(cursor);
  }

  @Test
  void otherNodesLearnEachCursorOnceAndOnlyAtTheCommit() {
    List<String> reported = new ArrayList<>();
    shard.cursors.listen(entry -> reported.add(entry.cache() + " " + entry.place().name().utf8()));
    shard.eval("redis.call('mset', 'a', 1, 'b', 1, 'c', 1)");
    shard.eval("redis.call('scan', redis.call('scan', 0, 'count', 1)[1], 'count', 1)");
    assertThat(reported).isEmpty();

    shard.beforeCommit.forEach(Runnable::run);
    assertThat(reported).containsExactly("USED a", "KEYS b");
  }

  @Test
  void randomKeyVariesWithinAScript() {
    String script =
        """
        for i = 1, 20 do redis.call('set', 'k' .. i, 1) end
        local first = redis.call('randomkey')
        for i = 1, 20 do if redis.call('randomkey') ~= first then return 1 end end
        return 0
        """;

    assertThat(shard.eval(script)).isEqualTo(":1");
  }

  @Test
  void unknownCursorStartsTheScanAgain() {
    shard.eval("redis.call('hset', 'h', 'f', 'v')");

    assertThat(shard.eval("return redis.call('scan', 5)[2][1]")).isEqualTo("$1 h");
    assertThat(shard.eval("return redis.call('hscan', 'h', 5)[2][1]")).isEqualTo("$1 f");
  }

  @Test
  void listingsGoOverSeveralPagesAndAFlushRemovesAll() {
    String script =
        """
        for i = 1, 2500 do redis.call('set', 'k' .. i, 1) end
        local before = #redis.call('keys', 'k*')
        redis.call('flushall')
        return {before, redis.call('dbsize')}
        """;
    assertThat(shard.eval(script)).isEqualTo("*2 :2500 :0");
  }

  @Test
  void cacheDropsWhatWasUsedLongestAgo() {
    List<CompiledScript> compiled = new ArrayList<>();
    for (int i = 0; i < 5; i++) {
      compiled.add(shard.scripts.compile(Bytes.utf8("return " + i + " ".repeat(1_000_000))));
      assertThat(shard.scripts.cached(compiled.getFirst().sha())).containsSame(compiled.getFirst());
    }
    assertThat(shard.scripts.cached(compiled.get(1).sha())).isEmpty();
  }

  private static Prefixes prefixes(String... names) {
    return new Prefixes(Stream.of(names).map(Bytes::utf8).toList());
  }
}
