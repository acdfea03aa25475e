package dev.memdi.script;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.memdi.api.Bytes;
import dev.memdi.command.WireReply;
import dev.memdi.edge.resp.RawRespClient;
import dev.memdi.edge.resp.dispatch.RedisServer;
import dev.memdi.lua.LuaValues;
import dev.memdi.testing.TestProfile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Scripts get the replies and errors that a real Redis gives. */
@Tag("long")
class ScriptComparisonTest {
  private static final String SCRIPTS =
      """
      return {1, 2.9, -2.9, 1e30, 'a', true, false, {}, {ok = 'a\\nb'}, {err = 'X y\\r\\n'}, nil, 1}
      return {{double = 0.1}, {double = 1/0}, {big_number = '12'}, {map = {a = {set = {b = 1}}}}, type}
      return {verbatim_string = {format = 'md', string = 'x'}}
      redis.setresp(3) return {true, false}
      return {redis.error_reply('a'), redis.error_reply('-A b '), redis.error_reply(''), redis.error_reply(1), redis.status_reply('s'), redis.status_reply()}
      error('a')
      error({err = 'MY own'})
      error(12)
      error()
      local t = nil; return t.x
      return +
      return unknown
      redis.call = nil
      return redis.call()
      return redis.call('get', {})
      return redis.call('get')
      return redis.call('nothing')
      return redis.call('multi')
      return redis.call('incrby', 'n', 'x')
      return {pcall(redis.call, 'select', 99)}
      redis.call('set', 't', 'a') redis.call('hset', 'u', 'f', 'a') return {redis.pcall('incrbyfloat', 't', 1), redis.pcall('incr', 't'), redis.pcall('hincrby', 'u', 'f', 1), redis.pcall('hincrbyfloat', 'u', 'f', 1), redis.pcall('rename', 'none', 't'), redis.pcall('sscan', 't', 0), redis.pcall('set', 't', 1, 'ex', 0), redis.pcall('pfadd', 't', 1), redis.pcall('lset', 'none', 0, 1)}
      redis.call('set', 't', '1e308') redis.call('hset', 'u', 'f', '9223372036854775807') return {redis.pcall('incrbyfloat', 't', 'inf'), redis.pcall('hincrby', 'u', 'f', 1), redis.pcall('copy', 't', 't'), redis.pcall('append', 'u', 1)}
      return {redis.call('echo', 0.1), redis.call('echo', 1e15), redis.call('echo', 1e21), redis.call('echo', 1/3), redis.call('ping'), redis.call('wait', 0, 0)}
      return {redis.sha1hex(''), redis.sha1hex(1), redis.replicate_commands(), redis.breakpoint(), redis.REPL_ALL}
      redis.sha1hex()
      redis.setresp(4)
      redis.set_repl(9)
      redis.log(1)
      redis.acl_check_cmd('nothing')
      redis.call('zadd', 'z', 1.5, 'a', 'inf', 'b') redis.call('hset', 'h', 'f', 1) redis.call('sadd', 'm', 'a') redis.pcall('xadd', 's', '1-1', 'f', 'v')
      for _, v in ipairs{2, 3} do redis.setresp(v) ARGV[v - 1] = {redis.call('zrange', 'z', 0, -1, 'withscores'), redis.call('zscore', 'z', 'a'), redis.call('hgetall', 'h'), redis.call('smembers', 'm'), redis.call('xread', 'streams', 's', 0), redis.call('hmget', 'h', 'f', 'g', 'f'), type(redis.call('blpop', 'l', 0))} end return ARGV
      return {redis.call('hscan', 'h', 0), redis.call('scan', 0, 'match', 'z*'), redis.call('dbsize'), redis.call('flushdb'), redis.call('randomkey')}
      return {cjson.encode_sparse_array()}
      return cjson.encode_max_depth(0)
      return cjson.encode_keep_buffer('maybe')
      return cjson.encode()
      return cmsgpack.pack()
      return cmsgpack.unpack_one('a', 2)
      #!lua
      #!other\\nreturn 1
      #!lua a=b\\nreturn 1
      #!lua flags=no-writes,x\\nreturn 1
      #!lua flags=\\nerror('second line')
      """;

