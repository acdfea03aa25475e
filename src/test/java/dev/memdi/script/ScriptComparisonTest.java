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
@Tag("programs")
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
      local t = {} for i = 1, 8000 do t[i] = i end return {(pcall(unpack, t)), (pcall(unpack, t, 1, 7997)), (pcall(unpack, t, 1, 7998)), redis.call('del', unpack(t, 1, 7990))}
      return {tostring(1700000000123 * 4096 + 1), 1700000000123 .. '', string.format('%d', 1700000000123 * 4096), redis.call('echo', 2^53 + 2), redis.call('echo', -0.0), tostring(2^63), 1e15 .. ''}
      local t = {1, 2, nil, 4} t[6] = 6 local u = {} u[1] = 1 u[2] = 2 u[4] = 4 return {#t, #u, #{nil, nil, 3}, #cmsgpack.unpack(cmsgpack.pack({1, nil, 3})), #cmsgpack.unpack('\\148\\1\\192\\192\\4'), #cmsgpack.unpack('\\153\\1\\2\\3\\4\\192\\192\\5\\192\\192')}
      return {err = ''}
      return {ok = 1}
      local ok, e = pcall(error, {code = 1}) return {type(e), e.code}
      local ok, e = pcall(redis.call, 'incrby', 'n', 'x') return {type(e), e}
      local e = redis.pcall('incrby', 'n', 'x') return {type(e), e.err}
      return select(2, xpcall(function() redis.call('incrby', 'n', 'x') end, function(e) return type(e) end))
      error(redis.error_reply('MY own'))
      error('MY own', 0)
      assert(false, 'MY own')
      return {struct.unpack('Bc0I', struct.pack('Bc0I', 2, 'ab', 7))}
      return {struct.unpack('dLc0', struct.pack('dLc0', 1.5, 2, 'ab'))}
      return {cjson.encode({}), cjson.encode({a = cjson.null}), cjson.encode(1700000000123), cjson.encode(3.0), tostring(cjson.decode('null'))}
      return {type(rawget(_G, 'getfenv')), type(rawget(_G, 'setfenv')), type(rawget(_G, 'print')), type(rawget(_G, 'newproxy'))}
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
      for (int i = 0; i < TestProfile.size(4_000, 20_000) && differences.size() < 30; i++) {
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
