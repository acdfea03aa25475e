package dev.memdi.command.sortedset;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.command.Doubles;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ScoresTest {
  @ParameterizedTest
  @CsvSource({
    "0, 80",
    "-0, 80",
    "1, 82",
    "-1, 7d",
    "58, f4",
    "59, f676",
    "1.5, 8308000000000000",
    "0.5, 813fe0000000000000",
    "1700000000, f9caa7e200",
    "1700000000.5, f9caa7e201200000",
    "Infinity, fd7ff0000000000000",
    "-Infinity, 02800fffffffffffff"
  })
  void storedFormNeverChanges(double score, String form) {
    assertThat(HexFormat.of().formatHex(Scores.encode(score).array())).isEqualTo(form);
  }

  @Test
  void namesSortLikeTheirScoresAndKeepThem() {
    Random random = new Random(1);
    Set<Double> scores =
        new TreeSet<>(List.of(0.0, Double.POSITIVE_INFINITY, Double.NEGATIVE_INFINITY));
    for (int exponent = -1073; exponent < 1024; exponent += Math.abs(exponent) < 70 ? 1 : 37) {
      double power = Math.scalb(1.0, exponent);
      double any = power * random.nextDouble(1, 2);
      for (double score :
          List.of(power, Math.nextDown(power), Math.nextUp(power), any, Math.ceil(any))) {
        scores.addAll(List.of(score, -score));
      }
    }
    Bytes min = Bytes.EMPTY;
    for (double score : scores) {
      Bytes form = Scores.encode(score);
      Bytes name = form.concat(Bytes.wrap(new byte[] {-1, -1}));
      assertThat(Scores.decode(name)).isEqualTo(score);
      assertThat(Scores.length(name.array(), 0)).isEqualTo(form.length());
      assertThat(form).isGreaterThanOrEqualTo(min);
      min = Scores.behind(score);
      assertThat(name).isLessThan(min);
      assertThat(Doubles.parse(Scores.text(form))).isEqualTo(score);
    }
  }

  @Test
  void plainNumbersAreParsedAsJavaDoes() {
    Random random = new Random(1);
    for (int i = 0; i < 20_000; i++) {
      StringBuilder text = new StringBuilder(random.nextBoolean() ? "" : "-");
      random.ints(random.nextInt(20), 0, 10).forEach(text::append);
      for (int marks = random.nextInt(3); marks > 0; marks--) {
        text.insert(random.nextInt(text.length() + 1), random.nextInt(9) == 0 ? '-' : '.');
      }
      String number = text.toString();
      Double expected =
          number.matches("-?(\\d+\\.?\\d*|\\.\\d+)") ? Double.parseDouble(number) : Double.NaN;
      assertThat((Object) Doubles.parse(Bytes.utf8(number))).as(number).isEqualTo(expected);
    }
  }
}
