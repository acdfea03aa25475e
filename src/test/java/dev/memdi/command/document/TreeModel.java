package dev.memdi.command.document;

import static dev.memdi.command.document.RandomPaths.absolute;

import dev.memdi.command.document.RandomPaths.Selection;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Generates commands on the key {@code k}, and applies them to a plain tree. */
final class TreeModel {
  /** A command, with its RESP2 reply as {@code PlainShard} shows it. Any error is {@code ERR}. */
  record Expectation(List<String> command, String reply) {}

  private final Random random;
  private final RandomJson json;
  private final RandomPaths paths;
  private final PlainJson root = PlainJson.parse("null");
  private Selection path;

  TreeModel(long seed, int longString) {
    random = RandomJson.seeded(seed);
    json = new RandomJson(random, longString);
    paths = new RandomPaths(random);
    path = paths.next(root);
  }

  String document() {
    return root.toString();
  }

  Expectation next() {
    long values = root.descent().count();
    if (values < 6 || values > 600) {
      path = new Selection("$", List.of(root), true);
      return set(json.container(4));
    }
    path = paths.next(root);
    return switch (random.nextInt(21)) {
      case 0, 1, 2 -> expect("GET", jsonArray(path.matches()));
      case 3 -> expect("TYPE", each(_ -> true, v -> v.type));
      case 4 ->
          expect("OBJKEYS", each("object", v -> v.children.stream().map(c -> c.name).toList()));
      case 5 -> expect("OBJLEN", each("object", v -> v.children.size()));
      case 6 -> expect("ARRLEN", each("array", v -> v.children.size()));
      case 7 -> expect("STRLEN", each("string", v -> append(v, "\"\"")));
      case 8 -> set(json.value(2));
      case 9, 10 -> path.definite() ? setMember(json.name(), json.value(3)) : set(json.value(1));
      case 11 -> path.text().equals("$") ? next() : expect("DEL", root.removeAll(path.matches()));
      case 12 -> merge("{\"a\":" + json.value(2) + ",\"b\":" + json.value(1) + "}");
      case 13 -> expect("TOGGLE", each("boolean", TreeModel::toggle));
      case 14 -> {
        String suffix = json.string();
        yield expect("STRAPPEND", each("string", v -> append(v, suffix)), suffix);
      }
      case 15 -> calculate(random.nextBoolean());
      case 16 ->
          random.nextBoolean() ? clear() : indexOf(json.any(List.of("2", "2.0", "[]", "\"\"")));
      case 17 -> {
        String value = json.value(2);
        yield expect("ARRAPPEND", each("array", v -> insert(v, v.children.size(), value)), value);
      }
      case 18 -> insertAll(random.nextInt(-3, 4), json.value(1), json.value(2));
      case 19 -> {
        int index = random.nextInt(-6, 6);
        yield expect("ARRPOP", each("array", v -> pop(v, index)), index);
      }
      default -> {
        int from = random.nextInt(-4, 3);
        int to = random.nextInt(-3, 8);
        yield expect("ARRTRIM", each("array", v -> trim(v, from, to)), from, to);
      }
    };
  }

  private Expectation expect(String name, Object reply, Object... arguments) {
    List<String> command = new ArrayList<>(List.of("JSON." + name, "k", path.text()));
    Stream.of(arguments).map(Object::toString).forEach(command::add);
    return new Expectation(command, reply.toString());
  }

  private List<Object> each(String type, Function<PlainJson, Object> action) {
    return each(v -> v.is(type), action);
  }

  /** Applies the action once to each match that fits, outer values first. */
  private List<Object> each(Predicate<PlainJson> fits, Function<PlainJson, Object> action) {
    Map<PlainJson, Object> replies = new HashMap<>();
    for (PlainJson match : root.descent().filter(path.matches()::contains).filter(fits).toList()) {
      replies.put(match, action.apply(match));
    }
    return path.matches().stream().map(v -> replies.getOrDefault(v, "nil")).toList();
  }

