package dev.memdi.lua;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.memdi.testing.TestProfile;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Test;

/** Whatever the input, only a result, a Lua error or a limit comes out. */
class LuaFuzzTest {
  private static final LuaLimits SMALL = new LuaLimits(20_000, 1 << 18, 1 << 20);
  private static final String[] ARGUMENTS =
      ("nil true 0 1 -1 3 2^31 2^31-1 -2^31 2^63 -2^63 1/0 0/0 1e-320 '' 'a' '%' '%5.99f' '\\255\\0' '0x' {}"
              + " {3,1,2,nil,5} {[2^31-1]=1} _G type error")
          .split(" ");

  private static void fuzz(int count, LongFunction<String> program) {
    int failed = 0;
    for (long seed = TestProfile.firstSeed(); seed < TestProfile.firstSeed() + count; seed++) {
      String text = program.apply(seed);
      List<String> result = new ArrayList<>();
      assertThatCode(() -> result.add(LuaRuns.run(LuaRuns.state(SMALL), text)))
          .as("seed %d: %s", seed, text)
          .doesNotThrowAnyException();
      failed += result.getFirst().startsWith("!") ? 1 : 0;
    }
    assertThat(failed).as("programs with an error").isBetween(1, count - 1);
  }

  /** Nearly all that compile fail when they run, so {@code pcall} tells them from the others. */
  @Test
  void parserTakesDamagedPrograms() {
    fuzz(
        Integer.getInteger("test.seeds", 600),
        seed -> "pcall(function(...) " + new RandomLua(seed).damaged() + "\nend) return 0");
  }

  @Test
  void matcherTakesAnyPattern() {
    fuzz(
        Integer.getInteger("test.seeds", 2000),
        seed -> "return " + new RandomLua(seed).patternCall());
  }

  @Test
  void libraryTakesAnyArguments() {
    String[] functions =
        LuaRuns.run(
                """
                local names = {}
                for _, library in ipairs{'_G', 'string', 'table', 'math'} do
                  for name in pairs(_G[library]) do names[#names + 1] = library .. '.' .. name end
                end
                return unpack(names)
                """)
            .split(" ", -1);
    fuzz(
        Integer.getInteger("test.seeds", 3000),
        seed -> {
          Random random = new Random(seed * 0x9E3779B97F4A7C15L);
          List<String> args =
              random
                  .ints(random.nextInt(5), 0, ARGUMENTS.length)
                  .mapToObj(i -> ARGUMENTS[i])
                  .toList();
          return "return "
              + functions[random.nextInt(functions.length)]
              + "("
              + String.join(",", args)
              + ")";
        });
  }

  @Test
  void tableHoldsWhatAMapHolds() {
    Random random = new Random(TestProfile.firstSeed());
    for (int round = 0; round < 50; round++) {
      LuaTable table =
          LuaRuns.state(LuaLimits.DEFAULT).newTable(random.nextInt(5), random.nextInt(5));
      Map<Object, Object> model = new HashMap<>();
      int range = 2 + random.nextInt(200);
      for (int i = 0; i < 600; i++) {
        double number = random.nextInt(range) - 1;
        Object key = random.nextInt(4) == 0 ? "k" + number : (Object) number;
        Object value = random.nextInt(600) < i ? null : (Object) (double) i;
        table.set(key, value);
        model.compute(key, (_, _) -> value);
      }
      Map<Object, Object> found = new HashMap<>();
      for (int at = table.next(0); at > 0; at = table.next(at)) {
        assertThat(found.put(table.keyAt(at), table.get(table.keyAt(at)))).isNull();
      }
      assertThat(found).isEqualTo(model);
      assertThat(model).doesNotContainKey(table.length() + 1.0);
      assertThat(table.length() == 0 || model.containsKey((double) table.length())).isTrue();
    }
  }
}
