package dev.memdi.cluster.transport;

import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;
import java.io.NotSerializableException;
import org.apache.pekko.actor.ExtendedActorSystem;

/** Serializes {@link Fragment}s. */
public final class FragmentSerializer extends ActorMessageSerializer<Fragment> {
  /** Identifies this serializer on every node, so it must never change. */
  public static final int IDENTIFIER = 4143;

  private final RefCodec refs;

  public FragmentSerializer(ExtendedActorSystem system) {
    super(IDENTIFIER, Fragment.class, "fragment of a message");
    this.refs = new RefCodec(system);
  }

  @Override
  protected String nameOf(Fragment fragment) {
    return switch (fragment) {
      case Fragment.Data _ -> "data";
      case Fragment.Probe _ -> "probe";
      case Fragment.Receipt _ -> "receipt";
    };
  }

  @Override
  protected void write(Fragment fragment, ByteWriter out) {
    switch (fragment) {
      case Fragment.Data data -> {
        writeHeader(data.header(), out);
        out.putInt(data.offset());
        out.putBytes(data.bytes());
      }
      case Fragment.Probe probe -> {
        writeHeader(probe.header(), out);
        out.putInt(probe.sent());
        out.putInt(probe.round());
      }
      case Fragment.Receipt receipt -> {
        out.putLong(receipt.id());
        out.putInt(receipt.received());
        out.putInt(receipt.lossIn());
      }
    }
  }

  @Override
  protected Fragment read(String name, ByteReader in) throws NotSerializableException {
    return switch (name) {
      case "data" -> new Fragment.Data(readHeader(in), in.takeInt(), in.takeBytes());
      case "probe" -> new Fragment.Probe(readHeader(in), in.takeInt(), in.takeInt());
      case "receipt" -> new Fragment.Receipt(in.takeLong(), in.takeInt(), in.takeInt());
      default -> throw unknown(name);
    };
  }

  private void writeHeader(Fragment.Header header, ByteWriter out) {
    out.putLong(header.id());
    refs.write(header.from(), out);
    refs.write(header.to(), out);
    out.putInt(header.serializer());
    out.putText(header.manifest());
    out.putVarint(header.length());
  }

  private Fragment.Header readHeader(ByteReader in) {
    return new Fragment.Header(
        in.takeLong(),
        refs.read(in),
        refs.read(in),
        in.takeInt(),
        in.takeText(),
        (int) in.takeUpTo(Integer.MAX_VALUE, "the length of a message"));
  }
}
