package dev.memdi.command.document;

import java.math.BigDecimal;
import java.util.List;
import java.util.Random;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Generates paths together with their matches in a tree, so the model needs no parser. */
final class RandomPaths {
  /**
   * A path and its matches.
   *
   * @param definite whether it has only single names and indexes
   */
  record Selection(String text, List<PlainJson> matches, boolean definite) {}

  private record Segment(
      String text, Function<PlainJson, Stream<PlainJson>> select, boolean definite) {}

  private record Condition(String text, Predicate<PlainJson> holds) {}

  private final Random random;
  private final RandomJson json;

  RandomPaths(Random random) {
    this.random = random;
    json = new RandomJson(random, 4);
  }

  /** Most segments are chosen for a value that the path has reached, so most paths match. */
  Selection next(PlainJson root) {
    Selection path = new Selection("$", List.of(root), true);
    for (int i = random.nextInt(5); i > 0 && !path.matches.isEmpty(); i--) {
      PlainJson sample = json.any(path.matches);
      if (path.matches.size() > 100 || (sample.children.isEmpty() && random.nextInt(4) > 0)) {
        break;
      }
      Segment segment = random.nextInt(6) == 0 ? descending(segment(sample)) : segment(sample);
      path =
          new Selection(
              path.text + segment.text,
              path.matches.stream().flatMap(segment.select).toList(),
              path.definite && segment.definite);
    }
    return path;
  }

  private static Segment descending(Segment segment) {
    return new Segment(
        (segment.text.startsWith(".") ? "." : "..") + segment.text,
        value -> value.descent().flatMap(segment.select),
        false);
  }

  private Segment segment(PlainJson sample) {
    return switch (random.nextInt(9)) {
      case 0 -> new Segment(json.any(List.of(".*", "[*]")), v -> v.children.stream(), false);
      case 1 -> slice();
      case 2 -> union(bracketed(sample), bracketed(sample));
      case 3 -> {
        Condition condition = condition(2);
        yield new Segment(
            "[?(" + condition.text + ")]", v -> v.children.stream().filter(condition.holds), false);
      }
      default -> {
        Segment one = bracketed(sample);
        String spelling = json.any(List.of(".$1", ".$1", "['$1']", "$0"));
        yield new Segment(
            one.text.replaceFirst("^\\[\"([a-z]\\w*)\"]$", spelling), one.select, true);
      }
    };
  }

  private Segment bracketed(PlainJson sample) {
    int size = sample.children.size();
    if (!sample.is("array")) {
      String name =
          size > 0 && random.nextInt(5) > 0 ? json.any(sample.children).name : json.name();
      return new Segment("[" + PlainJson.quoted(name) + "]", v -> v.member(name).stream(), true);
    }
    int index = random.nextInt(-size - 1, size + 1);
    return new Segment(
        "[" + index + "]",
        v -> indexes(v).filter(i -> i == absolute(index, v)).mapToObj(v.children::get),
        true);
  }

  private static Segment union(Segment first, Segment second) {
    return new Segment(
        first.text.replaceFirst("]$", ",") + second.text.substring(1),
        v -> Stream.concat(first.select.apply(v), second.select.apply(v)),
        false);
  }

  private Segment slice() {
    int from = random.nextBoolean() ? 0 : random.nextInt(-6, 4);
    int to = random.nextBoolean() ? Integer.MAX_VALUE : random.nextInt(-3, 8);
    int step = random.nextInt(1, 4);
    String range = (from == 0 ? "" : from) + ":" + (to == Integer.MAX_VALUE ? "" : to);
    return new Segment(
        "[" + range + (step == 1 ? "" : ":" + step) + "]",
        v -> {
          int first = Math.max(0, absolute(from, v));
          return indexes(v)
              .filter(i -> i >= first && i < absolute(to, v) && (i - first) % step == 0)
              .mapToObj(v.children::get);
        },
        false);
  }

  private static IntStream indexes(PlainJson value) {
    return IntStream.range(0, value.is("array") ? value.children.size() : 0);
  }

  static int absolute(int index, PlainJson array) {
    return index < 0 ? index + array.children.size() : index;
  }

  private Condition condition(int depth) {
    if (depth > 0 && random.nextInt(4) == 0) {
      Condition left = condition(depth - 1);
      Condition right = condition(depth - 1);
      return random.nextBoolean()
          ? new Condition(left.text + "&&" + right.text, left.holds.and(right.holds))
          : new Condition("(" + left.text + " || " + right.text + ")", left.holds.or(right.holds));
    }
    if (random.nextInt(6) == 0) {
      return new Condition("@.b", v -> v.member("b").isPresent());
    }
    String operator = json.any(List.of("==", "!=", "<", "<=", ">", ">="));
    PlainJson literal = PlainJson.parse(random.nextInt(3) > 0 ? json.number() : json.string());
    Predicate<PlainJson> holds = v -> compares(v, operator, literal);
    return random.nextBoolean()
        ? new Condition("@" + operator + literal, holds)
        : new Condition(
            "@.a " + operator + " " + literal,
            v -> v.member("a").map(holds::test).orElse(operator.equals("!=")));
  }

  private static boolean compares(PlainJson left, String operator, PlainJson right) {
    int order;
    if (left.isNumeric() && right.isNumeric()) {
      order = new BigDecimal(left.scalar).compareTo(new BigDecimal(right.scalar));
    } else if (left.is(right.type)) {
      order = left.scalar.compareTo(right.scalar);
    } else {
      return operator.equals("!=");
    }
    return operator.equals("!=")
        ? order != 0
        : operator.contains(order == 0 ? "=" : order < 0 ? "<" : ">");
  }
}
