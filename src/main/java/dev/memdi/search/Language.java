package dev.memdi.search;

import dev.memdi.api.Bytes;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** The language of a document or a query, which decides its words and their stems. */
public enum Language {
  ARABIC,
  ARMENIAN,
  BASQUE,
  CATALAN,
  CHINESE,
  DANISH,
  DUTCH,
  ENGLISH,
  FINNISH,
  FRENCH,
  GERMAN,
  GREEK,
  HINDI,
  HUNGARIAN,
  INDONESIAN,
  IRISH,
  ITALIAN,
  LITHUANIAN,
  MALAY,
  NEPALI,
  NORWEGIAN,
  PORTUGUESE,
  ROMANIAN,
  RUSSIAN,
  SERBIAN,
  SPANISH,
  SWEDISH,
  TAGALOG,
  TAMIL,
  TURKISH,
  YIDDISH;

  /** Finds a language by its name, in any case. */
  public static Optional<Language> find(Bytes name) {
    String wanted = SearchArguments.keywordOf(name);
    return Stream.of(values()).filter(it -> it.name().equals(wanted)).findFirst();
  }

  /** Like {@link #find}, but throws {@link SearchException} for an unknown name. */
  public static Language named(Bytes name) {
    return find(name)
        .orElseThrow(() ->
            new SearchException(
                "No such language `"
                    + SearchException.show(name)
                    + "`: use its English name, such as german"));
  }

  public String text() {
    return name().toLowerCase(Locale.ROOT);
  }
}
