package dev.memdi.search.aggregate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.api.Bytes;
import dev.memdi.search.SearchException;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RowExpressionTest {
  private static String evaluate(String text) {
    Datum[] row = {
      Datum.of(3), new Datum.Text(Bytes.utf8("é")), Datum.None.MISSING, Datum.None.NULL
    };
    List<String> names = List.of("n", "t", "missing", "none");
    Datum result =
        RowExpression.compile(
                Bytes.utf8(text),
                Map.of(Bytes.utf8("p"), Bytes.utf8("7")),
                name -> Math.max(0, names.indexOf(name.utf8())))
            .apply(row);
    return AggregationTest.show(result.reply());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      quoteCharacter = '`',
      textBlock =
          """
          1 + 2 * @n ^ 2; 19
          10-3-2; 5
          2^3^2; 512
          -(@n - 5) * $p % 4; 2
          1 || 0 && 0; 1
          !(@n <= 3) || @n >= 4 || @n != 3; 0
          '10' < '9' && '10' > 9; 1
          @t == "é" && @t != 0; 1
          'it\\'s'; it's
          '' + 1; 1
          1/0; nan
          0/0 <= 0 || 0/0 >= 0; 0
          inf <= inf; 1
          (-1)^inf; 1
          0 * -1; 0
          2/3; 0.666666666667
          2^53; 9007199254740992
          1.5e-7; 1.5e-07
          999999999999.9; 1e+12
          exists(@missing) && @missing > 1; 0
          @none == NULL && !(@none < 1); 1
          """)
  void expressionHasItsValue(String text, String expected) {
    assertThat(evaluate(text)).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      quoteCharacter = '`',
      textBlock =
          """
          1 +; offset 3
          1 2; offset 2
          (1; offset 2
          'a; offset 2
          n; offset 0
          upper(@t); function upper is not supported
          @t * 2; Could not convert
          @t < 2; Could not convert
          @missing + 1; exists(@missing)
          $q; No such parameter
          """)
  void errorNamesItsCause(String text, String expected) {
    assertThatThrownBy(() -> evaluate(text)).hasMessageContaining(expected);
  }

  @Test
  void nestingAndLengthAreBounded() {
    for (String part : List.of("(", "!", "-", "2^", "1+")) {
      assertThatThrownBy(() -> evaluate(part.repeat(50_000) + "1")).hasMessageContaining("at most");
    }
    assertThat(evaluate("1+".repeat(511) + "1")).isEqualTo("512");
  }

  @Test
  void randomTextGivesAValueOrAnErrorReply() {
    List<String> parts =
        List.of(
            "( ) ! - + / % ^ < == && ' \\ . e 9 1e308 @ @n @t @none $p inf exists( é"
                .split(" ", -1));
    SplittableRandom random = new SplittableRandom(1);
    int valid = 0;
    for (int i = 0; i < 5000; i++) {
      try {
        var _ =
            evaluate(
                random
                    .ints(random.nextInt(6), 0, parts.size())
                    .mapToObj(parts::get)
                    .collect(Collectors.joining()));
        valid++;
      } catch (SearchException _) {
        // any other exception fails the test
      }
    }
    assertThat(valid).isBetween(100, 4900);
  }
}
