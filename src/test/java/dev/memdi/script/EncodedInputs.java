package dev.memdi.script;

import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Seeded calls of {@code cjson}, {@code cmsgpack}, {@code struct} and {@code bit}, valid or not.
 */
final class EncodedInputs {
  /** Prints values without the order of keys, which Lua leaves open. */
  private static final String SHOW =
      """
      local function show(v)
        if type(v) == 'number' then return v ~= v and 'nan' or string.format('%.17g', v) end
        if type(v) ~= 'table' then return type(v) == 'string' and string.format('%q', v) or tostring(v) end
        local parts = {}
        for k, x in pairs(v) do parts[#parts + 1] = cjson.encode(show(k) .. '=' .. show(x)) end
        local sum = 0
        for _, part in ipairs(parts) do sum = sum + tonumber(redis.sha1hex(part):sub(1, 8), 16) end
        return '{' .. #parts .. ':' .. (#parts == 1 and parts[1] or sum) .. '}'
      end
      local function all(...)
        local shown = {}
        for i = 1, select('#', ...) do shown[i] = show((select(i, ...))) end
        return shown
      end
      """;

  private static final String[] NUMBERS =
      ("0 1 -1 31 -32 -33 127 128 -128 -129 255 256 32767 -32768 -32769 65535 65536 2147483647"
              + " 2147483648 -2147483648 -2147483649 4294967295 4294967296 1765000000123 1e14 1e15"
              + " 9007199254740993 -9.2e18 1e19 0.5 1.5 2.5 -0.1 3.14159265358979 1e-7 1e300")
          .split(" ");
  private static final String[] JSON_PARTS =
      ("{ } [ ] , : \" \\ \\u \\ud83d \\ude00 \\u00e9 \\u0000 \\n \\x true false null nul nan -inf"
              + " Infinity + - . e 0x 0x1p4 01 \t \0 \377 \"a\"")
          .split(" ");
  private static final String[] OPTIONS =
      "b B h H i I l L T f d x s c c0 c3 i1 i3 I5 i8 I9 I33 < > ! !2 !4 !3 y ?".split(" ");

  private final Random random;

  EncodedInputs(long seed) {
    random = new Random(seed * 0x9E3779B97F4A7C15L);
  }

  /** A script and its one argument. */
  List<String> next() {
    return switch (random.nextInt(9)) {
      case 0 -> call("cjson.decode(ARGV[1])", damaged(json(3), JSON_PARTS));
      case 1 -> call(settings() + "json.decode(ARGV[1])", damaged(json(3), JSON_PARTS));
      case 2 -> call(settings() + "json.encode(" + lua(3) + ")", "");
      case 3 -> call("cmsgpack.pack(" + several(() -> lua(3)) + ")", "");
      case 4 ->
          call(
              any(
                  "cmsgpack.unpack(ARGV[1])",
                  "cmsgpack.unpack_one(ARGV[1], 1)",
                  "cmsgpack.unpack_limit(ARGV[1], 2)"),
              bytes());
      case 5 ->
          call(
              "cmsgpack.unpack(cmsgpack.pack(" + lua(3) + ") .. ARGV[1])",
              random.nextInt(4) == 0 ? bytes() : "");
      case 6 ->
          call(
              any(
                  "struct.size(ARGV[1])",
                  "struct.pack(ARGV[1], " + several(() -> any(NUMBERS)) + ", 1, 2)"),
              format());
      case 7 ->
          call(
              "struct.unpack('"
                  + withSmallSizes(format())
                  + "', ARGV[1], "
                  + random.nextInt(4)
                  + ")",
              bytes() + bytes() + bytes());
      default ->
          call(
              "bit."
                  + any(
                      "tobit bnot bswap band bor bxor lshift rshift arshift rol ror tohex"
                          .split(" "))
                  + "("
                  + several(() -> any(NUMBERS))
                  + ")",
              "");
    };
  }

  /** Statements may come before a semicolon. */
  private static List<String> call(String code, String argument) {
    int split = code.startsWith("local") ? code.indexOf(';') + 1 : 0;
    return List.of(
        SHOW + "%s return all(%s)".formatted(code.substring(0, split), code.substring(split)),
        argument);
  }

  private String settings() {
    return "local json = cjson.new() json."
        + any(
            "encode_sparse_array(true)",
            "encode_sparse_array(false, 1, 0)",
            "encode_max_depth(2)",
            "decode_max_depth(2)",
            "encode_number_precision(3)",
            "decode_invalid_numbers(false)",
            "encode_invalid_numbers('null')",
            "encode_invalid_numbers('on')")
        + ";";
  }

  private String json(int depth) {
    return switch (random.nextInt(depth == 0 ? 3 : 6)) {
      case 0 -> any(NUMBERS);
      case 1 -> any("true", "false", "null", "[]", "{ }");
      case 2 -> "\"" + any("", "a", "\\ud83d\\ude00", "\\u20ac\\/\\b", "\303\251") + "\"";
      case 3 -> "{" + several(() -> "\"" + any("a", "b", "") + "\":" + json(depth - 1)) + "}";
      default -> "[" + several(() -> json(depth - 1)) + "]";
    };
  }

  /** An object has one key, since encoders write keys in the order of their table. */
  private String lua(int depth) {
    return switch (random.nextInt(depth == 0 ? 3 : 6)) {
      case 0 -> any(NUMBERS);
      case 1 -> any("true", "false", "cjson.null", "{}", "1/0", "type");
      case 2 ->
          "('"
              + any("a", "\\" + random.nextInt(256), "/\\n")
              + "'):rep("
              + any("1", "1", "31", "32", "256")
              + ")";
      case 3 -> "{[" + any("'a'", "3", "11", "0", "1.5", "true") + "] = " + lua(depth - 1) + "}";
      default ->
          "{"
              + several(() -> lua(depth - 1))
              + (random.nextInt(8) == 0 ? ",1".repeat(15) : "")
              + "}";
    };
  }

  private String damaged(String text, String[] parts) {
    StringBuilder changed = new StringBuilder(text);
    for (int edits = random.nextInt(3); edits > 0; edits--) {
      int at = random.nextInt(changed.length() + 1);
      changed.replace(at, at + random.nextInt(3), random.nextBoolean() ? any(parts) : "");
    }
    return changed.toString();
  }

  private String bytes() {
    StringBuilder bytes = new StringBuilder();
    for (int left = random.nextInt(14); left > 0; left--) {
      int[] choices = {
        random.nextInt(4),
        random.nextInt(256),
        0xc0 + random.nextInt(32),
        0x90 + random.nextInt(3),
        0,
        0xa1
      };
      bytes.append((char) choices[random.nextInt(choices.length)]);
    }
    return bytes.toString();
  }

  private String format() {
    return several(() -> any(OPTIONS)).replace(",", any("", " "));
  }

  /** C does not define what a size means that does not fit into an integer. */
  private static String withSmallSizes(String format) {
    return format.replace("c0", "Bc0");
  }

  private String several(Supplier<String> one) {
    return Stream.generate(one).limit(1 + random.nextInt(4)).collect(Collectors.joining(","));
  }

  private String any(String... choices) {
    return choices[random.nextInt(choices.length)];
  }
}
