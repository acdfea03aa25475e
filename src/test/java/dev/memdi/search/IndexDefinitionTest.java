package dev.memdi.search;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.api.Bytes;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class IndexDefinitionTest {
  static List<Bytes> words(String text) {
    return Stream.of(text.split(" ", -1)).map(Bytes::utf8).toList();
  }

  @Test
  void canonicalArgumentsKeepAllOptionsAndNameTheDefaults() {
    IndexDefinition definition =
        IndexDefinition.parse(
            words(
                "i stopwords 2 Z y language english prefix 2 a: b: score .5 schema"
                    + " t text nostem sortable weight 2 g as h tag indexmissing casesensitive"
                    + " n numeric p geo v vector hnsw 10 dim 3 m 8 initial_cap 9 type float64"
                    + " distance_metric ip"));

    assertThat(definition.arguments())
        .isEqualTo(
            words(
                "i ON HASH PREFIX 2 a: b: SCORE 0.5 STOPWORDS 2 y z SCHEMA"
                    + " t AS t TEXT WEIGHT 2.0 SORTABLE NOSTEM"
                    + " g AS h TAG SEPARATOR , CASESENSITIVE INDEXMISSING n AS n NUMERIC p AS p GEO"
                    + " v AS v VECTOR HNSW 14 TYPE FLOAT64 DIM 3 DISTANCE_METRIC IP M 8"
                    + " EF_CONSTRUCTION 200 EF_RUNTIME 10 EPSILON 0.01"));
    assertThat(IndexDefinition.parse(definition.arguments())).isEqualTo(definition);
    assertThat(definition.prefixes()).isEqualTo(words("a: b:"));
  }

  @Test
  void vamanaGivesAnHnswGraph() {
    String vector = "TYPE FLOAT16 DIM 3 DISTANCE_METRIC L2";

    assertThat(
            IndexDefinition.parse(
                words("i SCHEMA v VECTOR SVS-VAMANA 8 COMPRESSION LVQ8 " + vector)))
        .isEqualTo(IndexDefinition.parse(words("i SCHEMA v VECTOR HNSW 6 " + vector)));
  }

  @Test
  void addedFieldsSurviveStorageWhenTheirNamesAreKeywords() {
    List<String> names = List.of("weight", "sortable", "separator", "as", "text", "phonetic");
    for (String last : List.of("TEXT", "TAG", "TEXT SORTABLE", "NUMERIC")) {
      IndexDefinition first = IndexDefinition.parse(words("i SCHEMA f " + last));
      for (String identifier : names) {
        for (String name : names) {
          List<Bytes> change = words("SCHEMA ADD " + identifier + " AS " + name + " TAG");
          if (identifier.equals("as") && name.equals("text")) {
            assertThatThrownBy(() -> first.alter(change)).isInstanceOf(SearchException.class);
          } else {
            IndexDefinition altered = first.alter(change);
            assertThat(altered.fields()).extracting(IndexField::position).containsExactly(0, 1);
            assertThat(IndexDefinition.parse(altered.arguments())).isEqualTo(altered);
          }
        }
      }
    }
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          i ON HASH, No schema found
          i SCHEMA, Fields arguments are missing
          i SCHEMA a TAG b AS a TEXT, Duplicate field in schema - a
          i SCHEMA a, Expected an argument
          i PREFIX 2147483647 SCHEMA a TAG, Bad arguments for PREFIX
          i SCORE 2 SCHEMA a TAG, Bad arguments for SCORE
          i SCHEMA a TEXT WEIGHT nan, Bad arguments for WEIGHT
          i SCHEMA a TAG SEPARATOR ab, Bad arguments for SEPARATOR
          i ON JSON SCHEMA $[ TAG, Invalid JSONPath
          i SCHEMA v VECTOR FLAT 2 DIM 3, are mandatory
          i SCHEMA v VECTOR FLAT 2 DIM 32769, Bad arguments for DIM
          i SCHEMA v VECTOR FLAT 2 M 3, M needs HNSW
          i SCHEMA v VECTOR FLAT 2 TYPE INT4, INT4 is not supported
          i SCHEMA v VECTOR IVF 0, IVF is not supported
          i SCHEMA v VECTOR HNSW 2 COMPRESSION LVQ8, COMPRESSION is not supported
          i SCHEMA a GEOSHAPE, GEOSHAPE is not supported
          i SCHEMA a TEXT PHONETIC dm:en, PHONETIC is not supported
          i LANGUAGE klingon SCHEMA a TEXT, No such language
          i SKIPINITIALSCAN SCHEMA a TEXT, SKIPINITIALSCAN is not supported
          """)
  void errorNamesTheFault(String arguments, String error) {
    assertThatThrownBy(() -> IndexDefinition.parse(words(arguments)))
        .isInstanceOf(SearchException.class)
        .hasMessageContaining(error);
  }

  @Test
  void limitsAlsoCountTheFieldsThatExist() {
    assertThatThrownBy(() -> wide(1024, "").alter(words("SCHEMA ADD x TAG")))
        .hasMessage("Schema is limited to 1024 fields");
    String name = "x".repeat(1000);
    IndexDefinition large = wide(130, name);
    assertThatThrownBy(() -> large.alter(words("SCHEMA ADD " + name + " GEO")))
        .hasMessageContaining("limited to 262144 bytes");
  }

  private static IndexDefinition wide(int count, String name) {
    return IndexDefinition.parse(
        words(
            IntStream.range(0, count)
                .mapToObj(i -> name + i + " GEO")
                .collect(Collectors.joining(" ", "i SCHEMA ", ""))));
  }
}
