package dev.memdi.lua;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class LuaLanguageTest {
  /** Programs and their results. {@code LuaComparisonTest} runs them in Redis too. */
  static final String EXAMPLES =
      """
      return #select(2, pcall(assert, false, string.char(97, 0, 98))) => 1
      return 1+2*3^2, -2^2, 2^3^2, 7%3, -7%3, 7%-3, 1/0, '10'+1, 1 ..2 => 19 -4 512 1 2 -2 inf 11 12
      return 1e14, 1e14-1, 0.1+0.2, 1/3, 2^53, 1e-5, 0x1F, 5e-324 => 1e+14 99999999999999 0.3 0.33333333333333 9.007199254741e+15 1e-05 31 4.9406564584125e-324
      return nil and 1, false or 2, not nil, 1=='1', 'a'<'b', 2>=2 => nil 2 true false true true
      return '\\65\\t\\z'=='A\\9z', [==[a]]b]==] --[[ c ]] => true a]]b
      local a,b,c=(function() return 1,2 end)() a,b=b,a return a,b,c => 2 1 nil
      local function f(...) return select('#',...),... end return f(nil,nil),(f(1)),f(f()) => 2 1 1 0
      local function f(...) return arg.n,arg[2] end return f(5,6) => 2 6
      local t={} for i=1,3 do t[i]=function() i=i+1 return i end end return t[1](),t[1](),t[3]() => 2 3 4
      local i,t=0,{} repeat local x=i t[#t+1]=function() return x end i=i+1 until x==1 return t[1](),t[2]() => 0 1
      local s='' for i=1,0,-0.5 do s=s..i..',' end for i=1,9 do if i>2 then break end s=s..i end return s => 1,0.5,0,12
      local function f(n) if n==0 then return 'done' end return f(n-1) end return f(50000) => done
      local t={1,2} t[4]=4 local u={} u[1]=1 u[2]=2 u[4]=4 return #{1,nil,3},#{1,nil},#{nil,nil},#t,#u => 3 1 0 4 4
      local t={a=1,b=2,3} local n=0 for k,v in pairs(t) do t[k]=nil n=n+v end return n,next(t) => 6 nil
      local t={[0]=1,[true]=2,[1.5]=3} local z=0 return t[z*-1],t[true],t[1.5],t[1] => 1 2 3 nil
      local t=setmetatable({},{__index=function(t,k) return k..'!' end,__call=function(t,x) return x end}) return t.a,t(4) => a! 4
      local u={} local t=setmetatable({},{__newindex=u}) t.a=1 return rawget(t,'a'),u.a => nil 1
      local m={__lt=function() return 1 end,__eq=function() return 1 end,__concat=function() return 'c' end,__unm=type} local a,b=setmetatable({},m),setmetatable({},m) return a<b,a<=b,a==b,1 ..a..2,-a => true false true 1c table
      local o={n=1} function o:add(x) self.n=self.n+x return self end return o:add(2):add(3).n => 6
      local t={} return t.a.b => !s:1: attempt to index field 'a' (a nil value)
      local t={} t:m() => !s:1: attempt to call method 'm' (a nil value)
      local u return (function() return 1+u end)() => !s:1: attempt to perform arithmetic on upvalue 'u' (a nil value)
      local x={} return 'a'..x => !s:1: attempt to concatenate local 'x' (a table value)
      return 1<'2' => !s:1: attempt to compare number with string
      local t={} t[0/0]=1 => !s:1: table index is NaN
      return missing => !s:1: Script attempted to access nonexistent global variable 'missing'
      fresh=1 => !s:1: Attempt to modify a readonly table
      getmetatable('').__index.len=1 => !s:1: Attempt to modify a readonly table
      return pcall(setmetatable,_G,{}) => false Attempt to modify a readonly table
      return pcall(table.insert,math,1) => false Attempt to modify a readonly table
      return pcall(error,{err='x'}) => false x
      return xpcall(function() error('a',0) end,function(e) return e..'b' end) => false ab
      return xpcall(error,error) => false error in error handling
      return ('x'):rep({}) => !s:1: bad argument #1 to 'rep' (number expected, got table)
      return loadstring('x = = 1') => nil [string "x = = 1"]:1: unexpected symbol near '='
      return loadstring('if 1 then\\n\\n','=c') => nil c:3: 'end' expected (to close 'if' at line 1) near '<eof>'
      return pcall(loadstring('\\n\\nerror("e")','@c')) => false c:3: e
      local i=0 return load(function() i=i+1 return ({'return ',7})[i] end)() => 7
      return tonumber(' 0x10 '),tonumber('1e2'),tonumber('1e'),tonumber(''),tonumber('z',36),tonumber('8',8),tonumber('1d') => 16 100 nil nil 35 nil nil
      return tonumber('10\\0x'),tonumber('a\\0x',16),[[a[[b]] => 10 10 a[[b
      return select(-1,1,2,3),unpack({1,2,3},2) => 3 2 3
      return unpack({},1,2^31-1) => !s:1: too many results to unpack
      return ('%d|%5.2f|%-4s|%#x|%03d|%.3e|%g|%q'):format(1765000000123,2.675,'a',255,-5,12345,1e-7,'"') => 1765000000123| 2.67|a   |0xff|-05|1.234e+04|1e-07|"\\""
      return ('hello'):sub(-3),('hello'):sub(2,-3),('aZ\\200'):upper():byte(1,-1) => llo el 65 90 200
      return ('k=12'):find('(%a)=()(%d+)') => 1 4 k 3 12
      return ('f(a(b))c'):match('%b()'),('a.b'):find('.',1,true),('THE cat'):match('%f[%l]%a+') => (a(b)) 2 cat
      return ('abc'):gsub('','-'),('abc'):gsub('%a',{a=1,b=false}),('a b'):gsub('(%w)','%1%0',1) => -a-b-c- 1bc aa b 1
      local s='' for k,v in ('a=1,b=2'):gmatch('(%w)=(%w)') do s=s..v..k end return s => 1a2b
      return ('a'):find('[a') => !s:1: malformed pattern (missing ']')
      local t={3,1,2} table.insert(t,1,9) table.insert(t,0) table.sort(t) return table.remove(t,2),table.concat(t,',') => 1 0,2,3,9
      table.sort({1,2,3,4,5},function() return true end) => !s:1: invalid order function for sorting
      math.randomseed(10) return math.random(),math.random(1000000) => 0.87885112309775 795807
      return math.floor(-1.5),math.fmod(-7,3),math.max(1,3,2),math.frexp(10) => -2 -1 3 0.625 4
      """;

  /** Each is a program and its result. */
  static List<String[]> examples() {
    return EXAMPLES.lines().map(line -> line.split(" => ", 2)).toList();
  }

  @Test
  void examplesGiveTheirResults() {

    for (String[] example : examples()) {
      assertThat(LuaRuns.run(example[0])).as("%s", example[0]).isEqualTo(example[1]);
    }
  }

  @Test
  void pairsGoesThroughTheListAndThenInTheOrderOfInsertion() {
    String program =
        """
        local t, s = {'x', 'y'}, ''
        for i = 1, 9 do t[i % 2 == 0 and {} or 'k' .. 10 - i] = i end
        for _, v in pairs(t) do s = s .. v end
        return s
        """;
    assertThat(LuaRuns.run(program)).isEqualTo("xy123456789");
  }

  @Test
  void addressesAreTheSameInEachRun() {
    String program = "return {}, {}, tostring, function() end";
    assertThat(LuaRuns.run(program).split(" \\w+: ", -1)).hasSize(4).doesNotHaveDuplicates();
    assertThat(LuaRuns.run(program)).isEqualTo(LuaRuns.run(program));
  }
}
