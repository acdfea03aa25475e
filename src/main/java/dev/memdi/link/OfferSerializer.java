package dev.memdi.link;

import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.api.codec.StatusCodec;
import dev.memdi.cluster.transport.ActorMessageSerializer;
import java.io.NotSerializableException;

/** Serializes {@link PeerLinks.Offer}. Registered in {@code reference.conf}. */
public final class OfferSerializer extends ActorMessageSerializer<PeerLinks.Offer> {
  private static final int IDENTIFIER = 4105;
  private static final String MANIFEST = "o1";

  public OfferSerializer() {
    super(IDENTIFIER, PeerLinks.Offer.class, "link offer");
  }

  @Override
  protected String nameOf(PeerLinks.Offer offer) {
    return MANIFEST;
  }

  @Override
  protected void write(PeerLinks.Offer offer, ByteWriter out) {
    StatusCodec.writeNodeId(offer.from(), out);
    StatusCodec.writeNodeId(offer.to(), out);
    out.putInt(offer.port());
    out.putBytes(offer.token());
  }

  @Override
  protected PeerLinks.Offer read(String name, ByteReader in) throws NotSerializableException {
    if (!name.equals(MANIFEST)) {
      throw unknown(name);
    }
    return new PeerLinks.Offer(
        StatusCodec.readNodeId(in), StatusCodec.readNodeId(in), in.takeInt(), in.takeBytes());
  }
}
