package dev.memdi.placement;

import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.cluster.transport.ActorMessageSerializer;
import dev.memdi.cluster.transport.RefCodec;
import dev.memdi.placement.core.PlacementReport;
import dev.memdi.placement.core.ShardReport;
import dev.memdi.placement.core.Space;
import java.io.NotSerializableException;
import java.util.List;
import org.apache.pekko.actor.ExtendedActorSystem;

/** Serializes {@link Balancer.Remote} messages. Registered in {@code reference.conf}. */
public final class BalancerSerializer extends ActorMessageSerializer<Balancer.Remote> {
  /** Every node knows this number: it must never change. */
  public static final int IDENTIFIER = 4111;

  private static final String DESCRIBE = "d1";
  private static final String DESCRIBED = "a2";

  private final RefCodec refs;

  public BalancerSerializer(ExtendedActorSystem system) {
    super(IDENTIFIER, Balancer.Remote.class, "message between balancers");
    this.refs = new RefCodec(system);
  }

  /** Approximate size of a description in bytes. */
  static int sizeEstimate(NodeDescription node) {
    int bytes = 256;
    for (ShardReport shard : node.report().leads()) {
      bytes += 64 + 32 * (shard.voters().size() + shard.answering().size());
    }
    return bytes;
  }

  @Override
  protected String nameOf(Balancer.Remote message) {
    return switch (message) {
      case Balancer.Describe _ -> DESCRIBE;
      case Balancer.Described _ -> DESCRIBED;
    };
  }

  @Override
  protected void write(Balancer.Remote message, ByteWriter out) {
    switch (message) {
      case Balancer.Describe describe -> refs.write(describe.replyTo(), out);
      case Balancer.Described described -> write(described.node(), out);
    }
  }

  @Override
  protected Balancer.Remote read(String name, ByteReader in) throws NotSerializableException {
    return switch (name) {
      case DESCRIBE -> new Balancer.Describe(refs.read(in));
      case DESCRIBED -> new Balancer.Described(read(in));
      default -> throw unknown(name);
    };
  }

  private static void write(NodeDescription node, ByteWriter out) {
    out.putText(node.zone());
    write(node.capacity(), out);
    PlacementReport report = node.report();
    out.putText(report.node());
    write(report.used(), out);
    out.putVarint(report.leads().size());
    for (ShardReport shard : report.leads()) {
      out.putVarint(shard.shard());
      out.putVarint(shard.term());
      write(shard.size(), out);
      out.putVarint(shard.load());
      out.putList(shard.voters(), out::putText);
      out.putList(shard.answering(), out::putText);
      out.putVarint(shard.idleMillis());
      // The format has a node and a percentage. Only whether the node is named has a meaning.
      out.putText(shard.isLoadSteady() ? report.node() : "");
      out.putVarint(0);
    }
  }

  private static void write(Space space, ByteWriter out) {
    out.putVarint(space.memory());
    out.putVarint(space.disk());
  }

  private static NodeDescription read(ByteReader in) {
    String zone = in.takeText();
    Space capacity = space(in);
    String node = in.takeText();
    Space used = space(in);
    List<ShardReport> leads = in.takeList("shards", () -> shard(in));
    return new NodeDescription(zone, capacity, new PlacementReport(node, used, leads));
  }

  private static ShardReport shard(ByteReader in) {
    return new ShardReport(
        (int) in.takeUpTo(Integer.MAX_VALUE, "shard"),
        in.takeVarint(),
        space(in),
        amount(in),
        names(in),
        names(in),
        amount(in),
        isLoadSteady(in));
  }

  private static boolean isLoadSteady(ByteReader in) {
    boolean hasNode = !in.takeText().isEmpty();
    in.takeUpTo(100, "percent");
    return hasNode;
  }

  private static Space space(ByteReader in) {
    return new Space(amount(in), amount(in));
  }

  private static long amount(ByteReader in) {
    return in.takeUpTo(Long.MAX_VALUE, "amount");
  }

  private static List<String> names(ByteReader in) {
    return in.takeList("names", in::takeText);
  }
}
