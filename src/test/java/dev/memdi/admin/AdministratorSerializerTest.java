package dev.memdi.admin;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import dev.memdi.api.EngineUsage;
import dev.memdi.api.Finding;
import dev.memdi.api.Key;
import dev.memdi.api.NodeId;
import dev.memdi.api.NodeLoad;
import dev.memdi.api.NodeUsage;
import dev.memdi.api.ReplicaCopy;
import dev.memdi.api.Revision;
import dev.memdi.api.Status;
import dev.memdi.api.codec.ApiArbitraries;
import dev.memdi.api.codec.MalformedBytesException;
import dev.memdi.api.resharding.SpaceReport;
import java.io.NotSerializableException;
import java.time.Duration;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import net.jqwik.api.EdgeCasesMode;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.domains.Domain;
import net.jqwik.api.domains.DomainContext;
import net.jqwik.api.lifecycle.AfterContainer;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.SerializationExtension;
import org.apache.pekko.serialization.SerializerWithStringManifest;

class AdministratorSerializerTest {
  private static final ActorTestKit KIT = ActorTestKit.create(ConfigFactory.load());
  private static final Serialization SERIALIZATION =
      SerializationExtension.get(Adapter.toClassic(KIT.system()));
  private static final Finding FINDING =
      new Finding(Finding.Kind.DUPLICATE_NODE, "twice", List.of("carts"));

  @AfterContainer
  static void stop() {
    KIT.shutdownTestKit();
  }

  private static SerializerWithStringManifest serializer(Object message) {
    return (SerializerWithStringManifest) SERIALIZATION.findSerializerFor(message);
  }

  private static void roundtrip(Administrator.Remote message) {
    SerializerWithStringManifest serializer = serializer(message);
    byte[] bytes = serializer.toBinary(message);
    String manifest = serializer.manifest(message);

    assertThat(serializer).isInstanceOf(AdministratorSerializer.class);
    assertThat(SERIALIZATION.deserialize(bytes, AdministratorSerializer.IDENTIFIER, manifest).get())
        .isEqualTo(message);
  }

  @Property(tries = 300, edgeCases = EdgeCasesMode.NONE)
  @Domain(ApiArbitraries.class)
  @Domain(DomainContext.Global.class)
  void reports(@ForAll long queryStates, @ForAll Status.Node node) {
    roundtrip(new Administrator.Report(queryStates, node, List.of()));
    roundtrip(new Administrator.Report(queryStates, node, List.of(FINDING)));
    var engine =
        new EngineUsage(
            "a", 1, 2, 3, 1L << 50, true, List.of(new EngineUsage.Stored("k", "rocksdb", 2)));
    roundtrip(new Administrator.Report(queryStates, node, List.of(), Optional.of(engine)));
  }

  /** Release 0.6.0 sends and expects these manifests. */
  @Example
  void manifestsOfTheStatusQueryStay() {
    var describe =
        new Administrator.Describe(3, KIT.createTestProbe(Administrator.Command.class).getRef());
    var report = new Administrator.Report(3, Reports.node("a"), List.of());

    assertThat(serializer(describe).manifest(describe)).isEqualTo("d2");
    assertThat(serializer(report).manifest(report)).isEqualTo("r1");
  }

  @Example
  void problemOfALaterVersionStaysAProblem() {
    var report = new Administrator.Report(3, Reports.node("a"), List.of(FINDING));
    byte[] later =
        new String(serializer(report).toBinary(report), ISO_8859_1)
            .replace("duplicate-node", "something-else")
            .getBytes(ISO_8859_1);

    assertThat(SERIALIZATION.deserialize(later, AdministratorSerializer.IDENTIFIER, "r2").get())
        .isEqualTo(
            new Administrator.Report(
                3,
                report.node(),
                List.of(new Finding(Finding.Kind.OTHER_PROBLEM, "twice", List.of("carts")))));
  }

