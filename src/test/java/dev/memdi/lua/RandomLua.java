package dev.memdi.lua;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Seeded Lua programs that report through {@code out(...)}. They end, and depend neither on
 * addresses nor on the order of {@code pairs}.
 */
final class RandomLua {
  private static final String[] NUMBERS =
      "0 1 1 2 2 3 4 5 7 10 255 (-1) (-2) 0.5 2.5 0.1 1e14 1e15 123456.789 1e-5 0x10 1e100"
          .split(" ");
  private static final String[] STRINGS = {
    "''",
    "'a'",
    "'abc'",
    "'10'",
    "' 0x1f '",
    "'1e2'",
    "'Hello, World 42'",
    "'a\\0b'",
    "'\\200\\n'",
    "[[x(y(z))]]",
    "'k1=v1;k2=v2'",
    "'-.5'",
    "'1e'",
    "'aaa.b'"
  };
  private static final String[] PATTERN_PARTS =
      ("a a b . . %a %d %w %s %l %u %p %x %c %z %A %W %. %B [a-c] [^a] [%d=] []] [a-] * * + + - ? (.) (%w+) (a*)"
              + " () ( ) ^ $ %1 %b() %f[%w] % [ = 1")
          .split(" ");
  private static final String[] TOKENS =
      ("( ) [ ] { } , ; . .. ... : = == ~ ' \" [[ ]] [= --[[ -- \\ \\999 \n \r\n 1e 0x 1..2 a end do then if"
              + " else elseif for in function local return break until repeat not # \1 @")
          .split(" ");

  private final Random random;
  private final List<String> locals = new ArrayList<>();
  private int depth;

  RandomLua(long seed) {
    random = new Random(seed * 0x9E3779B97F4A7C15L);
  }

  String program() {
    locals.clear();
    return """
    local out = ...
    local n, s, t, v, u = 3, 'text', {1, 2, 3, x = 4}, nil, {}
    local function f(...) return ... end
    local m = {__index = function(_, k) return k end, __call = function(_, ...) return ... end}
    for _, e in ipairs{'add', 'sub', 'mul', 'div', 'mod', 'pow', 'unm', 'concat', 'lt', 'eq', 'newindex'} do
      m['__' .. e] = function(a, b) out(e, type(a), type(b)) return type(b) ~= 'string' and e end
    end
    local o, p = setmetatable({}, m), setmetatable({}, m)
    """
        + times(12, "\n", () -> "out(pcall(function(...) " + block() + " end, 1, nil, 'z'))")
        + "\nout(n, s, v, #u)";
  }

  /** A text with a few tokens put in or bytes taken out. It may not end. */
  String damaged() {
    locals.clear();
    StringBuilder text = new StringBuilder("local out, n, s, t, v, u, f, o, p " + block());
    for (int i = random.nextInt(3); i >= 0; i--) {
      int at = random.nextInt(text.length());
      text.replace(at, at + random.nextInt(3), any(TOKENS));
    }
    return text.toString();
  }

  String patternCall() {
    String start = "(" + any(STRINGS) + "):";
    String pattern = "'" + times(random.nextInt(6), "", () -> any(PATTERN_PARTS)) + "'";
    return switch (random.nextInt(4)) {
      case 0 -> start + "find(" + pattern + any("", ", 2", ", -3", ", 99", ", 1, true") + ")";
      case 1 -> start + "match(" + pattern + any("", ", 3") + ")";
      case 2 -> start + "gmatch(" + pattern + ")()";
      default ->
          start
              + "gsub("
              + pattern
              + ", "
              + any("'<%0>'", "'%1%%'", "'%2'", "''", "{a = 1, b = true}", "string.upper", "7, 2")
              + ")";
    };
  }

  private String block() {
    int known = locals.size();
    String block = times(1 + random.nextInt(3), any("; ", ";\n"), this::statement);
    block += random.nextInt(4) == 0 ? " return " + values() : "";
    locals.subList(known, locals.size()).clear();
    return block;
  }

  private String statement() {
    return fill(
        depth > 2
            ? "out(<values>)"
            : any(
                "out(<values>)",
                "out(<values>)",
                "out(<call>)",
                "out(<call>)",
                "out(<num>, <str>)",
                "local <new> = <old>",
                "n = <num>",
                "s = (<str>):sub(1, 40)",
                "v, t.y = <values>",
                "t[<any>] = <any>",
                "o.a = <any>",
                "t = {<values>}",
                "u = {} for _, k in ipairs{<i>, <i>, <i>, <i>, <i>, <i>} do u[k] = k out(#u) end",
                "u = {<i>, <i>, <i>} table.insert(u, <i>, 0) out(#u, table.remove(u, <i>)) out(unpack(u))",
                "u = {} for i = 1, <i> * <i> do u[i] = i * <i> % 17 end"
                    + " table.sort(u, function(a, b) return a % 4 < b % 4 end) out(table.concat(u, ' '))",
                "if <any> then <block> elseif <num> < <num> then <block> else <block> end",
                "for i = <i>, 3, <step> do out(i) <block> end",
                "for i, x in ipairs{<values>} do out(i, x) if <any> then break end <block> end",
                "do local c = 0 while c < 2 do c = c + 1; <block> end end",
                "do local c = 0 repeat local d = c c = c + 1 out(<any>) until d > 0 end",
                "do local c = <num> local function g() c = c + 1 return c end out(g(), g(), c) end",
                "out((function(...) <block> end)(<values>))",
                "out(xpcall(function(...) <block> end, f))",
                "out(pcall(function(...) error(<str>, <i> % 3) end))",
                "for a, b in (<str>):gmatch('(%w)(%w?)') do out(a, b) end"));
  }

