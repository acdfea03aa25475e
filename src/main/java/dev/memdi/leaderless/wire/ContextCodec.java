package dev.memdi.leaderless.wire;

import dev.memdi.api.Bytes;
import dev.memdi.api.Context;
import dev.memdi.api.Key;
import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.api.codec.MalformedBytesException;
import dev.memdi.leaderless.core.CompressedContext;
import dev.memdi.leaderless.core.Replaced;
import dev.memdi.leaderless.core.version.DotSet;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * Encodes what a read has seen of a key. Clients pass it on, so there is a checksum. It includes
 * the key: writes of other partitions have the same names.
 */
public record ContextCodec(String keyspace) {
  public Context write(Key key, CompressedContext context) {
    ByteWriter all = new ByteWriter(64);
    DotSetCodec.write(context.seen().writes(), all);
    if (!context.seen().entries().isEmpty() || context.retired().isPresent()) {
      StatesCodec.write(context.seen().entries(), all);
    }
    if (context.retired().isPresent()) {
      all.putLong(context.retired().get());
      DotSetCodec.write(context.shown(), all);
    }
    Bytes content = all.toBytes();
    ByteWriter out = new ByteWriter(64);
    out.putInt(checksum(key, content));
    out.putBytes(content);
    return new Context(out.toBytes());
  }

  /** Empty if it is not a context of this key, or only a part of one. */
  public Optional<CompressedContext> read(Key key, Context context) {
    try {
      ByteReader in = new ByteReader(context.bytes());
      int checksum = in.takeInt();
      Bytes content = in.takeBytes();
      return checksum == checksum(key, content)
          ? Optional.of(read(new ByteReader(content)))
          : Optional.empty();
    } catch (MalformedBytesException e) {
      return Optional.empty();
    }
  }

  private static CompressedContext read(ByteReader in) {
    DotSet writes = DotSetCodec.read(in);
    Replaced seen =
        new Replaced(writes, in.remaining() == 0 ? List.of() : StatesCodec.readVersions(in));
    return in.remaining() == 0
        ? new CompressedContext(seen, Optional.empty(), DotSet.NONE)
        : new CompressedContext(seen, Optional.of(in.takeLong()), DotSetCodec.read(in));
  }

  private int checksum(Key key, Bytes content) {
    CRC32C checksum = new CRC32C();
    for (Bytes part : List.of(Bytes.utf8(keyspace + "/"), key.bytes(), content)) {
      checksum.update(part.array(), 0, part.length());
    }
    return (int) checksum.getValue();
  }
}
