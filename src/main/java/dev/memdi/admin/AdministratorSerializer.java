package dev.memdi.admin;

import dev.memdi.api.EngineUsage;
import dev.memdi.api.Finding;
import dev.memdi.api.NodeId;
import dev.memdi.api.NodeUsage;
import dev.memdi.api.Status;
import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.api.codec.FindingCodec;
import dev.memdi.api.codec.StatusCodec;
import dev.memdi.api.resharding.SpaceReport;
import dev.memdi.cluster.transport.ActorMessageSerializer;
import dev.memdi.cluster.transport.RefCodec;
import java.io.NotSerializableException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.pekko.actor.ExtendedActorSystem;

/** Serializes {@link Administrator.Remote} messages. Registered in {@code reference.conf}. */
public final class AdministratorSerializer extends ActorMessageSerializer<Administrator.Remote> {
  /** Every node knows this number: it must never change. */
  public static final int IDENTIFIER = 4102;

  private static final String DESCRIBE = "d2";
  private static final String REPORT = "r1";
  private static final String REPORT_WITH_FINDINGS = "r2";
  private static final String REPORT_WITH_ENGINE = "r3";
  private static final String DESCRIBE_LOSSES = "e1";
  private static final String LOSS_REPORT = "s1";
  private static final String DESCRIBE_USAGE = "f1";
  private static final String USAGE_REPORT = "t1";
  private static final String DESCRIBE_STORED = "g1";
  private static final String STORED_REPORT = "v1";
  private static final String UNWANT = "u1";
  private static final String LEAVE = "l1";
  private static final String FULL = "m2";

  // A report lists two fields of its loan among its shards, under numbers that no shard has.
  private static final int LOAN_EXCESS = Integer.MAX_VALUE;
  private static final int LOAN_BLOCKED = Integer.MAX_VALUE - 1;

  private final RefCodec refs;

  public AdministratorSerializer(ExtendedActorSystem system) {
    super(IDENTIFIER, Administrator.Remote.class, "message between administrators");
    this.refs = new RefCodec(system);
  }

  /** Approximate size of an answer in bytes. */
  static int sizeEstimate(Administrator.Answer answer) {
    return switch (answer) {
      case Administrator.Report report -> reportSize(report);
      case Administrator.LossReport(long _, Status.NodeLosses lost) ->
          256
              + lost.losses().stream()
                  .mapToInt(loss -> 64 + loss.key().bytes().length() + loss.why().length())
                  .sum();
      case Administrator.UsageReport(long _, NodeUsage usage) ->
          256 + 32 * usage.leads().size() + 64 * usage.copies().size();
      case Administrator.StoredReport(long _, NodeId _, StoredData data) ->
          256 + 64 * (data.used().size() + data.unused().size());
    };
  }

  private static int reportSize(Administrator.Report report) {
    Status.Node node = report.node();
    int name = node.id().name().length() + 16; // the names of other nodes are about as long
    int bytes = 256 + 256 * report.engine().map(engine -> engine.keyspaces().size()).orElse(0);
    for (Status.Replica replica : node.replicas()) {
      bytes += 64 + name * (replica.peers().size() + 2);
    }
    for (Finding finding : report.findings()) {
      bytes += 32 + finding.text().length() + 64 * finding.keyspaces().size();
    }
    return bytes;
  }

  @Override
  protected String nameOf(Administrator.Remote message) {
    return switch (message) {
      case Administrator.Describe _ -> DESCRIBE;
      case Administrator.Report report when report.engine().isPresent() -> REPORT_WITH_ENGINE;
      case Administrator.Report report ->
          report.findings().isEmpty() ? REPORT : REPORT_WITH_FINDINGS;
      case Administrator.DescribeLosses _ -> DESCRIBE_LOSSES;
      case Administrator.LossReport _ -> LOSS_REPORT;
      case Administrator.DescribeUsage _ -> DESCRIBE_USAGE;
      case Administrator.UsageReport _ -> USAGE_REPORT;
      case Administrator.DescribeStored _ -> DESCRIBE_STORED;
      case Administrator.StoredReport _ -> STORED_REPORT;
      case Administrator.Unwant _ -> UNWANT;
      case Administrator.Leave _ -> LEAVE;
      case Administrator.Full _ -> FULL;
    };
  }

  @Override
  protected void write(Administrator.Remote message, ByteWriter out) {
    switch (message) {
      case Administrator.Query query -> {
        out.putVarint(query.query());
        refs.write(query.replyTo(), out);
        if (query instanceof Administrator.DescribeStored stored) {
          out.putText(stored.drop());
        }
      }
      case Administrator.Answer answer -> writeAnswer(answer, out);
      case Administrator.Unwant unwant -> out.putList(unwant.nodes(), out::putNodeId);
      case Administrator.Leave leave -> out.putNodeId(leave.node());
      case Administrator.Full(NodeId node, SpaceReport shortage) -> {
        out.putNodeId(node);
        writeShortage(shortage, out);
      }
    }
  }