  private String fill(String template) {
    depth++;
    StringBuilder text = new StringBuilder();
    String declared = "l" + locals.size();
    for (String part : template.split("(?=<[a-z]+>)|(?<=<[a-z]{1,6}>)", -1)) {
      text.append(
          switch (part) {
            case "<values>" -> values();
            case "<any>", "<old>" -> expression();
            case "<num>" -> number();
            case "<str>" -> string();
            case "<call>" -> call();
            case "<block>" -> block();
            case "<new>" -> declared;
            case "<i>" -> String.valueOf(1 + random.nextInt(8));
            case "<step>" -> any("1", "2", "-1", "0.7");
            default -> part;
          });
    }
    if (template.contains("<new>")) {
      locals.add(declared);
    }
    depth--;
    return text.toString();
  }

  private String values() {
    return times(1 + random.nextInt(3), any(", ", ",\n"), this::expression);
  }

  private String expression() {
    if (depth > 4 || random.nextInt(3) == 0) {
      return random.nextInt(4) == 0 && !locals.isEmpty()
          ? any(locals.toArray(String[]::new))
          : any(
              "nil",
              "true",
              "false",
              "n",
              "s",
              "t",
              "v",
              "o",
              "p",
              "...",
              "t.x",
              any(NUMBERS),
              any(STRINGS));
    }
    return fill(
        any(
            "<num>",
            "<num>",
            "<str>",
            "<str>",
            "<call>",
            "f(<values>)",
            "(f(<values>))",
            "o(<any>)",
            "not <any>",
            "<any> and <any>",
            "<any> or <any>",
            "<any> == <any>",
            "o ~= p",
            "o <= p",
            "(<any> > <any>)",
            "(<str> <= <str>)",
            "(<num> >= <num>)",
            "t[<any>]",
            "t.x.y",
            "#{<values>}",
            "- f(<any>)",
            "#f(<any>)",
            "n * v",
            "f(<any>) + f(<any>)",
            "s .. f(<any>) .. o",
            "s .. v",
            "t:y()"));
  }

  private String number() {
    if (depth > 5 || random.nextInt(3) == 0) {
      return random.nextInt(8) == 0 ? "n" : any(NUMBERS);
    }
    // Nothing here gives NaN, whose sign depends on the processor, or -0, which Lua mixes up with
    // 0.
    return fill(
        any(
            "<num> + <num>",
            "(<num> - <num>)",
            "(<i> * <num>)",
            "<num> / <i>",
            "(<num>) % <i>",
            "<i> ^ <i>",
            "- <i> ^ 2",
            "#(<str>)",
            "('10' + <num>)",
            "math.floor(<num>)",
            "math.max(<num>, <num>)",
            "math.sqrt(<i>)",
            "select('#', <values>)"));
  }

  private String string() {
    if (depth > 5 || random.nextInt(3) == 0) {
      return random.nextInt(8) == 0 ? "s" : any(STRINGS);
    }
    return fill(
        any(
            "<str> .. <str>",
            "<num> .. <str>",
            "tostring(<num>)",
            "type(<any>)",
            "(<str>):upper()",
            "(<str>):lower()",
            "(<str>):reverse()",
            "(<str>):rep(<i> - 3)",
            "(<str>):sub(<i> - 4, <i> - 5)"));
  }

  private String call() {
    String options =
        any("", "", "-", "+", " ", "#", "0", "+0")
            + any("", "", "3", "12")
            + any("", "", ".0", ".3", ".17");
    return switch (random.nextInt(6)) {
      case 0, 1 -> patternCall();
      case 2 -> fill("string.format('<%" + options + any("e", "E", "f", "g", "G") + ">', <num>)");
      case 3 ->
          fill(
              "string.format('%"
                  + options
                  + any(
                      "d', <i> * 1e11 - 4e11",
                      "x', <i> * 37 - 74",
                      "X', 255",
                      "o', <i> - 1",
                      "u', 2.9",
                      "c', 65",
                      "s', <str>",
                      "q', <str>",
                      "y', 1")
                  + ")");
      default ->
          fill(
              any(
                  "tonumber(<any>)",
                  "tonumber(<str>, <i> * 4)",
                  "select(<i> - 4, <values>)",
                  "assert(<values>)",
                  "unpack({<values>}, <i> - 2, <i>)",
                  "table.concat({<values>}, <any>)",
                  "table.maxn{<values>}",
                  "rawget(<values>)",
                  "rawequal(<values>)",
                  "string.len(<any>)",
                  "s:byte(<i> - 4, <i>)",
                  "string.char(<i> * 40, 65)",
                  "math.abs(<any>)",
                  "math.modf(<num>)",
                  "math.frexp(<num>)",
                  "math.fmod(<num>, <i>)",
                  "math.ldexp(<num>, <i>)",
                  "math.exp(<i>)",
                  "math.log(<i>)",
                  "(math.randomseed(<i>) or math.random(<i> - 2, 1000))",
                  "getmetatable(<any>)",
                  "ipairs(<any>)"));
    };
  }

  private static String times(int count, String separator, Supplier<String> part) {
    return Stream.generate(part).limit(count).collect(Collectors.joining(separator));
  }

  private String any(String... choices) {
    return choices[random.nextInt(choices.length)];
  }
}
