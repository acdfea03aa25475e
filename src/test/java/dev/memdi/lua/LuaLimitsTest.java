package dev.memdi.lua;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.lua.library.StandardLibrary;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class LuaLimitsTest {
  private static final LuaLimits SMALL = new LuaLimits(1_000_000, 1 << 20, 1 << 20);

  private static String run(String text) {
    return LuaRuns.run(LuaRuns.state(SMALL), text);
  }

  @Test
  void endlessWorkEndsAndPcallDoesNotCatchThat() {
    for (String work :
        List.of(
            "while true do end",
            "repeat until false",
            "for i=1,0,0 do end",
            "for _ in rawequal,1,1 do end",
            "local function f() return f() end f()",
            "while true do pcall(error) end",
            "('a'):rep(40):find(('a*'):rep(40)..'b')",
            "('a'):rep(1e5):find(('a'):rep(5e4)..'b',1,true)",
            "('('):rep(1e5):find('%b()')",
            "table.insert({},-2^31,1)")) {
      assertThat(run("pcall(function() " + work + " end)")).as(work).isEqualTo("STEPS");
    }
  }

  @Test
  void workInsideOneOperationIsCharged() {
    String data =
        """
        local a, b, t, holes = ('1'):rep(1e5), ('1'):rep(1e5), {}, {}
        t[a] = 1
        for i = 1, 8000 do holes[i] = i end
        for i = 1, 7999 do holes[i] = nil end
        for i = 1, 1000 do local _ = %s end
        """;
    assertThat(run(data.formatted("a"))).isEmpty();
    for (String operation :
        List.of(
            "a==b",
            "a<b",
            "t[b]",
            "a+1",
            "a..b",
            "a:upper()",
            "next(holes)",
            "(1e-300 ..''):format()..('%f'):format(1e300)")) {
      assertThat(run(data.formatted(operation))).as(operation).isEqualTo("STEPS");
    }
  }

  @Test
  void collidingKeysAreCharged() {
    String fill =
        """
        local t = {}
        local function add(s, n) if n == 0 then t[s] = 1 else add(s..'Aa', n-1) add(s..'%s', n-1) end end
        add('', 12)
        """;
    assertThat(run(fill.formatted("Bc"))).isEmpty();
    assertThat(run(fill.formatted("BB"))).isEqualTo("STEPS");
  }

  @Test
  void fullTableThatLosesAndGainsKeysStaysCheap() {
    assertThat(run("local t={} for i=1,30000 do t[-i]=1 if i>1023 then t[1023-i]=nil end end"))
        .isEmpty();
  }

  @Test
  void reachableMemoryIsLimitedWhereverItIsKept() {
    String big = "local function big() return ('x'):rep(1e5) end local t={} ";
    for (String keep :
        List.of(
            "return ('x'):rep(2^40)",
            "local s='x' while true do s=s..s end",
            "for i=1,1e5 do t[i]=i end",
            "for i=1,1e5 do t={t} end",
            "for i=1,20 do t[big()..i]=1 end",
            "for i=1,20 do t=setmetatable({},{t,big()}) end",
            "for i=1,20 do local s=big() t[i]=function() return s end end",
            "for i=1,20 do t[i]=big():gmatch('x') end",
            "for i=1,20 do t[i]=loadstring('',big()) end",
            "local s=big() return (('x'):rep(20):gsub('x',s))",
            "local function f(n,...) return n==0 or f(n-1,big(),...) end f(20)",
            "local function f(n) return n==0 or big()==f(n-1) end f(20)",
            "local function f(n) return n==0 or rawequal(big(),f(n-1)) end f(20)",
            "local function f(n) return n==0 or #{big(),f(n-1)} end f(20)",
            "local function f(n) if n>0 then ({big()})[1]=f(n-1) end end f(20)",
            "local function f(n) if n>0 then for _ in pairs{1,big()} do f(n-1) break end end end f(20)")) {
      assertThat(run(big + "pcall(function() " + keep + " end)")).as(keep).isEqualTo("MEMORY");
    }
  }

  @Test
  void valueThatACountMissedIsCountedAfterItsStatement() {
    LuaState state = LuaRuns.state(SMALL);
    LuaBuiltin.Body hides =
        (lua, args) -> {
          Object value = args.table(1).get(1);
          args.table(1).set(1, null);
          lua.allocate(600_000);
          args.table(1).set(1, value);
          return null;
        };
    state.setGlobal("hide", new LuaBuiltin("hide", hides));
    String grows = "local box={{}} for i=1,20 do box[1][i]=('x'):rep(1e5) hide(box) end";
    assertThat(LuaRuns.run(state, grows)).isEqualTo("MEMORY");
  }

  @Test
  void garbageAndSharedStringsDoNotCountAsMemory() {
    assertThat(run("local s='' for i=1,2000 do s=s..'0123456789' end return #s"))
        .isEqualTo("20000");
    assertThat(run("local s,t=('x'):rep(1e5),{} for i=1,100 do t[i]=s local _=s..i end return #t"))
        .isEqualTo("100");
  }

  @Test
  @Tag("long")
  void millionRoundsPassWithTheDefaults() {
    assertThat(LuaRuns.run("local t,n={},0 for i=1,1e6 do t[i]=i n=n+t[i]%7 end return n"))
        .isEqualTo("2999998");
    assertThat(
            LuaRuns.run(
                "local t,n={},0 for i=1,1e6 do n=n+tonumber('3') t[#t+1]=math.floor(n/2) end return #t"))
        .isEqualTo("1000000");
  }

  @Test
  void recursionEndsBeforeTheStackDoes() throws Exception {
    for (int stack : new int[] {1 << 20, LuaLimits.DEFAULT.stackBytes()}) {
      for (String body :
          List.of(
              "return 1+f()",
              "f()",
              "pcall(f)",
              "return f()" + "+1".repeat(900),
              "return f()" + ".a".repeat(900),
              "return " + "type(".repeat(150) + "f()" + ")".repeat(150),
              "return " + "{[1]=".repeat(150) + "f()" + "}".repeat(150),
              "for _ in pairs{1} do ".repeat(150) + "f()" + " end".repeat(150),
              "('x'):gsub('x',f)",
              "table.sort({1,2},f)",
              "return setmetatable({},{__index=f}).a",
              "('a'):rep(490):find(('a?'):rep(490)) return f()" + "+1".repeat(100),
              "loadstring(('('):rep(199)) return f()" + "+1".repeat(300))) {
        LuaState lua = LuaRuns.state(LuaLimits.DEFAULT.withStackBytes(stack));
        String text = "local function f() " + body + " end f()";
        assertThat(LuaRuns.onStackOf(stack, () -> LuaRuns.run(lua, text)))
            .as(body)
            .isEqualTo("DEPTH");
      }
    }
    String honest =
        "local function f(n) if n==0 then return 0 end return 1+f(n-1) end return f(2000)";
    LuaState lua = LuaRuns.state(LuaLimits.DEFAULT);
    assertThat(LuaRuns.onStackOf(LuaLimits.DEFAULT.stackBytes(), () -> LuaRuns.run(lua, honest)))
        .isEqualTo("2000");
  }

  @Test
  void syntaxIsLimited() {
    for (String part :
        List.of("(", "{", "-  ", "a..", "a+", "a.", "f(a)and ", "function()return ")) {
      assertThat(run("return " + part.repeat(2000) + "a"))
          .as(part)
          .isEqualTo("!s:1: chunk has too many syntax levels");
    }
    assertThat(run("local a ".repeat(201)))
        .endsWith("main function has more than 200 local variables");
    assertThat(run(" ".repeat(2 << 20))).isEqualTo("MEMORY");
    assertThat(run("('a'):rep(600):find(('a?'):rep(600))")).isEqualTo("DEPTH");
  }

  /** Each call in a recursion keeps its values, and no charge covers them. */
  @Test
  void listsOfValuesAreShort() {
    for (String list : List.of("type(%s1)", "return %s1", "%sa=1")) {
      assertThat(run("local a " + list.formatted("a,".repeat(240)))).doesNotContain("complex");
      assertThat(run("local a " + list.formatted("a,".repeat(250))))
          .contains("function or expression too complex");
    }
  }

  @Test
  void exceptionOfTheHostPassesPcallAndKeepsItsLine() {
    IllegalStateException failure = new IllegalStateException();
    LuaBuiltin.Body fails =
        (_, _) -> {
          throw failure;
        };
    LuaState lua =
        StandardLibrary.newState(StandardLibrary.globals().function("host", fails).build(), SMALL);
    assertThatThrownBy(() -> LuaRuns.run(lua, "pcall(error)\npcall(function()\nhost()\nend)"))
        .isSameAs(failure);
    assertThat(lua.source() + ":" + lua.line()).isEqualTo("@s:3");
  }

  @Test
  void threadsShareAChunkButNotTheirGlobals() {
    LuaChunk chunk =
        LuaChunk.compile(
            "local n=0 for i=1,100 do n=n+_G.N+('x'):len() end return n", "@s", LuaLimits.DEFAULT);
    assertThat(
            IntStream.range(0, 200)
                .parallel()
                .mapToObj(n -> {
                  LuaState lua = LuaRuns.state(SMALL);
                  lua.setGlobal("N", (double) n);
                  return lua.call(chunk.function());
                }))
        .isEqualTo(IntStream.range(0, 200).mapToObj(n -> 100.0 * n + 100).toList());
  }

  @Test
  void stringOfAGibibyteIsRefusedWhateverTheMemory() {
    assertThatThrownBy(() -> LuaRuns.state(SMALL).checkLength(LuaLimits.MAX_OBJECT))
        .hasMessageContaining("1 GiB");
  }
}