  private static void writeAnswer(Administrator.Answer answer, ByteWriter out) {
    out.putVarint(answer.query());
    switch (answer) {
      case Administrator.Report report -> {
        StatusCodec.writeNode(report.node(), out);
        if (!report.findings().isEmpty() || report.engine().isPresent()) {
          FindingCodec.write(report.findings(), out);
        }
        report.engine().ifPresent(engine -> writeEngine(engine, out));
      }
      case Administrator.LossReport report -> StatusCodec.writeLosses(report.losses(), out);
      case Administrator.UsageReport report -> StatusCodec.writeUsage(report.usage(), out);
      case Administrator.StoredReport report -> {
        out.putNodeId(report.from());
        out.putList(report.data().used(), out::putText);
        out.putList(report.data().unused(), out::putText);
      }
    }
  }

  @Override
  protected Administrator.Remote read(String name, ByteReader in) throws NotSerializableException {
    return switch (name) {
      case DESCRIBE -> new Administrator.Describe(in.takeVarint(), refs.read(in));
      case REPORT -> new Administrator.Report(in.takeVarint(), StatusCodec.readNode(in), List.of());
      case REPORT_WITH_FINDINGS ->
          new Administrator.Report(
              in.takeVarint(), StatusCodec.readNode(in), FindingCodec.read(in));
      case REPORT_WITH_ENGINE ->
          new Administrator.Report(
              in.takeVarint(),
              StatusCodec.readNode(in),
              FindingCodec.read(in),
              Optional.of(readEngine(in)));
      case DESCRIBE_LOSSES -> new Administrator.DescribeLosses(in.takeVarint(), refs.read(in));
      case LOSS_REPORT -> new Administrator.LossReport(in.takeVarint(), StatusCodec.readLosses(in));
      case DESCRIBE_USAGE -> new Administrator.DescribeUsage(in.takeVarint(), refs.read(in));
      case USAGE_REPORT ->
          new Administrator.UsageReport(in.takeVarint(), StatusCodec.readUsage(in));
      case DESCRIBE_STORED ->
          new Administrator.DescribeStored(in.takeVarint(), refs.read(in), in.takeText());
      case STORED_REPORT ->
          new Administrator.StoredReport(
              in.takeVarint(), in.takeNodeId(), new StoredData(readNames(in), readNames(in)));
      case UNWANT -> new Administrator.Unwant(new TreeSet<>(in.takeList("nodes", in::takeNodeId)));
      case LEAVE -> new Administrator.Leave(in.takeNodeId());
      case FULL -> new Administrator.Full(in.takeNodeId(), readShortage(in));
      default -> throw unknown(name);
    };
  }

  private static void writeEngine(EngineUsage engine, ByteWriter out) {
    out.putText(engine.node());
    List.of(engine.memory(), engine.disk(), engine.free(), engine.reserve())
        .forEach(out::putSigned);
    out.putBoolean(engine.full());
    out.putVarint(engine.keyspaces().size());
    for (EngineUsage.Stored stored : engine.keyspaces()) {
      out.putText(stored.keyspace());
      out.putText(stored.engine());
      out.putSigned(stored.disk());
    }
  }

  private static EngineUsage readEngine(ByteReader in) {
    return new EngineUsage(
        in.takeText(),
        in.takeSigned(),
        in.takeSigned(),
        in.takeSigned(),
        in.takeSigned(),
        in.takeBoolean(),
        in.takeList(
            "keyspaces",
            () -> new EngineUsage.Stored(in.takeText(), in.takeText(), in.takeSigned())));
  }

  private static List<String> readNames(ByteReader in) {
    return in.takeList("keyspaces", in::takeText);
  }

  private static void writeShortage(SpaceReport report, ByteWriter out) {
    SpaceReport.Loan loan = report.loan();
    Map<Integer, Long> bytes = new TreeMap<>();
    bytes.put(LOAN_EXCESS, loan.excess());
    bytes.put(LOAN_BLOCKED, loan.blocked());
    bytes.values().removeIf(count -> count == 0);
    bytes.putAll(report.heap());
    out.putMap(bytes, shard -> out.putVarint(shard), out::putSigned);
    out.putList(report.inEngine(), shard -> out.putVarint(shard));
    out.putBoolean(report.diskIsFull());
    if (loan.borrowed() > 0 || report.logIsFull()) {
      out.putVarint(loan.borrowed());
    }
    if (report.logIsFull()) {
      out.putBoolean(true);
    }
  }

  private static SpaceReport readShortage(ByteReader in) {
    Map<Integer, Long> bytes = in.takeMap("shards", new TreeMap<>(), in::takeShard, in::takeSigned);
    List<Integer> inEngine = in.takeList("shards", in::takeShard);
    boolean diskIsFull = in.takeBoolean();
    var loan =
        new SpaceReport.Loan(
            in.remaining() > 0 ? in.takeVarint() : 0,
            Objects.requireNonNullElse(bytes.remove(LOAN_EXCESS), 0L),
            Objects.requireNonNullElse(bytes.remove(LOAN_BLOCKED), 0L));
    boolean logIsFull = in.remaining() > 0 && in.takeBoolean();
    return new SpaceReport(bytes, new TreeSet<>(inEngine), diskIsFull, loan, logIsFull);
  }
}
