package dev.memdi.search;

import static dev.memdi.search.IndexDefinitionTest.words;
import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

class TextTokenizerTest {
  @Test
  void punctuationSplitsWordsUnlessItIsEscaped() {
    Bytes text = Bytes.utf8("The x-Ray, x\\-ray\nof snake_case/3.5 ÜBER c\\\\ end\\");
    assertThat(TextTokenizer.words(text, TextTokenizer.STOP_WORDS, Language.ENGLISH))
        .isEqualTo(words("x ray x-ray snake_case 3 5 über c\\ end"));
  }

  @Test
  void chineseHasPairsOfIdeographs() {
    Bytes text = Bytes.utf8("去公园，买Café机。the x\\-ray");
    assertThat(TextTokenizer.words(text, TextTokenizer.STOP_WORDS, Language.CHINESE))
        .isEqualTo(words("去公 公园 买 café 机 x-ray"));
  }

  @Test
  void chineseTakesAnyBytes() {
    Random random = new Random(1);
    byte[] letters = Bytes.utf8("公é，a\\ 𠀀").array();
    for (int i = 0; i < 2_000; i++) {
      byte[] text = new byte[i % 12];
      for (int at = 0; at < text.length; at++) {
        text[at] = letters[random.nextInt(letters.length)];
      }
      assertThat(TextTokenizer.words(Bytes.wrap(text), Set.of(), Language.CHINESE))
          .hasSizeLessThanOrEqualTo(text.length)
          .noneMatch(Bytes::isEmpty);
    }
  }

  @Test
  void lowerCaseKeepsBytesThatAreNoUtf8() {
    Bytes text = Bytes.wrap(new byte[] {'A', -1, -61});
    assertThat(TextTokenizer.lowerCase(text).array()).containsExactly('a', -1, -61);
    assertThat(text.array()).containsExactly('A', -1, -61);
  }

  @Test
  void lowerCaseOfAPrefixStartsThatOfItsWord() {
    assertThat(TextTokenizer.lowerCase(Bytes.utf8("ΚΟΣΜΟΣ")).utf8())
        .startsWith(TextTokenizer.lowerCase(Bytes.utf8("ΚΟΣ")).utf8());
  }
}
