package dev.memdi.access;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.Operation;
import dev.memdi.api.Step;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.api.codec.OperationCodec;
import dev.memdi.command.ReportDetailCodec;
import dev.memdi.command.ScriptReport.Detail;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Logs and nodes of release 0.6.0 have these bytes. The code of that release has written them. */
class ScriptTermsBytesTest {
  private static final String UP_TO_TERMS = "0700010e01044556414c000000000000000000000000";
  private static final List<RuledCommand> COMMANDS =
      Stream.of("get", "set", "del", "keys", "config|set")
          .map(it -> new RuledCommand(it, Set.of(), Need.READ))
          .toList();

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      textBlock =
          """
          +@all ~* &* ; false ; READS ; \
          010001000100132d20406576656e7473203a204072756c6573200100
          +@all ~* &* ; true ; COMMANDS ; \
          0100010001001d2d2040777269746573203a204072756c65732040636f6d6d616e6473200100
          -@all ; false ; READS ; \
          000000112b20406576656e7473204072756c6573200100
          +set +get ~a* &news.* &sport.* ; false ; CHANGES ; \
          01016101016102056e6577732e0673706f72742e3c2b206765742073657420406576656e747320366536\
          353737373332653a203733373036663732373432653a204072756c657320406368616e676573200100
          +@all -del -keys %R~r? %W~w? ~both? ~a* &c? &d* ; true ; COMMANDS ; \
          0101610101610101647a2d2064656c206b65797320407772697465732036343a20726561647e37323366\
          20726561647e363236663734363833662077726974657e373733662077726974657e3632366637343638\
          3366207075626c6973687e36333366207375627363726962657e36333366204072756c65732040636f6d\
          6d616e6473200100
          role=reader ; false ; READS ; \
          010000000c2d20406576656e7473203a200100
          role=reader -set ; true ; CHANGES ; \
          01000000202d207365742040777269746573203a204072756c657320406368616e676573200100
          grant=subscribe ; false ; READS ; \
          0000000c2d20406576656e7473203a200100
          """)
  void scriptKeepsItsBytes(String rules, boolean auditsWrites, Detail detail, String bytes) {
    Grants grants = UserRules.of(List.of(rules.split(" "))).toUser("u", () -> COMMANDS).grants();
    Step.Script script =
        new Step.Script(List.of(Bytes.utf8("EVAL")), List.of(), 0, 0, 0)
            .with(grants.keyPermissions("default").ofScripts(auditsWrites));
    ByteWriter out = new ByteWriter();

    OperationCodec.write(
        new Operation.Steps(List.of(), List.of(ReportDetailCodec.request(detail, script))), out);

    assertThat(HexFormat.of().formatHex(out.toBytes().array())).isEqualTo(UP_TO_TERMS + bytes);
  }
}
