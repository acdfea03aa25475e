package dev.memdi.command.scan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GlobTest {
  @ParameterizedTest
  @CsvSource(
      quoteCharacter = '"',
      value = {
        "*, x, true",
        "h?llo, hello, true",
        "h?llo, hllo, false",
        "h*llo, heeeello, true",
        "h[ae]llo, hallo, true",
        "h[ae]llo, hillo, false",
        "h[^e]llo, hello, false",
        "h[a-c]llo, hbllo, true",
        "h[c-a]llo, hbllo, true",
        "h\\*llo, h*llo, true",
        "h\\*llo, hello, false",
        "[\\]]x, ]x, true",
        "*a*b*c, xaybzc, true",
        "*a*b*c, xaybz, false",
        "abc, abcd, false",
        "abcd, abc, false",
        "abc*, abc, true"
      })
  void matches(String pattern, String text, boolean matches) {
    assertThat(Glob.of(Bytes.utf8(pattern)).matches(Bytes.utf8(text))).isEqualTo(matches);
  }

  @Test
  void matchesLikeARegularExpression() {
    Random random = new Random(1);
    String[] parts = {"a", "b", "*", "*", "?", "[ab]", "\\c"};
    for (int i = 0; i < 20_000; i++) {
      StringBuilder pattern = new StringBuilder();
      random.ints(random.nextInt(6), 0, parts.length).forEach(at -> pattern.append(parts[at]));
      StringBuilder text = new StringBuilder();
      random.ints(random.nextInt(7), 'a', 'd').forEach(text::appendCodePoint);
      String regex = pattern.toString().replace("\\", "").replace('?', '.').replace("*", ".*");

      matches(pattern.toString(), text.toString(), text.toString().matches(regex));
    }
  }

  @Test
  void findsTheCommonPrefixOfAllMatches() {
    assertThat(Glob.of(Bytes.utf8("user:*")).prefix()).isEqualTo(Bytes.utf8("user:"));
    assertThat(Glob.of(Bytes.utf8("us[e]r")).prefix()).isEqualTo(Bytes.utf8("us"));
    assertThat(Glob.of(Bytes.utf8("user")).prefix()).isEqualTo(Bytes.utf8("user"));
  }

  @Test
  void isNotSlowOnAMaliciousPattern() {
    Glob glob = Glob.of(Bytes.utf8("a*".repeat(200) + "b"));
    Bytes text = Bytes.utf8("a".repeat(1000));
    Assertions.assertTimeoutPreemptively(
        Duration.ofMinutes(1), () -> assertThat(glob.matches(text)).isFalse());
  }
}
