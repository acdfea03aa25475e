package dev.memdi.durable.snapshot;

import dev.memdi.api.Bytes;
import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.durable.disk.SnapshotName;
import java.util.Optional;

/**
 * The first frame of a snapshot's file, which describes the snapshot.
 *
 * @param form the type of the head, and how to read it
 * @param chunks the number of chunks; empty if the snapshot consists of its head alone
 * @param extra the application's metadata, if any
 */
public record SnapshotHeader(
    String persistenceId,
    long sequenceNr,
    long timestamp,
    Form form,
    Optional<Integer> chunks,
    Optional<Serialized> extra) {

  /** The application's serializer that wrote an object, and its manifest. */
  public record Form(int serializer, String manifest) {}

  /** A serialized object, with the information needed to read it. */
  record Serialized(Form form, Bytes bytes) {}

  /** The serialized head, and the header before it. */
  public record WithHead(SnapshotHeader about, Bytes head) {}

  byte[] encode() {
    ByteWriter out = new ByteWriter(128);
    out.putText(persistenceId);
    out.putVarint(sequenceNr);
    out.putVarint(timestamp);
    encode(form, out);
    out.putBoolean(chunks.isPresent());
    out.putVarint(chunks.orElse(0));
    out.putBoolean(extra.isPresent());
    extra.ifPresent(serialized -> {
      encode(serialized.form, out);
      out.putBytes(serialized.bytes);
    });
    return out.toBytes().array();
  }

  static SnapshotHeader decode(byte[] bytes) {
    ByteReader in = new ByteReader(Bytes.wrap(bytes));
    String persistenceId = in.takeText();
    long sequenceNr = in.takeVarint();
    long timestamp = in.takeVarint();
    Form form = decodeForm(in);
    boolean chunked = in.takeBoolean();
    int count = (int) in.takeUpTo(Integer.MAX_VALUE, "the number of chunks");
    Optional<Serialized> extra =
        in.takeOptional(() -> new Serialized(decodeForm(in), in.takeBytes()));
    in.expectEnd();
    return new SnapshotHeader(
        persistenceId,
        sequenceNr,
        timestamp,
        form,
        chunked ? Optional.of(count) : Optional.empty(),
        extra);
  }

  SnapshotName name() {
    return SnapshotName.of(persistenceId, sequenceNr, timestamp);
  }

  private static void encode(Form form, ByteWriter out) {
    out.putSigned(form.serializer);
    out.putText(form.manifest);
  }

  private static Form decodeForm(ByteReader in) {
    long serializer = in.takeSigned();
    return new Form((int) serializer, in.takeText());
  }
}
