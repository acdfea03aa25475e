package dev.memdi.durable.snapshot;

import dev.memdi.api.Bytes;
import dev.memdi.durable.disk.Stamps;
import dev.memdi.durable.journal.Chunked;
import java.util.Optional;
import org.apache.pekko.persistence.SelectedSnapshot;
import org.apache.pekko.persistence.SnapshotMetadata;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.Serializer;
import org.apache.pekko.serialization.Serializers;
import scala.jdk.javaapi.OptionConverters;

/** Converts between Pekko's snapshots and the contents of the files, with Pekko's serialization. */
record SnapshotCodec(Serialization serialization, Stamps stamps) {

  SnapshotHeader.WithHead encode(SnapshotMetadata metadata, Object snapshot) {
    Object head = snapshot instanceof Chunked chunked ? chunked.head() : snapshot;
    Optional<Integer> chunks = chunksOf(snapshot).map(Chunked.Chunks::count);
    SnapshotHeader.Serialized written = write(head);
    return new SnapshotHeader.WithHead(
        new SnapshotHeader(
            metadata.persistenceId(),
            metadata.sequenceNr(),
            stamps.millis(metadata.timestamp()),
            written.form(),
            chunks,
            OptionConverters.toJava(metadata.metadata()).map(this::write)),
        written.bytes());
  }

  static Optional<Chunked.Chunks> chunksOf(Object snapshot) {
    return snapshot instanceof Chunked chunked ? Optional.of(chunked.chunks()) : Optional.empty();
  }

  SelectedSnapshot decode(SnapshotLoad.Content content) {
    SnapshotHeader about = content.snapshot().about();
    Object head = read(new SnapshotHeader.Serialized(about.form(), content.snapshot().head()));
    Optional<Object> extra = about.extra().map(this::read);
    Object snapshot =
        content.chunks().<Object>map(chunks -> new Chunked(head, chunks)).orElse(head);
    return SelectedSnapshot.create(
        new SnapshotMetadata(
            about.persistenceId(),
            about.sequenceNr(),
            about.timestamp(),
            OptionConverters.toScala(extra)),
        snapshot);
  }

  private SnapshotHeader.Serialized write(Object object) {
    Serializer serializer = serialization.findSerializerFor(object);
    // Uses the serialization as a whole, not just the serializer, since only the former can write
    // actor refs.
    Bytes bytes = Bytes.wrap(serialization.serialize(object).get());
    var form =
        new SnapshotHeader.Form(
            serializer.identifier(), Serializers.manifestFor(serializer, object));
    return new SnapshotHeader.Serialized(form, bytes);
  }

  private Object read(SnapshotHeader.Serialized written) {
    return serialization
        .deserialize(
            written.bytes().array(), written.form().serializer(), written.form().manifest())
        .get();
  }
}
