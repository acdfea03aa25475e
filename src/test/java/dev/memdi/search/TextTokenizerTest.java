package dev.memdi.search;

import static dev.memdi.search.IndexDefinitionTest.words;
import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import org.junit.jupiter.api.Test;

class TextTokenizerTest {
  @Test
  void punctuationSplitsWordsUnlessItIsEscaped() {
    Bytes text = Bytes.utf8("The x-Ray, x\\-ray\nof snake_case/3.5 ÜBER c\\\\ end\\");
    assertThat(TextTokenizer.words(text, TextTokenizer.STOP_WORDS))
        .isEqualTo(words("x ray x-ray snake_case 3 5 über c\\ end"));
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
