package dev.memdi.api.codec;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Answers;
import dev.memdi.api.Bytes;
import dev.memdi.api.Outcome;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Golden bytes for reports of progress, which nodes of 0.6.0 send and read. */
class OutcomeCodecTest {
  @ParameterizedTest
  @CsvSource({"QUEUE, 0700", "LOCK, 07010003066c6f636b6564", "LONG_COMMAND, 070100030462757379"})
  void progressKeepsItsBytes(Answers.Progress progress, String hex) {
    assertForm(new Answers(7, progress), hex);
  }

  @Test
  void progressBehindAnswersLeavesThemIntact() {
    var alike = new Answers.Answer(1, new Outcome.Unknown("busy"));
    assertForm(
        new Answers(7, List.of(alike), Answers.Progress.LOCK),
        "0702" + "02030462757379" + "0103066c6f636b6564");
  }

  private static void assertForm(Answers answers, String hex) {
    var out = new ByteWriter();
    OutcomeCodec.writeAnswers(answers, out);
    assertThat(HexFormat.of().formatHex(out.toBytes().array())).isEqualTo(hex);
    assertThat(OutcomeCodec.readAnswers(new ByteReader(Bytes.wrap(HexFormat.of().parseHex(hex)))))
        .isEqualTo(answers);
  }
}
