package dev.memdi.script;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.testing.TestProfile;
import java.util.List;
import org.junit.jupiter.api.Test;

class ExtensionLibrariesTest {
  private final ScriptedShard shard = new ScriptedShard(2_000_000);

  @Test
  void valuesHaveTheirEncodings() {
    assertThat(
            shard.eval(
                "return cjson.encode(cjson.decode(ARGV[1]))",
                "{\"a\": [1, 2.5, null, \"\\u0041/\"], \"b\": {}}"))
        .endsWith(" {\"a\":[1,2.5,null,\"A\\/\"],\"b\":{}}");
    assertThat(shard.eval("return cmsgpack.pack({1, -33, 'a', {k = true}})"))
        .endsWith(" \224\1\320\337\241a\201\241k\303");
    assertThat(shard.eval("return struct.pack('>hc0', -2, 'ab') .. bit.tohex(bit.ror(1, 1), -8)"))
        .endsWith(" \377\376ab80000000");
  }

  @Test
  void settingsOfJsonEndWithTheirRunAndStayInTheirTable() {
    assertThat(
            shard.eval(
                "cjson.encode_number_precision(2) return {cjson.encode(1/3), cjson.new().encode(1/3)}"))
        .isEqualTo("*2 $4 0.33 $16 0.33333333333333");
    assertThat(shard.eval("return cjson.encode_number_precision()")).isEqualTo(":14");
  }

  @Test
  void hugeOrDeepDataEndsTheScript() {
    String shared = "local t = {} for i = 1, 8 do t[i] = t end ";
    for (String text :
        List.of(
            shared + "pcall(cmsgpack.pack, t)",
            shared + "cjson.encode_max_depth(1e9) pcall(cjson.encode, t)",
            "local t = {} for i = 1, 99 do t = {t, t} end pcall(cjson.encode, t)",
            "cjson.encode_sparse_array(false, 0) pcall(cjson.encode, {[2e9] = 1})",
            "cjson.decode_max_depth(1e9) pcall(cjson.decode, ('['):rep(1e5))",
            "pcall(cmsgpack.unpack, ('\\145'):rep(1e5))",
            "local s = ('x'):rep(1e6) while true do pcall(struct.unpack, 's', s) end",
            "local all = {} while true do all[#all + 1] = cjson.new().encode end")) {
      assertThat(shard.eval(text)).as(text).startsWith("refused ERR the script");
    }
    assertThat(shard.eval("return cmsgpack.unpack('\\221\\255\\255\\255\\255')"))
        .contains("Missing bytes");
    assertThat(shard.eval("return cjson.decode(('['):rep(1e5))"))
        .contains("too many nested data structures (1001)");
  }

  /** A short script first runs on an event loop, whose stack is small. */
  @Test
  void deepDataEndsTheScriptLongBeforeTheEndOfSmallStack() {
    ScriptedShard onLoop = new ScriptedShard(2_000_000, 1 << 20);
    for (String text :
        List.of(
            "local t = {} t[1] = t pcall(cjson.encode, t)",
            "pcall(cjson.decode, ('['):rep(300))",
            "pcall(cmsgpack.unpack, ('\\145'):rep(300))")) {
      assertThat(onLoop.eval(text)).as(text).contains("nested too deeply for its stack");
      assertThat(shard.eval(text)).as(text).doesNotStartWith("refused");
    }
  }

  @Test
  void anyInputGivesValuesOrAnErrorOfLua() {
    EncodedInputs inputs = new EncodedInputs(TestProfile.firstSeed());
    for (int i = 0; i < TestProfile.count(200, 20_000); i++) {
      List<String> input = inputs.next();
      assertThat(shard.eval(input.get(0), input.get(1)))
          .as("%s", input)
          .matches("(?s)(\\*|-ERR ).*");
    }
  }
}
