package dev.memdi.search.index;

import dev.memdi.api.Bytes;
import dev.memdi.search.Language;
import org.jspecify.annotations.Nullable;
import org.tartarus.snowball.SnowballStemmer;
import org.tartarus.snowball.ext.ArabicStemmer;
import org.tartarus.snowball.ext.ArmenianStemmer;
import org.tartarus.snowball.ext.BasqueStemmer;
import org.tartarus.snowball.ext.CatalanStemmer;
import org.tartarus.snowball.ext.DanishStemmer;
import org.tartarus.snowball.ext.DutchStemmer;
import org.tartarus.snowball.ext.EnglishStemmer;
import org.tartarus.snowball.ext.FinnishStemmer;
import org.tartarus.snowball.ext.FrenchStemmer;
import org.tartarus.snowball.ext.GermanStemmer;
import org.tartarus.snowball.ext.GreekStemmer;
import org.tartarus.snowball.ext.HindiStemmer;
import org.tartarus.snowball.ext.HungarianStemmer;
import org.tartarus.snowball.ext.IndonesianStemmer;
import org.tartarus.snowball.ext.IrishStemmer;
import org.tartarus.snowball.ext.ItalianStemmer;
import org.tartarus.snowball.ext.LithuanianStemmer;
import org.tartarus.snowball.ext.NepaliStemmer;
import org.tartarus.snowball.ext.NorwegianStemmer;
import org.tartarus.snowball.ext.PortugueseStemmer;
import org.tartarus.snowball.ext.RomanianStemmer;
import org.tartarus.snowball.ext.RussianStemmer;
import org.tartarus.snowball.ext.SerbianStemmer;
import org.tartarus.snowball.ext.SpanishStemmer;
import org.tartarus.snowball.ext.SwedishStemmer;
import org.tartarus.snowball.ext.TamilStemmer;
import org.tartarus.snowball.ext.TurkishStemmer;
import org.tartarus.snowball.ext.YiddishStemmer;

/** Lucene's Snowball stemmers. */
final class Stemmers {
  private static final int MIN_STEMMED_BYTES = 4;
  private static final int MAX_STEMMED_BYTES = 128;

  private Stemmers() {}

  static Bytes stem(Bytes word, Language language) {
    int length = word.length();
    if (length < MIN_STEMMED_BYTES || length > MAX_STEMMED_BYTES) {
      return word;
    } else if (language == Language.ENGLISH && word.at(length - 1) < 'a') {
      return word; // all English suffixes end with a letter from a to z
    }
    String text = word.utf8();
    SnowballStemmer stemmer = of(language);
    if (stemmer == null || text.indexOf(0xFFFD) >= 0) {
      return word; // words that are not UTF-8 would get one stem
    }
    stemmer.setCurrent(text);
    stemmer.stem();
    return stemmer.getCurrent().isEmpty() ? word : Bytes.utf8(stemmer.getCurrent());
  }

  /** Chinese has no stems, but its texts often have English words. */
  private static @Nullable SnowballStemmer of(Language language) {
    return switch (language) {
      case ARABIC -> new ArabicStemmer();
      case ARMENIAN -> new ArmenianStemmer();
      case BASQUE -> new BasqueStemmer();
      case CATALAN -> new CatalanStemmer();
      case DANISH -> new DanishStemmer();
      case DUTCH -> new DutchStemmer();
      case ENGLISH, CHINESE -> new EnglishStemmer();
      case FINNISH -> new FinnishStemmer();
      case FRENCH -> new FrenchStemmer();
      case GERMAN -> new GermanStemmer();
      case GREEK -> new GreekStemmer();
      case HINDI -> new HindiStemmer();
      case HUNGARIAN -> new HungarianStemmer();
      case INDONESIAN, MALAY -> new IndonesianStemmer();
      case IRISH -> new IrishStemmer();
      case ITALIAN -> new ItalianStemmer();
      case LITHUANIAN -> new LithuanianStemmer();
      case NEPALI -> new NepaliStemmer();
      case NORWEGIAN -> new NorwegianStemmer();
      case PORTUGUESE -> new PortugueseStemmer();
      case ROMANIAN -> new RomanianStemmer();
      case RUSSIAN -> new RussianStemmer();
      case SERBIAN -> new SerbianStemmer();
      case SPANISH -> new SpanishStemmer();
      case SWEDISH -> new SwedishStemmer();
      case TAMIL -> new TamilStemmer();
      case TURKISH -> new TurkishStemmer();
      case YIDDISH -> new YiddishStemmer();
      case TAGALOG -> null;
    };
  }
}
