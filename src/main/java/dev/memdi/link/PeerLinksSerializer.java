package dev.memdi.link;

import dev.memdi.api.Bytes;
import dev.memdi.api.NodeId;
import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.cluster.transport.ActorMessageSerializer;
import java.io.NotSerializableException;
import java.util.ArrayList;
import java.util.List;

/** Serializes {@link PeerLinks.Remote}. Registered in {@code reference.conf}. */
public final class PeerLinksSerializer extends ActorMessageSerializer<PeerLinks.Remote> {
  private static final int IDENTIFIER = 4105;
  private static final String OFFER = "o1";
  private static final String OFFER_WITH_ANSWER = "o2"; // only nodes with a secret get it
  private static final String REPORT = "r1";
  private static final String UNLINKED = "u1";

  public PeerLinksSerializer() {
    super(IDENTIFIER, PeerLinks.Remote.class, "message about links");
  }

  @Override
  protected String nameOf(PeerLinks.Remote message) {
    return switch (message) {
      case PeerLinks.Offer offer -> offer.answer().length() == 0 ? OFFER : OFFER_WITH_ANSWER;
      case PeerLinks.Report _ -> REPORT;
      case PeerLinks.Unlinked _ -> UNLINKED;
    };
  }

  @Override
  protected void write(PeerLinks.Remote message, ByteWriter out) {
    switch (message) {
      case PeerLinks.Offer offer -> {
        out.putNodeId(offer.from());
        out.putNodeId(offer.to());
        out.putInt(offer.port());
        out.putBytes(offer.token());
        if (offer.answer().length() > 0) {
          out.putBytes(offer.answer());
        }
      }
      case PeerLinks.Report report -> {
        out.putNodeId(report.from());
        writeNodes(report.linked(), out);
        writeNodes(report.cutOff(), out);
      }
      case PeerLinks.Unlinked(NodeId from) -> out.putNodeId(from);
    }
  }

  private static void writeNodes(List<NodeId> nodes, ByteWriter out) {
    out.putInt(nodes.size());
    nodes.forEach(out::putNodeId);
  }

  @Override
  protected PeerLinks.Remote read(String name, ByteReader in) throws NotSerializableException {
    return switch (name) {
      case OFFER, OFFER_WITH_ANSWER ->
          new PeerLinks.Offer(
              in.takeNodeId(),
              in.takeNodeId(),
              in.takeInt(),
              in.takeBytes(),
              name.equals(OFFER) ? Bytes.EMPTY : in.takeBytes());
      case REPORT -> new PeerLinks.Report(in.takeNodeId(), readNodes(in), readNodes(in));
      case UNLINKED -> new PeerLinks.Unlinked(in.takeNodeId());
      default -> throw unknown(name);
    };
  }

  private static List<NodeId> readNodes(ByteReader in) {
    List<NodeId> nodes = new ArrayList<>();
    for (int left = in.takeInt(); left > 0; left--) {
      nodes.add(in.takeNodeId());
    }
    return nodes;
  }
}
