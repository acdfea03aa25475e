package dev.memdi.search.query;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.stream.Collectors.joining;

import dev.memdi.api.Bytes;
import dev.memdi.search.IndexDefinition;
import dev.memdi.search.IndexField;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** The cases of {@code queries.txt}, with their index and parameters. Characters are bytes. */
final class SampleQueries {
  private static final String SCHEMA =
      "i SCHEMA t TEXT u TEXT INDEXEMPTY hidden TEXT NOINDEX g TAG n NUMERIC m.n NUMERIC p GEO"
          + " c TAG CASESENSITIVE INDEXEMPTY INDEXMISSING"
          + " v VECTOR FLAT 6 DIM 1 TYPE FLOAT32 DISTANCE_METRIC L2";
  static final IndexDefinition INDEX =
      IndexDefinition.parse(Stream.of(SCHEMA.split(" ")).map(Bytes::utf8).toList());
  private static final Map<Bytes, Bytes> PARAMETERS =
      Map.of(
          bytes("blob"), bytes("abcd"),
          bytes("nan"), bytes("\377\377\377\377"),
          bytes("k"), bytes("3"),
          bytes("text"), bytes("X} | *"),
          bytes("long"), bytes("x".repeat(100_000)));

  record Sample(String dialects, String query, String expected) {}

  private SampleQueries() {}

  static List<Sample> all() {
    try (InputStream in = SampleQueries.class.getResourceAsStream("queries.txt")) {
      return new String(Objects.requireNonNull(in).readAllBytes(), ISO_8859_1)
          .lines()
          .filter(line -> !line.isEmpty() && !line.startsWith("#"))
          .map(line -> line.split(" {2,}", 3))
          .map(parts -> new Sample(parts[0], parts[1], parts[2]))
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static Bytes bytes(String text) {
    return Bytes.wrap(text.getBytes(ISO_8859_1));
  }

  static ParsedQuery parse(String query, int dialect) {
    return ParsedQuery.parse(INDEX, bytes(query), PARAMETERS, dialect, QueryModifiers.NONE);
  }

  static String show(ParsedQuery query) {
    ParsedQuery.Knn knn = query.knn();
    return knn == null
        ? show(query.filter())
        : call("knn", query.filter(), knn.count(), knn.efRuntime(), knn.distanceName());
  }

  private static String show(QueryNode node) {
    return switch (node) {
      case QueryNode.All _ -> "all";
      case QueryNode.None _ -> "none";
      case QueryNode.And and -> call("and", and.children().toArray());
      case QueryNode.Near(var all, Proximity(int slop, boolean inOrder)) ->
          call("slop", all, slop, inOrder);
      case QueryNode.Keys keys -> call("keys", keys.keys().toArray());
      case QueryNode.Or or -> call("or", or.children().toArray());
      case QueryNode.Not not -> call("not", not.child());
      case QueryNode.Maybe maybe -> call("maybe", maybe.child());
      case QueryNode.Weighted weighted -> call("weight", weighted.child(), weighted.weight());
      case QueryNode.Word word -> scope(word.fields()) + term(word.text(), word.match());
      case QueryNode.Phrase p -> scope(p.fields()) + call("phrase", p.words().toArray());
      case QueryNode.Tag tag -> call("tag", tag.field(), term(tag.text(), tag.match()));
      case QueryNode.Range range -> call("range", range.field(), range.min(), range.max());
      case QueryNode.Circle c ->
          call("circle", c.center().longitude(), c.center().latitude(), c.meters());
      case QueryNode.Missing missing -> call("missing", missing.field());
      case QueryNode.VectorRange r ->
          call("near", r.radius(), Objects.requireNonNullElse(r.distanceName(), Bytes.EMPTY));
    };
  }

  private static String scope(List<IndexField> fields) {
    return fields.stream()
        .map(SampleQueries::text)
        .collect(joining("", "", ":"))
        .replace("tu:", "");
  }

  private static String term(Bytes text, QueryNode.Match match) {
    return match == QueryNode.Match.WHOLE ? text.utf8() : call(match.name(), text);
  }

  private static String call(String name, Object... parts) {
    return Stream.of(parts).map(SampleQueries::text).collect(joining(",", name + "(", ")"));
  }

  private static String text(Object part) {
    return switch (part) {
      case QueryNode node -> show(node);
      case IndexField field -> field.name().utf8();
      case Bytes bytes -> bytes.utf8();
      default -> part.toString();
    };
  }
}
