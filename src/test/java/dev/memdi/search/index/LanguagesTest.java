package dev.memdi.search.index;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.search.Language;
import dev.memdi.search.query.Proximity;
import dev.memdi.search.query.QueryModifiers;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Which words find each other. */
class LanguagesTest {
  private static IndexFixture index(Language language) {
    return new IndexFixture(IndexFactory.serial(), "LANGUAGE " + language, "t TEXT");
  }

  @ParameterizedTest
  @CsvSource({
    "GERMAN, alte Häuser, haus",
    "FRENCH, les chevaux, cheval",
    "SPANISH, corriendo, corrieron",
    "RUSSIAN, Книги, книга",
    "CHINESE, 今天我们去公园散步, 公园",
    "CHINESE, 今天我们去公园散步, 去公园",
    "CHINESE, 今天我们去公园, 园",
    "CHINESE, 白色T恤衫, T恤"
  })
  void wordFindsItsOtherFormsOnlyInItsLanguage(Language language, String text, String query) {
    try (var own = index(language);
        var english = index(Language.ENGLISH)) {
      own.put("k", text);
      english.put("k", text);

      assertThat(own.keys(query)).containsExactly("k");
      assertThat(english.keys(query)).isEmpty();
    }
  }

  @ParameterizedTest
  @EnumSource
  void wordFindsItselfInAQueryOfAnyLanguage(Language language) {
    try (var docs = index(language)) {
      docs.put("k", "Häuser walking книги");
      docs.modifiers =
          new QueryModifiers(
              Optional.of(Language.GERMAN),
              List.of(),
              List.of(),
              new Proximity(0, true),
              List.of());

      assertThat(docs.keys("häuser walking книги")).containsExactly("k");
    }
  }

  @Test
  void chineseWordNeedsItsIdeographsInOrder() {
    try (var docs = index(Language.CHINESE)) {
      docs.put("k", "去公司，公园");

      assertThat(docs.keys("去公园")).isEmpty();
    }
  }

  @Test
  void editsAndWildcardsCountLettersAndNotBytes() {
    try (var docs = index(Language.GERMAN)) {
      docs.put("k", "größe");

      assertThat(List.of("%große%", "%%grose%%", "%%%grosse%%%", "w'gr??e'"))
          .allMatch(query -> docs.keys(query).size() == 1);
      assertThat(List.of("%grose%", "%%grosse%%", "w'gr???e'"))
          .allMatch(query -> docs.keys(query).isEmpty());
    }
  }

  @Test
  void wordThatExpandsTooFarIsAnError() {
    try (var docs = index(Language.ENGLISH)) {
      docs.put(
          "k",
          IntStream.range(0, 12_000)
              .mapToObj(i -> Integer.toString(1_296 + i, 36))
              .collect(Collectors.joining(" ")));

      for (String query : List.of("w'*'", "%%%abc%%%")) {
        assertThatThrownBy(() -> docs.keys(query)).hasMessageContaining("more than 10000 words");
      }
    }
  }
}