  private static String jsonArray(List<?> values) {
    return "[" + String.join(",", values.stream().map(Object::toString).toList()) + "]";
  }

  private Expectation set(String value) {
    path.matches().forEach(v -> v.become(PlainJson.parse(value)));
    return path.matches().isEmpty()
        ? expect("SET", "nil", value, "XX")
        : expect("SET", "OK", value);
  }

  private Expectation setMember(String name, String value) {
    List<PlainJson> members =
        path.matches().stream().filter(v -> v.is("object")).map(v -> v.memberOrNew(name)).toList();
    path = new Selection(path.text() + "[" + PlainJson.quoted(name) + "]", members, true);
    return set(value);
  }

  /** The matches that lie within no other one. */
  private Stream<PlainJson> outermost(PlainJson value) {
    return path.matches().contains(value)
        ? Stream.of(value)
        : value.children.stream().flatMap(this::outermost);
  }

  private Expectation merge(String patch) {
    outermost(root).toList().forEach(v -> v.merge(PlainJson.parse(patch)));
    return path.matches().isEmpty() ? next() : expect("MERGE", "OK", patch);
  }

  private Expectation clear() {
    List<PlainJson> cleared =
        outermost(root)
            .filter(v -> v.isNumeric() ? Double.parseDouble(v.scalar) != 0 : !v.children.isEmpty())
            .toList();
    cleared.forEach(
        v -> v.become(PlainJson.parse(v.isNumeric() ? "0" : v.is("array") ? "[]" : "{}")));
    return expect("CLEAR", cleared.size());
  }

  /** The operands keep all results exact, and in the range that has no exponent. */
  private Expectation calculate(boolean adds) {
    String operand = json.any(adds ? List.of("1", "-7", "0.25", "3.0") : List.of("2", "1.0"));
    List<Object> results =
        each(
            PlainJson::isNumeric,
            v -> {
              double left = Double.parseDouble(v.scalar);
              double right = Double.parseDouble(operand);
              double result = adds ? left + right : left * right;
              boolean whole = v.is("integer") && !operand.contains(".");
              v.become(PlainJson.parse(whole ? "" + (long) result : "" + result));
              return v;
            });
    String reply = jsonArray(results).replace("nil", "null");
    return expect(adds ? "NUMINCRBY" : "NUMMULTBY", reply, operand);
  }

  private Expectation indexOf(String value) {
    return expect(
        "ARRINDEX",
        each("array", v -> v.children.stream().map(Object::toString).toList().indexOf(value)),
        value);
  }

  private Expectation insertAll(int index, String first, String second) {
    boolean outside =
        path.matches().stream().anyMatch(v -> v.is("array") && Math.abs(index) > v.children.size());
    Object reply = outside ? "ERR" : each("array", v -> insert(v, index, first, second));
    return expect("ARRINSERT", reply, index, first, second);
  }

  private static int toggle(PlainJson value) {
    boolean toggled = value.scalar.equals("false");
    value.scalar = Boolean.toString(toggled);
    return toggled ? 1 : 0;
  }

  private static int append(PlainJson string, String suffix) {
    string.scalar += PlainJson.parse(suffix).scalar;
    return string.scalar.getBytes(StandardCharsets.UTF_8).length;
  }

  private static int insert(PlainJson array, int index, String... values) {
    array.children.addAll(absolute(index, array), Stream.of(values).map(PlainJson::parse).toList());
    return array.children.size();
  }

  private static String pop(PlainJson array, int index) {
    int last = array.children.size() - 1;
    return last < 0
        ? "nil"
        : array.children.remove(Math.clamp(absolute(index, array), 0, last)).toString();
  }

  private static int trim(PlainJson array, int from, int to) {
    array.children.retainAll(
        IntStream.range(0, array.children.size())
            .filter(i -> i >= absolute(from, array) && i <= Math.max(0, absolute(to, array)))
            .mapToObj(array.children::get)
            .toList());
    return array.children.size();
  }
}
