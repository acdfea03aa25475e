package dev.memdi.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.access.ScriptTermsCodec;
import dev.memdi.api.Assurance;
import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Result;
import dev.memdi.api.Revision;
import dev.memdi.api.Step;
import dev.memdi.command.ScriptReport.Detail;
import dev.memdi.store.transaction.PendingRevisions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ScriptReportTest {
  private static final Key KEY = Key.utf8("k");
  private static final List<Bytes> WORDS = List.of(Bytes.utf8("get"), KEY.bytes());
  private static final Step.Script SCRIPT = new Step.Script(WORDS, List.of(), 0, 0, 0);
  private static final Result REPLY = new Result.Replied(ReplyValue.OK);

  private static ScriptReport report(Revision revision) {
    return new ScriptReport(
        Optional.of(List.of(KEY)),
        List.of(new ScriptReport.Command(3, WORDS)),
        List.of(new ScriptReport.Change(KEY, revision, 2)));
  }

  @ParameterizedTest
  @EnumSource
  void requestKeepsTheGreatestDetailAndThePermissions(Detail first) {
    var allowed =
        new Step.Script.Allowed(List.of(), List.of(), List.of(), "+ get @events 61: read~613f ");
    for (Detail second : Detail.values()) {
      Step.Script script =
          ReportDetailCodec.request(second, ReportDetailCodec.request(first, SCRIPT.with(allowed)));
      assertThat(ReportDetailCodec.decode(script))
          .isEqualTo(first.compareTo(second) > 0 ? first : second);
      assertThat(ScriptTermsCodec.decode(script.allowed()))
          .isEqualTo(ScriptTermsCodec.decode(allowed));
    }
  }

  @Test
  void reportOfReadsKeepsItsReleasedShape() {
    Result reads = new Result.Replied(ReplyValue.array(ReplyValue.bulk(KEY.bytes())));
    assertThat(report(Revision.NONE).attachTo(REPLY, Detail.READS))
        .isEqualTo(new Result.Many(List.of(REPLY, reads)));
  }

  @Test
  void changesGetTheRevisionOfTheirShardThoughTheScriptDeclaresNoKey() {
    Result result = report(PendingRevisions.ofShard(5)).attachTo(REPLY, Detail.COMMANDS);
    Outcome pending =
        PendingRevisions.byShard(
            new Outcome.Done(new Result.Many(List.of(result)), new Assurance.Linearizable()),
            new Operation.Steps(List.of(), List.of(SCRIPT)),
            _ -> 0);
    var done = (Outcome.Done) PendingRevisions.resolve(pending, Map.of(0, 7L, 5, 42L));
    Result resolved = ((Result.Many) done.result()).results().getFirst();
    assertThat(ScriptReport.of(resolved)).isEqualTo(report(new Revision(42)));
    assertThat(ScriptReport.replyOf(resolved)).isEqualTo(ReplyValue.OK);
  }
}
