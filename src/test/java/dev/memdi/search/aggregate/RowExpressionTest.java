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
  private static final String FUNCTIONS =
      """
      abs ceil floor sqrt exp log log2 to_number to_str upper lower strlen startswith contains
      substr split format timefmt parsetime minute hour day month dayofweek dayofmonth dayofyear
      monthofyear year geodistance case\
      """;

  private static String evaluate(String text) {
    Datum[] row = {
      Datum.of(3), new Datum.Text(Bytes.utf8("é")), Datum.None.MISSING, Datum.None.NULL
    };
    List<String> names = List.of("n", "t", "missing", "none");
    Datum result =
        new RowExpression(
                Bytes.utf8(text),
                Map.of(
                    Bytes.utf8("p"),
                    Bytes.utf8("7"),
                    Bytes.utf8("long"),
                    Bytes.utf8("x".repeat(10_000))),
                name -> Math.max(0, names.indexOf(name.utf8())),
                new AggregateBudget(1 << 20, _ -> true, () -> false))
            .compile()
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
          abs(-2) + ceil(0.2) + floor(@n / 2) + sqrt(16) + log2(2^29) + log(exp(2)); 39
          sqrt(@t); nan
          format('%s%s%% %s', upper(@t), lower('AÉ'), @none); Éaé% (null)
          upper(@none); nil
          format('%s %s %s', strlen(@t), startswith(@n * 11, 3), contains('aaa', 'aa')); 2 1 2
          contains('ab', ''); 3
          format('%s|%s|%s', substr('hello', 1, 3), substr('hello', -2, -1), substr('a', 5, 9)); ell|lo|
          split(' a, b ,,c'); [a b c]
          split('_a_:b/c', ':/', '_'); [a b c]
          case(exists(@missing), @missing, 'no'); no
          timefmt(0, '%H%e%H%k%M'); 00 100 000
          contains('aabaabaaab', 'aabaa') + contains('ab', '') + contains('aaa', 'aa'); 7
          timefmt(1517417144); 2018-01-31T16:45:44Z
          timefmt(86400 * 3, '%a %b %e %y, day %j, %I%p %w %U %s'); Sun Jan  4 70, day 004, 12AM 0 01 259200
          parsetime('2018-01-31T16:45:44Z'); 1517417144
          parsetime('1970-1-2 01:00 +0100', '%F %R %z'); 86400
          parsetime('Feb 1970', '%b %Y'); 2678400
          timefmt(parsetime('12/31/99 07', '%D %I'), '%F %H'); 1999-12-31 07
          parsetime('soon', '%Y'); nil
          format('%s %s %s %s', minute(90061), hour(90061), day(90000), month(2764800)); 90060 90000 86400 2678400
          format('%s %s %s %s %s', dayofweek(0), dayofmonth(0), dayofyear(0), monthofyear(0), year(0)); 4 1 0 0 1970
          year(1e300); nil
          geodistance('13,52', 13, 52.3); 33367.89
          geodistance(0, 0, '0,0') + geodistance(0, 0, 0, 0); 0
          geodistance(@t, 1, 2); nan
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
          parsetime('2024-03-05T11:00:00+01:00', '%FT%T%z'); 1709632800
          parsetime('2024-03-05T04:30:00-05:30', '%FT%T%z'); 1709632800
          parsetime('2024-03-05T11:00:00 +01', '%FT%T%z'); 1709632800
          parsetime('2024-03-05T10:00:00Z', '%FT%T%z'); 1709632800
          parsetime('2024-03-05 10:00:00 UTC', '%F %T %Z'); 1709632800
          parsetime('2024-03-05 11:00:00 +0100', '%F %T %Z'); 1709632800
          parsetime('2024-03-05 11:00:00 +0100 (CET)', '%F %T %z (%Z)'); 1709632800
          parsetime('Tue Mar  5 10:00:00 GMT 2024', '%a %b %d %T %Z %Y'); 1709632800
          parsetime('%Z 1971', '%%Z %Y'); 31536000
          parsetime(timefmt(1709632800, '%c'), '%c'); 1709632800
          parsetime(timefmt(1709622000, '%e.%m.%Y,%k%n%Z'), '%e.%m.%Y,%k%n%Z'); 1709622000
          parsetime('20240305100000', '%Y%m%d%H%M%S'); 1709632800
          day(1700006399.999); 1699920000
          timefmt(1700006399.999); 2023-11-14T23:59:59Z
          day(''); nil
          """)
  void timeKeepsItsOffsetPaddingAndFraction(String text, String expected) {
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
          reverse(@t); function reverse is not supported
          upper(@t, 1); upper takes 1 arguments
          format('%d', 1); only placeholder
          format('%s'); each needs a value
          substr('a', 'b', 1); needs numbers
          timefmt(0, '%Q'); %Q in a format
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
  void computedValuesAreBounded() {
    String doubled = "format('" + "%s".repeat(200) + "'" + ", $long".repeat(200) + ")";
    assertThatThrownBy(() -> evaluate(doubled)).hasMessageContaining("needs more than");
  }

  @Test
  void everyFunctionGivesAValueOrAnErrorReplyForAnyArguments() {
    List<String> values =
        List.of(
            "@n",
            "@t",
            "@none",
            "''",
            "-1",
            "1e18",
            "-inf",
            "0/0",
            "split('a')",
            "'%'",
            "'%G%s%z'",
            "'1,2'");
    SplittableRandom random = new SplittableRandom(1);
    for (String name : FUNCTIONS.split("\\s", -1)) {
      int valid = 0;
      for (int i = 0; i < 200; i++) {
        try {
          var _ =
              evaluate(
                  random
                      .ints(1 + i % 4, 0, values.size())
                      .mapToObj(values::get)
                      .collect(Collectors.joining(",", name + "(", ")")));
          valid++;
        } catch (SearchException _) {
          // any other exception fails the test
        }
      }
      assertThat(valid).as(name).isPositive();
    }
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