  @Example
  void theOthers() {
    NodeId a = new NodeId("a", -1);
    NodeId b = new NodeId("b:25521", Long.MIN_VALUE);
    roundtrip(
        new Administrator.Describe(3, KIT.createTestProbe(Administrator.Command.class).getRef()));
    roundtrip(
        new Administrator.DescribeLosses(
            4, KIT.createTestProbe(Administrator.Command.class).getRef()));
    roundtrip(new Administrator.LossReport(5, new Status.NodeLosses(b, 3, 2, List.of())));
    Status.Loss loss =
        new Status.Loss(1, Key.utf8("k"), new Revision(7), Long.MIN_VALUE, -4, 5, true, "why");
    roundtrip(new Administrator.LossReport(5, new Status.NodeLosses(a, 3, 2, List.of(loss))));
    roundtrip(
        new Administrator.DescribeUsage(
            6, KIT.createTestProbe(Administrator.Command.class).getRef()));
    roundtrip(
        new Administrator.UsageReport(
            7,
            new NodeUsage(
                b,
                new Status.Memory(5, Long.MAX_VALUE),
                1,
                List.of(new NodeUsage.ShardSize(3, 4, 1L << 40)),
                List.of(new ReplicaCopy(3, "a", 5, 1L << 40, 7)),
                new NodeLoad(
                    Duration.ofSeconds(2),
                    5,
                    Duration.ofNanos(8000),
                    Duration.ofMillis(3),
                    Duration.ofSeconds(1),
                    new Status.Memory(1, 2)))));
    roundtrip(new Administrator.Unwant(new TreeSet<>()));
    roundtrip(new Administrator.Unwant(new TreeSet<>(List.of(a, b))));
    roundtrip(new Administrator.Leave(b));
    roundtrip(
        new Administrator.StoredReport(7, a, new StoredData(List.of("x"), List.of("y", "z"))));
    roundtrip(
        new Administrator.DescribeStored(
            7, KIT.<Administrator.Command>createTestProbe().getRef(), "carts"));
    roundtrip(
        new Administrator.Full(
            b, new SpaceReport(Map.of(0, 5L, 1 << 24, 1L << 40), Set.of(1, 7), true)));
  }

  /** Release 0.6.0 has written these bytes. */
  @Example
  void loanKeepsItsBytes() {
    assertBytes(new SpaceReport.Loan(0, 0, 0), "016100000000000000010200b4010100010101");
    assertBytes(new SpaceReport.Loan(9, 0, 0), "016100000000000000010200b401010001010109");
    assertBytes(
        new SpaceReport.Loan(9, 5, 0), "016100000000000000010300b4010100ffffffff070a01010109");
    assertBytes(
        new SpaceReport.Loan(9, 5, 100),
        "016100000000000000010400b4010100feffffff07c801ffffffff070a01010109");
  }

  @Example
  void reportSaysThatTheLogIsFull() {
    var report = new SpaceReport(Map.of(), Set.of(), false, SpaceReport.Loan.NONE, true);
    roundtrip(new Administrator.Full(new NodeId("a", 1), report));
  }

  private static void assertBytes(SpaceReport.Loan loan, String hex) {
    var report = new SpaceReport(Map.of(0, 90L, 1, 0L), Set.of(1), true, loan, false);
    var message = new Administrator.Full(new NodeId("a", 1), report);

    assertThat(HexFormat.of().formatHex(serializer(message).toBinary(message))).isEqualTo(hex);
    roundtrip(message);
  }

  @Example
  void whatIsCutShortOrTooLongOrUnknownIsRefused() {
    Administrator.Leave leave = new Administrator.Leave(new NodeId("a", 1));
    SerializerWithStringManifest serializer = serializer(leave);
    byte[] bytes = serializer.toBinary(leave);

    for (int length = 0; length < bytes.length; length++) {
      byte[] cut = Arrays.copyOf(bytes, length);
      assertThatThrownBy(() -> serializer.fromBinary(cut, "l1"))
          .isInstanceOf(MalformedBytesException.class)
          .hasMessageContaining("'l1'");
    }
    assertThatThrownBy(() -> serializer.fromBinary(Arrays.copyOf(bytes, bytes.length + 1), "l1"))
        .isInstanceOf(MalformedBytesException.class);
    assertThatThrownBy(() -> serializer.fromBinary(bytes, "l2"))
        .isInstanceOf(NotSerializableException.class)
        .hasMessageContaining("'l2'");
  }
}