  private static final String LIBRARIES =
      """
      return 1
      #!lua name=a
      #!lua\\n
      #!lua name=a name=b\\n
      #!lua name=a b\\n
      #!lua name=a-\\n
      #!other name=a\\n
      #!lua name=a\\n+
      #!LUA name=a\\n
      #!lua name=a\\nredis.call('ping')
      #!lua name=a\\nreturn math
      #!lua name=a\\nredis.register_function()
      #!lua name=a\\nredis.register_function('f')
      #!lua name=a\\nredis.register_function({}, 1)
      #!lua name=a\\nredis.register_function('f', 1)
      #!lua name=a\\nredis.register_function('f-', function() end)
      #!lua name=a\\nredis.register_function{function_name = 'f'}
      #!lua name=a\\nredis.register_function{flags = {'x'}}
      #!lua name=a\\nredis.register_function{x = 1}
      #!lua name=a\\nfor i = 1, 2 do redis.register_function('f', function() end) end
      #!lua name=a\\nredis.register_function('f', function() return KEYS end)
      #!lua name=a\\nlocal r = redis r.register_function('f', function() r.register_function() end)
      #!lua name=a\\nredis.register_function('f', function(k, a) return {k, a, cjson.encode(a)} end)
      """;

  private final ScriptedShard shard = new ScriptedShard();
  private final List<String> differences = new ArrayList<>();

  @Test
  void answersAsRedisDoes(@TempDir Path directory) throws IOException, InterruptedException {
    assumeTrue(RedisServer.isRecent(), "there is no redis-server 7.4 or newer here");
    try (RedisServer server = RedisServer.start(directory);
        RawRespClient redis = server.raw()) {
      for (shard.version = 2; shard.version <= 3; shard.version++) {
        redis.call("HELLO", "" + shard.version);
        for (String line : SCRIPTS.lines().toList()) {
          String text = line.startsWith("#!") ? line.replace("\\n", "\n") : line;
          compare(text, redis.exactly(List.of("EVAL", text, "0")), shard.eval(text));
        }
      }
      shard.version = 3;
      for (String text : LIBRARIES.lines().map(line -> line.replace("\\n", "\n")).toList()) {
        WireReply loaded = redis.exactly(List.of("FUNCTION", "LOAD", "REPLACE", text));
        String[] call = {"FCALL", "f", "1", "k", "a"};
        compare(
            text,
            loaded.kind() == '-' ? loaded : redis.exactly(List.of(call)),
            shard.call(text, call));
      }
      EncodedInputs inputs = new EncodedInputs(TestProfile.firstSeed());
      for (int i = 0; i < 20_000 && differences.size() < 30; i++) {
        List<String> input = inputs.next();
        String text = input.get(0);
        compare(
            text.substring(text.lastIndexOf('\n'))
                + " with "
                + Bytes.wrap(LuaValues.bytes(input.get(1))),
            redis.exactly(List.of("EVAL", text, "0", input.get(1))),
            shard.eval(text, input.get(1)));
      }
    }
    assertThat(differences).isEmpty();
  }

  private void compare(String input, WireReply theirs, String ours) {
    String expected = wire(theirs).replace("\r\n", " ");
    if (!ours.replaceFirst("^refused ", "-").equals(expected)) {
      differences.add("%s%n  Redis: %s%n  memdi: %s%n".formatted(input, expected, ours));
    }
  }

  private static String wire(WireReply reply) {
    return switch (reply.kind()) {
      case '"', '=' ->
          (reply.kind() == '"' ? "$" : "=") + reply.text().length() + " " + reply.text();
      default ->
          reply.kind()
              + reply.text()
              + reply.items().stream().map(item -> " " + wire(item)).collect(Collectors.joining());
    };
  }
}
